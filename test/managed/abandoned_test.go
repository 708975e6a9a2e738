package managed

import (
	"bytes"
	"fmt"
	"strings"
	"syscall"
	"testing"

	"github.com/lockstep-db/lockstep/api/instance"
	"github.com/lockstep-db/lockstep/server/servertest"
)

// holds are the reasons for which a primary holds writes back for long. Each returns the primary, and the end of the hold.
var holds = map[string]func(t *testing.T) (primary *member, end func()){
	"growth": func(t *testing.T) (*member, func()) {
		primary := newCluster(t, longLease).start("demo-1")
		primary.lead()
		primary.fillUp(64, "maxmemory-clients 32mb")
		return primary, func() { primary.declareMemory(32, 64) }
	},
	"a pause": func(t *testing.T) (*member, func()) {
		primary := newCluster(t, longLease).start("demo-1")
		primary.lead()
		admin := primary.Client(t)
		admin.Must("OK", "CLIENT", "PAUSE", "600000", "WRITE")
		return primary, func() { admin.Must("OK", "CLIENT", "UNPAUSE") }
	},
	"maxLoss": func(t *testing.T) (*member, func()) {
		primary, replica := pair(t, longLease)
		terms := primary.status().Sync.SyncTerms
		terms.MaxLossMillis = 200
		primary.syncTerms(&terms)
		replica.freeze()
		pour(t, primary.Client(t), 3)
		primary.until("a write is older than the bound", func(st *instance.Status) bool {
			return st.Recency.UnreplicatedMillis > terms.MaxLossMillis
		})
		primary.Client(t).Send("SET", "other", "write") // the server judges the bound after a write
		primary.Client(t).AwaitBlocked(1)
		return primary, func() { replica.Signal(t, syscall.SIGCONT) }
	},
	"replicas that lag": func(t *testing.T) (*member, func()) {
		primary, replica := pair(t, longLease)
		limitReplicas(primary.Client(t))
		replica.freeze()
		primary.Client(t).Send("SET", "ballast", strings.Repeat("v", 5*mebibyte))
		primary.until("the replica lacks 4 MiB", func(st *instance.Status) bool { return *st.Offset-st.Sync.HeldOffset > 4*mebibyte })
		return primary, func() { replica.Signal(t, syscall.SIGCONT) }
	},
}

// A client that times out closes its connection and sends the request again. Each attempt ran when the wait ended.
func TestARequestThatIsHeldBackEndsWithItsClient(t *testing.T) {
	t.Parallel()
	push := servertest.Request("RPUSH", "mail", strings.Repeat("x", 1000))
	attempts := map[string][]byte{
		"one write":                        push,
		"a pipeline that fills the socket": bytes.Repeat(push, 600),
		"a large value":                    servertest.Request("RPUSH", "mail", strings.Repeat("x", mebibyte)),
	}
	for reason, hold := range holds {
		t.Run(reason, func(t *testing.T) {
			t.Parallel()
			primary, end := hold(t)
			observer := primary.Client(t)
			for _, attempt := range attempts {
				client := primary.Client(t)
				id := client.Text("CLIENT", "ID")
				client.Write(attempt)
				awaitClient(t, observer, id, "is held back", heldBack.MatchString)
				client.Close()
				awaitClient(t, observer, id, "is gone", func(line string) bool { return line == "" })
			}
			last := primary.sendHeld("rpush", []string{"RPUSH", "mail", "last"})
			end()
			expectReplies(t, last, "1")
		})
	}
}

func awaitClient(t *testing.T, observer *servertest.Client, id, what string, ok func(line string) bool) {
	t.Helper()
	servertest.Until(t, "the client "+what, func() error {
		if line := observer.Text("CLIENT", "LIST", "ID", id); !ok(line) {
			return fmt.Errorf("the client is %q", line)
		}
		return nil
	})
}

// beginPatientHandover has old hold its clients back until next is promoted. It returns a client that old goes on serving.
func beginPatientHandover(t *testing.T, old, next *member) (observer *servertest.Client) {
	t.Helper()
	observer = old.Client(t)
	observer.Must("OK", "CLIENT", "TRACKING", "ON") // such a client is not proxied, and so does not wait
	old.must(old.Orders().Handover(old.Context(), instance.HandoverRequest{
		Epoch: 1, TargetInstanceID: next.status().InstanceID, TimeoutMillis: 500, PatienceMillis: instance.MaxPatienceMillis,
	}))
	return observer
}

// While a slow API server delayed a switchover, abandoned writes stayed at the former primary, and ran at its successor.
func TestARequestThatWaitsForASuccessorEndsWithItsClient(t *testing.T) {
	t.Parallel()
	old, next := pair(t, longLease)
	client, reader := old.Client(t), old.Client(t)
	client.Must("OK", "SET", "key", "value")
	id, readerID := client.Text("CLIENT", "ID"), reader.Text("CLIENT", "ID")
	observer := beginPatientHandover(t, old, next)
	reader.Send("GET", "key") // in mode Quorum, a read had all waiting requests tried again in every iteration of the event loop
	awaitClient(t, observer, readerID, "is held back", heldBack.MatchString)
	client.Send("RPUSH", "mail", "abandoned")
	awaitClient(t, observer, id, "is held back", heldBack.MatchString)
	client.Close()
	awaitClient(t, observer, id, "is gone", func(line string) bool { return line == "" })
	awaitClient(t, observer, readerID, "still waits for the successor", heldBack.MatchString)
}
