package managed

import (
	"bytes"
	"fmt"
	"io"
	"maps"
	"net"
	"regexp"
	"strconv"
	"strings"
	"testing"
	"time"

	"github.com/lockstep-db/lockstep/api/instance"
	"github.com/lockstep-db/lockstep/server/servertest"
	"github.com/lockstep-db/lockstep/test/rig"
)

// The comparison of clients: each way to send and leave, by each reason to hold a request, here and at Valkey.
// go test -v prints the table.

// fate is what becomes of a client's writes.
type fate string

const (
	runsOnce  fate = "runs once"
	getsError fate = "refused"
	// unheard is a refusal whose client no longer reads, or a drop. Only the server's counter and log show it.
	unheard fate = "does not run"
)

// way is how a client sends its writes and leaves. Its requests push to the list KEY.
type way struct {
	name     string
	requests string // separated by semicolons; KEY, SMALL and LARGE are replaced
	times    int    // how often the last request is sent; 0: once
	waits    bool   // it leaves only after a wait that may be a timeout
	leave    func(*net.TCPConn) error
	// The fates while the server is only busy, and while it waits for others.
	whenBusy, otherwise fate
}

func reset(conn *net.TCPConn) error {
	if err := conn.SetLinger(0); err != nil {
		return err
	}
	return conn.Close()
}

var (
	closeAll  = (*net.TCPConn).Close
	halfClose = (*net.TCPConn).CloseWrite

	ways = []way{
		{"awaits its reply", "RPUSH KEY x", 0, false, nil, runsOnce, runsOnce},
		{"closes", "RPUSH KEY x", 0, false, closeAll, runsOnce, unheard},
		{"logs in and closes", "HELLO 3; SELECT 0; RPUSH KEY x", 0, false, closeAll, runsOnce, unheard},
		{"resets", "RPUSH KEY x", 0, false, reset, runsOnce, unheard},
		{"sends a transaction and closes", "SELECT 0; MULTI; RPUSH KEY x; EXEC", 0, false, closeAll, runsOnce, unheard},
		{"sends a script and closes", "SELECT 0; EVAL return(redis.call('RPUSH',KEYS[1],1)) 1 KEY", 0, false, closeAll, runsOnce, unheard},
		{"sends a large value and closes", "RPUSH KEY LARGE", 0, false, closeAll, runsOnce, unheard},
		{"half-closes", "RPUSH KEY x", 0, false, halfClose, runsOnce, getsError},
		{"half-closes behind a pipeline", "SELECT 0; RPUSH KEY SMALL", 300, false, halfClose, runsOnce, getsError},
		{"half-closes behind a large value", "RPUSH KEY LARGE", 2, false, halfClose, runsOnce, getsError},
		{"switches replies off", "CLIENT REPLY OFF; RPUSH KEY SMALL", 40, true, closeAll, runsOnce, runsOnce},
		{"logs in and skips the reply", "HELLO 3; CLIENT REPLY SKIP; RPUSH KEY x", 0, true, closeAll, runsOnce, runsOnce},
		{"times out", "RPUSH KEY x", 0, true, closeAll, unheard, unheard},
		{"times out with a reply unread", "SELECT 0; RPUSH KEY x", 0, true, closeAll, unheard, unheard},
		{"times out after switching replies on", "CLIENT REPLY OFF; RPUSH KEY x; CLIENT REPLY ON", 0, true, closeAll, unheard, unheard},
		{"half-closes late", "RPUSH KEY x", 0, true, halfClose, getsError, getsError},
	}
)

func (w way) bytes() (all []byte) {
	words := strings.NewReplacer("KEY", "list:"+w.name, "SMALL", strings.Repeat("v", 1000),
		"LARGE", strings.Repeat("v", 200_000))
	var last []byte
	for request := range strings.SplitSeq(w.requests, ";") {
		args := strings.Fields(request)
		for i, arg := range args {
			if !strings.Contains(arg, "(") {
				args[i] = words.Replace(arg)
			}
		}
		last = servertest.Request(args...)
		all = append(all, last...)
	}
	return append(all, bytes.Repeat(last, max(0, w.times-1))...)
}

// visit is a client that goes its way at one server.
type visit struct {
	way
	conn *net.TCPConn
}

func beginVisit(t *testing.T, addr string, w way) *visit {
	v := &visit{way: w, conn: servertest.Dial(t, addr).Conn().(*net.TCPConn)}
	if err := v.conn.SetWriteBuffer(mebibyte); err != nil { // all of it leaves the client at once
		t.Fatal(err)
	}
	if _, err := v.conn.Write(w.bytes()); err != nil {
		t.Fatal(err)
	}
	if w.leave != nil && !w.waits {
		v.depart(t)
	}
	return v
}

func (v *visit) depart(t *testing.T) {
	if err := v.leave(v.conn); err != nil {
		t.Fatal(err)
	}
}

// readToEnd returns nothing for a client that has closed its connection.
func (v *visit) readToEnd() string {
	_ = v.conn.SetDeadline(time.Now().Add(servertest.Deadline)) // fails on a closed connection, as the read does
	if v.leave == nil {
		defer v.conn.Close()
		first := make([]byte, 1)
		_, _ = v.conn.Read(first)
		return string(first)
	}
	replies, _ := io.ReadAll(v.conn)
	return string(replies)
}

// fatesAt returns when the server has finished with all visits.
func fatesAt(t *testing.T, observer *servertest.Client, visits []*visit) (fates []fate) {
	var replies []string
	for _, v := range visits {
		replies = append(replies, v.readToEnd())
	}
	for i, v := range visits {
		awaitVisit(t, observer, v, "is gone", func(line string) bool { return line == "" })
		writes := observer.Text("LLEN", "list:"+v.name)
		switch {
		case writes == strconv.Itoa(max(1, v.times)):
			fates = append(fates, runsOnce)
		case writes != "0":
			fates = append(fates, fate(writes+" writes run"))
		case strings.Contains("\n"+replies[i], "\n-"):
			fates = append(fates, getsError)
		default:
			fates = append(fates, unheard)
		}
	}
	return fates
}

func awaitVisit(t *testing.T, observer *servertest.Client, v *visit, what string, ok func(line string) bool) {
	t.Helper()
	ofVisit := regexp.MustCompile(`.* addr=` + regexp.QuoteMeta(v.conn.LocalAddr().String()) + ` .*`)
	servertest.Until(t, "the client that "+v.name+" "+what, func() error {
		if line := ofVisit.FindString(observer.Text("CLIENT", "LIST")); !ok(line) {
			return fmt.Errorf("the client is %q", line)
		}
		return nil
	})
}

// ownWork are the reasons to hold writes for which Redis would merely be slow. They are like holds otherwise.
var ownWork = map[string]func(t *testing.T) (primary *member, end func()){
	"MIGRATE": func(t *testing.T) (*member, func()) {
		primary := newCluster(t, longLease).start("demo-1")
		primary.lead()
		return primary, migrateToSilence(t, primary.Instance)
	},
	"the disk": func(t *testing.T) (*member, func()) {
		disk := &servertest.Disk{}
		primary := newCluster(t, longLease).startOn("demo-1", disk, "--appendonly", "yes")
		primary.lead()
		admin := primary.Client(t)
		limitReplicas(admin) // which limits the AOF's queue, too
		admin.AwaitInfo("persistence", "aof_rewrite_in_progress", "0")
		release := disk.Hang("create")
		t.Cleanup(release)
		admin.Do("BGREWRITEAOF")
		admin.Send("SET", "ballast", strings.Repeat("v", 5*mebibyte))
		primary.until("the AOF has its backlog", func(st *instance.Status) bool { return st.Keys != nil && *st.Keys == 1 })
		return primary, release
	},
}

func migrateToSilence(t *testing.T, server *servertest.Instance) (end func()) {
	silent, err := net.Listen("tcp", "127.0.0.1:0")
	if err != nil {
		t.Fatal(err)
	}
	defer silent.Close()
	mover := server.Client(t)
	mover.Must("OK", "SET", "moved", "v")
	mover.Send("MIGRATE", "127.0.0.1", strconv.Itoa(silent.Addr().(*net.TCPAddr).Port), "moved", "0", "600000")
	target, err := silent.Accept()
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() { target.Close() })
	return func() { target.Close() }
}

// holdAtValkey brings Valkey as near to a reason as it gets. It has nothing that waits for replicas before a write.
func holdAtValkey(t *testing.T, valkey *servertest.Instance, reason string) (end func()) {
	admin := valkey.Client(t)
	switch reason {
	case "MIGRATE", "the disk": // both stop its event loop
		return migrateToSilence(t, valkey)
	case "a pause":
		admin.Must("OK", "CLIENT", "PAUSE", "600000", "WRITE")
		return func() { admin.Must("OK", "CLIENT", "UNPAUSE") }
	case "growth":
		admin.Must("OK", "CONFIG", "SET", "maxmemory", "1")
	}
	return func() {}
}

func TestComparisonOfClients(t *testing.T) {
	t.Parallel()
	reasons := maps.Clone(holds)
	maps.Copy(reasons, ownWork)
	for reason, hold := range reasons {
		t.Run(reason, func(t *testing.T) {
			t.Parallel()
			valkey := servertest.StartBinary(t, rig.Peer(t, "valkey91"))
			primary, end := hold(t)
			endAtValkey, observer := holdAtValkey(t, valkey, reason), primary.Client(t)
			var ours, theirs []*visit
			var want []fate
			for _, w := range ways {
				ours, theirs = append(ours, beginVisit(t, primary.Addr, w)), append(theirs, beginVisit(t, valkey.Addr, w))
				want = append(want, map[bool]fate{true: w.whenBusy, false: w.otherwise}[ownWork[reason] != nil])
			}
			for i, v := range ours {
				if v.waits {
					awaitVisit(t, observer, v, "has waited for two seconds", regexp.MustCompile(` idle=([2-9]|\d\d+) flags=b `).MatchString)
					v.depart(t)
					theirs[i].depart(t)
				}
			}
			for i, v := range ours {
				if want[i] != runsOnce {
					awaitVisit(t, observer, v, "is dismissed", func(line string) bool { return line == "" })
				}
			}
			end()
			endAtValkey()
			got, atValkey := fatesAt(t, observer, ours), fatesAt(t, valkey.Client(t), theirs)
			for i, w := range ways {
				t.Logf("%-38s %-14s at Valkey: %s", w.name, got[i], atValkey[i])
				if got[i] != want[i] {
					t.Errorf("a client that %s: %s, want: %s", w.name, got[i], want[i])
				}
			}
			expectTraceOfDrops(t, primary, want)
		})
	}
}

// expectTraceOfDrops checks that the counter has every write that did not run. It has the requests behind them, too.
func expectTraceOfDrops(t *testing.T, primary *member, fates []fate) {
	want := 0
	for i, w := range ways {
		if fates[i] != runsOnce {
			behind := strings.Count(w.requests, "; EXEC") + strings.Count(w.requests, "REPLY ON")
			want += max(1, w.times) + behind
		}
	}
	if got := primary.Client(t).Info("stats")["lockstep_dropped_requests"]; got != strconv.Itoa(want) {
		t.Errorf("%q requests count as dropped, want %d", got, want)
	}
	if !strings.Contains(primary.Log(), "Requests were dropped") {
		t.Error("the log has no line about the dropped requests")
	}
}
