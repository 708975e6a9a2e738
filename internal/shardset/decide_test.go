package shardset

import (
	"fmt"
	"math/rand/v2"
	"reflect"
	"strings"
	"testing"
	"time"

	"github.com/lockstep-db/lockstep/api/instance"
	"github.com/lockstep-db/lockstep/api/v1alpha1"
	"github.com/lockstep-db/lockstep/internal/slots"
)

// These are single decisions. Whole moves and repairs, with servers, are in test/sim.

const gib = 1 << 30

type fixture struct {
	Spec
	state State
	obs   Observation
	now   time.Time
}

func must[T any](v T, err error) T {
	if err != nil {
		panic(err)
	}
	return v
}

// setOf has shards at rest with these slots, and wants them all.
func setOf(shares ...string) *fixture {
	f := &fixture{Spec: Spec{Name: "s", Shards: len(shares)}, obs: Observation{}, now: time.Unix(1e9, 0)}
	f.state = State{NextOrdinal: len(shares), LastMove: 1, Shards: make([]Shard, len(shares))}
	for i, share := range shares {
		f.holds(i, must(slots.ParseSet(share)))
	}
	return f
}

func halves() *fixture { return setOf("0-8191", "8192-16383") }

func (f *fixture) holds(i int, held slots.Set) {
	f.state.Shards[i] = Shard{Name: fmt.Sprint("s-", i), Slots: held, Position: slots.At(1, slots.Assigned)}
	f.pinned(f.state.Shards[i].Name, slots.Ledger{}.With(slots.Record{Move: 1, Slots: held}).String())
}

// pinned gives a healthy cluster a ledger, and its floor.
func (f *fixture) pinned(name, ledger string) {
	f.obs[name] = Cluster{Epoch: 1, Floor: must(slots.ParseLedger(ledger)).Position(), Settled: true, Endpoint: &instance.Endpoint{}, Primary: &instance.Status{
		Role: instance.RolePrimary, Epoch: 1, RoleEpoch: 1, Offset: new(int64), Shard: &instance.ShardState{Ledger: ledger, LedgerOffset: 100, LedgerTime: 5000},
	}}
}

// unassigned has a cluster wait for an assignment.
func (f *fixture) unassigned(name, ledger string) {
	f.pinned(name, ledger)
	f.change(name, func(c *Cluster) { c.Floor, c.Primary.Shard.BelowFloor = instance.FloorUnassigned, true })
}

func (f *fixture) change(name string, change func(*Cluster)) {
	c := f.obs[name]
	change(&c)
	f.obs[name] = c
}

func (f *fixture) uses(used, most int64) {
	for _, c := range f.obs {
		c.Primary.Memory = &instance.Memory{UsedBytes: used, MaxBytes: most}
	}
}

// moving has the second of two halves move to the first shard, with the steps that the two have pinned.
func (f *fixture) moving(phase Phase, from, to slots.Step) {
	m := &Move{ID: 2, Slots: f.state.Shards[1].Slots, From: "s-1", To: "s-0", FromEpoch: 1, ToEpoch: 1, Phase: phase, Since: f.now}
	f.Shards, f.state.Move, f.state.LastMove = 1, m, 2
	for name, r := range map[string]slots.Record{m.From: {Step: from, Peer: m.To}, m.To: {Step: to, Peer: m.From}} {
		if r.Move, r.Slots = m.ID, m.Slots; r.Step != slots.Assigned {
			f.pinned(name, must(slots.ParseLedger(f.obs[name].Primary.Shard.Ledger)).With(r).String())
		}
	}
	f.obs[m.From].Primary.Shard.Transfer = &instance.Transfer{Move: m.ID, State: instance.TransferCaughtUp}
	if phase == Done {
		f.state.Shards[0].Slots, f.state.Shards[1].Slots = slots.All(), nil
	}
}

func (f *fixture) decide() Decision { return Decide(f.Spec, f.state, f.obs, f.now) }

// actions spells what a decision does.
func actions(d Decision) string {
	words := []string{string(d.Why)}
	add := func(when bool, format string, args ...any) {
		if when {
			words = append(words, fmt.Sprintf(format, args...))
		}
	}
	add(d.Create != nil, "create %v", d.Create)
	add(d.Delete != nil, "delete %v", d.Delete)
	add(d.Discard != nil, "discard %v", d.Discard)
	add(d.NeedsPlan, "plan")
	add(d.Expect.Shard != "", "%s expects %dMi", d.Expect.Shard, d.Expect.Bytes>>20)
	add(d.Update != "", "update %s", d.Update)
	for _, p := range d.Pins {
		add(true, "pin %s", p.Shard)
	}
	for _, o := range d.Orders {
		add(true, "%s %s %s", o.Action, o.Shard, o.Slots)
	}
	for _, h := range d.State.Shards {
		add(h.Assigning != 0, "%s gets [%s]", h.Name, h.Slots)
	}
	if l := d.State.Loss; l != nil {
		add(true, "emptied [%s] rolled back [%s]", l.Emptied, l.RolledBack)
	}
	return strings.Join(words, "; ")
}

type row struct {
	name          string
	change        func(*fixture)
	want, message string
}

func check(t *testing.T, start func() *fixture, rows []row) {
	t.Helper()
	for _, tt := range rows {
		f, untouched := start(), start()
		tt.change(f)
		tt.change(untouched)
		if d := f.decide(); actions(d) != tt.want || !strings.Contains(d.Message, tt.message) {
			t.Errorf("%s:\n got %s (%s)\nwant %s (%s)", tt.name, actions(d), d.Message, tt.want, tt.message)
		}
		if !reflect.DeepEqual(f, untouched) {
			t.Errorf("%s: Decide has changed its arguments", tt.name)
		}
	}
}

func silent(c *Cluster)   { c.Primary = nil }
func unwell(c *Cluster)   { c.Settled = false }
func outdated(c *Cluster) { c.Outdated = true }
func unpinned(c *Cluster) { c.Floor = slots.At(1, slots.Assigned) }
func lagging(c *Cluster)  { c.ArchivedUntil = new(time.UnixMilli(c.Primary.Shard.LedgerTime)) }

func TestHowASetBegins(t *testing.T) {
	adopts := func(f *fixture) { f.Adopt = "demo"; f.pinned("demo", "") }
	restores := func(ledgers ...string) func(*fixture) {
		return func(f *fixture) {
			for i, ledger := range ledgers {
				f.Restored = append(f.Restored, fmt.Sprint("s-", i))
				f.unassigned(f.Restored[i], ledger)
			}
		}
	}
	check(t, func() *fixture { return &fixture{Spec: Spec{Name: "s", Shards: 2}, obs: Observation{}} }, []row{
		{"its clusters are created", func(*fixture) {}, "Waiting; create [s-0 s-1]", "s-0 has no reachable primary"},
		{"they get even shares", func(f *fixture) { f.unassigned("s-0", ""); f.unassigned("s-1", "") }, "Assigning; s-0 gets [0-8191]; s-1 gets [8192-16383]", ""},
		{"an adopted cluster gets all", adopts, "Assigning; demo gets [0-16383]", ""},
		{"it has to exist", func(f *fixture) { f.Adopt = "demo" }, "CannotAdopt", "no such cluster exists"},
		{"and to have one database", func(f *fixture) { adopts(f); f.obs["demo"].Primary.HighestDatabase = 3 }, "CannotAdopt", "database 3"},
		{"it does not get the template before it is a shard", func(f *fixture) { adopts(f); f.change("demo", outdated) }, "Assigning; demo gets [0-16383]", ""},
		{"of restored copies the later wins", restores("2 Leaving 9 s-1 0-16383@1", "2 Took 9 s-0 9@2"), "Assigning; s-0 gets [0-8,10-16383]; s-1 gets [9]", ""},
		{"but not one whose move was undone", func(f *fixture) {
			restores("2 Kept 9 s-1 1-16383@1", "2 Took 9 s-0 0@1 9@2")(f)
			f.FromArchives = true
		}, "Assigning; s-0 gets [1-16383]; s-1 gets [0]", ""},
		{"a restore creates its clusters", func(f *fixture) { f.Restored = []string{"s-3"} }, "Waiting; create [s-3]", "s-3"},
		{"a missing slot fails a restore", restores("2 Gone 0 s-1 1-16383@1", "2 Arriving 0 s-0"), "SlotsMissing", v1alpha1.AnnotationAcceptLoss + "=0"},
		{"so does a target that is missing", restores("2 Gave 9 s-1 0-16383@1"), "SlotsMissing", "=9"},
		{"unless its archive was seen to lack them", func(f *fixture) { restores("2 Gave 9 s-1 0-16383@1")(f); f.FromArchives = true }, "Assigning; s-0 gets [0-16383]", ""},
	})
}

func TestWhichMoveBegins(t *testing.T) {
	check(t, func() *fixture { f := halves(); f.Shards = 1; return f }, []row{
		{"the last shard is emptied", func(*fixture) {}, "Moving; Receive s-0 8192-16383", ""},
		{"or the one that somebody has deleted", func(f *fixture) { f.change("s-0", func(c *Cluster) { c.Deleting = true }) }, "Moving; Receive s-1 0-8191", ""},
		{"a gigabyte at a time", func(f *fixture) { f.uses(4*gib, 9*gib) }, "Moving; Receive s-0 14336-16383", ""},
		{"not if only the first batches fit", func(f *fixture) { f.uses(4*gib, 6*gib) }, "DoesNotFit", "9200Mi of memory, and maxmemory is 6144Mi; raise spec.template.resources"},
		{"nor if it only just fits", func(f *fixture) { f.uses(4*gib, 8*gib) }, "DoesNotFit", "9200Mi"},
		{"a target that autoscales grows first", func(f *fixture) {
			f.uses(4*gib, 6*gib)
			f.change("s-0", func(c *Cluster) { c.Autoscales, c.CanGrow = true, true })
		}, "Waiting; s-0 expects 8192Mi", "is getting more memory"},
		{"as far as it can", func(f *fixture) {
			f.uses(4*gib, 6*gib)
			f.change("s-0", func(c *Cluster) { c.Autoscales = true })
		}, "DoesNotFit; s-0 expects 8192Mi", "raise spec.template.autoscaling.maxMemoryLimit"},
		{"nothing moves to a small volume", func(f *fixture) {
			for _, c := range f.obs {
				c.Primary.Volume = &instance.Volume{SizeBytes: 3 * gib, FreeBytes: 2 * gib, NextSnapshotBytes: gib}
			}
		}, "DoesNotFit", "4100Mi; raise spec.template.storage.size"},
		{"nor while paused", func(f *fixture) { f.Paused = true }, "Paused", ""},
		{"nor with a shard that is unwell", func(f *fixture) { f.change("s-0", unwell) }, "Waiting", "s-0 is not healthy"},
		{"a template that may make room comes first", func(f *fixture) { f.change("s-0", outdated) }, "Waiting; update s-0", ""},
		{"failures in a row ask for a person", func(f *fixture) { f.state.Retry = &Retry{3, f.now.Add(time.Second), "no memory"} }, "MoveFailing", "no memory"},
	})
}

func TestStepsOfAMove(t *testing.T) {
	took := func(f *fixture) { f.moving(Handing, slots.Gave, slots.Took); f.change("s-0", unpinned) }
	check(t, halves, []row{
		{"Leaving is pinned first", func(f *fixture) { f.moving(Handing, slots.Leaving, slots.Arriving); f.change("s-1", unpinned) }, "Moving; pin s-1", ""},
		{"then the slots are handed over", func(f *fixture) { f.moving(Handing, slots.Leaving, slots.Arriving) }, "Moving; HandOver s-1 8192-16383", ""},
		{"but not for ever", func(f *fixture) { f.moving(Handing, slots.Leaving, slots.Arriving); f.now = f.now.Add(patience) }, "Moving; Refuse s-0 8192-16383", "within 30s"},
		{"Took is pinned", took, "Moving; pin s-0", ""},
		{"when the linked replicas have synced it", func(f *fixture) {
			took(f)
			f.obs["s-0"].Primary.Replicas = []instance.Replica{{InstanceID: "r", State: instance.FeedOnline, AckedOffset: new(int64(100)), SyncedOffset: new(int64(99))}}
		}, "Moving", ""},
		{"and not by the word of a deposed primary", func(f *fixture) { took(f); f.change("s-0", func(c *Cluster) { c.Epoch++ }) }, "Moving", "s-0 has no reachable primary"},
		{"the source drops its copy", func(f *fixture) { f.moving(Done, slots.Gave, slots.Took) }, "Moving; Drop s-1 8192-16383", ""},
		{"when the target's archive has it", func(f *fixture) { f.moving(Done, slots.Gave, slots.Took); f.change("s-0", lagging) }, "Moving", "backup of s-0"},
		{"a copy that is not wanted any more is undone", func(f *fixture) { f.moving(Copying, slots.Assigned, slots.Arriving); f.Shards = 2 }, "Moving; Refuse s-0 8192-16383", notWanted},
		{"a refusal is pinned first", func(f *fixture) { f.moving(Handing, slots.Leaving, slots.Refused); f.change("s-0", unpinned) }, "Moving; pin s-0", ""},
		{"then the source keeps the slots", func(f *fixture) { f.moving(Handing, slots.Leaving, slots.Refused) }, "Moving; Keep s-1 8192-16383", ""},
	})
}

func TestEachFailureDoublesTheWait(t *testing.T) {
	for before, want := range map[int]time.Duration{0: time.Second, 3: 8 * time.Second, 100: lastRetry} {
		f := halves()
		f.moving(Undone, slots.Kept, slots.Refused)
		f.state.Retry = &Retry{Failures: before}
		if f.state = f.decide().State; f.decide().Wake.Sub(f.now) != want {
			t.Errorf("after %d failures and one more: %+v, want a wait of %v", before, f.state.Retry, want)
		}
	}
}

func TestRepairs(t *testing.T) {
	gaveToStranger := func(f *fixture) { f.pinned("s-0", "5 Gone 0 s-2 1-8191@1") }
	check(t, halves, []row{
		{"a shard that went back is first kept from coming forward again", func(f *fixture) { f.unassigned("s-1", ""); f.change("s-1", unpinned) }, "Assigning; pin s-1", ""},
		{"its slots go on empty", func(f *fixture) { f.unassigned("s-1", "") }, "Assigning; s-1 gets [8192-16383]; emptied [8192-16383] rolled back []", ""},
		{"when all were heard", func(f *fixture) { f.unassigned("s-1", ""); f.change("s-0", silent) }, "Waiting", "every shard has answered"},
		{"but for those that never ran", func(f *fixture) { f.unassigned("s-1", ""); f.Shards = 3 }, "Assigning; create [s-2]; s-1 gets [8192-16383]; emptied [8192-16383] rolled back []", ""},
		{"a source's copy is better than none", func(f *fixture) { f.moving(Done, slots.Gave, slots.Took); f.unassigned("s-0", "") },
			"Assigning; s-0 gets [0-8191]; s-1 gets [8192-16383]; emptied [0-8191] rolled back [8192-16383]", ""},
		{"an archived Took that was undone counts for nothing", func(f *fixture) {
			f.moving(Undone, slots.Leaving, slots.Refused)
			f.unassigned("s-0", "2 Took 8192-16383 s-1 0-8191@1 8192-16383@2")
		}, "Assigning; s-0 gets [0-8191]; s-1 gets [8192-16383]", ""},
		{"a move that etcd has forgotten is ended", func(f *fixture) { f.moving(Handing, slots.Leaving, slots.Arriving); f.state = halves().state }, "Assigning; Refuse s-0 8192-16383", ""},
		{"and its source waits for the archive as well", func(f *fixture) {
			f.moving(Done, slots.Gave, slots.Took)
			f.change("s-0", lagging)
			f.state = halves().state
		}, "Assigning", "backup of s-0"},
		{"the slots of a shard that etcd has forgotten wait for a person", gaveToStranger, "SlotsMissing", "=0"},
		{"who may give them up", func(f *fixture) { gaveToStranger(f); f.AcceptLoss = slots.Set{{}} }, "Assigning; s-0 gets [0-8191]; emptied [0] rolled back []", ""},
	})
}

// A former leader had the present state, and the target's status from before its first assignment. It gave the
// slots back to the source while the target took them.
func TestAStatusFromBeforeAnAssignmentStartsNoRepair(t *testing.T) {
	const repair = "Assigning; s-0 gets [0-8191]; s-1 gets [8192-16383]; emptied [0-8191] rolled back []"
	check(t, func() *fixture {
		f := halves()
		f.state.Shards[0].Assigning = 1
		f.state = f.decide().State
		f.moving(Handing, slots.Leaving, slots.Arriving)
		f.unassigned("s-0", "")
		return f
	}, []row{
		{"it is not believed", func(*fixture) {}, "Moving", "s-0 has not reported"},
		{"that of a later primary is", func(f *fixture) {
			f.change("s-0", func(c *Cluster) { c.Epoch, c.Primary.Epoch, c.Primary.RoleEpoch = 2, 2, 2 })
		}, repair, ""},
		{"and that of a new cluster", func(f *fixture) { f.change("s-0", func(c *Cluster) { c.UID = "new" }) }, repair, ""},
	})
}

func TestWhenAnEmptiedShardGoes(t *testing.T) {
	check(t, func() *fixture {
		f := setOf("0-16383", "")
		f.Shards, f.state.Shards[1].EmptiedAt = 1, f.now.Add(-DefaultRedirectFor)
		return f
	}, []row{
		{"when its time is up", func(*fixture) {}, "Redirecting; delete [s-1]", ""},
		{"not before", func(f *fixture) { f.now = f.now.Add(-time.Second) }, "Redirecting", "5m"},
		{"nor before its archive is complete", func(f *fixture) { f.change("s-1", lagging) }, "Redirecting", "backup"},
		{"nor while paused", func(f *fixture) { f.Paused = true }, "Paused", ""},
		{"nor unless the others are seen to have all slots", func(f *fixture) { f.change("s-0", silent) }, "Waiting", ""},
		{"nor with slots of which etcd does not know", func(f *fixture) { f.pinned("s-0", "5 Gone 0 s-1 1-16383@1"); f.pinned("s-1", "5 Took 0 s-0 0@5") }, "Assigning", ""},
		{"its name does not come back", func(f *fixture) { f.state, f.Shards = f.decide().State, 2; delete(f.obs, "s-1") }, "Waiting; create [s-2]", ""},
	})
}

func TestWhichShardGetsTheTemplate(t *testing.T) {
	check(t, func() *fixture { f := halves(); f.change("s-1", outdated); return f }, []row{
		{"the first", func(f *fixture) { f.change("s-0", outdated) }, "Updating; update s-0", ""},
		{"one that is unwell before it", func(f *fixture) { f.change("s-0", outdated); f.change("s-1", unwell) }, "Updating; update s-1", ""},
		{"none, until the last one is well", func(f *fixture) { f.change("s-0", unwell) }, "Updating", "s-0"},
		{"nor during a copy", func(f *fixture) { f.moving(Copying, slots.Assigned, slots.Arriving) }, "Moving", ""},
	})
}

func TestScalingMovesNoSlotTwice(t *testing.T) {
	const most = 12
	rng := rand.New(rand.NewPCG(1, 2))
	f := setOf(append([]string{"0-16383"}, make([]string, most-1)...)...)
	for range 100 {
		f.Shards = 1 + rng.IntN(most)
		var moved slots.Set
		for m := f.decide().State.Move; m != nil; m = f.decide().State.Move {
			if len(m.Slots) == 0 || len(moved.Intersect(m.Slots)) > 0 {
				t.Fatalf("on the way to %d shards, %+v follows the moves of %s", f.Shards, m, moved)
			}
			moved = moved.Union(m.Slots)
			for i, h := range f.state.Shards {
				if f.holds(i, h.Slots.Minus(m.Slots)); h.Name == m.To {
					f.holds(i, h.Slots.Union(m.Slots))
				}
			}
		}
		for _, h := range f.state.Shards[:f.Shards] {
			if extra := h.Slots.Len() - slots.Count/f.Shards; extra != 0 && extra != 1 {
				t.Fatalf("of %d shards, %s has %d slots", f.Shards, h.Name, h.Slots.Len())
			}
		}
	}
}

func TestASetAtRestStoresNothing(t *testing.T) {
	if d := halves().decide(); d.Changed || !d.Wake.IsZero() || actions(d) != "Balanced" {
		t.Errorf("got %+v", d)
	}
}

func TestEmptyingAShardWalksEachKeyOnlyAFewTimes(t *testing.T) {
	for _, size := range []int64{4 * gib, 40 * gib, 400 * gib} {
		f := halves()
		f.Shards = 1
		var walked int64
		for source := f.state.Shards[1].Slots; len(source) > 0; {
			left := size * int64(source.Len()) / (slots.Count / 2)
			f.uses(left, 0)
			walked += left
			source = source.Minus(f.decide().State.Move.Slots)
			f.holds(0, slots.All().Minus(source))
			f.holds(1, source)
		}
		if walked > 5*size {
			t.Errorf("to move %d GiB, the source walks %d GiB", size/gib, walked/gib)
		}
	}
}

func TestTheMapForClientsHasNoHoles(t *testing.T) {
	low, high := slots.Set{{First: 0, Last: 9}}, slots.Set{{First: 20, Last: 29}}
	got := State{Shards: []Shard{{Name: "s-0", Removing: true}, {Name: "s-1", Slots: low}, {Name: "s-2", Slots: high}}}.Map()
	if len(got) != 2 || got[0].Slots.String() != "0-19,30-16383" || got[1].Slots.String() != "20-29" {
		t.Errorf("the map is %+v", got)
	}
	if got := (State{}).Map(); len(got) != 0 {
		t.Errorf("the map of a new set is %+v", got)
	}
}
