package commit_test

import (
	"cmp"
	"errors"
	"fmt"
	"strings"
	"testing"
	"time"

	"github.com/lockstep-db/lockstep/server/replication/commit"
)

// Each story is a list of steps, of which those with "=" are expectations. "reply=" ends an iteration, and says
// what the core decides about the client; "none" is no new decision.
func TestStories(t *testing.T) {
	// After this beginning the replica keeps the lease, and no longer the grant that came with the promotion.
	const followed = "cluster 300ms write reply=release ack-lease "
	for name, story := range map[string]string{
		"without an AOF a write is acknowledged at once": "standalone write reply=release",
		"with everysec shared memory is enough":          "standalone everysec write reply=release kill=1 power=0",
		"during a shutdown it is not":                    "standalone everysec stopping write reply=advance disk reply=release pod=1",
		"with always a write waits for its sync":         "standalone always write reply=advance step reply=none step reply=release power=1",
		"however long that takes":                        "standalone always write reply=advance 1s reply=none",
		"everysec does not wait for a slow disk":         "standalone everysec stopping write reply=advance 40ms reply=release",
		"but for one that fails":                         "standalone everysec stopping disk fails write reply=advance disk 40ms reply=none refuses=true works disk reply=release refuses=false",
		"who was answered can read while it fails":       "standalone everysec stopping write reply=advance 40ms reply=release fails disk poll ping reply=release",
		"a disk that hangs counts as failed":             "standalone always write reply=advance 4s poll refuses=false 1s poll refuses=true",
		"a client that never pauses gets its replies": "standalone always write reply=advance " +
			"write reply=advance passed=0 step step reply=advance power=1 disk reply=release",
		"nobody waits for an AOF that is off":              "standalone always write reply=advance off reply=release",
		"a slow script's own client gets nothing":          "standalone write busy=none reply=release",
		"no base is cut within a script":                   "standalone always group rewrite rewriting=false",
		"but after it":                                     "standalone always group end rewrite rewriting=true",
		"a message for subscribers is in the stream":       "standalone offset=0 message offset=11",
		"a standby follows its origin once it is released": "cluster stand-by follows=false release follows=true",

		"a write that the AOF leaves behind is not acknowledged": "standalone always write reply=advance bypass lead reply=drop",
		"the next one waits for the new base":                    "standalone always bypass lead write reply=advance disk rewrite disk reply=none snapshot disk reply=release",
		"writes are refused if that fails":                       "standalone always bypass lead rewrite disk fails snapshot disk refuses=true",
		"the end of an old rewrite is not the new one's":         "standalone always rewrite bypass lead rewrite disk rewriting=true",

		"each heading has the stream's database": "standalone always select write rotate disk database=1 select write rewrite snapshot disk database=2 select write lead disk database=3",

		"WAIT ends with the acknowledgement": "cluster write wait reply=release watched=false ack reply=none watched=true",

		"replicas are fed before the client is answered":       "cluster everysec disk write reply=release fed=true",
		"and not before the AOF has the write":                 "cluster always disk write reply=advance fed=false disk reply=release fed=true",
		"a newer epoch ends a reply that was about to leave":   "cluster write epoch reply=drop",
		"so does a later term of the same server":              "cluster write elect reply=drop",
		"a lease that is confirmed late lets the writes stand": "cluster write 1100ms reply=stall grant reply=release resumed=true",
		"a freeze before the reply uses the lease up":          "cluster write freeze reply=stall",
		"but nobody waits longer than one more lease":          "cluster write 1100ms reply=stall 900ms reply=none 100ms reply=drop",
		"nor for the disk without a lease":                     "cluster always write reply=advance 1100ms reply=stall 1s reply=drop",
		"after a long command writes wait for the lease":       "cluster long reply=none 1ms awaits=true",
		"without one they are refused":                         "cluster 1100ms reply=none awaits=false",

		"a lagging replica that acknowledges holds writes": followed + "bulk reply=none 900ms reply=none 200ms ack-some awaits=true",
		"which holds writes for only one more lease": followed + "bulk reply=none 900ms reply=none 200ms ack-some awaits=true " +
			"1s ack-some reply=none resumed=true awaits=false",
		"a replica that has gone silent holds none": followed + "bulk reply=none ack-some 900ms reply=none 200ms awaits=false",

		"writes wait for a grant that is late": "cluster 100ms grant 900ms reply=none 200ms awaits=true grant reply=none resumed=true",
		"but for only one more lease":          "cluster 100ms grant 900ms reply=none 200ms awaits=true 1s reply=none awaits=false",

		"a successor holds writes at first": "cluster succeed 1100ms reply=none awaits=true 1100ms reply=none awaits=true",
		"but only for the time asked":       "cluster succeed 4s reply=none awaits=true 1100ms reply=none resumed=true awaits=false",
		"nor in a later role":               "cluster succeed elect-again 1100ms reply=none awaits=false",

		"in quorum mode a write waits for a replica": "cluster quorum write reply=advance ack reply=release",
		"and so does who reads it":                   "cluster quorum other read reply=advance ack reply=release",
		"both wait for the primary's own file, too":  "cluster everysec quorum other read reply=advance 40ms reply=none ack reply=hold disk reply=release pod=1",
		"nobody waits for a heartbeat":               "cluster quorum write reply=advance ack reply=release 300ms 300ms read reply=release",
		"a fenced primary cannot know":               "cluster quorum write reply=advance epoch reply=drop",
		"leaving the mode lets replies go":           "cluster quorum write reply=advance async reply=release",
		"the mode is in force when the file has all": "cluster everysec disk write reply=release quorum reply=none 40ms reply=none ack settled=false disk settled=true",

		"a reply does not wait for the round trip of a later write": "cluster quorum write reply=advance write remember reply=advance " +
			"passed=0 write reply=advance ack-that reply=advance passed=2 ack reply=release",
		"shared memory counts once the volume says so": "cluster everysec disk claim disk claim=written buffered write reply=advance " +
			"disk claim=in-pod reply=none ack reply=release write reply=advance ack reply=release kill=2 pod=1",
		"and the volume says otherwise only when the file has all": "cluster everysec disk claim buffered disk write reply=advance " +
			"ack reply=release quorum claim=in-pod disk claim disk claim=written pod=1",

		"silent replicas have writes refused, and replies wait on": "cluster quorum write reply=advance 3s tick reply=none refuses=false " +
			"1s tick grant reply=none refuses=true ack reply=release refuses=false",
		"after a lease new writes wait before they run": "cluster quorum write reply=advance 999ms grant reply=none surging=false " +
			"1ms reply=none surging=true relieve surging=true ack relieve surging=false",
		"also if the write waits for the AOF, for which nobody is refused": "cluster everysec disk quorum write " +
			"reply=advance 40ms reply=none ack 960ms grant reply=hold surging=true " +
			"3s tick refuses=false held=false disk relieve surging=false",
		"until they are refused": "cluster quorum write reply=advance 1s reply=none 3s tick relieve surging=false refuses=true",
		"a reply outwaits the lease": "cluster quorum write reply=advance 2s ping reply=hold 5s tick ping reply=hold ack reply=stall " +
			"1s reply=none grant reply=release",
		"but not for ever": "cluster quorum write reply=advance 24s tick reply=none 1s tick reply=drop",
		"a replica that receives a large write is not silent": "cluster quorum bulk write reply=advance 3s receive tick " +
			"3s receive tick 3s tick refuses=false 1s tick refuses=true receive tick refuses=false",
		"one that only receives heartbeats is": "cluster quorum write reply=advance receive tick 3s reply=none " +
			"receive tick 1s tick refuses=true",

		"within a bound no reply waits for replicas": "cluster bound write reply=release 1999ms write reply=release surging=false",
		"at the bound replies and new writes wait": "cluster bound write reply=release 2s write reply=advance surging=true " +
			"ack reply=release relieve surging=false",
		"a freeze before the reply uses the bound up":    "cluster bound write freeze reply=advance",
		"a client whose write was acknowledged reads on": "cluster bound write reply=release 2s read reply=release surging=true",
		"heartbeats and messages do not age":             "cluster bound message reply=none 5s write reply=release",
		"silent replicas end in a refusal": "cluster bound write reply=release 2s reply=none 3s tick refuses=false 1s tick refuses=true " +
			"relieve surging=false ack reply=none refuses=false",
		"a long script does not": "cluster bound long long long write reply=advance tick refuses=false ack reply=release",
		"shared memory is not safe": "cluster everysec disk bound write reply=release ack 2s write reply=advance surging=true " +
			"ack reply=hold disk reply=release pod=2",
		"inherited writes have no grace": "cluster write reply=release elect-bound surging=true write reply=advance",
		"unless there are none":          "cluster elect-bound write reply=release",
		"it settles with earlier writes": "cluster write reply=release bound reply=none settled=false ack settled=true",
		"and so does quorum mode":        "cluster bound reply=none ack write reply=release settled=true quorum settled=false",
		"lifting it lets replies go":     "cluster bound write reply=release 2s write reply=advance async grant reply=release",

		"a new bound does not stop writers whose replicas lag": "cluster other reply=none 5s bound write reply=release surging=false " +
			"settled=false ack reply=none settled=true write reply=release 2s write reply=advance",
		"but slows them": "cluster bulk reply=none 5s bound ack-some reply=none bulk surging=true ack relieve surging=false",
		"and is not settled while the lag is too long": "cluster other reply=none 5s bound reply=none bulk reply=none 3s ack-some " +
			"reply=none settled=false",
		"a lower bound leaves the earlier one in force": "cluster wide-bound write reply=release 5s bound write reply=release " +
			"3s write reply=advance",
		"replicas are stale from the bound on": "cluster bound write reply=release 1999ms stale=false 1ms stale=true",

		"a surge waits for an acknowledgement": "cluster bound write reply=release ack reply=none bulk surging=false " +
			"bulk surging=true reply=none ack relieve surging=false bulk bulk surging=false",
		"but not for replicas that stand still": "cluster bound write reply=release ack bulk bulk reply=none 999ms relieve surging=true " +
			"1ms relieve surging=false",

		"a lasting hold is reported": "cluster bound write reply=release 2s reply=none 1s tick held=false culprit=false " +
			"1s tick held=true culprit=true waited=2s",
		"and outlasts a short rest": "cluster bound write reply=release 2s reply=none 1s tick 1s tick ack relieve " +
			"1s tick 1s tick 1s tick 1s tick held=true 1s tick held=false waited=2s",
		"so is a quorum that stands still": "cluster quorum write reply=advance 1s tick held=false 1s tick held=true",
		"but not one that answers": "cluster quorum write reply=advance 500ms tick ack reply=release " +
			"write reply=advance 500ms tick held=false",
		"a single wait is not": "cluster bound write reply=release 2s reply=none 1s tick ack relieve " +
			"1s tick 1s tick held=false waited=1s",

		"a move does not pause for a target that lags": "cluster bulk reply=none 500ms move refusal=CatchingUp write reply=release",
		"but slows the writers": "cluster bulk reply=none 500ms move ack-some bulk surging=true reply=none ack relieve surging=false " +
			"move refusal=none reply=none ack 1ms yielded=true",
		"unless the target stands still": "cluster bulk reply=none 500ms move ack-some bulk surging=true 400ms relieve surging=false " +
			"1600ms move refusal=HandoverTimeout",
		"or the operator has stopped asking":        "cluster bulk reply=none 500ms move 5s ack-some bulk surging=false",
		"a target that is close takes over at once": "cluster bulk reply=none 499ms move reply=none ack 1ms yielded=true refusal=none",

		"a handover drops no reply that further replicas may release": "cluster quorum-of-2 write handover reply=advance ack 500ms " +
			"yielded=false reply=none",
		"unless those are silent": "cluster quorum-of-2 write reply=advance " +
			"4s tick grant refuses=true handover reply=none ack 500ms yielded=true",

		"clients wait for the successor for 2 s": "cluster handover reply=none ack 1ms 1990ms patient=true 10ms patient=false",
		"or as long as the operator has asked": "cluster move reply=none ack 1ms " + strings.Repeat("1s ", 9) +
			"patient=true 1s patient=false",
		"but not after a freeze":                 "cluster move reply=none ack 1ms 1s freeze 1s patient=false",
		"nor if the next epoch cannot be stored": "cluster move reply=none ack 1ms 1s epoch-fails 1s patient=true 1s patient=false",
		"no reply leaves late after a handover": "cluster always write move reply=advance 40ms reply=none ack 500ms yielded=true " +
			"1900ms reply=none 100ms reply=drop",

		"unreplicated writes age in every mode":   "cluster write reply=release 9s lag=9s stale=false 1s stale=true ack lag=0s stale=false",
		"absent replicas are stale for any write": "cluster 10s stale=false other stale=true",

		"a handover waits for the target":                "cluster write handover reply=release 1ms yielded=false ack 1ms yielded=true",
		"and gives up in time":                           "cluster write handover reply=release 500ms yielded=false write reply=release",
		"replies that it has outwaited leave afterwards": "cluster always write handover reply=advance 40ms reply=none ack 1ms yielded=false 500ms yielded=true disk reply=release",
		"but not on weaker terms": "cluster everysec quorum write handover " +
			"reply=advance 40ms reply=none ack reply=hold 500ms yielded=true follow 40ms reply=drop",
		"nor if the lease ran out before it yielded": "cluster always write handover reply=advance 40ms reply=none ack 2s yielded=true disk reply=drop",
		"a freeze before it yields does the same":    "cluster always write handover reply=advance 40ms reply=none ack freeze 1ms yielded=true disk reply=drop",
		"a cutover waits for the disk":               "cluster always other reply=none 40ms reply=none ack short=true disk short=false",
		"and for the replicas":                       "cluster other reply=none short=true ack short=false",

		"a claim is raised when it holds for earlier writes": "cluster everysec disk claim claim=written write reply=release fsync-always claim claim=written disk claim claim=synced",
		"and kept until a lower one is stored":               "cluster always disk claim claim=synced fails fsync-everysec claim works write reply=advance step reply=none",
		"a failed sync withdraws it":                         "cluster everysec disk claim claim=written write reply=release 100ms disk sync-fails claim claim=nothing",

		"a full resync drops a client that waits": "standalone always write reply=advance discard reply=drop",
		"but not one that has its answer":         "standalone always write reply=advance disk reply=release discard ping reply=release",

		"a broken invariant refuses writes, and acknowledges none": "standalone everysec write tamper reply=drop refuses=true",
	} {
		t.Run(name, func(t *testing.T) {
			tell(t, story)
		})
	}
}

// Whatever terms a primary has had, and however busy it is at the change, the new terms rule once the replica has caught up.
func TestNewTermsTakeEffectUnderLoad(t *testing.T) {
	showsTerms := map[string]string{
		"async":      "write reply=release 9s grant write reply=release",
		"quorum":     "write reply=advance ack reply=release",
		"bound":      "write reply=release 1999ms write reply=release 1ms write reply=advance",
		"wide-bound": "write reply=release 7999ms write reply=release 1ms write reply=advance",
	}
	for before := range showsTerms {
		for after, proof := range showsTerms {
			t.Run(before+" to "+after, func(t *testing.T) {
				tell(t, "cluster "+before+" other reply=none "+after+" other reply=none ack grant reply=none "+proof)
			})
		}
	}
}

func tell(t *testing.T, story string) {
	steps := strings.Fields(story)
	r := newRig(t, steps[0] == "cluster")
	for i, step := range steps[1:] {
		if what, want, expects := strings.Cut(step, "="); expects {
			if got := fmt.Sprint(observations[what](r)); got != want {
				t.Fatalf("after %s: %s is %s, want %s", steps[:i+1], what, got, want)
			}
		} else if d, err := time.ParseDuration(step); err == nil {
			r.Pass(d)
		} else {
			actions[step](r)
		}
	}
	if err := cmp.Or(r.Misuse, r.Core.Failure()); r.Misuse != nil || errors.Is(err, commit.ErrInvariant) != strings.Contains(story, "tamper") {
		t.Errorf("in the end: %v", err)
	}
}

func TestWhoGetsTheSnapshotSlot(t *testing.T) {
	r := newRig(t, false)
	r.openLog("everysec")
	for holder := commit.NoSnapshot; holder <= commit.ForBase; holder++ {
		r.Core.SetSlot(holder)
		for p := commit.ForSave; p <= commit.ForUrgentBase; p++ {
			if want := holder == commit.NoSnapshot || holder == commit.ForReplicas && p == commit.ForUrgentBase; r.Core.MaySnapshot(p) != want {
				t.Errorf("purpose %d gets the slot from %d: %v", p, holder, !want)
			}
		}
	}
}

func TestAWriteAllocatesNothing(t *testing.T) {
	r := newRig(t, true)
	if n := testing.AllocsPerRun(100, func() { actions["write"](r); r.Core.Ready(commit.Turn{}, &r.ready) }); n > 0 {
		t.Errorf("%v allocations", n)
	}
}
