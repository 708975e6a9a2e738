package archive_test

import (
	"fmt"
	"maps"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/lockstep-db/lockstep/api/instance"
	"github.com/lockstep-db/lockstep/internal/archive/control"
	"github.com/lockstep-db/lockstep/server/disk/snapshot"
	"github.com/lockstep-db/lockstep/test/internal/shards"
	"github.com/lockstep-db/lockstep/test/rig"
)

// archivedSet is a set named big, with an archiver for each shard. Its location is the destination.
type archivedSet struct {
	*shards.Managed
	location
	archivers map[*shards.Shard]*managed
}

func (l location) startSet(id string, n int) archivedSet {
	rig.Program(l.t, control.Program)
	set := archivedSet{shards.StartManaged(l.t, shards.Options{Shards: n, AOF: true}), l, map[*shards.Shard]*managed{}}
	for _, s := range set.Shards {
		set.archive(s, id)
	}
	return set
}

func (set archivedSet) of(s *shards.Shard) location {
	return location{t: set.t, url: filepath.Join(set.url, s.Name), env: set.env}
}

// archive takes the first base without the set, as before an adoption.
func (set archivedSet) archive(s *shards.Shard, id string) {
	a := set.of(s).startManaged("--archive", id+"-"+s.Name)
	a.Sources, a.SnapshotOnPrimary = []control.Source{{Address: s.Primary.Addr, User: instance.ReplicationUser, Password: "within-" + s.Name}}, true
	a.until("it has a base", func(st control.Status) bool { return st.LastBase != nil })
	a.Set = control.Set{Name: "big", ID: id}
	s.Client().Do("PUBLISH", "tick", "")
	a.until("a base names the set", func(st control.Status) bool { return st.LastBase.Set == a.Set })
	set.archivers[s] = a
}

// now returns the present as a target, once the running archivers cover it.
func (set archivedSet) now() string {
	at := moment()
	for s, a := range set.archivers {
		c, goal := s.Client(), time.Now()
		a.until("it is current", func(st control.Status) bool {
			c.Do("PUBLISH", "tick", "")
			return logPasses(st.Ranges, goal)
		})
	}
	return "--until=" + at
}

func (set archivedSet) stopArchiving(s *shards.Shard) {
	set.archivers[s].stop()
	delete(set.archivers, s)
}

func (set archivedSet) backUp(s *shards.Shard, name string) {
	a := set.archivers[s]
	a.Backups = []control.BackupRequest{{Name: control.ShardBackup(name, s.Name)}}
	a.until("the backup is complete", func(st control.Status) bool { return len(st.Backups) == 1 })
}

const setKeys = 40

func (set archivedSet) write(value string) {
	c := set.ClusterClient()
	for i := range setKeys {
		must(set.t, c.Set(set.t.Context(), fmt.Sprint("key", i), value, 0).Err())
	}
}

func (set archivedSet) plans(target string, want ...*shards.Shard) control.Result {
	set.t.Helper()
	result := set.expect(control.Planned, "", append(strings.Fields(target), "plan", "--set=big")...)
	if got := result.Plan.Names(); !slices.EqualFunc(got, want, func(name string, s *shards.Shard) bool { return name == s.Name }) {
		set.t.Fatalf("%s: %s", target, result.Message)
	}
	return result
}

// had checks that the set's archives have each key once at a target.
func (set archivedSet) had(target, value string) {
	set.t.Helper()
	into := startServer(set.t)
	set.restoreKeys(into, control.KeyCounts{Created: setKeys}, target, "--set=big", "--match=key*")
	c := into.Client(set.t)
	for i := range setKeys {
		c.Must(value, "GET", fmt.Sprint("key", i))
	}
}

func TestASetIsRestoredAtEveryStepOfAMoveAndWithARetiredShard(t *testing.T) {
	t.Parallel()
	set := newDirectory(t).startSet("one", 2)
	retired, kept := set.Shards[0], set.Shards[1]
	times := map[string]string{}
	step := func(name string) {
		set.write(name)
		times[name] = set.now()
	}
	pipeline(retired.Client(), strings.Repeat("XADD {b}stream * f v\n", 5000)) // it arrives in pieces
	step("before")
	added := set.AddShard()
	set.archive(added, "one")
	set.backUp(added, "across")
	move := set.Plan(retired, added, retired.Slots.String())
	move.Begin()
	move.Arm()
	step("leaving")
	move.HandOver()
	move.Settle()
	step("taken")
	move.Drop()
	retired.AwaitClean()
	step("gone")
	set.backUp(retired, "across")
	set.backUp(kept, "across")
	set.now()
	set.stopArchiving(retired)
	step("after")

	for name, target := range times {
		if set.had(target, name); name == "before" || name == "leaving" {
			set.plans(target, retired, kept)
		} else {
			set.plans(target, kept, added)
		}
	}
	set.plans("", kept, added)
	set.had("--backup=across", "gone") // neither of the two bases has the slots

	t.Log("a search shows what clients have done, and nothing of the move")
	found, writes := set.search("--set=big", "--limit=9999"), map[string]int{}
	for _, w := range found.Writes {
		writes[w.Command]++
	}
	if want := map[string]int{"SET": len(times) * setKeys, "XADD": 5000}; !maps.Equal(writes, want) || len(found.Warnings) > 0 {
		t.Errorf("found %v, want %v; warnings %q", writes, want, found.Warnings)
	}

	t.Log("a key comes back to the shard that has its slot now")
	added.Client().Must("1", "DEL", "{b}stream")
	set.restoreKeys(added.Primary.Instance, control.KeyCounts{Created: 1}, times["before"], "--set=big", "--match=*stream")
	set.restoreKeys(kept.Primary.Instance, control.KeyCounts{}, times["before"], "--set=big", "--match=*stream")
	set.of(added).expect(control.Failed, "none of the slots", "restore-keys", times["leaving"], "--match=*", "--into=redis://"+added.Primary.Addr)

	t.Log("a shard is restored only as such, and keeps its ledger")
	dir := t.TempDir()
	set.of(added).expect(control.OneShard, "restore the whole set", "restore", dir)
	set.of(added).expect(control.TargetUnreachable, "belongs to the set", "restore", dir, "--shard-of=other")
	set.of(added).expect(control.Restored, "", "restore", dir, "--shard-of=one", "--rdb")
	file, err := os.Open(filepath.Join(dir, "dump.rdb"))
	must(t, err)
	defer file.Close()
	if contents, err := snapshot.Examine(file); err != nil || contents.Ledger != added.Primary.Ledger().String() {
		t.Errorf("the snapshot has the ledger %q: %v", contents.Ledger, err)
	}
	set.of(added).restore("--shard-of=one", times["leaving"]).Must("5000", "XLEN", "{b}stream")
	set.backUp(added, "verified")
	set.of(added).expect(control.Verified, "give the digest", "verify")

	t.Log("the source's copy does not stand in for a target whose archive is lost")
	set.stopArchiving(added)
	must(t, os.RemoveAll(set.of(added).url))
	set.plans(times["before"], retired, kept)
	for _, name := range []string{"taken", "gone"} {
		set.expect(control.TargetUnreachable, "8192 slots of set big have no data", "plan", "--set=big", "--allow-empty", times[name])
	}
}

func TestAnotherNamespacesSetIsPlannedOnlyByName(t *testing.T) {
	t.Parallel()
	l := newDirectory(t)
	l.env = map[string]string{control.EnvNamespace: "prod"}
	l.startSet("one", 1)
	l.expect(control.Empty, "namespace prod", "plan", "--set=big", "--namespace=staging", "--allow-empty")
	l.expect(control.NoBackup, "archive.id", "plan", "--set=big", "--namespace=staging")
	l.expect(control.Planned, "", "plan", "--set=big", "--namespace=staging", "--archive=one")
}

func TestAPlanDoesNotGuess(t *testing.T) {
	t.Parallel()
	l := newDirectory(t)
	location{t: t, url: filepath.Join(l.url, "plain")}.archiveKeys(startServer(t), "key", 1)
	l.expect(control.Empty, "", "plan", "--set=big", "--allow-empty")
	l.expect(control.WrongLocation, "as a LockstepCluster", "plan", "--set=plain", "--allow-empty")

	first := l.startSet("one", 2)
	first.stopArchiving(first.Shards[1])
	l.expect(control.TargetUnreachable, "the nearest that can be restored", "plan", "--set=big", first.now())
	l.expect(control.TargetUnreachable, "there is no backup", "plan", "--set=big", "--backup=typo")
	l.expect(control.Failed, "one shard only", "plan", "--set=big", "--before-flush")
	first.stopArchiving(first.Shards[0])

	unrelated := l.startSet("two", 1)
	l.expect(control.AmbiguousArchive, "name one of one", "plan", "--set=big")
	first.plans("--archive=one", first.Shards...)
	unrelated.plans(unrelated.now(), unrelated.Shards...)
	l.flags = []string{"--set=big"}
	if listings, err := l.list(); err != nil || len(listings) != 3 || listings[2].Set.ID != "two" {
		t.Errorf("%+v: %v", listings, err)
	}
}

// startPartialSet archives only one of two shards, as of a set that was created over a part of its volumes.
func (l location) startPartialSet(id string) archivedSet {
	set := archivedSet{shards.StartManaged(l.t, shards.Options{AOF: true}), l, map[*shards.Shard]*managed{}}
	set.archive(set.Shards[0], id)
	return set
}

func TestASetThatNeverServedIsNotTheLatest(t *testing.T) {
	t.Parallel()
	l := newDirectory(t)
	stop := func(set archivedSet) {
		set.now()
		for s := range set.archivers {
			set.stopArchiving(s)
		}
	}
	stop(l.startPartialSet("first-attempt"))
	l.expect(control.Empty, "", "plan", "--set=big", "--allow-empty")

	served := l.startSet("served", 2)
	served.write("kept")
	stop(served)
	stop(l.startPartialSet("second-attempt"))
	if result := served.plans("", served.Shards...); result.Plan.Set.ID != "served" || !strings.Contains(strings.Join(result.Warnings, ""), "second-attempt") {
		t.Errorf("%+v", result)
	}

	t.Log("a set that clients have written to is not passed over, whatever it lacks")
	damaged := l.startPartialSet("damaged")
	damaged.write("newer")
	stop(damaged)
	l.expect(control.AmbiguousArchive, "damaged", "plan", "--set=big", "--allow-empty")
}

func TestAnUndoReachesBeforeAnAdoption(t *testing.T) {
	t.Parallel()
	set := archivedSet{shards.StartManaged(t, shards.Options{Unsharded: true, AOF: true}), newDirectory(t), map[*shards.Shard]*managed{}}
	adopted := set.Shards[0]
	a := set.of(adopted).startManaged("--archive", "cluster")
	a.Sources, a.SnapshotOnPrimary = []control.Source{{Address: adopted.Primary.Addr, User: instance.ReplicationUser, Password: "within-" + adopted.Name}}, true
	a.until("it has a base", func(st control.Status) bool { return st.LastBase != nil })
	set.archivers[adopted] = a
	pipeline(adopted.Client(), "SET a 1\nSET b 1\nSET c 1\n")
	before := set.now()
	adopted.Client().Must("3", "DEL", "a", "b", "c")
	set.now()

	a.Set = control.Set{Name: "big", ID: "one"}
	adopted.Assign("0-16383")
	a.until("a base names the set", func(st control.Status) bool { return st.LastBase.Set == a.Set })
	added := set.AddShard()
	set.archive(added, "one")
	set.Move(adopted, added, "8192-16383")
	set.now()

	if found := set.search("--set=big", "--command=DEL"); found.Total != 1 {
		t.Errorf("found %+v", found)
	}
	set.of(adopted).expect(control.Restored, "1 matching key is in slots",
		"restore-keys", before, "--match=*", "--dry-run", "--into=redis://"+adopted.Primary.Addr)
	set.restoreKeys(adopted.Primary.Instance, control.KeyCounts{Created: 2}, before, "--set=big", "--match=*")
	set.restoreKeys(added.Primary.Instance, control.KeyCounts{Created: 1}, before, "--set=big", "--match=*")
	set.expect(control.TargetUnreachable, "had not adopted yet", "plan", "--set=big", before)

	t.Log("whoever takes the set for a cluster is told the flag")
	asCluster := location{t: t, url: filepath.Join(set.url, "big")}
	asCluster.expect(control.Failed, "restore --shards 2", "restore", t.TempDir())
	must(t, os.Mkdir(asCluster.url, 0o700)) // a bucket has every folder
	asCluster.expect(control.NoBackup, "restore --shards 2", "restore", t.TempDir())
	if _, err := asCluster.list(); err == nil || !strings.Contains(err.Error(), "--set big") {
		t.Error(err)
	}
}
