package managed

import (
	"errors"
	"os"
	"path/filepath"
	"strings"
	"testing"

	"github.com/lockstep-db/lockstep/api/instance"
	"github.com/lockstep-db/lockstep/server/servertest"
	"github.com/lockstep-db/lockstep/server/servertest/scratch"
)

// awaitBuffer writes until the AOF in dir names a buffer in shared memory.
func (m *member) awaitBuffer(dir string) {
	m.t.Helper()
	client := m.Client(m.t)
	servertest.Until(m.t, "the AOF uses shared memory", func() error {
		client.Must("OK", "SET", "key", "value")
		return findInAOF(dir, "#LOG:B ")
	})
}

func TestARestartedPrimaryWithoutReplicasAnswersReadsOfOldKeys(t *testing.T) {
	t.Parallel()
	memory, remove, err := scratch.Memory()
	if err != nil {
		t.Skipf("no shared memory: %v", err)
	}
	t.Cleanup(remove)
	c, dir := newCluster(t, longLease), t.TempDir()
	start := func() *member {
		return c.startProcess("demo-1", "--dir", dir, "--appendonly", "yes", "--lockstep-shared-memory", memory)
	}
	primary, replica := start(), c.startProcess("demo-2")
	terms := &instance.SyncTerms{Replicas: 1, Instances: []string{replica.status().InstanceID}}
	primary.promoteSync(1, 2, 1, replica)
	replica.follow(1, primary)
	doAll(t, primary.Client(t), "MSET old 1 changed 1 elsewhere 1; SELECT 3; SET old 3; SELECT 0; SET last 1")
	replica.freeze()
	primary.unanswered(primary.Client(t), "MULTI\r\nSET changed 2\r\nSELECT 3\r\nSET elsewhere 2\r\nEXEC")
	primary.awaitInAOF(dir, "elsewhere\r\n$1\r\n2")
	primary.Kill()

	primary = start()
	primary.until("the log is loaded", func(st *instance.Status) bool { return st.Offset != nil && *st.Offset > 0 })
	primary.Promote(instance.PromoteRequest{Epoch: 2, Members: 2, LeaseMillis: longLease, Sync: terms})
	reader := primary.Client(t)
	reader.Must("1", "GET", "old")
	reader.Must("1", "GET", "elsewhere")
	reader.Must("OK", "SELECT", "3")
	reader.Must("3", "GET", "old")
	for _, request := range []string{"GET changed", "DBSIZE"} {
		primary.unanswered(primary.Client(t), request)
	}
	inThree := primary.Client(t)
	inThree.Must("OK", "SELECT", "3")
	primary.unanswered(inThree, "GET elsewhere")
}

// awaitInAOF waits until a file of the AOF in dir has a text.
func (m *member) awaitInAOF(dir, text string) {
	m.t.Helper()
	servertest.Until(m.t, "the AOF has "+text, func() error { return findInAOF(dir, text) })
}

func findInAOF(dir, text string) error {
	files, err := filepath.Glob(filepath.Join(dir, "appendonlydir", "*.incr.aof"))
	for _, file := range files {
		if content, _ := os.ReadFile(file); strings.Contains(string(content), text) {
			return nil
		}
	}
	return errors.Join(err, errors.New("no file has it"))
}
