package robustness

import (
	"fmt"
	"slices"
	"strings"
	"testing"
	"time"
)

const (
	s = time.Second
	// The primary a is lost at 10 s in most stories, and b leads when their outage is over.
	struck  = 10 * s
	command = "kubectl annotate lsc demo -n default --overwrite lockstep.dev/accept-data-loss=1"
)

// story is a minute in which both writers succeed every 100 ms, except during an outage.
func story(kind string, outage time.Duration, faults ...Fault) *Record {
	r := &Record{Instances: []string{"a", "b", "c"}, Faults: faults, Recovered: true, End: 60 * s}
	r.Episode = Episode{Condition: "none", Event: "kill", Seed: 1}
	r.Episode.Kind = Kinds[slices.IndexFunc(Kinds, func(k Kind) bool { return k.Name == kind })]
	r.Statuses = []Status{{Phase: "Healthy", Primary: "a", Available: true, SyncReplicas: 1}}
	if outage > 0 {
		r.Statuses = append(r.Statuses, Status{At: struck + s/2, Phase: "FailingOver", Electing: true},
			Status{At: struck + outage, Phase: "Healthy", Primary: "b", Available: true, Epoch: 2, Replaced: "a",
				ReportsLoss: true, MostBytesLost: -1})
	}
	for at := s / 10; at < r.End; at += s / 10 {
		if at >= struck && at < struck+outage {
			continue
		}
		primary := r.statusAt(at).Primary
		for _, client := range []Client{AtInstance, AtService} {
			r.Requests = append(r.Requests, Request{
				Client: client, Sent: at, Ran: at, Ended: at + time.Millisecond, Outcome: Answered, Key: fmt.Sprint(client, at),
				Instance: primary, History: primary,
			})
		}
	}
	return r
}

func (r *Record) losing(last time.Duration) *Record {
	for i, q := range r.Requests {
		if q.Sent >= struck-last && q.Sent < struck {
			r.Requests[i].Ran = 0
		}
	}
	return r
}

func (r *Record) with(q ...Request) *Record {
	r.Requests = append(r.Requests, q...)
	return r
}

func (r *Record) changed(change func(*Record)) *Record {
	change(r)
	return r
}

func TestTheJudge(t *testing.T) {
	killed := Fault{From: struck, Until: struck, Impairs: []string{"a"}, Effect: Killed}
	killedAgain := Fault{From: struck + 8*s, Until: struck + 8*s, Impairs: []string{"a"}, Effect: Killed}
	killedLater := Fault{From: 30 * s, Until: 30 * s, Impairs: []string{"b"}, Effect: Killed}
	absent := Fault{From: struck, Until: 50 * s, Impairs: []string{"b", "c"}, Effect: NoNode}
	gone := Fault{From: struck, Until: 50 * s, Impairs: []string{"a"}, Effect: NoNode}
	frozen := Fault{From: struck, Until: 50 * s, Impairs: []string{"a"}, Effect: Silent, Silences: true}
	drained := Fault{From: struck, Until: 50 * s, Planned: true, Impairs: []string{"a"}, Effect: Drained}
	switchover := Fault{From: struck, Until: 50 * s, Planned: true}
	endless := Fault{From: struck, Until: 50 * s, Planned: true, Unfinished: true}
	lagging := Fault{Until: 50 * s, Lags: []string{"b", "c"}, Effect: SlowLink, Peer: "a"}
	cutOff := Fault{Until: 50 * s, Impairs: []string{"c"}, Effect: CutOff, Peer: "a"}
	allCutOff := Fault{From: struck, Until: 50 * s, Impairs: []string{"b", "c"}, Effect: CutOff, Peer: "a"}
	oneHung := Fault{Until: 50 * s, Impairs: []string{"c"}, Effect: DiskHangs}
	justHung := Fault{From: struck - s, Until: 50 * s, Impairs: []string{"c"}, Effect: DiskHangs}
	hung := Fault{Until: 50 * s, Impairs: []string{"b", "c"}, Effect: DiskHangs}
	allShutDown := Fault{From: struck, Until: 59 * s, Impairs: []string{"a", "b", "c"}, Effect: ShutDown}
	full := Fault{From: struck, Until: 50 * s, FillsMemory: true}
	deleted := Fault{From: struck, Until: 50 * s, Planned: true, Impairs: []string{"a"}, Effect: Evicted}
	slowServices := Fault{Until: 50 * s, RoutingDelay: 10 * s}
	slowVolumes := Fault{Until: 50 * s, StartDelay: 30 * s}
	announced := Fault{From: 30 * s, Until: 30 * s, Notice: 20 * s, Impairs: []string{"a", "c"}, Effect: PoweredOff}
	poweredOff := func(instances ...string) Fault {
		return Fault{From: struck, Until: struck + 2*s, Impairs: instances, Effect: PoweredOff}
	}
	shutsDownAt := func(at time.Duration) Fault { return Fault{From: at, Until: struck, Planned: true, ShutsDown: true} }
	twoKilled := Fault{From: struck, Until: struck + 2*s, Impairs: []string{"a", "c"}, Effect: Killed}
	refusedWriter := Request{Client: AtService, Sent: 12 * s, Ended: 12 * s, Outcome: Refused, Error: "READONLY You can't write"}
	replicasKilledAt := func(at time.Duration) Fault {
		return Fault{From: at, Until: at, Impairs: []string{"b", "c"}, Effect: Killed}
	}
	advises := func(r *Record) { r.Statuses[1].Message = "to go on: " + command }
	readsStale := func(r *Record) { r.Anomalies = []string{"stale"} }
	consents := func(at time.Duration) func(*Record) {
		return func(r *Record) {
			advises(r)
			r.Consents = []time.Duration{at}
		}
	}
	ofOldPrimary := func(sent time.Duration) Request {
		return Request{Client: AtInstance, Instance: "a", History: "a", Key: "k", Outcome: Answered, Sent: sent, Ran: sent, Ended: 12 * s}
	}
	hanging := Request{Client: AtInstance, Sent: struck, Ended: 46 * s, Outcome: Abandoned}
	late := Request{Client: AtService, Sent: struck, Ended: 11 * s, Ran: 14 * s, Outcome: Abandoned}
	lockLost := Request{Client: LockHolder, Sent: 14 * s, Ended: 15 * s, Outcome: Refused}
	refusedReader := Request{Client: Reader, Sent: 12 * s, Ended: 12 * s, Outcome: Broken}
	staleReader := Request{Client: Reader, Sent: struck + 10*s, Ended: struck + 10*s, Outcome: Refused, Error: "MASTERDOWN"}
	heldRead := Request{Client: Reader, Sent: struck, Ended: struck + 3*s, Outcome: Answered}
	starved := Fault{Until: 50 * s, Delay: 10 * s}

	for _, tt := range []struct {
		name   string
		record *Record
		want   Rule // empty: none is broken
	}{
		{"an ordinary failover", story("async", s, killed).losing(s), ""},
		{"the loss of writes that the replicas had", story("async", s, killed).losing(5 * s), NoMoreLoss},
		{"a late reply to an earlier write", story("async", s, killed).with(ofOldPrimary(11 * s)), ""},
		{"a split brain", story("async", s, killed).with(ofOldPrimary(11*s + s/10)), OnePrimary},

		{"a restarted primary waits for absent replicas", story("async", 20*s, killed, absent), ""},
		{"but not for ever", story("async", 28*s, killed, absent), WritesReturn},
		{"and not for those that are there", story("async", 20*s, killed), WritesReturn},
		{"restarted replicas wait for an absent primary", story("async", 15*s, replicasKilledAt(struck-2*s), gone), ""},
		{"but not if they have followed it since", story("async", 15*s, replicasKilledAt(-2*s), gone), WritesReturn},

		{"a loss in a drain", story("async", s, drained, lagging).losing(s), NoMoreLoss},
		{"unless a person has accepted it", story("async", 5*s, deleted, lagging).losing(s).changed(consents(14 * s)), ""},
		{"a loss in mode Auto", story("auto", s, killed).losing(s), NoMoreLoss},
		{"a loss in mode Quorum", story("quorum", s, killed).losing(s), NoMoreLoss},
		{"a loss within maxLoss", story("max-loss", s, killed, lagging).losing(5 * s), ""},
		{"a loss beyond maxLoss", story("max-loss", s, killed, lagging).losing(5*s + s/5), NoMoreLoss},
		{"a loss that no report has", story("async", s, killed).losing(s).changed(func(r *Record) {
			r.Statuses[2].ReportsLoss = false
		}), NoMoreLoss},
		{"a loss above the report's bound", story("async", s, killed).losing(s).changed(func(r *Record) {
			r.Statuses[2].MostBytesLost = 1000
		}), NoMoreLoss},
		{"a loss within that bound", story("async", s, killed).losing(s).changed(func(r *Record) {
			r.Statuses[2].MostBytesLost = 2000
		}), ""},
		{"a second loss after a report that has no bound", story("async", s, killed, killedLater).losing(s).changed(func(r *Record) {
			r.Requests[slices.IndexFunc(r.Requests, func(q Request) bool { return q.Sent == killedLater.From })].Ran = 0
		}), NoMoreLoss},
		{"a loss with a deleted pod", story("ephemeral", s, deleted, lagging).losing(s), NoMoreLoss},
		{"whose replicas are out of reach", story("ephemeral", 20*s, deleted, allCutOff).losing(s), ""},
		{"a loss of writes from before a node's shutdown", story("async", s, shutsDownAt(struck-s), killed, lagging).losing(5 * s), ""},
		{"and of later ones", story("async", s, shutsDownAt(struck-3*s), killed, lagging).losing(5 * s), NoMoreLoss},
		{"a primary that stays after a notice", story("async", 0, announced), NoMoreLoss},
		{"because the last replica lags too far", story("async", 0, announced, lagging), ""},
		{"one that leaves in time", story("async", s/2, switchover, announced), ""},
		{"a stale read", story("quorum", s, killed).changed(readsStale), NoMoreLoss},
		{"which an accepted loss explains", story("quorum", s, killed).changed(readsStale).changed(consents(struck + s/2)), ""},
		{"but no consent without a loss", story("quorum", s, killed).changed(readsStale).changed(consents(struck + s/2)).
			changed(func(r *Record) { r.Statuses[2].ReportsLoss = false }), NoMoreLoss},

		{"a long outage beside two healthy replicas", story("async", 5*s, gone).changed(advises), WritesReturn},
		{"which a slow API server explains", story("async", 5*s, gone, Fault{Delay: 2 * s}), ""},
		{"a long outage beside one healthy replica", story("async", 30*s, gone, oneHung).changed(advises), WritesReturn},
		{"which is too few in mode Quorum", story("quorum", 30*s, gone, oneHung).changed(advises), ""},
		{"a primary that keeps its role without replicas", story("quorum", 35*s, allCutOff).changed(func(r *Record) {
			r.Statuses = []Status{{Phase: "Healthy", Primary: "a"}, {At: struck, Phase: "Unavailable", Primary: "a", Message: command}}
		}), WritesReturn},
		{"a wait for consent long after two nodes have their power back", story("max-loss", 48*s, poweredOff("a", "c")).changed(advises).
			with(Request{Client: Reader, Sent: 55 * s, Ended: 55 * s, Outcome: Refused}), ""},
		{"which has to name its command", story("max-loss", 48*s, poweredOff("a", "c")).changed(advises).changed(func(r *Record) {
			r.Statuses = slices.Insert(r.Statuses, 2, Status{At: 30 * s, Phase: "Unavailable"})
		}), WayOut},
		{"no such wait if only the primary has lost its power", story("max-loss", 30*s, poweredOff("a")).changed(advises), WritesReturn},
		{"or if the primary's AOF is intact", story("max-loss", 30*s, twoKilled).changed(advises), WritesReturn},
		{"or in plain Async", story("async", 30*s, poweredOff("a", "c")).changed(advises), WritesReturn},
		{"volumes that only need a new mount", story("async", 48*s, allShutDown).changed(advises), WritesReturn},
		{"an eviction that stops the writes", story("quorum", 30*s, drained, oneHung).changed(advises), WritesReturn},
		{"unless the disk has only just begun to hang", story("quorum", 30*s, drained, justHung).changed(advises), ""},
		{"a slow switchover", story("async", 2*s, switchover), WritesReturn},
		{"which slow Services do not excuse", story("async", 2*s, switchover, slowServices), WritesReturn},
		{"as they do a slow failover", story("async", 11*s, killed, slowServices), ""},
		{"but only once", story("async", 19*s, killed, slowServices), WritesReturn},
		{"for each crash of a primary", story("async", 19*s, killed, killedAgain, slowServices), ""},
		{"a quick one", story("async", s/2, switchover), ""},
		{"no recovery", story("async", s, killed).changed(func(r *Record) { r.Recovered = false }), WritesReturn},
		{"a move that lag keeps from ending", story("async", 0, endless, lagging), WritesReturn},
		{"a move that waits for an instance", story("async", 0, endless, cutOff), ""},

		{"a wait without a command", story("quorum", 30*s, gone, oneHung), WayOut},
		{"a wait in which no instance can store an epoch", story("async", 30*s, gone, hung), ""},
		{"a command that does nothing", story("quorum", 30*s, gone, oneHung).changed(consents(15 * s)), WayOut},

		{"a request without an end", story("async", s, killed).with(hanging), NoHanging},
		{"which a frozen process cannot end", story("async", s, frozen).with(hanging), ""},
		{"a write that waits for the new pod of its only replica", story("max-loss-pair", s, switchover, slowVolumes).with(hanging), ""},
		{"but not for longer than a pod takes", story("max-loss-pair", s, switchover).with(hanging), NoHanging},
		{"and not beside another replica", story("max-loss", s, switchover, slowVolumes).with(hanging), NoHanging},
		{"a write that outlives its client", story("async", 0, full).with(late), NoHanging},
		{"in the socket of a frozen process", story("async", s, frozen).with(late), ""},
		{"a lock that waits for memory", story("async", 0, full).with(lockLost), NoHanging},
		{"a lock that a switchover has lost",
			story("async", 0, Fault{From: struck, Until: 20 * s, Planned: true}).with(lockLost), NoHanging},
		{"a lock that a failover has lost", story("async", s, killed).with(lockLost), ""},
		{"a reader's error in a drain", story("async", s, drained).with(refusedReader), NoHanging},
		{"and after a kill", story("async", s, killed).with(refusedReader), ""},
		{"and when the primary of stale replicas has exited", story("async", s, deleted, lagging).with(refusedReader), ""},
		{"but not while that primary waits for a drain", story("async", s, drained, lagging).with(refusedReader), NoHanging},
		{"replicas that go stale in a slow switchover", story("auto", 11*s, switchover, starved).with(staleReader), ""},
		{"but not after a quicker one", story("auto", 8*s, switchover, starved).with(staleReader), NoHanging},
		{"a read that waits with the writes of a pair", story("auto-pair", 3*s, switchover, starved).with(heldRead), ""},
		{"but not for longer", story("auto-pair", s, switchover, starved).with(heldRead), NoHanging},
		{"and that has to be answered", story("auto-pair", 3*s, switchover, starved).with(refusedReader), NoHanging},
		{"READONLY in a drain", story("async", s, drained, lagging).with(refusedWriter), NoHanging},
		{"and in a failover", story("async", s, killed).with(refusedWriter), ""},

		{"Healthy without writes", story("async", 8*s, gone, hung).changed(func(r *Record) {
			r.Statuses[1].Phase = "Healthy"
		}), TrueStatus},
		{"a failover of a healthy primary", story("async", s, lagging), TrueStatus},
		{"a flapping phase", story("async", 0).changed(func(r *Record) {
			for i := range mostPhases {
				r.Statuses = append(r.Statuses, Status{At: s + time.Duration(i)*s/2, Phase: fmt.Sprint(i), Primary: "a"})
			}
		}), TrueStatus},
	} {
		violations := Judge(tt.record)
		others := slices.ContainsFunc(violations, func(v Violation) bool { return v.Rule != tt.want })
		if others || (len(violations) == 0) != (tt.want == "") {
			t.Errorf("%s: the judge finds %v, want %q", tt.name, violations, tt.want)
		}
	}
}

func TestAnInstanceThatIsOffAtTheElectionIsNoBetterChoice(t *testing.T) {
	const exits, committed, elected = 20 * s, 27 * s, 30 * s
	lagging := Fault{Until: 50 * s, Lags: []string{"b", "c"}, Effect: SlowLink, Peer: "a"}
	shutdown := Fault{From: struck, Until: 50 * s, Planned: true, Impairs: []string{"a"}, Effect: Evicted}
	for offAt, isNeedless := range map[time.Duration]bool{committed - s: false, committed + s: true, elected + 5*s: true} {
		r := story("async", 0, lagging, shutdown, Fault{From: offAt, Until: 50 * s, Impairs: []string{"a"}, Effect: PoweredOff})
		r.Statuses = append(r.Statuses, Status{At: committed, Primary: "b", Electing: true})
		r.Requests = slices.DeleteFunc(r.Requests, func(q Request) bool { return q.Sent >= exits && q.Sent < elected })
		for i, q := range r.Requests {
			if q.Sent > 5*s && q.Sent < exits {
				r.Requests[i].Ran = 0
			}
		}
		if v := r.needlessLoss(); (v != nil) != isNeedless {
			t.Errorf("with the node off at %v, the judge finds %v", offAt, v)
		}
	}
}

func TestOnlyLatenessOnAnOverloadedMachineIsPlayedAgain(t *testing.T) {
	idle, busy := &Record{}, &Record{Load: Load{LongestStall: s}}
	late, lost := []Violation{{Rule: WritesReturn}}, []Violation{{Rule: WritesReturn}, {Rule: NoMoreLoss}}
	if !DeservesReplay(busy, late) || DeservesReplay(idle, late) || DeservesReplay(busy, lost) || DeservesReplay(busy, nil) {
		t.Error("want a replay only of the episode that was late on the busy machine")
	}
}

func TestThePageNamesEachFailure(t *testing.T) {
	results := Results(t.TempDir())
	record := story("quorum", 2*s, Fault{From: struck, Until: struck, Impairs: []string{"a"}, Effect: Killed, Short: true}).losing(s)
	record.Earlier = story("quorum", 2*s)
	if err := results.Save(record); err != nil {
		t.Fatal(err)
	}
	records, err := results.All()
	if err != nil {
		t.Fatal(err)
	}
	page := Page("abc", records)
	for _, want := range []string{
		"| `none` | **fails:** 2.1 s, 20 lost, replayed, short (c) |  |", "on an overloaded machine: 1.",
		"| `none+kill+quorum` | last | no more loss than promised |", "| `none+kill+quorum` | first of two | the status is true |",
	} {
		if !strings.Contains(page, want) {
			t.Errorf("the page lacks %q:\n%s", want, page)
		}
	}
}

func TestThePageBeginsWithTheDefaultCluster(t *testing.T) {
	kill := Fault{From: struck, Until: struck, Impairs: []string{"a"}, Effect: Killed}
	page := Page("abc", []*Record{story("quorum", 2*s, kill), story("auto", s, kill)})
	beforeGrids, _, _ := strings.Cut(page, "## Failures of the primary")
	if want := "| `kill` | the primary is killed | 1.1 s (a) |"; !strings.Contains(beforeGrids, want) {
		t.Errorf("the page does not begin with %q:\n%s", want, page)
	}
}

func TestTheCloudsPageKeepsTheTimersApart(t *testing.T) {
	kill := Fault{From: struck, Until: struck, Impairs: []string{"a"}, Effect: Killed}
	spot, slowKill := story("auto", s, kill), story("quorum", 2*s, kill).losing(s)
	spot.Episode.Event = "spot"
	page := CloudPage("abc", []*Record{spot}, []*Record{slowKill})
	short, defaults, _ := strings.Cut(page, "## With Kubernetes' default timers")
	if !strings.Contains(short, "| `none` | 1.1 s (a) |  |") || !strings.Contains(short, "None of these episodes has broken a rule") {
		t.Errorf("the part with short timers is wrong:\n%s", short)
	}
	for _, want := range []string{"| `none+kill` | **fails:** 2.1 s, 20 lost (c) |", "| `none+kill+quorum` | last |"} {
		if !strings.Contains(defaults, want) {
			t.Errorf("the part with default timers lacks %q:\n%s", want, defaults)
		}
	}
}

func TestTheCloudsPageShowsAnUpgradeWithoutItsFreeze(t *testing.T) {
	drain := Fault{From: s, Until: 8 * s, Planned: true, Impairs: []string{"c"}, Effect: Drained}
	upgrade := story("async", 2*s, drain, Fault{From: struck, Until: 20 * s, Impairs: []string{"a"}, Effect: Silent})
	upgrade.Episode.Event = "upgrade-in-turn"
	page := CloudPage("abc", []*Record{upgrade}, nil)
	if want := "| `none+upgrade-in-turn+async` | 0.1 s |"; !strings.Contains(page, want) {
		t.Errorf("the page lacks %q:\n%s", want, page)
	}
}
