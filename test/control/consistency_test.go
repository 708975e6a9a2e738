package control

import (
	"encoding/json"
	"maps"
	"os/exec"
	"slices"
	"strings"
	"syscall"
	"testing"

	"github.com/redis/go-redis/v9"
	corev1 "k8s.io/api/core/v1"
	discoveryv1 "k8s.io/api/discovery/v1"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/lockstep-db/lockstep/api/v1alpha1"
	"github.com/lockstep-db/lockstep/test/rig"
)

const consistent = v1alpha1.ConditionReplicasConsistent

// checked is the spec of a cluster that keeps its primary on a busy machine.
func checked(t *testing.T) v1alpha1.LockstepClusterSpec {
	rig.Program(t, "kubectl-lockstep")
	spec := shardsOf(1, 3).Template
	spec.Durability.Fsync = ""
	return spec
}

// diverge runs a command on one instance alone.
func (c *cluster) diverge(server *redis.Client, command ...any) {
	c.t.Helper()
	c.succeeds(server.Do(c.t.Context(), append([]any{"DEBUG", "DIVERGE"}, command...)...).Err())
}

// rewriteAOF puts a wrong value on the volume, or a restart would cure it.
func (c *cluster) rewriteAOF(name string) {
	c.t.Helper()
	server := c.clientOf(name)
	c.succeeds(server.Do(c.t.Context(), "BGREWRITEAOF").Err())
	c.eventually("the AOF has the wrong value", func(*v1alpha1.LockstepCluster) bool {
		return server.InfoMap(c.t.Context(), "persistence").Item("Persistence", "aof_rewrite_in_progress") == "0"
	})
}

// verify runs kubectl lockstep verify, and checks its exit status and parts of what it prints. A check gives way to
// the snapshots of new instances, so it is asked for again then.
func (c *cluster) verify(name string, status int, want ...string) {
	c.t.Helper()
	config := c.forwardingKubeconfig()
	var cmd *exec.Cmd
	var out []byte
	rig.Until(c.t, "a check that is not given up", func() (err error) {
		cmd = exec.CommandContext(c.t.Context(), rig.Program(c.t, "kubectl-lockstep"), "verify", name, "--kubeconfig", config, "--timeout", patience.String())
		out, err = cmd.CombinedOutput()
		c.t.Logf("verify %s:\n%s", name, out)
		if strings.Contains(string(out), "aborted") {
			return err
		}
		return nil
	})
	missing := slices.DeleteFunc(want, func(text string) bool { return strings.Contains(string(out), text) })
	if got := cmd.ProcessState.ExitCode(); got != status || len(missing) > 0 {
		c.t.Fatalf("exit status %d, want %d; not printed: %q", got, status, missing)
	}
}

// readersGoTo waits until a Service leads to just these instances.
func (c *cluster) readersGoTo(service string, want ...string) {
	c.t.Helper()
	c.eventually(service+" leads to "+strings.Join(want, ", "), func(*v1alpha1.LockstepCluster) bool {
		var list discoveryv1.EndpointSliceList
		c.succeeds(stage.client.List(c.t.Context(), &list, client.InNamespace(c.namespace), client.MatchingLabels{discoveryv1.LabelServiceName: service}))
		var got []string
		for _, slice := range list.Items {
			for _, e := range slice.Endpoints {
				got = append(got, e.TargetRef.Name)
			}
		}
		return slices.Equal(slices.Sorted(slices.Values(got)), want)
	})
}

func (c *cluster) fullResyncs(name string) string {
	c.t.Helper()
	info := c.clientOf(name).InfoMap(c.t.Context(), "stats")
	c.succeeds(info.Err())
	return info.Item("Stats", "sync_full")
}

func TestAReplicaThatDiffersIsFoundAndRepairedUnderWrites(t *testing.T) {
	t.Parallel()
	spec := checked(t)
	spec.Durability.Mode = v1alpha1.DurabilityQuorum
	c := newCluster(t, spec)
	epoch := c.ready().Status.Epoch
	c.says(consistent, v1alpha1.ReasonNotChecked, "")
	pods := c.podsByUID()

	t.Log("a new schedule needs no new pod, and its first check needs nobody")
	c.write("secret:key", "right")
	c.mergeSpec(`{"consistencyChecks": {"interval": "1m"}}`)
	c.says(consistent, v1alpha1.ReasonSameData, "demo-1, demo-2, demo-3 had the same data")

	j := c.newJudge()
	defer j.verdict()
	app := j.startApplication(10, writePace)

	t.Log("the replica is excluded, and stays so through a restart; the pause holds its repair up")
	c.mergeSpec(`{"paused": true, "consistencyChecks": {"disabled": true}}`)
	c.diverge(c.clientOf("demo-3"), "SET", "secret:key", "wrong")
	c.verify("demo", 1, "demo-3: DIFFERENT", `db 0: "secret:key"`)
	c.readersGoTo("demo-ro", "demo-2")
	c.readersGoTo("demo-r", "demo-1", "demo-2")
	c.rewriteAOF("demo-3")
	before := c.get().Status.Consistency.Last.ID
	c.succeeds(c.kubelet.signal("demo-3", syscall.SIGKILL))
	c.eventually("a new check", func(o *v1alpha1.LockstepCluster) bool { return o.Status.Consistency.Last.ID != before })
	c.says(consistent, v1alpha1.ReasonReplicaDiffers, "spec.paused")
	c.readersGoTo("demo-ro", "demo-2")
	rig.Until(t, "the excluded replica refuses reads", func() error {
		reply, err := c.clientOf("demo-3").Get(t.Context(), "secret:key").Result()
		if err == nil {
			t.Fatalf("the excluded replica answers %q", reply)
		}
		if strings.Contains(err.Error(), "awaits a repair") {
			return nil
		}
		return err
	})

	t.Log("it is repaired, proved, and gets readers again")
	c.mergeSpec(`{"paused": false, "consistencyChecks": null}`)
	c.says(consistent, v1alpha1.ReasonSameData, "")
	c.readersGoTo("demo-ro", "demo-2", "demo-3")
	c.mustHold("demo-3", "secret:key", "right")
	c.verify("demo", 0, "Done")
	app.mustBeOnAllInstances(c)

	o := c.ready()
	if !maps.Equal(pods, c.podsByUID()) || o.Status.Epoch != epoch {
		t.Errorf("a pod or the primary has changed: %s", inWords(o))
	}
	var events corev1.EventList
	c.succeeds(stage.client.List(t.Context(), &events, client.InNamespace(c.namespace)))
	told, _ := json.Marshal([]any{o, events}) // they came as JSON
	if text := string(told); strings.Contains(text, "secret:key") || !strings.Contains(text, `"reason":"ReplicaDiffers"`) {
		t.Errorf("want an event about the difference, and no key: %s", text)
	}
}

func TestAWrongPrimaryIsReportedAndASwitchoverRepairsIt(t *testing.T) {
	t.Parallel()
	c := newCluster(t, checked(t))
	c.ready()
	c.write("other", "stays") // an empty data set is not set aside
	c.write("key", "right")
	resyncs := c.fullResyncs("demo-1")
	c.diverge(c.clientOf("demo-1"), "DEL", "key")
	c.verify("demo", 1, `db 0: "key"`, "Nothing is replaced", "kubectl lockstep switchover -n "+c.namespace+" demo demo-2")
	st := c.says(consistent, v1alpha1.ReasonPrimaryDiffers, "").Status
	if len(st.Consistency.Repairs) > 0 || st.Phase != v1alpha1.PhaseStalled || c.fullResyncs("demo-1") != resyncs {
		t.Errorf("the cluster is %s, with the repairs %+v", st.Phase, st.Consistency.Repairs)
	}
	c.readersGoTo("demo-ro", "demo-2", "demo-3")

	c.plugin("Done", "switchover", "demo", "demo-2")
	c.says(consistent, v1alpha1.ReasonSameData, "")
	c.mustHold("demo-1", "key", "right")
	c.hasWarned("DataSetAside", "--set-aside demo-1")
}

func TestOfTwoInstancesAPersonSaysWhichIsRight(t *testing.T) {
	t.Parallel()
	spec := checked(t)
	spec.Instances = 2
	c := newCluster(t, spec)
	c.ready()
	c.diverge(c.clientOf("demo-2"), "SET", "stray", "1")
	c.verify("demo", 1, `db 0: "stray"`, "kubectl lockstep resync -n "+c.namespace+" demo demo-2")
	c.says(consistent, v1alpha1.ReasonNoMajorityAgrees, "")
	c.plugin("Done", "resync", "demo", "demo-2")
	c.says(consistent, v1alpha1.ReasonSameData, "")
}

func (s *shardSet) clientOf(name string) *redis.Client {
	server := redis.NewClient(options(s.home.kubelet.clientAddress(name), string(s.secret("-app", corev1.BasicAuthPasswordKey))))
	s.t.Cleanup(func() { _ = server.Close() })
	return server
}

func TestASetIsVerifiedAndDoesNotAdvertiseAnExcludedReplica(t *testing.T) {
	t.Parallel()
	s := newSet(t, v1alpha1.LockstepShardSetSpec{Shards: 2, Template: checked(t)})
	s.balanced()
	s.says(consistent, v1alpha1.ReasonNotChecked, "")
	s.put("right", lowKey, highKey)
	s.home.verify("big", 0, "big-0: compared 1 keys", "big-1: compared 1 keys")
	s.says(consistent, v1alpha1.ReasonSameData, "")

	s.mergeSpec(`{"template": {"paused": true}}`) // holds the repair up
	shard := s.shard("big-1")
	shard.eventually("paused", func(o *v1alpha1.LockstepCluster) bool { return o.Spec.Paused })
	odd := "big-1-3"
	if shard.get().Status.Primary == odd {
		odd = "big-1-2"
	}
	other := s.clientOf("big-0-1")
	advertised := func(want bool) {
		t.Helper()
		s.eventually("the slot map is right about "+odd, func(*v1alpha1.LockstepShardSet) bool {
			nodes, err := other.ClusterNodes(t.Context()).Result()
			return err == nil && strings.Contains(nodes, odd+".") == want
		})
	}
	advertised(true)
	shard.diverge(s.clientOf(odd), "SET", highKey, "wrong")
	s.home.verify("big", 1, odd+": DIFFERENT", `db 0: "`+highKey+`"`)
	s.says(consistent, v1alpha1.ReasonReplicaDiffers, "shard big-1")
	advertised(false)
	s.mergeSpec(`{"template": {"paused": false}}`)
	s.says(consistent, v1alpha1.ReasonSameData, "")
	advertised(true)
}

func TestAStandbyIsRepairedByTheChecksOfItsSource(t *testing.T) {
	t.Parallel()
	source := checked(t)
	source.Instances = 2
	east, west := newCluster(t, source), newCluster(t, checked(t))
	east.ready()
	west.ready()
	east.write("key", "right")
	ofEast, _ := east.exposed(west)
	west.setStandby(ofEast)
	west.awaitStandby(v1alpha1.ReasonInStep)
	west.says(consistent, v1alpha1.ReasonNoChecksFromOrigin, "")
	west.verify("demo", 1, "cannot start a check")
	west.mustHold("demo-3", "key", "right")

	// checkUntil has the source check, each time after the standby has recorded the last one.
	checkUntil := func(reason string) {
		t.Helper()
		for range 5 {
			east.verify("demo", 0, "Done")
			id := east.get().Status.Consistency.Last.ID
			o := west.eventually("the standby has recorded the check", func(o *v1alpha1.LockstepCluster) bool {
				checks := o.Status.Consistency
				return (checks.Last != nil && checks.Last.ID == id) || (checks.Retry != nil && checks.Retry.Check == id)
			})
			if o.Status.Consistency.Retry == nil {
				break // otherwise an instance was busy with its AOF
			}
		}
		west.says(consistent, reason, "")
	}
	checkUntil(v1alpha1.ReasonSameData)
	west.diverge(west.clientOf("demo-3"), "SET", "key", "wrong")
	checkUntil(v1alpha1.ReasonDifferenceUnconfirmed)
	checkUntil(v1alpha1.ReasonRepaired)
	west.mustHold("demo-3", "key", "right")
	checkUntil(v1alpha1.ReasonSameData)
}
