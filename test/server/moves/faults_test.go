package moves

import (
	"testing"

	"github.com/lockstep-db/lockstep/api/instance"
	"github.com/lockstep-db/lockstep/internal/slots"
	"github.com/lockstep-db/lockstep/server/shard/move"
	"github.com/lockstep-db/lockstep/test/internal/shards"
)

// As in apache/kvrocks#3147.
func TestALostAnswerToTakeLeavesOneOwner(t *testing.T) {
	set, source, target := start(t, shards.Options{})
	m := set.Plan(source, target, moving)
	g := stopAt(t, m, move.Take)
	m.Begin()
	m.Arm()
	expect(t, source.Client(), "INCR b", ":1")
	g.reach(t, m)
	g.pass <- false
	target.Primary.Until("it has taken the slots", func(*instance.Status) bool { return target.Primary.Ledger().Last.Step == slots.Took })
	expect(t, source.Client(), "INCR b", "-TRYAGAIN", "INCR c", ":1")
	expect(t, target.Client(), "INCR b", ":2")
	if m.Undo() {
		t.Fatal("the move was undone")
	}
	expect(t, source.Client(), "INCR b", "-MOVED")
}

// As in valkey-io/valkey#2724 and apache/kvrocks-controller#295. Each step is tried in both directions.
func TestSuccessorsEndAMove(t *testing.T) {
	failOver := func(s *shards.Shard) {
		old := s.Primary
		old.Kill()
		s.Failover()
		old.Restart()
	}
	for name, fault := range map[string]func(*shards.Move){
		"source": func(m *shards.Move) { failOver(m.From) },
		"target": func(m *shards.Move) { failOver(m.To) },
		"all": func(m *shards.Move) {
			for _, s := range []*shards.Shard{m.From, m.To} {
				s.Primary.Restart()
				s.Replicas()[0].Restart()
				s.Promote(s.Primary)
			}
		},
	} {
		t.Run(name, func(t *testing.T) {
			set, from, to := start(t, shards.Options{Replicas: 1, Quorum: true, AOF: true})
			repeat(from.Client(), 3000, "'set','{b}'..i,i")
			want := digest(from)
			for _, steps := range []int{1, 2, 3, 1, 2, 3} {
				m := set.Plan(from, to, moving)
				for _, step := range []func(){m.Begin, m.Arm, m.HandOver}[:steps] {
					step()
				}
				if fault(m); steps == 2 && name != "target" {
					expect(t, from.Client(), "GET b", "-TRYAGAIN")
				}
				if undone := m.Undo(); undone == (steps == 3) {
					t.Fatalf("after %d steps the move was undone: %v", steps, undone)
				} else if !undone {
					from, to = to, from
				}
				replicasAgree(t, from, to)
				from.Client().Must(want, "DEBUG", "DIGEST")
				expect(t, from.Client(), "DBSIZE", ":3000")
				expect(t, to.Client(), "GET b", "-MOVED", "DEBUG DIGEST", "+00000000")
			}
		})
	}
}

// As in dragonflydb/dragonfly#7333.
func TestTheCleanUpOfAnUndoneMoveSparesTheNext(t *testing.T) {
	set, source, target := start(t, shards.Options{Replicas: 1})
	repeat(source.Client(), 50000, "'set','{b}'..i,i")
	want := digest(source)
	for range 2 {
		m := set.Plan(source, target, moving)
		m.Begin()
		m.Arm()
		m.Undo()
	}
	set.Move(source, target, moving)
	replicasAgree(t, source, target)
	target.Client().Must(want, "DEBUG", "DIGEST")
}

// As in dragonflydb/dragonfly#4977.
func TestAFullTargetRefusesBeforeItsClientsNotice(t *testing.T) {
	set, source, target := start(t, shards.Options{})
	repeat(source.Client(), 20000, "'set','{b}'..i,string.rep('v',1000)")
	c := target.Client()
	expect(t, c, "CONFIG SET maxmemory 16mb maxmemory-policy allkeys-lru", "+OK", "SET a v", "+OK")
	m := set.Plan(source, target, moving)
	m.Begin()
	contains(t, m.Await(instance.TransferFailed).Error, "do not fit into its maxmemory of 16 MiB; unless")
	expect(t, c, "APPEND a v", ":2")
	target.Primary.Until("it has freed the memory unasked", func(st *instance.Status) bool { return *st.Keys == 1 })
	m.Undo()
	expect(t, source.Client(), "DBSIZE", ":20000")
}

const library = "#!lua name=lib\nredis.register_function('f', function() return 7 end)"

func TestFlushesAndChangedFunctionsEndAMove(t *testing.T) {
	set, source, target := start(t, shards.Options{})
	for _, side := range set.Shards {
		for _, command := range [][]string{{"FLUSHALL"}, {"FUNCTION", "LOAD", "REPLACE", library + " -- " + side.Name}} {
			expect(t, source.Client(), "SET b v", "+OK")
			m := set.Plan(source, target, moving)
			m.Begin()
			m.Arm()
			side.Client().Text(command...)
			m.Await(instance.TransferFailed)
			m.Undo()
		}
	}
	m := set.Plan(source, target, moving)
	m.Begin()
	contains(t, m.Await(instance.TransferFailed).Error, "Library 'lib' already exists")
	m.Undo()
	expect(t, target.Client(), "FUNCTION FLUSH", "+OK")
	set.Move(source, target, moving)
	expect(t, target.Client(), "FCALL f 1 b", ":7", "GET b", "$1")
}

func TestTheLedgerSharesTheFateOfTheData(t *testing.T) {
	set, source, target := start(t, shards.Options{Replicas: 1})
	expect(t, target.Client(), "FLUSHALL", "+OK")
	expect(t, source.Client(), "SET b v", "+OK")
	m := set.Plan(source, target, moving)
	m.Begin()
	m.Arm()
	target.Replicas()[0].Replace() // a full resync with hidden keys
	expect(t, source.Client(), "SAVE", "+OK")
	m.Finish()
	target.Failover()
	expect(t, target.Client(), "GET b", "$1")

	for _, lose := range []func(){source.Primary.Restart, source.Primary.Replace} { // an old snapshot, then nothing
		lose()
		source.Promote(source.Primary)
		expect(t, source.Client(), "SET b old", "-MOVED", "SET c v", "-CLUSTERDOWN", "DBSIZE", ":0")
		source.Assign(source.Slots.String())
		expect(t, source.Client(), "SET b old", "-MOVED", "SET c v", "+OK", "DBSIZE", ":1")
		replicasAgree(t, source)
	}
}

func TestASnapshotGoesBeforeACopy(t *testing.T) {
	set, source, target := start(t, shards.Options{Replicas: 1})
	repeat(source.Client(), 8000, "'set','{b}'..i,string.rep('v',1000)")
	m := set.Plan(source, target, moving)
	stopAt(t, m, move.Data)
	m.Begin()
	source.Primary.Until("it walks", func(st *instance.Status) bool { return st.Shard.Transfer.SentKeys > 0 })
	expect(t, source.Client(), "INCR b", ":1") // a silent target holds no writer
	source.Replicas()[0].Replace()
	expect(t, source.Client(), "SAVE", "+OK")
	contains(t, m.Await(instance.TransferFailed).Error, "has interrupted the copy")
	m.Undo()
	set.Move(source, target, moving)
	expect(t, target.Client(), "DBSIZE", ":8001")
}
