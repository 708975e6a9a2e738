package controllers

import (
	"context"
	"crypto/tls"
	"encoding/json"
	"errors"
	"io"
	"log"
	"math/rand/v2"
	"net"
	"net/http"
	"net/netip"
	"strconv"
	"sync"
	"sync/atomic"
	"syscall"
	"testing"
	"time"

	"k8s.io/apimachinery/pkg/types"
	"sigs.k8s.io/controller-runtime/pkg/client/fake"

	"github.com/lockstep-db/lockstep/api/instance"
	"github.com/lockstep-db/lockstep/controllers/decide"
	"github.com/lockstep-db/lockstep/controllers/objects/desired"
	"github.com/lockstep-db/lockstep/controllers/objects/pki"
)

// wired is the operator's real fleet, connector and client, on real sockets. Only the other side is scripted.
type wired struct {
	*Reconciler
	t     *testing.T
	peers map[string]*peer
	dials atomic.Int64 // of the instance API's port, to see whether it is closed
}

// peer plays an instance, at a loopback address of its own and on the ports of a pod.
type peer struct {
	t       *testing.T
	ip      netip.Addr
	api     net.Listener
	onWatch chan func(http.ResponseWriter) (goOn bool) // runs in the handler of the stream

	mu       sync.Mutex
	madeAt   []time.Time       // of each status, by its Seq
	received map[string][]byte // the last body, by path
	// onRequest runs after the answer's status was made, and says whether to refuse. It may be nil.
	onRequest func(*http.Request) (refuse bool)
}

// wire returns when the operator has heard one status of each instance. No stream times out.
func wire(t *testing.T, names ...string) *wired { return wireWithSilence(t, time.Hour, names...) }

func wireWithSilence(t *testing.T, silence time.Duration, names ...string) *wired {
	material, _, err := pki.Renew(pki.Cluster(testKey), pki.Material{}, time.Now())
	if err != nil {
		t.Fatal(err)
	}
	c, _ := wellCluster()
	secret := desired.Secret(c, desired.OperatorSecretName(c.Name), material.Secrets().Operator)
	w := &wired{t: t, peers: map[string]*peer{}}
	connector := dialCounter{NewPodConnector(fake.NewClientBuilder().WithScheme(testScheme()).WithObjects(secret).Build()), &w.dials}
	w.Reconciler = &Reconciler{Options: Options{Now: time.Now}, Fleet: NewFleet(connector, time.Now)}
	var targets []Target
	for _, name := range names {
		w.peers[name] = newPeer(t, material)
		targets = append(targets, Target{Name: name, PodUID: "first", IP: w.peers[name].ip.String(), Silence: silence})
	}
	var running sync.WaitGroup
	running.Go(func() { _ = w.Fleet.Start(t.Context()) })
	t.Cleanup(running.Wait)
	w.Fleet.Track(testKey, targets)
	for name, p := range w.peers {
		p.onWatch <- p.sendStatus
		w.until(name, "it is heard", func(v decide.View) bool { return v.Status != nil })
	}
	return w
}

func (w *wired) host() host {
	c, obs := wellCluster()
	return host{passOf(w.Reconciler, c, obs), w.t.Context()}
}

func (w *wired) view(name string) decide.View { return w.Fleet.Views(testKey, 0)[name] }

func (w *wired) until(name, what string, holds func(decide.View) bool) decide.View {
	w.t.Helper()
	for deadline := time.Now().Add(time.Minute); time.Now().Before(deadline); time.Sleep(time.Millisecond) {
		if v := w.view(name); holds(v) {
			return v
		}
	}
	w.t.Fatalf("%s: waited in vain until %s: %+v", name, what, w.view(name))
	return decide.View{}
}

type dialCounter struct {
	Connector
	dials *atomic.Int64
}

func (c dialCounter) Instance(ctx context.Context, cluster types.NamespacedName, ip string) (Instance, error) {
	inner, err := c.Connector.Instance(ctx, cluster, ip)
	if err != nil {
		return nil, err
	}
	return countedClient{inner.(*instance.Client), c.dials}, nil
}

type countedClient struct {
	*instance.Client
	dials *atomic.Int64
}

func (c countedClient) Dial(ctx context.Context) error {
	c.dials.Add(1)
	return c.Client.Dial(ctx)
}

func newPeer(t *testing.T, material pki.Material) *peer {
	p := &peer{t: t, onWatch: make(chan func(http.ResponseWriter) bool), madeAt: make([]time.Time, 1), received: map[string][]byte{}}
	p.ip = netip.AddrFrom4([4]byte{127, byte(200 + rand.N(50)), byte(rand.N(256)), byte(1 + rand.N(254))})
	_ = p.listen(desired.ClientPort).Close() // only to see that no other program has the port
	p.api = p.listen(desired.InstancePort)
	pair, err := tls.X509KeyPair(material.Server.Cert, material.Server.Key)
	if err != nil {
		t.Fatal(err)
	}
	server := &http.Server{Handler: p, ErrorLog: log.New(io.Discard, "", 0)}
	var serving sync.WaitGroup
	serving.Go(func() { _ = server.Serve(tls.NewListener(p.api, &tls.Config{Certificates: []tls.Certificate{pair}})) })
	t.Cleanup(func() {
		_ = server.Close()
		serving.Wait()
	})
	return p
}

func (p *peer) address(port int) string { return net.JoinHostPort(p.ip.String(), strconv.Itoa(port)) }

func (p *peer) listen(port int) net.Listener {
	listener, err := net.Listen("tcp", p.address(port))
	if errors.Is(err, syscall.EADDRINUSE) {
		p.t.Skipf("not applicable: another program listens on port %d of all addresses", port)
	}
	if err != nil {
		p.t.Fatal(err)
	}
	p.t.Cleanup(func() { _ = listener.Close() })
	return listener
}

func (p *peer) status() *instance.Status {
	p.mu.Lock()
	defer p.mu.Unlock()
	p.madeAt = append(p.madeAt, time.Now())
	return &instance.Status{Seq: uint64(len(p.madeAt) - 1), InstanceID: "id", BootID: "boot", Role: instance.RoleUnassigned}
}

func (p *peer) made(st *instance.Status) time.Time {
	p.mu.Lock()
	defer p.mu.Unlock()
	return p.madeAt[st.Seq]
}

func (p *peer) body(path string) []byte {
	p.mu.Lock()
	defer p.mu.Unlock()
	return p.received[path]
}

func (p *peer) answerWith(onRequest func(*http.Request) (refuse bool)) {
	p.mu.Lock()
	defer p.mu.Unlock()
	p.onRequest = onRequest
}

func (p *peer) ServeHTTP(w http.ResponseWriter, r *http.Request) {
	w.Header().Set(instance.LevelHeader, instance.Level)
	if r.URL.Path == instance.PathWatch {
		p.watch(w, r)
		return
	}
	body, _ := io.ReadAll(r.Body)
	p.mu.Lock()
	p.received[r.URL.Path] = body
	onRequest := p.onRequest
	p.mu.Unlock()
	var answer any = p.status()
	if onRequest != nil && onRequest(r) {
		w.WriteHeader(http.StatusConflict)
		answer = &instance.Error{Code: instance.CodeBusy, Status: answer.(*instance.Status)}
	}
	_ = json.NewEncoder(w).Encode(answer)
}

func (p *peer) watch(w http.ResponseWriter, r *http.Request) {
	for {
		select {
		case <-r.Context().Done():
			return
		case act := <-p.onWatch:
			if !act(w) {
				return
			}
		}
	}
}

// What a peer can do with its stream.

func (p *peer) sendStatus(w http.ResponseWriter) bool {
	_ = json.NewEncoder(w).Encode(p.status())
	return http.NewResponseController(w).Flush() == nil
}

func sayGoodBye(http.ResponseWriter) bool { return false }

// closeAsTheKernel sends FIN without the good-bye of TLS.
func closeAsTheKernel(w http.ResponseWriter) bool {
	_ = socketOf(w).Close()
	return false
}

func resetAsAFirewall(w http.ResponseWriter) bool {
	socket := socketOf(w)
	_ = socket.SetLinger(0)
	_ = socket.Close()
	return false
}

func socketOf(w http.ResponseWriter) *net.TCPConn {
	conn, _, err := http.NewResponseController(w).Hijack()
	if err != nil {
		panic(err)
	}
	return conn.(*tls.Conn).NetConn().(*net.TCPConn)
}

// portState is what a port does with a new connection.
type portState string

const (
	portRefuses portState = "refuses"
	portAccepts portState = "accepts" // as that of a frozen process
	portDrops   portState = "drops"   // as behind a broken network
)

// setPorts leaves the open connections as they are.
func (p *peer) setPorts(api, clients portState) {
	_ = p.api.Close()
	for port, state := range map[int]portState{desired.InstancePort: api, desired.ClientPort: clients} {
		switch state {
		case portAccepts:
			p.listen(port)
		case portDrops:
			p.dropConnections(port)
		case portRefuses:
		}
	}
}

// dropConnections fills the queue of a listener that accepts nothing. The kernel then ignores each SYN.
func (p *peer) dropConnections(port int) {
	socket, err := p.listen(port).(*net.TCPListener).SyscallConn()
	if err != nil {
		p.t.Fatal(err)
	}
	_ = socket.Control(func(fd uintptr) { _ = syscall.Listen(int(fd), 0) })
	for range 16 {
		conn, err := net.DialTimeout("tcp", p.address(port), 100*time.Millisecond)
		if err != nil {
			return
		}
		p.t.Cleanup(func() { _ = conn.Close() })
	}
	p.t.Skip("not applicable: this kernel accepts connections beyond a listener's queue")
}
