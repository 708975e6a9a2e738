package top

import (
	"fmt"
	"strings"
	"testing"
	"time"

	"github.com/charmbracelet/x/ansi"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"github.com/lockstep-db/lockstep/api/v1alpha1"
)

// grows lets a counter of the primary have grown by so much in each of the last ten seconds.
func (o *observations) grows(counter string, perSecond float64) {
	readings := o.instances["demo-2"].readings
	readings[0].info[counter], readings[1].info[counter] = "0", fmt.Sprint(10*perSecond)
}

func (o *observations) primarySays(field, value string) {
	o.instances["demo-2"].latest().info[field] = value
}

// waits lets so many clients wait all the time, each wait for so long.
func (o *observations) waits(cause string, clients float64, each time.Duration) {
	o.grows("lockstep_wait_"+cause+"_usec", clients*1e6)
	o.grows("lockstep_wait_"+cause+"_count", clients/each.Seconds())
	o.grows("lockstep_wait_"+cause+"_long_usec", 0)
	if each >= 50*time.Millisecond {
		o.grows("lockstep_wait_"+cause+"_long_usec", clients*1e6)
	}
}

// works sets the shares of the time in which the event loop has work, and in which it runs.
func (o *observations) works(busy, running float64) {
	o.grows("lockstep_eventloop_busy_usec", busy*1e6)
	o.grows("used_cpu_user_main_thread", running)
	o.grows("used_cpu_sys_main_thread", 0)
}

// leaseWas has the Lease read once a second for so long, without a change. It names a time that is so old.
func (o *observations) leaseWas(watched, old time.Duration) {
	o.operator.lease = "lockstep-system/lockstep-operator"
	for at := now.Add(-watched); !at.After(now); at = at.Add(time.Second) {
		o.operator.note(now.Add(-old), at, at)
	}
}

func (o *observations) primaryIsSilent(ofReplicas info) {
	o.answers("demo-2", 25*time.Second, info{"lockstep_role": "primary", "lockstep_writes": "Allowed"})
	o.answers("demo-1", 0, ofReplicas)
	o.answers("demo-3", 0, ofReplicas)
}

func noPrimaryAndNoOperator() *observations {
	o := healthy()
	o.primaryIsSilent(info{"master_link_status": "down", "master_link_down_since_seconds": "25"})
	o.instances["demo-3"].latest().info["master_repl_offset"] = fmt.Sprint(streamEnd - 4096)
	o.leaseWas(3*time.Second, 40*time.Second)
	return o
}

func TestTheHeadlineNamesTheCauseAndNotItsConsequences(t *testing.T) {
	for _, tt := range []struct {
		name     string
		change   func(*observations)
		headline string
		causes   string
	}{
		{"subscribers are dropped on a crowded node", func(o *observations) {
			o.grows("client_output_buffer_limit_disconnections", 2)
			o.works(0.17, 0.01)
		}, "Failing: clients are disconnected", "ClientsDropped"},
		{"all is well", func(*observations) {}, "Healthy", ""},
		{"a dead node", func(o *observations) { o.primaryIsSilent(info{"master_last_io_seconds_ago": "25"}) },
			"Unavailable: no writes for 25s", "NoPrimary"},
		{"only the tunnel is broken", func(o *observations) { o.primaryIsSilent(nil) }, "Unconfirmed: cannot ask the primary", "NoAccess"},
		{"the primary has restarted", func(o *observations) { o.primarySays("lockstep_role", "unassigned") },
			"Unavailable: no writes", "NoPrimary"},
		{"the lease has expired", func(o *observations) { o.primarySays("lockstep_writes", "LeaseExpired") },
			"Unavailable: no writes", "NoPrimary"},
		{"a hibernated cluster needs no primary", func(o *observations) {
			o.primaryIsSilent(nil)
			o.cluster.Status.Phase = v1alpha1.PhaseHibernated
		}, "Hibernated", ""},
		{"the user may not connect", func(o *observations) { *o = *onlyView() }, "Unconfirmed: cannot ask the primary", "NoAccess"},
		{"a replica is away", func(o *observations) {
			o.leads("demo-2", 3, "demo-1")
			o.answers("demo-3", time.Minute, nil)
		}, "Degraded: a replica is away", "ReplicaAway"},

		{"the Lease is old", func(o *observations) { o.leaseWas(2*time.Second, time.Minute) }, "Degraded: no operator", "NoOperator"},
		{"the operator's clock may be behind", func(o *observations) { o.leaseWas(0, time.Minute) }, "Unconfirmed: checking", "Pending"},
		{"it is behind", func(o *observations) {
			o.leaseWas(time.Second, time.Minute)
			o.operator.note(now.Add(-59*time.Second), now, now)
		}, "Healthy", ""},
		{"it was ahead", func(o *observations) { o.leaseWas(5*time.Second, -time.Hour) }, "Degraded: no operator", "NoOperator"},
		{"the spec is newer", func(o *observations) { o.specUnseenSince = now.Add(-staleAfter) },
			"Unconfirmed: the status is out of date", "StaleStatus"},

		{"refusals at maxclients count as ERR", func(o *observations) {
			o.grows("rejected_connections", 9000)
			o.grows("errorstat_ERR", 9000)
		}, "Failing: new connections are refused", "MaxClients"},
		{"one write gets OOM", func(o *observations) { o.primarySays("errorstat_OOM", "1") }, "Failing: memory is full", "MemoryFull"},
		{"a cache evicts", func(o *observations) { o.grows("evicted_keys", 5000) }, "Healthy", ""},
		{"an application has a rare error", func(o *observations) { o.grows("errorstat_WRONGTYPE", 5) }, "Healthy", ""},
		{"a password is wrong", func(o *observations) { o.grows("errorstat_WRONGPASS", 9000) }, "Failing: clients get WRONGPASS", "Errors"},
		{"writers have stayed with a former primary", func(o *observations) {
			o.instances["demo-1"].latest().info["errorstat_READONLY"] = "500"
		}, "Failing: clients get READONLY", "Errors"},
		{"redirects are no errors", func(o *observations) { o.grows("errorstat_MOVED", 9000) }, "Healthy", ""},

		{"a quick quorum", func(o *observations) { o.waits("replicas", 50, time.Millisecond) }, "Healthy", ""},
		{"a slow quorum on a crowded node", func(o *observations) {
			o.waits("replicas", 1, 300*time.Millisecond)
			o.works(0.3, 0.05)
		}, "Slow: writes wait for replicas", "SlowReplicas"},
		{"a slow disk", func(o *observations) { o.waits("disk", 1, time.Second) }, "Slow: writes wait for the disk", "SlowDisk"},
		{"a crowded node", func(o *observations) { o.works(0.24, 0.06) }, "Slow: waits for a CPU", "NodeCPU"},
		{"a hot key", func(o *observations) { o.works(0.95, 0.95) }, "Slow: a hot key", "HotKey"},
		{"a hot key on a node that leaves it no CPU", func(o *observations) { o.works(1, 0.04) }, "Slow: a hot key", "HotKey NodeCPU"},
		{"a CPU limit makes any key hot", func(o *observations) {
			o.works(0.95, 0.1)
			o.grows("lockstep_cpu_throttled_periods_usec", 1e6)
		}, "Slow: throttled by its CPU limit", "CPULimit"},
		{"a long command has just ended", func(o *observations) { o.slow[0].endedAt = now },
			"Slow: a command blocked all clients", "LongCommand"},
	} {
		o := healthy()
		tt.change(o)
		m := buildModel(o, "", now)
		var causes []string
		for _, finding := range m.Findings {
			causes = append(causes, finding.Cause)
		}
		if m.Headline() != tt.headline || strings.Join(causes, " ") != tt.causes {
			t.Errorf("%s: %s, by %+v", tt.name, m.Headline(), m.Findings)
		}
	}
}

func TestASetIsHealthyOnlyIfEachShardHasConfirmedIt(t *testing.T) {
	o := set()
	o.set.Status.Phase = v1alpha1.PhaseHealthy
	delete(o.watched, "big-39")
	if m := buildModel(o, "", now); m.Health != Unconfirmed || m.Shards[39].Health != Unconfirmed {
		t.Errorf("with a shard that is not asked: %s", m.Headline())
	}
	o.watched["big-7"].primarySays("errorstat_OOM", "1")
	if m := buildModel(o, "", now); m.Headline() != "Failing: memory is full in big-7" {
		t.Errorf("with a full shard: %s", m.Headline())
	}
}

func TestAShardWithoutSlotsIsNoOutage(t *testing.T) {
	o := set()
	o.set.Status.Phase = v1alpha1.PhaseHealthy
	o.watched["big-7"].primarySays("lockstep_role", "unassigned")
	if m := buildModel(o, "", now); m.Health != Unavailable {
		t.Errorf("with slots: %s", m.Headline())
	}
	o.set.Status.Shards[7].Slots = ""
	if m := buildModel(o, "", now); m.Headline() != "Healthy" || m.Shards[7].Health != Unavailable {
		t.Errorf("without slots: %s", m.Headline())
	}
}

func TestWithoutACPUAKeyWithOneSampleIsNotBlamed(t *testing.T) {
	o := healthy()
	o.works(0.24, 0.06)
	if keys := buildModel(o, "", now).Load.Keys; len(keys) != 2 || keys[1].Name != "bull:mail:wait" {
		t.Errorf("got %+v", keys)
	}
}

func TestTheSlowestCommandOutlastsManyShorterOnes(t *testing.T) {
	o := healthy()
	for id := range int64(3 * kept) {
		o.noteSlow([]slowEntry{{id: id + 1, at: now, took: 20 * time.Millisecond, command: "GET"}}, reading{at: now})
	}
	got := Plain(buildModel(o, "", now), 80, 24)
	if !strings.Contains(got, "SLOW    14:02:11  demo-2  840ms  SMEMBERS  cronjob/cleanup  tags") {
		t.Errorf("got:\n%s", got)
	}
}

func TestEveryWarningCanBeReadWhole(t *testing.T) {
	o := healthy()
	message := strings.Repeat("a long explanation, ", 100) + "and its remedy"
	o.cluster.Status.Conditions = []metav1.Condition{{Type: v1alpha1.ConditionStalled, Status: metav1.ConditionTrue, Message: message}}
	m, interactive := buildModel(o, "", now), frame{width: 80, height: 24, footer: "q quit"}
	lastPage, _ := renderMessages(m, interactive, 1000)
	for where, text := range map[string]string{"once": Plain(m, 80, 24), "the page of warnings": ansi.Strip(lastPage)} {
		if !strings.Contains(strings.Join(strings.Fields(text), " "), "explanation, and its remedy") || strings.Contains(text, "…") {
			t.Errorf("%s:\n%s", where, text)
		}
	}
	if piped := Plain(m, 0, 0); !strings.Contains(piped, message) {
		t.Errorf("in a pipe:\n%s", piped)
	}
	if first := render(m, interactive); !strings.Contains(first, "more lines: press w") {
		t.Errorf("the first page:\n%s", first)
	}
}

func TestAWarningAmongTheEventsEndsWithItsCause(t *testing.T) {
	o := healthy()
	o.note(Event{id: "1", Time: now, Warning: true, ofCondition: true, Reason: "WindowTooShort", Message: "the backlog is short"})
	o.cluster.Status.Conditions = []metav1.Condition{{Reason: "WindowTooShort"}}
	if got := Plain(buildModel(o, "", now), 80, 24); !strings.Contains(got, "! the backlog is short") {
		t.Errorf("while the condition lasts:\n%s", got)
	}
	o.cluster.Status.Conditions = nil
	if got := Plain(buildModel(o, "", now), 80, 24); !strings.Contains(got, "(ended) the backlog is short") {
		t.Errorf("afterwards:\n%s", got)
	}
}
