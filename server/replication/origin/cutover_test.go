package origin

import (
	"bufio"
	"context"
	"fmt"
	"net"
	"strconv"
	"strings"
	"sync"
	"testing"
	"testing/synctest"
	"time"
)

// fakeOrigin is a primary that knows the commands of a cutover.
type fakeOrigin struct {
	version string
	clients string // its CLIENT LIST

	mu       sync.Mutex // guards what follows
	replicas string     // min-replicas-to-write
}

func newFakeOrigin(version string) *fakeOrigin {
	return &fakeOrigin{version: version, replicas: "0"}
}

// connect opens a connection whose commands each pass through arrives before they are carried out.
func (o *fakeOrigin) connect(t *testing.T, arrives func(command string)) *Peer {
	near, far := net.Pipe()
	t.Cleanup(func() { near.Close() })
	go func() {
		in := bufio.NewReader(far) // a command looks like a reply
		for {
			words, err := readReply(in)
			if err != nil {
				return
			}
			command := strings.Join(words, " ")
			arrives(command)
			fmt.Fprint(far, o.answer(command))
		}
	}()
	return &Peer{conn: near, in: bufio.NewReader(near)}
}

func (o *fakeOrigin) answer(command string) string {
	o.mu.Lock()
	defer o.mu.Unlock()
	if value, ok := strings.CutPrefix(command, "CONFIG SET "+minReplicas+" "); ok {
		if _, err := strconv.Atoi(value); err != nil {
			return "-ERR argument " + notANumber + "\r\n"
		}
		o.replicas = value
	}
	switch command {
	case "INFO server":
		return "+redis_version:" + o.version + "\r\n"
	case "CLIENT LIST":
		return fmt.Sprintf("$%d\r\n%s\r\n", len(o.clients), o.clients)
	case "INFO replication":
		const info = "master_replid:a\r\nmaster_repl_offset:1"
		return fmt.Sprintf("$%d\r\n%s\r\n", len(info), info)
	case "CONFIG GET " + minReplicas:
		return "*2\r\n+" + minReplicas + "\r\n+" + o.replicas + "\r\n"
	case "CONFIG GET " + maxLag:
		return "*2\r\n+" + maxLag + "\r\n+10\r\n"
	}
	return "+OK\r\n"
}

func (o *fakeOrigin) fenced() bool {
	o.mu.Lock()
	defer o.mu.Unlock()
	return o.replicas == unreachable
}

// stop is a cutover by an instance that has everything.
func (o *fakeOrigin) stop(t *testing.T) error {
	reached := func(context.Context, Position) error { return nil }
	_, err := o.connect(t, func(string) {}).Stop(t.Context(), Cutover{Reach: reached, Patience: time.Second})
	return err
}

// TestAFenceThatScriptsPassStopsNobody: Redis 6.2.6 answers SET with NOREPLICAS, and carries it out in an EVAL.
func TestAFenceThatScriptsPassStopsNobody(t *testing.T) {
	for version, stoppable := range map[string]bool{"4.0.14": false, "6.2.6": false, "": false, "7.0.0": true, "10.0.0": true} {
		o := newFakeOrigin(version)
		if obstacle := o.connect(t, func(string) {}).Obstacle(""); (obstacle == "") != stoppable {
			t.Errorf("version %q: the obstacle is %q", version, obstacle)
		}
		if err := o.stop(t); (err == nil) != stoppable || o.fenced() != stoppable {
			t.Errorf("version %q: the cutover ended with %v; fenced: %v", version, err, o.fenced())
		}
	}
}

// TestALookDoesNotOpenTheFence: it wrote back the value that it had read before the cutover.
func TestALookDoesNotOpenTheFence(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		o, delayed := newFakeOrigin("7.0.0"), make(chan struct{})
		looker := o.connect(t, func(command string) {
			if strings.HasPrefix(command, "CONFIG SET") {
				<-delayed
			}
		})
		go looker.Obstacle("")
		synctest.Wait()
		err := o.stop(t)
		close(delayed)
		synctest.Wait()
		if err != nil || !o.fenced() {
			t.Errorf("the cutover ended with %v; fenced: %v", err, o.fenced())
		}
	})
}

// TestAFailedCutoverLeavesAnotherOnesFenceClosed: it may come from a primary that wakes up after its successor's.
func TestAFailedCutoverLeavesAnotherOnesFenceClosed(t *testing.T) {
	for before, fenced := range map[string]bool{"0": false, unreachable: true} {
		o, outcomes := newFakeOrigin("7.0.0"), []error{nil, context.Canceled}
		o.replicas = before
		reach := func(context.Context, Position) (err error) {
			err, outcomes = outcomes[0], outcomes[1:]
			return err
		}
		_, err := o.connect(t, func(string) {}).Stop(t.Context(), Cutover{Reach: reach, Patience: time.Second})
		if err == nil || o.fenced() != fenced || strings.Contains(err.Error(), "CONFIG SET "+minReplicas+" 0") != fenced {
			t.Errorf("%s was %s; fenced: %v, after %v", minReplicas, before, o.fenced(), err)
		}
	}
}

// TestAnOriginThatStaysAReplicaIsReported: whoever reads an error expects the origin to take writes as before.
func TestAnOriginThatStaysAReplicaIsReported(t *testing.T) {
	var p *Peer
	p = newFakeOrigin("7.0.0").connect(t, func(command string) {
		if command == "REPLICAOF NO ONE" {
			p.conn.Close()
		}
	})
	_, err := p.demote(Cutover{Successor: [2]string{"new", "6379"}}, time.Time{}, nil)
	if err == nil || !strings.Contains(err.Error(), "refusing writes until somebody sends it REPLICAOF NO ONE") {
		t.Errorf("the error is %v", err)
	}
}

// TestEarlierCutoversAreFoundAmongManyClients: the list is longer than any other reply may be.
func TestEarlierCutoversAreFoundAmongManyClients(t *testing.T) {
	o, killed := newFakeOrigin("7.0.0"), []string(nil)
	o.clients = strings.Repeat("id=1 addr=a:1 name=app age=1\n", 50_000) + "id=7 addr=a:2 name=" + cutoverName + " age=1\n"
	err := o.connect(t, func(command string) {
		if id, ok := strings.CutPrefix(command, "CLIENT KILL ID "); ok {
			killed = append(killed, strings.Fields(id)[0])
		}
	}).supersede()
	if err != nil || len(killed) != 1 || killed[0] != "7" {
		t.Errorf("killed: %v; %v", killed, err)
	}
}
