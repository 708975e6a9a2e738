package e2e

import (
	"fmt"
	"os/exec"
	"slices"
	"strings"
	"syscall"
	"testing"
	"time"

	corev1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/api/meta"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/lockstep-db/lockstep/api/v1alpha1"
	"github.com/lockstep-db/lockstep/internal/archive/storetest"
)

// Most of these tests begin at 256Mi. Its maxmemory is 110Mi, so 90 MiB of data calls for 384Mi, whose maxmemory is 186Mi.
const crowding = 90

func TestSizingKeepsAheadOfWrites(t *testing.T) {
	for _, tt := range []struct {
		name             string
		valueBytes, rate int
	}{{"values", largeValue, 10}, {"counters", 0, 0}} {
		t.Run(tt.name, func(t *testing.T) {
			c := newCluster(t, tt.name, newStorageClass(t, false).autoscaling("", "4Gi"))
			check, g := c.undisturbed(), &grower{c: c, valueBytes: tt.valueBytes}
			ready := *meta.FindStatusCondition(c.get().Status.Conditions, v1alpha1.ConditionReady)
			succeed(t, g.growTo(number(t, envData, 2048), tt.rate))
			check()
			lc := c.get()
			if now := meta.FindStatusCondition(lc.Status.Conditions, ready.Type); *now != ready || lc.Generation != 1 {
				t.Errorf("in generation %d Ready is %v, and was %v", lc.Generation, now, ready)
			}
			g.mustBeIn(c)
			c.logSteps()
		})
	}
}

// logSteps tells how long each step took from its decision until every instance had the memory.
func (c *cluster) logSteps() {
	var events corev1.EventList
	succeed(c.t, kube.List(c.t.Context(), &events, client.InNamespace(c.namespace)))
	slices.SortFunc(events.Items, func(a, b corev1.Event) int { return a.EventTime.Compare(b.EventTime.Time) })
	var decided time.Time
	for _, e := range events.Items {
		switch e.Reason {
		case "MemoryGrowing":
			decided = e.EventTime.Time
			c.t.Log(e.Message)
		case "MemoryGrown":
			c.t.Logf("after %v %s", e.EventTime.Sub(decided).Round(100*time.Millisecond), e.Message)
		}
	}
	if decided.IsZero() {
		c.t.Error("no event tells of a step")
	}
}

func TestSizingOutlivesItsOperatorAndTheManifest(t *testing.T) {
	manifest := newStorageClass(t, false).autoscaling("256Mi", "1Gi")
	c := newCluster(t, "steps", manifest)
	check, g := c.undisturbed(), c.grower()
	for _, step := range []struct {
		data      int
		limit     string
		maxmemory int64
	}{{crowding, "384Mi", 186}, {150, "576Mi", 342}, {270, "864Mi", 579}} {
		waitStandby(t)
		leader := processOf(t, operatorLeader(t), operatorProgram)
		succeed(t, g.growTo(step.data, 0))
		eventually(t, settle, "the next target", func() (bool, string) {
			size := c.get().Status.Size
			return size.TargetBytes == quantity(step.limit).Value(), fmt.Sprintf("%+v", size)
		})
		signal(t, leader, syscall.SIGKILL)
		c.update(manifest)
		c.waitLimit(step.limit, step.maxmemory)
	}
	eventually(t, settle, "the status to follow", func() (bool, string) {
		usage := c.get().Status.Memory.Usage
		return strings.HasSuffix(usage, "/579.2Mi"), usage
	})
	c.succeeds("status steps", `Memory: +27\d.*Mi/579.2Mi \(4\d%\); limit 864Mi; ceiling 1Gi`)
	c.expect(exec.Command("kubectl", "--namespace", c.namespace, "get", "lsc"), true, `Healthy +27\d.*Mi/579.2Mi`)
	check()
	g.mustBeIn(c)
}

func TestSizingWaitsForWhatRefusesIt(t *testing.T) {
	class := newStorageClass(t, false)
	c := newCluster(t, "refused", func(lc *v1alpha1.LockstepCluster) {
		class.autoscaling("256Mi", "2Gi")(lc)
		lc.Spec.Storage.Size = *quantity("2Gi")
	})
	check, g, named := c.undisturbed(), c.grower(), metav1.ObjectMeta{Namespace: c.namespace, Name: "bound"}
	remedy := func(what string, mend func(), limit string, maxmemory int64) {
		began := time.Now()
		mend()
		c.waitLimit(limit, maxmemory)
		t.Logf("grown %v after the remedy for the %s", time.Since(began).Round(time.Second), what)
	}

	quota := &corev1.ResourceQuota{ObjectMeta: named}
	quota.Spec.Hard = corev1.ResourceList{corev1.ResourceLimitsMemory: *quantity("1100Mi")}
	succeed(t, kube.Create(t.Context(), quota))
	succeed(t, g.growTo(crowding, 0))
	c.waitLimit("366Mi", 176)
	message := c.says(settle, v1alpha1.ConditionCanGrow, v1alpha1.ReasonResizeRefused)
	if !strings.Contains(message, "ResourceQuota bound") {
		t.Error("the message does not name the quota")
	}
	remedy("quota", func() { succeed(t, kube.Delete(t.Context(), quota)) }, "384Mi", 186)

	limits := &corev1.LimitRange{ObjectMeta: named}
	limits.Spec.Limits = []corev1.LimitRangeItem{{
		Type: corev1.LimitTypeContainer, Max: corev1.ResourceList{corev1.ResourceMemory: *quantity("512Mi")},
	}}
	succeed(t, kube.Create(t.Context(), limits))
	class.allowExpansion(false)
	succeed(t, g.growTo(150, 0))
	c.waitLimit("512Mi", 262)
	c.says(settle, v1alpha1.ConditionCanGrow, v1alpha1.ReasonResizeRefused)
	remedy("LimitRange", func() { succeed(t, kube.Delete(t.Context(), limits)) }, "576Mi", 342)

	succeed(t, g.growTo(440, 0))
	c.waitLimit("960Mi", 655) // as much as its volumes of 2Gi hold
	c.says(settle, v1alpha1.ConditionCanGrow, v1alpha1.ReasonVolumesCannotGrow)
	remedy("storage class", func() { class.allowExpansion(true) }, "1296Mi", 906)
	check()
	g.mustBeIn(c)
}

func TestSizingIsKeptWithTheVolumes(t *testing.T) {
	class := newStorageClass(t, false)
	c := newCluster(t, "again", class.autoscaling("256Mi", "2Gi"))
	g := c.grower()
	succeed(t, g.growTo(300, 10))
	c.waitLimit("864Mi", 579)
	for range 2 {
		succeed(t, kubectl("--namespace", c.namespace, "delete", "lsc", c.name, "--cascade=foreground"))
		c.create(class.autoscaling("256Mi", "2Gi"))
		g.mustBeIn(c)
		c.mustBeUnharmed()
	}

	check := c.undisturbed()
	c.update(func(lc *v1alpha1.LockstepCluster) { lc.Spec.Autoscaling = nil })
	if message := c.says(settle, v1alpha1.ConditionStalled, v1alpha1.ReasonDataDoesNotFit); !strings.Contains(message, "to 576Mi or more") {
		t.Error("the message does not name the limit that fits")
	}
	succeed(t, g.growTo(302, 0))
	check()
	c.update(func(lc *v1alpha1.LockstepCluster) {
		lc.Spec.Resources.Limits[corev1.ResourceMemory] = *quantity("576Mi")
	})
	c.waitLimit("576Mi", 342)
	g.mustBeIn(c)
	c.mustBeUnharmed()
}

func TestSizingMakesRoomForARestoreAndAStandby(t *testing.T) {
	class := newStorageClass(t, false)
	store := storetest.S3(t, controlPlane)
	byHand := func(lc *v1alpha1.LockstepCluster) {
		lc.Spec.Resources.Limits = corev1.ResourceList{corev1.ResourceMemory: *quantity("2Gi")}
	}
	source := newCluster(t, "source", func(lc *v1alpha1.LockstepCluster) {
		byHand(lc)
		oneInstance(lc)
	})
	g := source.grower()
	succeed(t, g.growTo(number(t, envData, 1024), 0))
	source.backUpTo(store)
	source.update(func(lc *v1alpha1.LockstepCluster) { lc.Spec.Backup.DrillSchedule = v1alpha1.ScheduleNever })
	backup := source.get().Spec.Backup
	for kind, receives := range map[string]func(*v1alpha1.LockstepCluster){
		"restore": func(lc *v1alpha1.LockstepCluster) {
			archive := &v1alpha1.ArchiveSource{Source: backup.Destination, StoreAccess: backup.StoreAccess, ClusterName: source.name}
			lc.Spec.Bootstrap = &v1alpha1.BootstrapSpec{Recovery: &v1alpha1.RecoverySpec{Archive: archive}}
		},
		"standby": func(lc *v1alpha1.LockstepCluster) {
			lc.Spec.Standby = &v1alpha1.StandbySpec{OriginSpec: *originNamed(source.name)}
		},
	} {
		took := map[string]time.Duration{}
		for name, sizes := range map[string]func(*v1alpha1.LockstepCluster){"fixed": byHand, "grown": class.autoscaling("", "4Gi")} {
			c, began := &cluster{t: t, name: kind + "-" + name, namespace: source.namespace}, time.Now()
			c.create(func(lc *v1alpha1.LockstepCluster) {
				lc.Spec.Config = map[string]v1alpha1.DirectiveValue{"maxmemory-policy": "allkeys-lru"}
				lc.Spec.Storage.WhenDeleted = v1alpha1.DeleteClaims
				sizes(lc)
				receives(lc)
			})
			took[name] = time.Since(began).Round(time.Second)
			g.mustBeIn(c)
			c.mustBeUnharmed()
			succeed(t, kubectl("--namespace", c.namespace, "delete", "lsc", c.name, "--cascade=foreground"))
		}
		t.Logf("%s: %v, a ratio of %.1f", kind, took, took["grown"].Seconds()/took["fixed"].Seconds())
	}
}

func TestSizingKeepsTheDataOfAStandbyThatItsSourceOutgrows(t *testing.T) {
	class := newStorageClass(t, false)
	source := newCluster(t, "east", oneInstance)
	g, standby := source.grower(), &cluster{t: t, name: "west", namespace: source.namespace}
	succeed(t, g.growTo(20, 0))
	standby.create(func(lc *v1alpha1.LockstepCluster) {
		class.autoscaling("256Mi", "256Mi")(lc)
		lc.Spec.Standby = &v1alpha1.StandbySpec{OriginSpec: *originNamed(source.name)}
	})
	succeed(t, g.growTo(300, 20))
	standby.says(settle, v1alpha1.ConditionStalled, v1alpha1.ReasonSourceTooLarge)
	if kept := standby.get().Status.Memory.UsedBytes; kept < 100*mebi {
		t.Errorf("the standby has kept %d MiB", kept/mebi)
	}
	standby.update(class.autoscaling("256Mi", "2Gi"))
	g.mustBeIn(standby)
	standby.mustBeUnharmed()
}

func TestSizingMakesRoomForAMove(t *testing.T) {
	class := newStorageClass(t, false)
	s := setIn(t, "grow-set")
	var template v1alpha1.LockstepCluster
	class.autoscaling("256Mi", "1Gi")(&template)
	spec := smallShards(2)
	spec.Template.Autoscaling, spec.Template.Resources = template.Spec.Autoscaling, template.Spec.Resources
	spec.Template.Storage.ClassName = &class.name
	s.create(spec)
	s.waitReady()
	app := s.dial()
	const keys = 1200 // of 100 KiB: either half needs no step, and the whole does not fit
	for n := range keys {
		succeed(t, app.Set(t.Context(), fmt.Sprint(n), strings.Repeat("x", 100<<10), 0).Err())
	}
	s.scale(1)
	s.waitReady()
	left := s.shard(s.get().Status.Shards[0].Name)
	has := left.infoField(left.address(left.get().Status.Primary), "keyspace", "db0")
	if !strings.HasPrefix(has, fmt.Sprint("keys=", keys, ",")) {
		t.Errorf("%s has %s", left.name, has)
	}
	left.logSteps()
}

func TestSizingExpandsOfflineOneInstanceAtATime(t *testing.T) {
	class := newStorageClass(t, true)
	c := newCluster(t, "offline", func(lc *v1alpha1.LockstepCluster) { lc.Spec.Storage.ClassName = &class.name })
	g := c.grower()
	succeed(t, g.growTo(5, 0))
	c.update(func(lc *v1alpha1.LockstepCluster) { lc.Spec.Storage.Size = *quantity("2Gi") })
	eventually(t, 2*settle, "all volumes to have 2Gi", func() (bool, string) {
		if pods := len(c.instancePods()); pods < 2 {
			t.Fatalf("%d pods are left", pods)
		}
		sizes := c.volumeSizes()
		return sizes == "2Gi 2Gi 2Gi", sizes
	})
	g.mustBeIn(c)
}

func (c *cluster) volumeSizes() string {
	var claims corev1.PersistentVolumeClaimList
	succeed(c.t, kube.List(c.t.Context(), &claims, client.InNamespace(c.namespace)))
	var sizes []string
	for _, claim := range claims.Items {
		sizes = append(sizes, claim.Status.Capacity.Storage().String())
	}
	return strings.Join(sizes, " ")
}
