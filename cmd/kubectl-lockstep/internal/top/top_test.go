package top

import (
	"flag"
	"fmt"
	"maps"
	"os"
	"path/filepath"
	"strings"
	"testing"
	"time"

	"charm.land/lipgloss/v2"
	"github.com/charmbracelet/x/ansi"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"github.com/lockstep-db/lockstep/api/v1alpha1"
)

var update = flag.Bool("update", false, "rewrite the golden frames")

var now = time.Date(2026, 7, 1, 14, 2, 30, 0, time.UTC)

const (
	mi        = 1 << 20
	streamEnd = 1000 * mi
)

// answers lets an instance have said something ten seconds before some time, and at that time. The stream grows by 1Mi/s.
func (o *observations) answers(name string, ago time.Duration, fields info) {
	last := info{
		"lockstep_role": "replica", "lockstep_writes": "Replica", "lockstep_instance_id": "id of " + name, "master_link_status": "up",
		"master_replid": "new", "master_repl_offset": fmt.Sprint(streamEnd), "used_memory": fmt.Sprint(196 * mi),
		"maxmemory":         fmt.Sprint(262 * mi),
		"connected_clients": "212", "maxclients": "10000", "rejected_connections": "0", "evicted_keys": "0",
		"keyspace_hits": "9700", "keyspace_misses": "300", "master_last_io_seconds_ago": "0",
		"total_commands_processed": "412000", "used_cpu_sys_main_thread": "4", "used_cpu_user_main_thread": "3.1",
	}
	maps.Copy(last, fields)
	first := maps.Clone(last)
	maps.Copy(first, info{
		"master_repl_offset":       fmt.Sprint(last.orZero("master_repl_offset") - 10*mi),
		"total_commands_processed": "0", "used_cpu_sys_main_thread": "0", "used_cpu_user_main_thread": "0",
		"keyspace_hits": "0", "keyspace_misses": "0",
	})
	o.instances[name] = &instanceObservations{readings: []reading{{at: now.Add(-ago - 10*time.Second), info: first},
		{at: now.Add(-ago), info: last}}}
}

// leads has an instance answer as the primary, with 64Mi in memory and 400Mi of 512Mi on disk.
func (o *observations) leads(name string, epoch int, replicas ...string) info {
	fields := info{
		"lockstep_role": "primary", "lockstep_writes": "Allowed", "lockstep_role_epoch": fmt.Sprint(epoch),
		"master_replid2": "old", "second_repl_offset": fmt.Sprint(streamEnd - 5*mi + 1), "repl_backlog_active": "1",
		"repl_backlog_size": fmt.Sprint(64 * mi), "repl_backlog_histlen": fmt.Sprint(64 * mi),
		"repl_backlog_first_byte_offset": fmt.Sprint(streamEnd - 64*mi + 1),
		"lockstep_disk_backlog_size":     fmt.Sprint(512 * mi), "lockstep_disk_backlog_histlen": fmt.Sprint(400 * mi),
		"lockstep_disk_backlog_first_byte_offset": fmt.Sprint(streamEnd - 400*mi + 1),
	}
	for i, replica := range replicas {
		fields[fmt.Sprint("slave", i)] = fmt.Sprintf("ip=10.0.0.9,port=6379,state=online,offset=%d,lag=0", streamEnd-2048)
		fields[fmt.Sprint("lockstep_link_instance_id", i)] = "id of " + replica
	}
	o.answers(name, 0, fields)
	return o.instances[name].latest().info
}

func healthy() *observations {
	c := &v1alpha1.LockstepCluster{ObjectMeta: metav1.ObjectMeta{Namespace: "prod", Name: "demo"}}
	c.Status = v1alpha1.LockstepClusterStatus{Phase: v1alpha1.PhaseHealthy, Epoch: 3, Primary: "demo-2"}
	o := &observations{cluster: c, readAt: now, instances: map[string]*instanceObservations{}, operator: &operatorObservations{}}
	o.workloads = map[string]workload{
		"10.0.0.1": {name: "deploy/checkout"}, "10.0.0.2": {name: "deploy/checkout"}, "10.0.0.3": {name: "deploy/mailer"},
	}
	for _, name := range []string{"demo-1", "demo-2", "demo-3"} {
		c.Status.Members = append(c.Status.Members, v1alpha1.Member{Name: name, Role: v1alpha1.MemberReplica, State: v1alpha1.MemberReady})
		o.answers(name, 0, nil)
	}
	o.leads("demo-2", 3, "demo-1", "demo-3")
	percent := func(n int64) cost { return cost{time.Duration(n) * 10 * time.Millisecond, n * 824} }
	o.instances["demo-2"].load = &profile{
		endedAt: now, window: 2 * time.Second, total: percent(100),
		clients: []clientCost{
			{client{host: "10.0.0.1"}, percent(31)}, {client{host: "10.0.0.2"}, percent(30)}, {client{host: "10.0.0.3"}, percent(32)},
			{client{host: "10.9.9.9", name: "etl", user: "reports"}, percent(5)},
		},
		keys: []namedCost{
			{"cart:bestsellers", 0, percent(44), 880}, {"购物车\x1b[2J\xff", 0, percent(9), 1}, {"bull:mail:wait", 1, percent(3), 60},
		},
		commands: []namedCost{{"hgetall", 0, percent(52), 0}, {"evalsha", 0, percent(21), 0}, {"client|list", 0, percent(2), 0}},
	}
	ended := now.Add(-19 * time.Second)
	o.slow = []slowEntry{{
		at: ended, endedAt: ended, instance: "demo-2", took: 840 * time.Millisecond, command: "SMEMBERS", key: new("tags"),
		workload: "cronjob/cleanup",
	}}
	return o
}

func failover() *observations {
	o := healthy()
	o.leads("demo-2", 3, "demo-3")
	o.answers("demo-1", 12*time.Second,
		info{"lockstep_role": "primary", "master_replid": "old", "master_repl_offset": fmt.Sprint(streamEnd - 310*mi)})
	o.cluster.Status.Phase, o.cluster.Status.Members[0].State = v1alpha1.PhaseDegraded, v1alpha1.MemberUnreachable
	o.cluster.Status.Conditions = []metav1.Condition{{
		Type: v1alpha1.ConditionReplicationHealthy, Status: metav1.ConditionFalse, Reason: "ReplicasMissing",
		Message: "1 of 2 replicas\nis connected",
	}}
	o.noteFailover(&v1alpha1.FailoverReport{
		From: "demo-1", To: "demo-2", AcknowledgedWritesKept: true,
		StartedAt: metav1.NewMicroTime(now.Add(-11200 * time.Millisecond)), CompletedAt: metav1.NewMicroTime(now.Add(-11 * time.Second)),
	})
	o.note(Event{id: "same", Time: now.Add(-11 * time.Second), Reason: "PrimaryChanged", Message: "is told by the line before"})
	o.note(Event{id: "late", Time: now.Add(-10900 * time.Millisecond), Warning: true, Reason: "PrimaryReplaced", Message: "so is this"})
	o.note(Event{id: "other", Time: now.Add(-9 * time.Second), Warning: true, Message: "a message with \x1b]0;an escape\a"})
	return o
}

func fullResync() *observations {
	o := healthy()
	o.leads("demo-2", 3)
	o.answers("demo-1", 0, info{"master_link_status": "down", "master_sync_in_progress": "1",
		"master_sync_read_bytes": fmt.Sprint(80 * mi)})
	o.answers("demo-3", 0, info{"master_link_status": "down", "master_repl_offset": fmt.Sprint(streamEnd - 450*mi)})
	return o
}

func standby() *observations {
	o := healthy()
	o.cluster.Status.Standby = &v1alpha1.StandbyStatus{Phase: v1alpha1.StandbyFollowing, Source: "east:6379"}
	o.instances["demo-2"].latest().info["lockstep_writes"] = "Origin"
	o.instances["demo-2"].load.clients = []clientCost{{client{stream: true}, cost{time.Second, 1}}}
	return o
}

func twoPrimaries() *observations {
	o := healthy()
	o.leads("demo-2", 3, "demo-3")
	maps.Copy(o.leads("demo-1", 2), info{"lockstep_writes": "LeaseExpired", "master_replid": "old"})
	return o
}

func onlyView() *observations {
	o := healthy()
	o.slow = nil
	o.cluster.Status.Members[0].LagBytes, o.cluster.Status.Members[1].Role = new(int64(2048)), v1alpha1.MemberPrimary
	for name := range o.instances {
		o.instances[name] = &instanceObservations{problem: "connecting needs the role edit", shutOut: true}
	}
	return o
}

func set() *observations {
	s := &v1alpha1.LockstepShardSet{ObjectMeta: metav1.ObjectMeta{Namespace: "prod", Name: "big"}}
	s.Status.Phase, s.Status.Move = v1alpha1.PhaseRebalancing, &v1alpha1.SlotMove{From: "big-0", To: "big-1", SentKeys: 1, TotalKeys: 4}
	o := &observations{set: s, readAt: now, operator: &operatorObservations{}, watched: map[string]*observations{}}
	for i := range 40 {
		shard := healthy().cluster
		shard.Name, shard.Spec.Instances, shard.Status.ReadyInstances = fmt.Sprint("big-", i), 3, 3
		shard.Status.Primary = shard.Name + "-1"
		status := v1alpha1.ShardStatus{Name: shard.Name, Slots: fmt.Sprintf("%d-%d", i*400, i*400+399)}
		if i != 2 {
			status.Usage, o.shards = &v1alpha1.ShardUsage{Keys: 120_000, UsedBytes: 196 * mi, MaxBytes: 262 * mi}, append(o.shards, *shard)
		}
		if i != 2 {
			o.watched[shard.Name] = healthy()
		}
		s.Status.Shards = append(s.Status.Shards, status)
	}
	return o
}

var scenes = map[string]func() *observations{
	"healthy": healthy, "failover": failover, "full-resync": fullResync, "standby": standby, "two-primaries": twoPrimaries,
	"only-view": onlyView, "set": set, "no-primary": noPrimaryAndNoOperator,
}

func TestFramesAt80By24(t *testing.T) {
	for name, scene := range scenes {
		got := ansi.Strip(render(buildModel(scene(), "", now), frame{width: 80, height: 24, selected: "big-1", footer: "q quit"})) + "\n"
		file := filepath.Join("testdata", name+".txt")
		if *update {
			if err := os.WriteFile(file, []byte(got), 0o644); err != nil {
				t.Fatal(err)
			}
		}
		if want, err := os.ReadFile(file); err != nil || got != string(want) {
			t.Errorf("%s (%v): with -update it would become:\n%s", file, err, got)
		}
	}
}

func TestAFrameFitsAnyTerminal(t *testing.T) {
	for name, scene := range scenes {
		model := buildModel(scene(), "", now)
		for _, size := range [][2]int{{1, 1}, {2, 2}, {7, 3}, {20, 5}, {40, 9}, {60, 14}, {79, 23}, {250, 70}} {
			got := render(model, frame{width: size[0], height: size[1], selected: "big-39", footer: "q quit"})
			if width, height := lipgloss.Size(got); width > size[0] || height > size[1] || strings.Contains(got, "\x1b[2J") {
				t.Errorf("%s takes %d by %d of %v:\n%q", name, width, height, size, got)
			}
		}
	}
}

func TestThePredictionChangesAtTheFirstByteOfTheBacklog(t *testing.T) {
	for _, tt := range []struct {
		history string
		offset  int64
		want    string
	}{
		{"new", streamEnd + 1, "partial for about 8m32s"}, // it was asked after the primary
		{"new", streamEnd - 400*mi, "partial for about 112s"},
		{"new", streamEnd - 400*mi - 1, "full: out of backlog"},
		{"old", streamEnd - 5*mi, "partial for about 8m27s"},
		{"old", streamEnd - 5*mi + 1, "full: has lost writes"},
		{"another", 0, "full: other history"},
	} {
		o := healthy()
		o.leads("demo-2", 3)
		o.answers("demo-1", 0, info{"master_link_status": "down", "master_replid": tt.history, "master_repl_offset": fmt.Sprint(tt.offset)})
		if got := ansi.Strip(outlook(buildModel(o, "", now).Instances[0], "", 1)); got != tt.want {
			t.Errorf("%+v: got %q", tt, got)
		}
	}
}

func TestNothingOldPassesForThePresent(t *testing.T) {
	m := buildModel(healthy(), "", now.Add(time.Minute))
	if m.StatusAgeSeconds == nil || m.Primary != nil || m.Load.AgeSeconds == nil || m.Load.Usage != nil {
		t.Errorf("after a minute of silence: %+v", m)
	}
	for _, row := range m.Instances {
		if row.AgeSeconds == nil || row.OnReconnect != nil || row.BehindBytes != nil || row.Epoch != nil {
			t.Errorf("after a minute of silence: %+v", row)
		}
	}
}

func TestRatesAreThoseOfOneProcess(t *testing.T) {
	var o instanceObservations
	add := func(second int, runID, commands string) *float64 {
		o.add(reading{at: now.Add(time.Duration(second) * time.Second), info: info{"run_id": runID, "commands": commands}})
		return o.rate(3, "commands")
	}
	add(0, "a", "100")
	if rate := add(2, "a", "300"); rate == nil || *rate != 100 {
		t.Errorf("the rate is %v", rate)
	}
	if add(3, "b", "900") != nil || add(4, "b", "0") != nil {
		t.Error("there is a rate across a restart, or across CONFIG RESETSTAT")
	}
}

func TestAnOlderPrimarysReplicasAreFoundByTheirAddresses(t *testing.T) {
	o := healthy()
	delete(o.leads("demo-2", 3, "demo-3"), "lockstep_link_instance_id0")
	o.workloads["10.0.0.9"] = workload{name: "pod/demo-3"}
	if rows := buildModel(o, "", now).Instances; *rows[2].BehindBytes != 2048 || *rows[0].BehindBytes != 0 {
		t.Errorf("got %+v", rows)
	}
}

func TestLaterEventsDoNotPushTheLastFailoverOffTheScreen(t *testing.T) {
	o := failover()
	for i := range 30 {
		o.note(Event{id: fmt.Sprint(i), Time: now, Message: fmt.Sprint("step ", i)})
	}
	got := render(buildModel(o, "", now), frame{width: 80, height: 24})
	if !strings.Contains(got, "failover demo-1 to demo-2") || !strings.Contains(got, "step 29") {
		t.Errorf("got:\n%s", got)
	}
}

func TestAPrimaryThatHasJustDiedDoesNotLookLikeASecondOne(t *testing.T) {
	o := healthy()
	o.leads("demo-1", 4, "demo-3")
	o.noteEpoch(4)
	if old := buildModel(o, "", now.Add(time.Second)).Instances[1]; old.Role != roleAway || old.Writes != "" || old.AgeSeconds == nil {
		t.Errorf("the old primary is %+v", old)
	}
	o.leads("demo-2", 3)
	o.noteEpoch(4)
	if old := buildModel(o, "", now).Instances[1]; old.Writes != "Allowed" {
		t.Errorf("one that claims the role again is %+v", old)
	}
}

func TestAnInstanceThatLoadsHasNoPlaceYet(t *testing.T) {
	o := healthy()
	o.leads("demo-2", 3)
	o.answers("demo-1", 0, info{"loading": "1", "master_replid": "made up at the start"})
	if row := buildModel(o, "", now).Instances[0]; row.Role != roleLoading || row.OnReconnect != nil {
		t.Errorf("got %+v", row)
	}
}
