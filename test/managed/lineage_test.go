package managed

import (
	"strconv"
	"testing"

	"github.com/lockstep-db/lockstep/api/instance"
)

func TestAFollowerKeepsItsDataWhenItsSourceComesBackWithLess(t *testing.T) {
	t.Parallel()
	for name, tt := range map[string]struct {
		standby      *instance.StandbyTerms
		fromSnapshot bool
	}{
		"a migration, and an empty source": {},
		"a migration, and an old snapshot": {fromSnapshot: true},
		"a standby, and an empty source":   {standby: &instance.StandbyTerms{}},
	} {
		t.Run(name, func(t *testing.T) {
			dir := t.TempDir()
			old := startOldServer(t, "redis-server", "--dir", dir)
			m := newCluster(t, longLease).startProcess("demo-1")
			o := originOf(old)
			o.Standby = tt.standby
			m.promoteBehind(1, 1, o)
			m.connected()
			if tt.fromSnapshot {
				old.Client(t).AwaitInfo("persistence", "rdb_bgsave_in_progress", "0") // the child of the full resync
				old.Client(t).Must("OK", "SAVE")
			}
			old.Client(t).Must("OK", "SET", "last", "copy")
			id := m.until("the key has arrived", func(st *instance.Status) bool { return *st.Keys == 1 }).History.ReplicationID

			old.Kill()
			startOldServer(t, "redis-server", "--dir", dir, "--port", strconv.Itoa(old.Port))
			refuses := func(st *instance.Status) bool { return st.Origin.Refusal != "" && *st.Keys == 1 }
			m.until("it refuses the full resync", refuses)
			m.fence(2)
			m.promoteBehind(2, 1, o)
			m.until("it still does in the next epoch", refuses)

			if o.Revision, o.Discard = "2", id; o.Standby != nil {
				o.Standby.Discard = id
			}
			m.promoteBehind(2, 1, o)
			if keys := *m.connected().Keys; keys != 0 {
				t.Errorf("%d keys are left after the consent", keys)
			}
		})
	}
}

func TestAStandbyNoticesAStalePasswordWhileItsLinkWorks(t *testing.T) {
	t.Parallel()
	old := startOldServer(t, "lockstep")
	admin := old.Client(t)
	admin.Must("OK", "CONFIG", "SET", "requirepass", "first")
	m := newCluster(t, longLease).startProcess("demo-1")
	o := originOf(old)
	o.Password, o.Standby = "first", &instance.StandbyTerms{}
	m.promoteBehind(1, 1, o)
	m.connected()
	admin.Must("OK", "CONFIG", "SET", "requirepass", "second")
	m.until("it reports the password", func(st *instance.Status) bool {
		return st.Origin.LoginRefused && st.Upstream.State == instance.LinkConnected
	})
}
