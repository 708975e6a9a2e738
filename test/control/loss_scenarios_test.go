package control

import (
	"flag"
	"fmt"
	"strings"
	"syscall"
	"testing"
	"time"

	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"github.com/lockstep-db/lockstep/api/v1alpha1"
	"github.com/lockstep-db/lockstep/controllers/objects/desired"
	"github.com/lockstep-db/lockstep/test/internal/robustness"
	"github.com/lockstep-db/lockstep/test/rig/kubelet"
)

// These scenarios fail when the bound is broken, or a client gets an error that it should not get. Pauses depend on the
// machine, and are only logged.

var lossFaults = flag.Duration("loss-faults", 0, "for how long replicas are cut off or slow in TestLossScenarios")

const testBound = 5 * time.Second

func TestLossScenarios(t *testing.T) {
	if *lossFaults == 0 {
		t.Skip("takes minutes: run make test-loss")
	}
	enterStage(t)
	if !kubelet.Isolated() {
		t.Fatal("needs a network namespace, to limit links")
	}
	bounded := boundedSpec(3, testBound)
	for _, scenario := range []struct {
		name string
		spec v1alpha1.LockstepClusterSpec
		play func(*cluster, *judge)
	}{
		{"frozen replicas", bounded, (*cluster).freezeReplicasBriefly},
		{"the only replica is cut off", boundedSpec(2, testBound), (*cluster).cutOnlyReplicaOff},
		{"both replicas are cut off", bounded, (*cluster).cutBothReplicasOff},
		{"lost volume", bounded, (*cluster).loseVolumeWithUnsafeWrites},
		{"slow links", bounded, (*cluster).halveLinks},
		{"only a stale replica is left", bounded, (*cluster).leaveOnlyAStaleReplica},
		{"three kills", bounded, (*cluster).killPrimaryThreeTimes},
		{"planned moves", bounded, (*cluster).moveAndUpdate},
		{"long script", bounded, (*cluster).runLongScript},
		{"changes of the promise", bounded, (*cluster).killDuringChanges},
		{"no bound and stale replicas", v1alpha1.LockstepClusterSpec{}, (*cluster).killPrimaryOfStaleReplicas},
		{"no bound and current replicas", v1alpha1.LockstepClusterSpec{}, (*cluster).killPrimaryOfCurrentReplicas},
		{"reads behind slow links", v1alpha1.LockstepClusterSpec{}, (*cluster).readBehindSlowLinks},
	} {
		t.Run(scenario.name, func(t *testing.T) {
			c := newNamespace(t)
			c.kubelet.bindsSource = true
			c.create(scenario.spec)
			j := c.start().newJudge()
			defer j.verdict()
			scenario.play(c, j)
		})
	}
	t.Run("shards", func(t *testing.T) {
		home := newNamespace(t)
		home.kubelet.bindsSource = true
		home.start().addSet("big", v1alpha1.LockstepShardSetSpec{Shards: 2, Template: boundedSpec(2, testBound)}).stopOneShard()
	})
}

func (c *cluster) freezeReplicasBriefly(j *judge) {
	o := c.bounded()
	client := j.startApplication(1000, time.Millisecond)
	c.signalAll(syscall.SIGSTOP, replicasOf(o)...)
	time.Sleep(3 * time.Second) // the fault
	c.signalAll(syscall.SIGCONT, replicasOf(o)...)
	c.ready()
	client.mustHaveLostNothing()
	client.mustHaveNoError()
	c.t.Logf("the longest pause was %v", client.longestPause())
}

// overdue cuts the replicas off, and returns when the primary has refused writes.
func (c *cluster) overdue(o *v1alpha1.LockstepCluster, client *application) (cut time.Duration, mend func()) {
	c.t.Helper()
	mend = c.kubelet.limitLinks(0, o.Status.Primary, replicasOf(o)...)
	cut = client.recorder.Now()
	c.refusesWrites()
	client.mustHaveStoppedWithin(testBound, cut)
	return cut, mend
}

// cutOnlyReplicaOff leaves no instance that could replace the primary.
func (c *cluster) cutOnlyReplicaOff(j *judge) {
	o := c.bounded()
	client := j.startApplication(100, 5*time.Millisecond)
	cut, mend := c.overdue(o, client)
	reader := c.clientOf(o.Status.Primary)
	writes, _ := client.seen()
	for pace := time.Tick(100 * time.Millisecond); j.recorder.Now()-cut < *lossFaults; <-pace {
		c.succeeds(reader.Get(c.t.Context(), writes[0].Key).Err())
	}
	client.mustHaveStoppedWithin(testBound, cut)
	mend()
	c.eventually("the replica has caught up", func(*v1alpha1.LockstepCluster) bool {
		reply, _ := c.command(c.kubelet.clientAddress(replicasOf(o)[0]), "EXISTS "+writes[len(writes)-1].Key)
		return reply == ":1"
	})
	caughtUp := j.recorder.Now()
	c.t.Logf("writes resumed %v after the replica had caught up", client.goesOn()-caughtUp)
	client.mustHaveLostNothing()
}

// cutBothReplicasOff expects the replicas to go on without their primary (G17). The judge holds the loss to the bound.
func (c *cluster) cutBothReplicasOff(j *judge) {
	o := c.bounded()
	client := j.startApplication(100, 5*time.Millisecond)
	end := j.recorder.Begin(robustness.Fault{
		Name: "the replicas are cut off", Impairs: replicasOf(o), Effect: robustness.CutOff, Peer: o.Status.Primary,
	})
	_, mend := c.overdue(o, client)
	if report := c.failedOver(o.Status.Epoch); report.Reason != v1alpha1.FailoverPrimaryBlocked {
		c.t.Errorf("the failover has another reason: %s", show(report))
	}
	client.goesOn()
	mend()
	end()
	c.t.Logf("the write gap was %v", client.longestPause())
}

func (c *cluster) loseVolume(j *judge, name string) (end func()) {
	c.t.Helper()
	claim := &corev1.PersistentVolumeClaim{ObjectMeta: metav1.ObjectMeta{Namespace: c.namespace, Name: desired.ClaimName(name)}}
	c.succeeds(stage.client.Delete(c.t.Context(), claim))
	end = j.strike(name, syscall.SIGKILL, robustness.VolumeLost)
	c.succeeds(stage.client.Delete(c.t.Context(), &corev1.Pod{ObjectMeta: metav1.ObjectMeta{Namespace: c.namespace, Name: name}}))
	return end
}

func (c *cluster) loseVolumeWithUnsafeWrites(j *judge) {
	for range 2 {
		o := c.bounded()
		client := j.startApplication(100, 5*time.Millisecond)
		_, mend := c.overdue(o, client)
		end := c.loseVolume(j, o.Status.Primary)
		report := c.failedOver(o.Status.Epoch)
		end()
		mend()
		client.goesOn()
		client.stop()
		lost := client.missingOn(c, c.ready().Status.Primary)
		if len(lost) == 0 || spanOf(lost) > testBound || report.MillisLost == nil {
			c.t.Fatalf("%d writes of %v are lost, want some within %v, and their span in the report: %s",
				len(lost), spanOf(lost), testBound, show(report))
		}
		reported := time.Duration(*report.MillisLost) * time.Millisecond
		c.t.Logf("%d writes of %v are lost; the report says %v", len(lost), spanOf(lost), reported)
		if reported < spanOf(lost)-50*time.Millisecond { // the stream's clock has ticks of 10 ms
			c.t.Error("the report says too little")
		}
	}
}

func (c *cluster) halveLinks(j *judge) {
	const valueBytes, pace = 10_000, 5 * time.Millisecond
	c.mergeSpec(`{"replication": {"compression": "Never"}}`)
	c.upToDate()
	o := c.bounded()
	resyncs := c.fullResyncs(o.Status.Primary)
	client := j.startApplication(valueBytes, pace)
	c.kubelet.limitLinks(valueBytes*int(time.Second/pace)/2, o.Status.Primary, replicasOf(o)...)
	time.Sleep(*lossFaults) // the fault
	client.mustHaveLostNothing()
	client.mustHaveNoError()
	if now := c.fullResyncs(o.Status.Primary); now != resyncs {
		c.t.Errorf("full resyncs went from %s to %s", resyncs, now)
	}
	writes, _ := client.seen()
	c.t.Logf("%d writes in %v; the longest pause was %v", len(writes), spanOf(writes), client.longestPause())
}

func (c *cluster) leaveOnlyAStaleReplica(j *judge) {
	o := c.bounded()
	stale, current := replicasOf(o)[0], replicasOf(o)[1]
	client := j.startApplication(100, 5*time.Millisecond)
	mend := c.kubelet.limitLinks(0, o.Status.Primary, stale)
	time.Sleep(2 * testBound) // the fault
	c.signalAll(syscall.SIGSTOP, current, o.Status.Primary)
	c.says(v1alpha1.ConditionStalled, v1alpha1.ReasonFailoverRefused, "")
	c.signalAll(syscall.SIGKILL, o.Status.Primary)
	if report := c.failedOver(o.Status.Epoch); report.To != o.Status.Primary {
		c.t.Errorf("%s has replaced %s", report.To, o.Status.Primary)
	}
	mend()
	c.signalAll(syscall.SIGCONT, current)
	client.mustHaveLostNothing()
}

func (c *cluster) killPrimaryThreeTimes(j *judge) {
	o := c.bounded()
	client := j.startApplication(100, 5*time.Millisecond)
	cut, mend := c.overdue(o, client)
	c.staleReplicas()
	for range 3 {
		epoch := c.get().Status.Epoch
		c.signalAll(syscall.SIGKILL, o.Status.Primary)
		if report := c.failedOver(epoch); report.To != o.Status.Primary {
			c.t.Fatalf("%s has replaced %s", report.To, o.Status.Primary)
		}
		c.refusesWrites()
	}
	client.mustHaveStoppedWithin(testBound, cut)
	mend()
	client.mustHaveLostNothing()
}

func (c *cluster) moveAndUpdate(j *judge) {
	o := c.bounded()
	client := j.startApplication(100, time.Millisecond)
	c.annotate(v1alpha1.AnnotationSwitchover, replicasOf(o)[0])
	c.failedOver(o.Status.Epoch)
	epoch := c.bounded().Status.Epoch
	_, errors := client.seen()
	c.t.Logf("the longest pause of the switchover was %v, with %d errors; %s",
		client.longestPause(), len(errors), show(c.get().Status.LastFailover))
	c.mergeSpec(`{"config": {"databases": "32"}}`)
	c.failedOver(epoch)
	c.upToDate()
	client.mustHaveLostNothing()
	c.t.Logf("the longest pause, with the update, was %v", client.longestPause())
}

func (c *cluster) runLongScript(j *judge) {
	c.mergeSpec(`{"config": {"busy-reply-threshold": "60000"}}`) // so that the other client waits, and gets no BUSY
	c.upToDate()
	o := c.bounded()
	client := j.startApplication(100, 5*time.Millisecond)
	const script = `redis.call("SET", KEYS[1], "1") local start = os.clock()
		while os.clock() - start < 10 do end return redis.call("SET", KEYS[1], "2")`
	c.succeeds(c.clientOf(o.Status.Primary).Eval(c.t.Context(), script, []string{"scripted"}).Err())
	client.mustHaveLostNothing()
	client.mustHaveNoError()
}

// killDuringChanges changes the promise while the replicas are cut off, so that only weaker promises can come into force.
func (c *cluster) killDuringChanges(j *judge) {
	// The judge knows only one promise. So the judge gets the weakest, and each step is held to the claims of the status below.
	j.recorder.Change(func(record *robustness.Record) { record.Episode.Kind.MaxLoss = 0 })
	for _, durability := range []string{
		`{"maxLoss": "2s"}`, `{"mode": "Quorum"}`, `{"mode": "Async", "maxLoss": "3s"}`, `{"maxLoss": null}`, `{"maxLoss": "5s"}`,
	} {
		o := c.ready()
		client := j.startApplication(100, 5*time.Millisecond)
		mend := c.kubelet.limitLinks(0, o.Status.Primary, replicasOf(o)...)
		time.Sleep(testBound + time.Second) // the fault
		c.mergeSpec(`{"durability": ` + durability + `}`)
		before := c.eventually("the operator has seen the change", func(o *v1alpha1.LockstepCluster) bool {
			return o.Status.ObservedGeneration == o.Generation
		})
		end := c.loseVolume(j, o.Status.Primary)
		report := c.failedOver(o.Status.Epoch)
		end()
		mend()
		client.goesOn()
		client.stop()
		lost := client.missingOn(c, c.upToDate().Status.Primary)
		bound := before.Status.LossBound
		c.t.Logf("%s: %d writes of %v are lost; the status had the bound %v, and %d sync replicas",
			durability, len(lost), spanOf(lost), bound, before.Status.SyncReplicas)
		claimsAll := report.AcknowledgedWritesKept || before.Status.SyncReplicas > 0
		if (claimsAll && len(lost) > 0) || (bound != nil && spanOf(lost) > bound.MaxLoss.Duration) {
			c.t.Errorf("more was claimed than held: %s", show(report))
		}
		c.eventually("the promise is in force", func(o *v1alpha1.LockstepCluster) bool {
			d := o.Spec.Durability
			quorumAsAsked := (o.Status.SyncReplicas > 0) == (d.Mode == v1alpha1.DurabilityQuorum)
			return quorumAsAsked && (o.Status.PromisedReplicas() > 0) == d.NeedsReplicas()
		})
	}
}

func (c *cluster) killPrimaryOfStaleReplicas(j *judge) {
	o := c.ready()
	client := j.startApplication(100, 5*time.Millisecond)
	mend := c.kubelet.limitLinks(0, o.Status.Primary, replicasOf(o)...)
	time.Sleep(*lossFaults / 2) // the fault
	c.staleReplicas()
	c.signalAll(syscall.SIGKILL, o.Status.Primary)
	if report := c.failedOver(o.Status.Epoch); report.To != o.Status.Primary {
		c.t.Fatalf("%s has replaced %s", report.To, o.Status.Primary)
	}
	client.goesOn()
	client.stop()
	if lost := client.missingOn(c, o.Status.Primary); len(lost) > 0 {
		c.t.Errorf("%d acknowledged writes are lost", len(lost))
	}

	c.t.Log("The primary hangs, and a person promotes a replica at once.")
	epoch := c.get().Status.Epoch
	j.strike(o.Status.Primary, syscall.SIGSTOP, robustness.Silent)
	c.says(v1alpha1.ConditionPrimaryAvailable, v1alpha1.ReasonElectionInProgress,
		fmt.Sprintf("%s=%d", v1alpha1.AnnotationAcceptLoss, epoch))
	c.t.Log(inWords(c.get()))
	c.annotate(v1alpha1.AnnotationAcceptLoss, fmt.Sprint(epoch))
	c.failedOver(epoch)
	mend()
	c.signalAll(syscall.SIGCONT, o.Status.Primary)
	report := c.eventually("the report is corrected", func(o *v1alpha1.LockstepCluster) bool {
		return strings.Contains(o.Status.LastFailover.BytesLostExplanation, "came back")
	}).Status.LastFailover
	span := spanOf(client.missingOn(c, report.To))
	if report.MillisLost == nil || (time.Duration(*report.MillisLost)*time.Millisecond-span).Abs() > time.Second {
		c.t.Errorf("writes of %v are lost, and the report is %+v", span, report)
	}
}

func (c *cluster) killPrimaryOfCurrentReplicas(j *judge) {
	o := c.ready()
	client := j.startApplication(100, 5*time.Millisecond)
	time.Sleep(*lossFaults / 2) // until there are old writes
	j.strike(o.Status.Primary, syscall.SIGKILL, robustness.Killed)
	if report := c.failedOver(o.Status.Epoch); report.To == o.Status.Primary {
		c.t.Errorf("the election has waited for %s", report.To)
	}
	client.mustHaveLostNothing()
	c.t.Logf("the write gap was %v", client.longestPause())
}

// stopOneShard shows that each shard has its own bound, and that slots move under it.
func (s *shardSet) stopOneShard() {
	s.balanced()
	shards := s.clusters()
	stopped, other := s.shard(shards[0].Name), s.shard(shards[1].Name)
	o := stopped.bounded()
	other.bounded()
	keys := []string{"a", "b", "c", "d", "e", "f"}
	mend := s.home.kubelet.limitLinks(0, o.Status.Primary, replicasOf(o)...)
	s.put("cut", keys...)
	stopped.says(v1alpha1.ConditionPrimaryAvailable, v1alpha1.ReasonPrimaryRefusesWrites, "durability.maxLoss")
	other.says(v1alpha1.ConditionPrimaryAvailable, v1alpha1.ReasonPrimaryTakesWrites, "")
	s.mustHold("cut", keys...)
	mend()
	stopped.bounded()
	s.scale(3)
	s.balanced()
	s.mustHold("cut", keys...)
}
