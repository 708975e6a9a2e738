package e2e

import (
	"context"
	"fmt"
	"math/rand/v2"
	"net"
	"slices"
	"strings"
	"sync"
	"testing"
	"time"

	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/redis/go-redis/v9"

	"github.com/lockstep-db/lockstep/api/v1alpha1"
	"github.com/lockstep-db/lockstep/test/internal/listappend"
	"github.com/lockstep-db/lockstep/test/internal/robustness"
)

const (
	// steadyFor is how long writes have to flow before an episode goes on.
	steadyFor = 3 * time.Second
	// watchedOutage is how long an outage is watched before its faults are healed. It exceeds the judge's limits.
	watchedOutage = 20 * time.Second
	// watchedMove is how long a planned move may take. Paced writers need up to a minute for the longest lag.
	watchedMove = 2 * time.Minute
)

// episode is one cluster on its way through a condition and an event.
type episode struct {
	*cluster // the one that is judged; in a set, the first shard
	robustness.Episode
	round    *round
	dice     *rand.Rand
	set      *shardSet // nil for a cluster of its own
	secret   string    // the applications' password
	volumes  *realVolumes
	webhook  *webhook
	recorder *robustness.Recorder

	primary  string   // when the condition begins
	replicas []string // in an order that the dice have drawn
	delay    time.Duration
	podDelay time.Duration // what each new pod's start takes longer
	impaired bool
	cures    []func() // of the faults, in the order in which those began

	// The event sets these.
	lasts      time.Duration // when to heal even if writes flow or stand still; 0: when the watch is over
	moveEnded  func() bool   // nil unless the event is a planned move
	handsOn    time.Duration // for how long a deleted primary without a volume may block writes
	primaryOff bool          // the primary is known not to run, so the test may vouch for that
	// losesEachNode says that each node freezes in turn at the end, when all other faults are healed.
	losesEachNode bool
}

func newEpisode(t *testing.T, name string, planned robustness.Episode, r *round) *episode {
	e := &episode{cluster: &cluster{t: t, name: name, namespace: "e2e-" + name}, Episode: planned, round: r, dice: planned.Dice()}
	nodes, shards := r.nodes()[:e.Kind.Instances], 1
	if e.Kind.Sharded {
		shards = 2
	}
	capacity := volumeSize
	if e.autoscales() {
		capacity = declaredSize
	}
	e.volumes = &realVolumes{}
	if !e.Kind.Ephemeral {
		e.volumes = newRealVolumes(t, e.namespace, capacity, e.dice, slices.Repeat(nodes, shards))
	}
	ns := &corev1.Namespace{ObjectMeta: metav1.ObjectMeta{Name: e.namespace}}
	succeed(t, kube.Create(t.Context(), ns))
	t.Cleanup(func() { removeNamespace(t, ns) })
	e.webhook = newWebhook(t, e.namespace)
	t.Cleanup(e.heal)

	if e.Kind.Sharded {
		e.set = &shardSet{t, e.cluster}
		set := &v1alpha1.LockstepShardSet{ObjectMeta: metav1.ObjectMeta{Namespace: e.namespace, Name: name}}
		set.Spec.Shards = int32(shards)
		e.specify(&set.Spec.Template)
		succeed(t, kube.Create(t.Context(), set))
		e.set.waitReady()
		e.secret, e.cluster = e.password(), e.set.shard(e.set.get().Status.Shards[0].Name)
	} else {
		e.create(func(lc *v1alpha1.LockstepCluster) { e.specify(&lc.Spec) })
		e.secret = e.password()
	}
	e.waitReady()
	e.switchover(e.instanceOn(r.node))
	// A request that outlasted the event would move the primary back.
	eventually(t, settle, "the request for the switchover to be removed", func() (bool, string) {
		target, isPending := e.get().Annotations[v1alpha1.AnnotationSwitchover]
		return !isPending, target
	})
	lc := e.waitStatus("Healthy", func(st *v1alpha1.LockstepClusterStatus) bool {
		return st.Phase == v1alpha1.PhaseHealthy && (st.PromisedReplicas() > 0) == (e.Kind.NeedsReplicas() || e.Kind.Auto)
	})
	e.primary, e.replicas = lc.Status.Primary, e.cluster.replicas(lc)
	e.dice.Shuffle(len(e.replicas), func(i, j int) { e.replicas[i], e.replicas[j] = e.replicas[j], e.replicas[i] })
	e.awaitServices()
	return e
}

// awaitServices returns when kube-proxy has applied the new cluster's Services, which by default takes it up to a second.
func (e *episode) awaitServices() {
	for _, address := range []string{e.service("rw"), e.service("ro")} {
		eventually(e.t, settle, "a connection to "+address, func() (bool, string) {
			conn, err := (&net.Dialer{Timeout: time.Second}).DialContext(e.t.Context(), "tcp", address)
			if err != nil {
				return false, err.Error()
			}
			return conn.Close() == nil, ""
		})
	}
}

func (e *episode) autoscales() bool { return slices.Contains(e.Conditions(), "growing") }

func (e *episode) specify(spec *v1alpha1.LockstepClusterSpec) {
	specifyKind(spec, e.Kind)
	spec.Storage.Ephemeral = e.Kind.Ephemeral
	if !e.Kind.Ephemeral {
		spec.Storage.ClassName, spec.Storage.Size = new(e.volumes.class), *quantity(volumeSize)
	}
	spec.Resources.Limits = corev1.ResourceList{corev1.ResourceMemory: *quantity("128Mi")}
	if e.autoscales() {
		spec.Autoscaling = &v1alpha1.AutoscalingSpec{MaxMemoryLimit: *quantity("256Mi")}
	}
}

func specifyKind(spec *v1alpha1.LockstepClusterSpec, kind robustness.Kind) {
	spec.Durability.Mode = v1alpha1.DurabilityAsync
	spec.Instances, spec.Failover.LeaseDuration.Duration = int32(kind.Instances), kind.Lease
	if kind.Auto {
		spec.Durability.Mode = v1alpha1.DurabilityAuto
	}
	if kind.Quorum {
		spec.Durability.Mode = v1alpha1.DurabilityQuorum
	}
	if kind.MaxLoss > 0 {
		spec.Durability.MaxLoss = &metav1.Duration{Duration: kind.MaxLoss}
	}
}

// play goes through the episode.
func (e *episode) play(results robustness.Results) *robustness.Record {
	var stopClients func()
	e.recorder, stopClients = e.record(e.Episode, e.secret)
	var appends *listappend.Workload
	if e.Kind.KeepsWrites() {
		appends = listappend.Start(e.t, listappend.Options{
			File: results.Path(e.Episode, ".jsonl"), Address: e.writersAddress(), Password: e.secret,
			Timeout: 2 * time.Second, Pace: 200 * time.Millisecond,
		})
	}
	eventually(e.t, settle, "steady writes", func() (bool, string) { return e.recorder.WritesFlow(time.Second), "" })

	e.round.meet("ready", nil)
	for _, condition := range e.Conditions() {
		conditions[condition](e)
	}
	e.round.meet("in its condition", nil)
	e.round.meet("at the moment", func() { sleepUntilMoment(e.round.moment) })
	events[e.Event](e)
	e.watch()
	e.round.meet("watched", nil)
	e.heal()
	for _, instance := range append([]string{e.primary}, e.replicas...) {
		e.awaitEvicted(instance)
	}
	recovered := e.awaitRecovery()
	if recovered && e.losesEachNode {
		recovered = e.freezeEachNode()
	}
	stopClients()

	var final redis.Cmdable
	if recovered {
		reader := redis.NewUniversalClient(&redis.UniversalOptions{
			Addrs: []string{e.writersAddress()()}, Password: e.secret, IsClusterMode: e.Kind.Sharded, ReadTimeout: settle,
		})
		defer reader.Close()
		final = reader
	}
	record, err := e.recorder.Finish(e.t.Context(), final)
	succeed(e.t, err)
	if recovered && appends != nil {
		for kind, found := range appends.Finish().Anomalies {
			record.Anomalies = append(record.Anomalies, fmt.Sprint(kind, ": ", found[0]))
		}
	}
	return record
}

func (e *episode) writersAddress() func() string {
	address := e.service("rw")
	return func() string { return address }
}

// sleepUntilMoment returns when the clock is so far into a second.
func sleepUntilMoment(moment time.Duration) {
	now := time.Now()
	time.Sleep((time.Second + moment - now.Sub(now.Truncate(time.Second))) % time.Second)
}

// begin records a fault that lasts until the episode is healed, by cure if that is not nil.
func (e *episode) begin(f robustness.Fault, cure func()) {
	end := e.recorder.Begin(f)
	e.delay, e.podDelay = e.delay+f.Delay+f.RoutingDelay, e.podDelay+f.StartDelay
	e.impaired = e.impaired || (!f.Planned && len(f.Impairs) > 0)
	e.cures = append(e.cures, func() {
		if cure != nil {
			cure()
		}
		end()
	})
}

// beginUntil records a fault that no cure undoes, such as the loss of an instance's data. The fault lasts until ended holds.
func (e *episode) beginUntil(f robustness.Fault, ended func() bool) {
	end := e.recorder.Begin(f)
	ctx := e.t.Context()
	go func() {
		for ctx.Err() == nil && !ended() {
			time.Sleep(10 * poll)
		}
		end()
	}()
}

// heal ends all faults, the last one first.
func (e *episode) heal() {
	for len(e.cures) > 0 {
		cure := e.cures[len(e.cures)-1]
		e.cures = e.cures[:len(e.cures)-1]
		cure()
	}
}

// watch returns when the event has had its effect: writes flow again, or have stood still for longer than any rule allows.
func (e *episode) watch() {
	struck, longest := time.Now(), watchedMove+e.delay+time.Duration(e.Kind.Instances)*e.podDelay
	longestOutage := watchedOutage + e.Kind.Lease + e.delay + e.handsOn
	if e.impaired {
		longest = 2*watchedOutage + e.delay // a move may rightly wait for the impaired instance
	} else {
		longestOutage += e.podDelay // an update may restart an instance that writes need
	}
	if e.lasts > 0 {
		longest = e.lasts
	}
	moved := func() bool { return e.moveEnded == nil || e.moveEnded() }
	for ; time.Since(struck) < longest; time.Sleep(5 * poll) {
		settled := time.Since(struck) > steadyFor && e.recorder.WritesFlow(steadyFor) && moved()
		if settled && e.lasts == 0 {
			return
		}
		if e.recorder.Outage() > longestOutage {
			if e.dice.IntN(2) == 0 {
				e.followAdvice()
			}
			return
		}
	}
	if !moved() {
		e.recorder.Change(func(r *robustness.Record) { r.Faults[len(r.Faults)-1].Unfinished = true })
	}
}

// followAdvice runs the commands in the status, one after the other, until there is a primary.
func (e *episode) followAdvice() {
	for range 3 {
		command := e.recorder.Status().Command()
		vouches := strings.Contains(strings.Join(command, " "), v1alpha1.AnnotationPrimaryStopped)
		if len(command) == 0 || (vouches && !e.primaryOff) {
			return
		}
		e.recorder.Change(func(r *robustness.Record) { r.Consents = append(r.Consents, e.recorder.Now()) })
		succeed(e.t, kubectl(command[1:]...))
		within(watchedOutage+e.delay, func() bool { return !slices.Equal(e.recorder.Status().Command(), command) })
		within(steadyFor, func() bool { return !e.recorder.Status().Electing })
	}
}

// within reports whether something comes to hold in time.
func within(limit time.Duration, holds func() bool) bool {
	for deadline := time.Now().Add(limit); time.Now().Before(deadline); time.Sleep(5 * poll) {
		if holds() {
			return true
		}
	}
	return false
}

// awaitEvicted records that Kubernetes has evicted the pod of a node that was away for long. That fault outlasts the node's.
func (e *episode) awaitEvicted(instance string) {
	pod := &corev1.Pod{}
	if kube.Get(e.t.Context(), client.ObjectKey{Namespace: e.namespace, Name: instance}, pod) != nil {
		return
	}
	evicted := slices.ContainsFunc(pod.Status.Conditions, func(c corev1.PodCondition) bool {
		return c.Type == corev1.DisruptionTarget && c.Reason == "DeletionByTaintManager"
	})
	if !evicted || pod.DeletionTimestamp == nil {
		return
	}
	end := e.recorder.Begin(robustness.Fault{
		Name: "Kubernetes has evicted " + instance, Impairs: []string{instance}, Effect: robustness.Killed,
	})
	defer end()
	within(settle+e.podDelay, func() bool {
		next := &corev1.Pod{}
		err := kube.Get(e.t.Context(), client.ObjectKeyFromObject(pod), next)
		return err == nil && next.UID != pod.UID && next.Status.Phase == corev1.PodRunning
	})
}

// awaitRecovery reports whether the cluster becomes Healthy. A loss that no healing undoes may need a person's consent.
func (e *episode) awaitRecovery() bool {
	well := func() bool {
		lc := e.get()
		whole := lc.Status.Phase == v1alpha1.PhaseHealthy && lc.Status.ObservedGeneration == lc.Generation
		moved := e.moveEnded == nil || e.moveEnded()
		return whole && moved && e.recorder.WritesFlow(steadyFor) && !e.recorder.MayHang()
	}
	e.primaryOff = false
	if !within(settle/3+e.podDelay, well) {
		e.followAdvice()
		if !within(settle+time.Duration(e.Kind.Instances)*e.podDelay, well) {
			return false
		}
	}
	if e.set != nil {
		e.set.waitReady()
	}
	return true
}

// record follows a cluster's status, and runs the clients until the result is called or the test ends.
func (c *cluster) record(e robustness.Episode, password string) (*robustness.Recorder, func()) {
	lc := c.get()
	ctx, cancel := context.WithCancel(c.t.Context())
	recorder := robustness.NewRecorder(ctx, e, append(c.replicas(lc), lc.Status.Primary))
	recorder.Saw(robustness.StatusOf(&lc.Status)) // the clients begin before the watch has delivered anything
	var watching sync.WaitGroup
	watching.Go(func() { c.followStatus(ctx, recorder) })
	stopClients := recorder.RunClients(ctx, robustness.Target{
		Password: password, Writers: c.service("rw"), Readers: c.service("ro"), DialInstance: c.dialFromItsNode,
	})
	stop := func() {
		stopClients()
		cancel()
		watching.Wait()
	}
	c.t.Cleanup(stop)
	return recorder, stop
}
