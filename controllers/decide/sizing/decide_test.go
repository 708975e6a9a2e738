package sizing

import (
	"fmt"
	"strings"
	"testing"
	"time"

	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"github.com/lockstep-db/lockstep/api/v1alpha1"
)

// These are single decisions. Whole histories are in controllers/growth/sizingsim.

const mi, gi = 1 << 20, 1 << 30

// halfPlan gives the data half of a limit.
type halfPlan struct{}

func (halfPlan) MaxMemory(limit int64) int64 { return limit / 2 }
func (halfPlan) Loadable(limit int64) int64  { return limit / 4 * 3 }
func (halfPlan) Volume(limit int64) int64    { return limit / 2 * 3 }

// fixture is three healthy instances of 512Mi, of which "a" is the primary, below a ceiling of 4Gi.
type fixture struct {
	input
	a, b, c *Instance
}

func newFixture() *fixture {
	f := &fixture{input: input{
		spec: Spec{Floor: 512 * mi, Ceiling: 4 * gi, Plan: halfPlan{}}, now: time.Unix(1e9, 0),
		obs:    Observation{AdmittedLimit: Unbounded},
		stored: v1alpha1.SizeStatus{TargetBytes: 512 * mi, ReachedBytes: 512 * mi},
	}}
	for _, name := range []string{"a", "b", "c"} {
		f.obs.Instances = append(f.obs.Instances, Instance{
			Name: name, Primary: name == "a", Serving: true, Pod: PodRunning, Limit: 512 * mi, RequestedLimit: 512 * mi,
			Loaded: true, MaxMemory: 256 * mi,
			Volume: Volume{Bytes: 2 * gi, GrantedBytes: 2 * gi, MaxBytes: Unbounded},
		})
	}
	f.a, f.b, f.c = &f.obs.Instances[0], &f.obs.Instances[1], &f.obs.Instances[2]
	f.holds(100)
	return f
}

func (f *fixture) holds(mib int64) {
	f.a.UsedBytes, f.obs.LastUsage = mib*mi, &Usage{Bytes: mib * mi, Limit: f.a.Limit}
}

// resized has the target at 768Mi, which some instances have got.
func (f *fixture) resized(instances ...*Instance) {
	f.stored.TargetBytes = 768 * mi
	for _, i := range instances {
		i.Limit, i.RequestedLimit = 768*mi, 768*mi
	}
}

// pending has the pod of c wait for a node.
func (f *fixture) pending() {
	f.c.Pod, f.c.Serving, f.c.Loaded, f.c.MaxMemory = PodPending, false, false, 0
}

// heldForRewrite is a hold of a limit of 256Mi, whose cause only the server of a could tell.
func (f *fixture) heldForRewrite() {
	f.fixed(256)
	f.stored.Held, f.stored.TargetBytes, f.a.Volume.RecordedLimit = true, 512*mi, 512*mi
}

// archived has a lower limit of 256Mi, and an archive with the base backup of an earlier request.
func (f *fixture) archived(awaited, complete string) {
	f.fixed(256)
	f.stored.AwaitedBase, f.obs.Archive = awaited, &Archive{SizeBase: complete}
}

// grown has all instances at 2Gi, with volumes for the ceiling.
func (f *fixture) grown() {
	f.stored.TargetBytes, f.stored.ReachedBytes = 2*gi, 2*gi
	for _, i := range []*Instance{f.a, f.b, f.c} {
		i.Limit, i.RequestedLimit, i.MaxMemory = 2*gi, 2*gi, gi
		i.Volume.Bytes, i.Volume.RecordedLimit = 6*gi, 2*gi
	}
}

// expanding has had b stopped for the expansion of its volume.
func (f *fixture) expanding(since time.Duration) {
	f.fixed(512)
	f.b.Pod, f.b.Serving, f.b.Volume.Expansion = PodAbsent, false, ExpansionOffline
	f.stored.Outage = &v1alpha1.SizeOutage{Instance: "b", Reason: v1alpha1.OutageExpandVolume, Since: metav1.NewTime(f.now.Add(-since))}
}

func (f *fixture) fixed(mib int64) {
	f.spec.Floor, f.spec.Ceiling, f.stored = mib*mi, 0, v1alpha1.SizeStatus{}
}

func (f *fixture) noPods() {
	for _, i := range []*Instance{f.a, f.b, f.c} {
		i.Pod, i.Limit, i.UsedBytes, i.Serving = PodAbsent, 0, 0, false
	}
}

func (f *fixture) createdAgain() {
	f.noPods()
	f.stored, f.obs.LastUsage, f.obs.Restoring = v1alpha1.SizeStatus{}, nil, true
}

// inWords begins with the target and the reached limit, in MiB.
func inWords(d Decision) string {
	words := []string{fmt.Sprintf("%d/%d", d.Size.TargetBytes/mi, d.Size.ReachedBytes/mi)}
	add := func(when bool, format string, args ...any) {
		if when {
			words = append(words, fmt.Sprintf(format, args...))
		}
	}
	add(d.Size.Held, "held")
	add(d.FittingLimit > 0, "fits %d", d.FittingLimit/mi)
	add(len(d.AwaitsRewrite) > 0, "rewrite %v", d.AwaitsRewrite)
	add(d.Size.RestoreBytes > 0, "starts with %d", d.Size.RestoreBytes/mi)
	if outage := d.Size.Outage; outage != nil {
		add(true, "%s %s", outage.Reason, outage.Instance)
	}
	add(d.Size.NextOutageAt != nil, "rests")
	add(d.AwaitsBase, "base %s", d.Size.AwaitedBase)
	obstacle := []string{"", "Ceiling", "Paused", "Admission", "Node", "VolumeSize"}[d.Bound.Obstacle]
	add(d.Bound.Obstacle > Ceiling, "%s at %d", obstacle, d.Bound.Limit/mi)
	add(d.DelaysElection(false), "no primary")
	return strings.Join(words, ", ")
}

func TestDecide(t *testing.T) {
	for _, tt := range []struct {
		name   string
		change func(*fixture)
		want   string
	}{
		{"below three quarters nothing happens", func(f *fixture) { f.holds(191) }, "512/512"},
		{"from there on half is added", func(f *fixture) { f.holds(192) }, "768/512"},
		{"also for a replica", func(f *fixture) { f.b.UsedBytes = 200 * mi }, "768/512"},
		{"several steps at once, up to the ceiling", func(f *fixture) { f.obs.ExpectedBytes = 100 * gi }, "4096/512"},
		{"deleted data shrinks nothing", func(f *fixture) { f.resized(); f.holds(1) }, "768/512"},
		{"a pause takes no step", func(f *fixture) { f.holds(250); f.spec.Paused = true }, "512/512, Paused at 512"},
		{"an OOM kill adds one", func(f *fixture) { f.b.OOMKilledAt, f.c.OOMKilledAt = f.now, f.now }, "768/512"},
		{"but only once", func(f *fixture) { f.b.OOMKilledAt, f.stored.LastOOMKill = f.now, new(metav1.NewTime(f.now)) }, "512/512"},
		{"and not below the target", func(f *fixture) { f.resized(); f.b.OOMKilledAt = f.now }, "768/512"},

		{"maxmemory waits for the last instance", func(f *fixture) { f.resized(f.a, f.b) }, "768/512"},
		{"and then follows", func(f *fixture) { f.resized(f.a, f.b, f.c) }, "768/768"},
		{"as far as the volumes hold it", func(f *fixture) { f.resized(f.a, f.b, f.c); f.c.Volume.Bytes = gi }, "768/640"},
		{"without an instance that is down", func(f *fixture) { f.resized(f.a, f.b); f.c.Pod = PodDown }, "768/768"},
		{"or that is replaced", func(f *fixture) { f.resized(f.a, f.b); f.c.Pod = PodAbsent }, "768/768"},
		{"or has no node", func(f *fixture) { f.resized(f.a, f.b); f.pending() }, "768/768"},
		{"or has fallen silent", func(f *fixture) { f.resized(f.a, f.b); f.c.Silent, f.c.Resize = true, ResizeBlocked }, "768/768"},
		{"a quota replaces nothing", func(f *fixture) { f.resized(f.a); f.b.Resize = ResizeRefused }, "768/512, Admission at 512"},
		{"the bound of a volume is known in advance", func(f *fixture) { f.c.Volume.MaxBytes = 2 * gi }, "512/512, VolumeSize at 1344"},
		{"so is that of a quota", func(f *fixture) { f.obs.AdmittedLimit = 700 * mi }, "512/512, Admission at 700"},
		{"memory that admission has added is used", func(f *fixture) { f.a.Limit, f.b.Limit, f.c.Limit = gi, gi, gi }, "1024/1024"},
		{"but not if only one pod has it", func(f *fixture) { f.b.Limit = gi }, "512/512"},
		{"and not above the ceiling", func(f *fixture) {
			f.a.Limit, f.b.Limit, f.c.Limit, f.spec.Ceiling = gi, gi, gi, 768*mi
		}, "768/768"},
		{"old data that is about to be replaced asks for no step", func(f *fixture) {
			f.c.UsedBytes, f.c.HasOldData = gi, true
		}, "512/512"},
		{"a full node costs no replica", func(f *fixture) { f.resized(f.a, f.c); f.b.Resize = ResizeBlocked }, "768/512, Node at 512"},
		{"a move of release 0.5.0 is called off", func(f *fixture) {
			f.stored.Outage = &v1alpha1.SizeOutage{Instance: "b", Reason: v1alpha1.OutageReschedule, Since: metav1.NewTime(f.now)}
		}, "512/512"},

		{"a missing instance lowers nothing", func(f *fixture) { f.grown(); f.pending() }, "2048/2048"},
		{"maxmemory follows an instance that has come back smaller", func(f *fixture) { f.grown(); f.c.Limit = gi }, "2048/1024"},
		{"but never below the data", func(f *fixture) { f.grown(); f.holds(600); f.c.Limit = gi }, "2048/1344"},

		{"an offline expansion has ten minutes", func(f *fixture) { f.expanding(9 * time.Minute) }, "0/0, ExpandVolume b"},
		{"and no more", func(f *fixture) { f.expanding(10 * time.Minute) }, "0/0, rests"},
		{"a second loss aborts it", func(f *fixture) { f.expanding(time.Second); f.c.Serving = false }, "0/0, rests"},
		{"none starts if every write needs every replica", func(f *fixture) {
			f.fixed(512)
			f.c.Volume.Expansion, f.spec.SyncReplicas = ExpansionOffline, 2
		}, "0/0"},
		{"or on a full node", func(f *fixture) {
			f.fixed(512)
			f.c.Volume.Expansion, f.c.Resize = ExpansionOffline, ResizeBlocked
		}, "0/0"},
		{"storage may need an instance to stop", func(f *fixture) {
			f.fixed(512)
			f.a.Volume.Expansion, f.c.Volume.Expansion = ExpansionOffline, ExpansionOffline
		}, "0/0, ExpandVolume c"},

		{"a lower limit that fits", func(f *fixture) { f.fixed(256) }, "0/0"},
		{"one that does not", func(f *fixture) { f.fixed(256); f.holds(140) }, "512/0, held, fits 320"},
		{"a cache evicts", func(f *fixture) { f.fixed(256); f.holds(140); f.spec.Cache = true }, "0/0, fits 320"},
		{"unless it cannot load its data", func(f *fixture) { f.fixed(256); f.holds(200); f.spec.Cache = true }, "512/0, held, fits 448"},
		{"deleted keys count while an AOF has them", func(f *fixture) {
			f.fixed(256)
			f.b.ReplayBytes = 200 * mi
		}, "512/0, held, rewrite [b]"},
		{"but only against the whole limit", func(f *fixture) { f.fixed(256); f.b.ReplayBytes = 192 * mi }, "0/0"},
		{"that hold outlasts a restart", func(f *fixture) { f.heldForRewrite(); f.a.Loaded = false }, "512/0, held, rewrite [a]"},
		{"but not the rewrite", (*fixture).heldForRewrite, "0/0"},
		{"an archive needs a new base", func(f *fixture) { f.archived("", "") }, "512/0, held, base 268435456-1000000000"},
		{"one is enough", func(f *fixture) { f.archived("268435456-1", "268435456-1") }, "0/0"},
		{"unless it was for a higher limit", func(f *fixture) {
			f.archived("402653184-1", "402653184-1")
		}, "512/0, held, base 268435456-1000000000"},
		{"what admission had added needs none", func(f *fixture) { f.archived("", ""); f.noPods() }, "0/0"},
		{"data that grows during the update stops it", func(f *fixture) {
			f.fixed(256)
			f.b.Limit, f.b.RequestedLimit = 256*mi, 256*mi
			f.holds(140)
		}, "512/0, held, fits 320"},
		{"hibernated data counts", func(f *fixture) { f.fixed(256); f.holds(140); f.noPods() }, "512/0, held, fits 320"},
		{"a first limit is held back, too", func(f *fixture) {
			f.fixed(256)
			f.holds(140)
			f.a.RequestedLimit = Unbounded
		}, "0/0, held, fits 320"},
		{"so is a lower ceiling", func(f *fixture) { f.spec.Floor, f.spec.Ceiling = 128*mi, 128*mi }, "512/0, held, fits 256"},
		{"what another autoscaler has added is not", func(f *fixture) {
			f.fixed(256)
			f.holds(140)
			f.a.RequestedLimit, f.b.RequestedLimit, f.c.RequestedLimit = 256*mi, 256*mi, 256*mi
		}, "0/0"},

		{"a lost status is found on the pods", func(f *fixture) { f.resized(f.a); f.stored = v1alpha1.SizeStatus{} }, "768/512"},
		{"or on the claims", func(f *fixture) { f.createdAgain(); f.a.Volume.RecordedLimit = 2 * gi }, "2048/2048"},
		{"also without a ceiling", func(f *fixture) { f.createdAgain(); f.fixed(512); f.a.Volume.RecordedLimit = 2 * gi }, "2048/0, held"},
		{"a pod that finds no node does not end that hold", func(f *fixture) {
			f.createdAgain()
			f.fixed(512)
			f.a.Volume.RecordedLimit = 2 * gi
			f.pending()
		}, "2048/0, held"},
		{"a restore does not wait for a third pod", func(f *fixture) {
			f.grown()
			f.holds(700)
			f.obs.Restoring, f.stored.ReachedBytes, f.stored.RestoreBytes = true, 512*mi, 2*gi
			f.pending()
		}, "2048/2048"},
		{"a restore asks for its size", func(f *fixture) { f.obs.Restoring, f.obs.RestoreBytes = true, gi }, "3888/512, starts with 2304"},
		{"and gets no primary that would evict", func(f *fixture) { f.obs.Restoring = true; f.holds(300) }, "1152/512, no primary"},
		{"unless it cannot grow", func(f *fixture) {
			f.obs.Restoring, f.b.Resize = true, ResizeRefused
			f.holds(300)
		}, "1152/512, Admission at 512"},
	} {
		f := newFixture()
		tt.change(f)
		if got := inWords(Decide(f.spec, f.stored, f.obs, f.now)); got != tt.want {
			t.Errorf("%s: %s, want %s", tt.name, got, tt.want)
		}
	}
}

func TestVolumeSizes(t *testing.T) {
	const isNew = 0
	for _, tt := range []struct {
		name     string
		change   func(*fixture)
		capacity int64
		want     string // the least, the next step's and the preferred size, in GiB
	}{
		{"a new volume is for the ceiling", func(*fixture) {}, isNew, "1 2 6"},
		{"up to a bound", func(f *fixture) { f.spec.Ceiling = 100 * gi }, isNew, "1 2 32"},
		{"with a stated size it is for the next step", func(f *fixture) { f.spec.VolumeBytes = gi }, isNew, "1 2 2"},
		{"it may be as small as the data needs", func(f *fixture) { f.grown(); f.holds(400) }, isNew, "2 5 6"},
		{"a volume that holds the next step is left alone", func(*fixture) {}, 2 * gi, "0 0 0"},
		{"one that does not is expanded once", func(f *fixture) { f.stored.TargetBytes = gi }, 2 * gi, "2 3 6"},
		{"beyond the bound it doubles", func(f *fixture) { f.spec.Ceiling, f.stored.TargetBytes = 100*gi, 16*gi }, 32 * gi, "32 36 64"},
		{"without a ceiling it follows the pods", func(f *fixture) { f.fixed(512) }, 512 * mi, "0 1 1"},
		{"and not a limit that they have yet to get", func(f *fixture) { f.fixed(64 << 10) }, gi, "0 0 0"},
		{"a stated size is the user's business", func(f *fixture) { f.fixed(512); f.spec.VolumeBytes = 512 * mi }, 512 * mi, "0 0 0"},
	} {
		f := newFixture()
		tt.change(f)
		d := Decide(f.spec, f.stored, f.obs, f.now)
		sizes := d.ExpandedVolume(tt.capacity)
		if tt.capacity == isNew {
			sizes = d.NewVolume()
		}
		if got := fmt.Sprint(sizes.Min/gi, sizes.NextStep/gi, sizes.Preferred/gi); got != tt.want {
			t.Errorf("%s: %s, want %s", tt.name, got, tt.want)
		}
	}
}

func TestLimitToRecord(t *testing.T) {
	lowered := func(f *fixture) {
		f.grown()
		f.fixed(512)
	}
	for _, tt := range []struct {
		name   string
		change func(*fixture)
		want   int64 // for the claim of c
	}{
		{"autoscaling records the reached limit", func(*fixture) {}, 512 * mi},
		{"or more for restored data that needs it", func(f *fixture) { f.c.Limit, f.c.UsedBytes = 2*gi, 400*mi }, 896 * mi},
		{"a fixed size records nothing for little data", func(f *fixture) { f.fixed(512) }, 0},
		{"and else room for twice the data", func(f *fixture) { f.fixed(4096); f.c.Limit, f.c.UsedBytes = 4*gi, 200*mi }, gi},
		{"also without a limit", func(f *fixture) { f.fixed(0); f.c.Limit, f.c.UsedBytes = Unbounded, 200*mi }, gi},
		{"what the AOF replays counts as data", func(f *fixture) { f.fixed(4096); f.c.Limit, f.c.ReplayBytes = 4*gi, 200*mi }, gi},
		{"the record falls when the instance's own data fits", func(f *fixture) { lowered(f); f.c.UsedBytes = 200 * mi }, 512 * mi},
		{"not while it loads", func(f *fixture) { lowered(f); f.c.Loaded = false }, 2 * gi},
		{"and not without a pod", func(f *fixture) { lowered(f); f.c.Pod = PodAbsent }, 2 * gi},
	} {
		f := newFixture()
		tt.change(f)
		if got := Decide(f.spec, f.stored, f.obs, f.now).LimitToRecord(*f.c); got != tt.want {
			t.Errorf("%s: %d MiB, want %d", tt.name, got/mi, tt.want/mi)
		}
	}
}
