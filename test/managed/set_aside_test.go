package managed

import (
	"os"
	"path/filepath"
	"strconv"
	"strings"
	"testing"

	"github.com/lockstep-db/lockstep/api/instance"
	"github.com/lockstep-db/lockstep/internal/archive/control"
	"github.com/lockstep-db/lockstep/internal/archive/keyrestore"
	"github.com/lockstep-db/lockstep/internal/archive/restore"
	"github.com/lockstep-db/lockstep/server/servertest"
)

// orderRepair has a check find that a replica differs, and orders its full resync.
func (m *member) orderRepair(primary *member) (check string) {
	m.t.Helper()
	states := primary.check(nil, m)
	if outcome := states[0].Last.Outcome; outcome != instance.CheckDifferent {
		m.t.Fatalf("the check ends with %s", outcome)
	}
	check = states[0].Last.ID
	m.Follow(instance.FollowRequest{Epoch: 1, LeaseMillis: longLease, Primary: instance.Endpoint{Port: primary.Port}, RepairAfter: check})
	return check
}

func (m *member) repair(primary *member) instance.SetAside {
	m.t.Helper()
	check := m.orderRepair(primary)
	m.until("it is repaired", func(st *instance.Status) bool { return st.Check.RepairedAfter == check })
	m.caughtUp(primary)
	return m.status().Copy.SetAside
}

// replacedData starts a server on what REPLCHECK SETASIDE returns.
func (m *member) replacedData() *servertest.Client {
	m.t.Helper()
	client, dir, file := m.Client(m.t), m.t.TempDir(), ""
	for range 100 {
		piece := client.Text("REPLCHECK", "SETASIDE", strconv.Itoa(len(file)))
		if piece == "" {
			break
		}
		file += piece
	}
	if err := os.WriteFile(filepath.Join(dir, "dump.rdb"), []byte(file), 0o600); err != nil {
		m.t.Fatal(err)
	}
	return servertest.Start(m.t, "--dir", dir, "--appendonly", "no").Client(m.t)
}

func TestEachRepairSetsTheOldDataAsideInPlaceOfTheLast(t *testing.T) {
	t.Parallel()
	primary, odd, _ := checkedTrio(t)
	if _, refused := odd.Client(t).Do("REPLCHECK", "SETASIDE", "0").(error); !refused {
		t.Error("a replica that was never repaired has data set aside")
	}
	for _, value := range []string{"first", "second"} {
		primary.Client(t).Must("OK", "SET", "round", value)
		odd.caughtUp(primary)
		odd.Client(t).Must("OK", "DEBUG", "DIVERGE", "SET", "text", value)
		kept := odd.repair(primary)
		odd.Client(t).Must("value", "GET", "text")
		odd.replacedData().Must(value, "GET", "text")
		files, _ := filepath.Glob(filepath.Join(odd.Dir, "set-aside", "*")) // the pattern is valid
		if len(files) != 1 || files[0] != filepath.Join(odd.Dir, kept.File) {
			t.Fatalf("the volume has %q, and the status names %s", files, kept.File)
		}
	}
	if !odd.status().Copy.Copied {
		t.Error("a repaired replica does not know that its data is a copy")
	}
}

func TestChosenKeysComeBackFromTheDataThatWasSetAside(t *testing.T) {
	t.Parallel()
	primary, odd, good := checkedTrio(t)
	odd.Client(t).Must("OK", "DEBUG", "DIVERGE", "MSET", "text", "right", "unwanted", "1")
	odd.repair(primary)
	job := keyrestore.Job{
		SetAside: &control.Source{Address: odd.Addr}, Into: control.Source{Address: primary.Addr},
		Keys: restore.Keys{Patterns: []string{"text"}}, Replace: true, Scratch: t.TempDir(),
	}
	result, err := job.Run(t.Context())
	if err != nil || *result.Keys != (control.KeyCounts{Replaced: 1}) {
		t.Fatalf("%s (%v), want one replaced key", result.Message, err)
	}
	good.caughtUp(primary)
	good.Client(t).Must("right", "GET", "text")
	good.Client(t).Must("0", "EXISTS", "unwanted")

	job.SetAside.Address = good.Addr
	if _, err := job.Run(t.Context()); err == nil || !strings.Contains(err.Error(), "keeps no data") {
		t.Errorf("from an instance that was never repaired: %v", err)
	}
}

func TestARepairWithoutSpaceForTheOldDataKeepsThatData(t *testing.T) {
	t.Parallel()
	c := newCluster(t, longLease)
	options := []string{"--rdbcompression", "no", "--appendonly", "no", "--save", ""}
	primary, odd := c.start("demo-1", options...), c.start("demo-2", append(options, "--dir", smallVolume(t))...)
	primary.lead(odd)
	primary.Client(t).Must("OK", "SET", "large", strings.Repeat("v", 5<<20))
	odd.caughtUp(primary)
	odd.Client(t).Must("OK", "DEBUG", "DIVERGE", "SET", "only-here", "right")
	odd.orderRepair(primary)
	st := odd.until("it refuses", func(st *instance.Status) bool { return st.Copy.SetAsideError != "" })
	if st.Check.RepairedAfter != "" || st.Copy.SetAside.Kept() {
		t.Errorf("the replica reports %+v and %+v", st.Check, st.Copy)
	}
	odd.follow(1, primary)
	odd.caughtUp(primary)
	odd.Client(t).Must("right", "GET", "only-here")
}

func TestAFindingOutlastsARestartAndHasAnyFullResyncSetTheDataAside(t *testing.T) {
	t.Parallel()
	c := newCluster(t, longLease)
	primary, odd := c.start("demo-1"), c.start("demo-2", "--appendonly", "no", "--dir", t.TempDir())
	primary.lead(odd)
	odd.Client(t).Must("OK", "DEBUG", "DIVERGE", "SET", "only-here", "right")
	odd.Client(t).Must("OK", "SAVE")
	st := odd.status()
	request := instance.RecordRequest{InstanceID: st.InstanceID, Revision: st.Copy.Revision}
	request.Finding = instance.Finding{Verdict: instance.VerdictDisputed, Check: strings.Repeat("a", 16), Side: 2}
	odd.must(odd.api.Record(odd.ctx(), request))
	if _, err := odd.api.Record(odd.ctx(), request); instance.CodeOf(err) != instance.CodeOutdated {
		t.Errorf("a late copy of the request: %v", err)
	}

	odd.Stop(t)
	odd = c.start("demo-2", "--appendonly", "no", "--dir", odd.Dir)
	if got := odd.status().Copy.Finding; got != request.Finding {
		t.Fatalf("after a restart the finding is %+v", got)
	}
	stranger := c.start("demo-3")
	stranger.promote(2, 1)
	stranger.Client(t).Must("OK", "SET", "other", "data")
	odd.follow(2, stranger)
	odd.caughtUp(stranger)
	odd.Client(t).Must("0", "EXISTS", "only-here")
	odd.replacedData().Must("right", "GET", "only-here")
}

// A pool keeps its connections to a replica that has left the Services.
func TestAnExcludedReplicaAnswersNoRead(t *testing.T) {
	t.Parallel()
	c := newCluster(t, longLease)
	primary, odd := c.start("demo-1"), c.start("demo-2")
	primary.lead(odd)
	reader := odd.Client(t)
	reader.Must("OK", "DEBUG", "DIVERGE", "SET", "key", "wrong")
	record := func(verdict instance.Verdict) {
		st := odd.status()
		request := instance.RecordRequest{InstanceID: st.InstanceID, Revision: st.Copy.Revision}
		request.Finding.Verdict = verdict
		odd.must(odd.api.Record(odd.ctx(), request))
	}
	record(instance.VerdictDisputed) // a person has to compare the values
	reader.Must("wrong", "GET", "key")
	record(instance.VerdictExcluded)
	if reply := reader.Do("GET", "key"); !refused(reply, "MASTERDOWN") {
		t.Errorf("the answer is %v", reply)
	}
	if _, err := reader.Read(); err == nil {
		t.Error("the connection stays")
	}
	record("")
	odd.Client(t).Must("1", "EXISTS", "key")
}
