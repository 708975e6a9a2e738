package sizing

import (
	"fmt"
	"strings"
	"testing"
	"time"

	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"github.com/lockstep-db/lockstep/api/v1alpha1"
)

// These are single decisions. Whole histories are in test/sim.

const mi, gi = 1 << 20, 1 << 30

// halfPlan gives the data half of a limit.
type halfPlan struct{}

func (halfPlan) MaxMemory(limit int64) int64 { return limit / 2 }
func (halfPlan) Loadable(limit int64) int64  { return limit / 4 * 3 }
func (halfPlan) Volume(limit int64) int64    { return limit / 2 * 3 }

// fixture is three healthy instances of 512Mi, of which "a" is the primary, below a ceiling of 4Gi.
type fixture struct {
	situation
	a, b, c *Instance
}

func newFixture() *fixture {
	f := &fixture{situation: situation{
		spec: Spec{Floor: 512 * mi, Ceiling: 4 * gi, Plan: halfPlan{}}, now: time.Unix(1e9, 0),
		was: v1alpha1.SizeStatus{TargetBytes: 512 * mi, ReachedBytes: 512 * mi},
	}}
	for _, name := range []string{"a", "b", "c"} {
		f.obs.Instances = append(f.obs.Instances, Instance{
			Name: name, Primary: name == "a", Serves: true, Pod: PodRunning, Limit: 512 * mi, MaxMemory: 256 * mi,
			Volume: Volume{Bytes: 2 * gi, GrantedBytes: 2 * gi},
		})
	}
	f.a, f.b, f.c = &f.obs.Instances[0], &f.obs.Instances[1], &f.obs.Instances[2]
	f.holds(100)
	return f
}

func (f *fixture) holds(mib int64) {
	f.a.UsedBytes, f.obs.Last = mib*mi, &Usage{Bytes: mib * mi, Limit: f.a.Limit}
}

// resized has the target at 768Mi, which some instances have got.
func (f *fixture) resized(instances ...*Instance) {
	f.was.TargetBytes = 768 * mi
	for _, i := range instances {
		i.Limit = 768 * mi
	}
}

func (f *fixture) stuck() {
	f.resized(f.a, f.c)
	f.b.Resize = ResizeStuck
}

// moving has b look for another node since some time.
func (f *fixture) moving(since time.Duration) {
	f.resized(f.a, f.b, f.c)
	f.b.Pod, f.b.Serves = PodUnschedulable, false
	f.was.Outage = &v1alpha1.SizeOutage{Instance: "b", Reason: v1alpha1.OutageReschedule, Since: metav1.NewTime(f.now.Add(-since))}
}

func (f *fixture) fixed(mib int64) {
	f.spec.Floor, f.spec.Ceiling, f.was = mib*mi, 0, v1alpha1.SizeStatus{}
}

func (f *fixture) noPods() {
	for _, i := range []*Instance{f.a, f.b, f.c} {
		i.Pod, i.Limit, i.UsedBytes, i.Serves = PodAbsent, 0, 0, false
	}
}

func (f *fixture) createdAgain() {
	f.noPods()
	f.was, f.obs.Last, f.obs.Restoring = v1alpha1.SizeStatus{}, nil, true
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
	add(d.Obstacle != NoObstacle, "%s", []string{"", "Frozen", "AtCeiling", "NodeFull", "Refused", "VolumeTooSmall"}[d.Obstacle])
	add(d.AwaitsRoom(false), "no primary")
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
		{"a pause takes no step", func(f *fixture) { f.holds(250); f.spec.Frozen = true }, "512/512, Frozen"},
		{"an OOM kill adds one", func(f *fixture) { f.b.OOMKilledAt, f.c.OOMKilledAt = f.now, f.now }, "768/512"},
		{"but only once", func(f *fixture) { f.b.OOMKilledAt, f.was.LastOOMKill = f.now, new(metav1.NewTime(f.now)) }, "512/512"},
		{"and not below the target", func(f *fixture) { f.resized(); f.b.OOMKilledAt = f.now }, "768/512"},

		{"maxmemory waits for the last instance", func(f *fixture) { f.resized(f.a, f.b) }, "768/512"},
		{"and then follows", func(f *fixture) { f.resized(f.a, f.b, f.c) }, "768/768"},
		{"as far as the volumes hold it", func(f *fixture) { f.resized(f.a, f.b, f.c); f.c.Volume.Bytes = gi }, "768/640"},
		{"without an instance that is down", func(f *fixture) { f.resized(f.a, f.b); f.c.Pod = PodDown }, "768/768"},
		{"but not without one that is replaced", func(f *fixture) { f.resized(f.a, f.b); f.c.Pod = PodAbsent }, "768/512"},
		{"a quota replaces nothing", func(f *fixture) { f.resized(f.a); f.b.Resize = ResizeRefused }, "768/512, Refused"},
		{"volumes are known to fail a step ahead", func(f *fixture) {
			f.c.Volume = Volume{Bytes: gi, Expansion: ExpansionFails}
		}, "512/512, VolumeTooSmall"},

		{"a full node costs one replica", (*fixture).stuck, "768/512, Reschedule b, NodeFull"},
		{"the primary goes last", func(f *fixture) {
			f.stuck()
			f.a.Limit, f.a.Resize = 512*mi, ResizeStuck
		}, "768/512, Reschedule b, NodeFull"},
		{"not while another is away", func(f *fixture) { f.stuck(); f.c.Serves = false }, "768/512, NodeFull"},
		{"nor if every write needs it", func(f *fixture) { f.stuck(); f.spec.SyncReplicas = 2 }, "768/512, NodeFull"},
		{"nor of two instances", func(f *fixture) { f.stuck(); f.obs.Instances = f.obs.Instances[:2] }, "768/512, NodeFull"},
		{"maxmemory waits for the move", func(f *fixture) { f.moving(4 * time.Minute) }, "768/512, Reschedule b, NodeFull"},
		{"which is given up after five minutes", func(f *fixture) { f.moving(5 * time.Minute) }, "768/512, rests"},
		{"or at once for a second loss", func(f *fixture) { f.moving(time.Second); f.c.Serves = false }, "768/512, rests"},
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
		{"data that grows during the update stops it", func(f *fixture) {
			f.fixed(256)
			f.b.Limit = 256 * mi
			f.holds(140)
		}, "512/0, held, fits 320"},
		{"hibernated data counts", func(f *fixture) { f.fixed(256); f.holds(140); f.noPods() }, "512/0, held, fits 320"},
		{"a first limit is held back, too", func(f *fixture) { f.fixed(256); f.holds(140); f.a.Limit = Unbounded }, "0/0, held, fits 320"},
		{"so is a lower ceiling", func(f *fixture) { f.spec.Floor, f.spec.Ceiling = 128*mi, 128*mi }, "512/0, held, fits 256"},
		{"what another autoscaler has added is not", func(f *fixture) {
			f.fixed(256)
			f.holds(140)
			f.a.Foreign, f.b.Foreign, f.c.Foreign = true, true, true
		}, "0/0"},

		{"a lost status is found on the pods", func(f *fixture) { f.resized(f.a); f.was = v1alpha1.SizeStatus{} }, "768/512"},
		{"or on the claims", func(f *fixture) { f.createdAgain(); f.obs.NotedLimit = 2 * gi }, "2048/2048"},
		{"also without a ceiling", func(f *fixture) { f.createdAgain(); f.fixed(512); f.obs.NotedLimit = 2 * gi }, "2048/0, held"},
		{"a restore asks for its size", func(f *fixture) { f.obs.Restoring, f.obs.RestoreBytes = true, gi }, "3888/512, starts with 3888"},
		{"and gets no primary that would evict", func(f *fixture) { f.obs.Restoring = true; f.holds(300) }, "1152/512, no primary"},
		{"unless it cannot grow", func(f *fixture) {
			f.obs.Restoring, f.b.Resize = true, ResizeRefused
			f.holds(300)
		}, "1152/512, Refused"},
	} {
		f := newFixture()
		tt.change(f)
		if got := inWords(Decide(f.spec, f.was, f.obs, f.now)); got != tt.want {
			t.Errorf("%s: %s, want %s", tt.name, got, tt.want)
		}
	}
}

func TestVolumeSize(t *testing.T) {
	for _, tt := range []struct {
		name      string
		change    func(*fixture)
		has, want int64
	}{
		{"a new volume holds the next step", func(*fixture) {}, 0, 2 * gi},
		{"one that does is left alone", func(*fixture) {}, 2 * gi, 0},
		{"one that does not doubles", func(f *fixture) { f.was.TargetBytes = gi }, 2 * gi, 4 * gi},
		{"but not beyond what the ceiling needs", func(f *fixture) { f.was.TargetBytes = 3 * gi }, 4 * gi, 6 * gi},
		{"without a ceiling it follows the pods", func(f *fixture) { f.fixed(512) }, 512 * mi, gi},
		{"and not a limit that they have yet to get", func(f *fixture) { f.fixed(64 << 10) }, gi, 0},
		{"a stated size is the user's business", func(f *fixture) { f.fixed(512); f.spec.VolumeBytes = 512 * mi }, 512 * mi, 0},
	} {
		f := newFixture()
		tt.change(f)
		if got := Decide(f.spec, f.was, f.obs, f.now).VolumeSize(tt.has); got != tt.want {
			t.Errorf("%s: %d MiB, want %d", tt.name, got/mi, tt.want/mi)
		}
	}
}
