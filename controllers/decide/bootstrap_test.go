package decide

import (
	"cmp"
	"strings"
	"testing"
	"time"

	"github.com/lockstep-db/lockstep/api/instance"
	"github.com/lockstep-db/lockstep/api/v1alpha1"
)

func TestBootstrap(t *testing.T) {
	fresh := func(ordinal int) Member {
		return with(heardMember(ordinal, 0), func(m *Member) {
			m.View.Status.Role, m.View.Status.Epoch, m.View.Status.RoleEpoch = instance.RoleUnassigned, 0, 0
			m.View.Status.ObeyedEpoch = m.View.Status.Epoch
			m.View.Status.History.ReplicationID = "fresh-" + m.Name
		})
	}
	data := func(ordinal int, history string, offset int64, epoch uint64) Member {
		return with(heardMember(ordinal, offset), func(m *Member) {
			m.View.Status.Role, m.View.Status.Epoch, m.View.Status.RoleEpoch = instance.RoleUnassigned, epoch, 0
			m.View.Status.ObeyedEpoch = m.View.Status.Epoch
			m.View.Status.History.ReplicationID = history
		})
	}
	absent := func(ordinal int, claim ClaimState, pod PodState) Member {
		return Member{Name: heardMember(ordinal, 0).Name, Ordinal: ordinal, Wanted: true, Claim: claim, Pod: Pod{State: pod}}
	}
	for _, tt := range []struct {
		name    string
		members []Member
		want    BootstrapOutcome
		chosen  string
	}{
		{"of new instances the first is taken", []Member{fresh(1), fresh(2), fresh(3)}, BootstrapEmpty, "demo-1"},
		{"an instance with a volume that has not been heard might hold data", []Member{fresh(1), absent(2, ClaimBound, PodRunning)}, BootstrapWaiting, ""},
		{"an instance that has never had a volume holds none", []Member{fresh(1), absent(2, ClaimUnbound, PodPending), absent(3, ClaimMissing, PodMissing)}, BootstrapEmpty, "demo-1"},
		{"nor does one whose volume was made for this cluster, and whose pod finds no node", []Member{fresh(1), absent(2, ClaimNew, PodPending)}, BootstrapEmpty, "demo-1"},
		{"unless somebody may have put data there: its server runs", []Member{fresh(1), absent(2, ClaimNew, PodRunning)}, BootstrapWaiting, ""},
		{"an ephemeral instance whose pod has not run holds none", []Member{fresh(1), absent(2, ClaimEphemeral, PodPending)}, BootstrapEmpty, "demo-1"},
		{"an ephemeral instance whose pod runs might hold some", []Member{fresh(1), absent(2, ClaimEphemeral, PodRunning)}, BootstrapWaiting, ""},
		{"an unknown claim might hold some", []Member{fresh(1), absent(2, ClaimUnknown, PodMissing)}, BootstrapWaiting, ""},
		{"an empty instance never becomes the primary over one with data", []Member{fresh(1), data(2, "H", 500, 3), fresh(3)}, BootstrapData, "demo-2"},
		{"nor over one with nothing but functions", []Member{fresh(1), with(fresh(2), func(m *Member) { m.View.Status.Libraries = 1 })}, BootstrapData, "demo-2"},
		{"of one history the highest offset is taken", []Member{data(1, "H", 400, 3), data(2, "H", 500, 3)}, BootstrapData, "demo-2"},
		{"the later history contains what it took over", []Member{data(1, "G", 400, 2), with(data(2, "H", 450, 2), func(m *Member) {
			m.View.Status.History.SecondReplicationID, m.View.Status.History.SecondValidThrough = "G", 420
		})}, BootstrapData, "demo-2"},
		{"of two unrelated histories the one of the later epoch is taken", []Member{data(1, "G", 900, 2), data(2, "H", 450, 3)}, BootstrapData, "demo-2"},
		{"of two unrelated histories of one epoch a human has to choose", []Member{data(1, "G", 900, 3), data(2, "H", 450, 3)}, BootstrapDiverged, ""},
		{"a backup is not older than what the cluster had, only because no cluster had it", []Member{data(1, "G", 900, 2), data(2, "backup", 450, 0)}, BootstrapDiverged, ""},
		{"an instance that is loading is waited for", []Member{fresh(1), with(data(2, "H", 5, 1), func(m *Member) { m.View.Status.Loading = &instance.Progress{} })}, BootstrapWaiting, ""},
		{"one that runs has a volume, though its claim does not show it yet", []Member{absent(1, ClaimUnbound, PodRunning), fresh(2)}, BootstrapWaiting, ""},
		{"nobody is chosen while nobody runs", []Member{absent(1, ClaimMissing, PodMissing)}, BootstrapWaiting, ""},
	} {
		t.Run(tt.name, func(t *testing.T) {
			b := bootstrap(judged(tt.members...), 0, false, time.Second)
			if b.Outcome != tt.want || b.Name != tt.chosen {
				t.Errorf("got %+v, want %s %q", b, tt.want, tt.chosen)
			}
		})
	}
}

// TestDataFromOutsideIsNeverMadeToLookOutdated: an instance that has learnt of an epoch, and then knows less than
// the primary, is given a full copy.
func TestDataFromOutsideIsNeverMadeToLookOutdated(t *testing.T) {
	backup := func(st *instance.Status) {
		st.Epoch, st.RoleEpoch, st.Role, st.Upstream = 0, 0, instance.RoleUnassigned, nil
		st.ObeyedEpoch = st.Epoch
		st.History = instance.History{ReplicationID: "backup"}
	}
	for _, tt := range []struct {
		name   string
		change func(*v1alpha1.LockstepCluster, *instance.Status)
		want   bool
	}{
		{"a member", func(*v1alpha1.LockstepCluster, *instance.Status) {}, true},
		{"a backup", func(_ *v1alpha1.LockstepCluster, st *instance.Status) { backup(st) }, false},
		{"a volume that has not been looked at yet", func(_ *v1alpha1.LockstepCluster, st *instance.Status) {
			backup(st)
			st.Offset, st.Keys = nil, nil
		}, false},
		{"a volume whose first key has not been loaded yet", func(_ *v1alpha1.LockstepCluster, st *instance.Status) {
			backup(st)
			st.Offset, st.Keys, st.Loading = nil, ptr(int64(0)), &instance.Progress{}
		}, false},
		{"a backup with nothing but functions", func(_ *v1alpha1.LockstepCluster, st *instance.Status) {
			backup(st)
			st.Offset, st.Keys, st.Libraries = ptr(int64(0)), ptr(int64(0)), 1
		}, false},
		{"an empty volume", func(_ *v1alpha1.LockstepCluster, st *instance.Status) {
			backup(st)
			st.Offset, st.Keys = ptr(int64(0)), ptr(int64(0))
		}, true},
		{"a backup of what the primary has", func(_ *v1alpha1.LockstepCluster, st *instance.Status) {
			backup(st)
			st.History.ReplicationID = "H"
		}, true},
		{"a backup, while a new primary has not begun its history", func(c *v1alpha1.LockstepCluster, st *instance.Status) {
			backup(st)
			c.Status.ReplicationID = ""
		}, false},
		{"a backup in a cluster that is only beginning", func(c *v1alpha1.LockstepCluster, st *instance.Status) {
			backup(st)
			c.Status = v1alpha1.LockstepClusterStatus{Epoch: 1}
		}, true},
	} {
		c, obs := wellCluster()
		tt.change(c, obs.Members[2].View.Status)
		if got := MayLearnEpoch(c, obs, "demo-3", testNow); got != tt.want {
			t.Errorf("%s: may learn the epoch: %t, want %t", tt.name, got, tt.want)
		}
		for _, order := range Decide(c, obs, testNow).Follow {
			if !tt.want {
				t.Errorf("%s: %s is told to follow", tt.name, order.Name)
			}
		}
	}
}

// Such data was compared with itself, and so passed for a part of the primary's.
func TestForeignDataInThePrimarysPlaceLearnsNoEpoch(t *testing.T) {
	c, obs := wellCluster()
	st := obs.Members[0].View.Status
	st.InstanceID, st.Role, st.Epoch, st.RoleEpoch, st.Keys = "stranger", instance.RoleUnassigned, 0, 0, ptr(int64(3))
	if MayLearnEpoch(c, obs, "demo-1", testNow) {
		t.Error("the instance may learn the epoch")
	}
}

// TestABackupIsNotUndoneByTheVolumesOfItsCluster: a snapshot names the history that it was taken from. So the volumes
// that the old cluster had left contained it, one of them became the primary, and the backup was replaced without a word.
func TestABackupIsNotUndoneByTheVolumesOfItsCluster(t *testing.T) {
	type volume struct {
		epoch  uint64
		offset int64
	}
	for _, tt := range []struct {
		name    string
		volumes [3]volume
		inWay   string
	}{
		{"the old cluster went on after the backup", [3]volume{{0, 400}, {3, 500}, {3, 490}}, "demo-2, demo-3"},
		{"only one of its volumes did", [3]volume{{0, 400}, {3, 500}, {3, 300}}, "demo-2"},
		{"it ended with the backup", [3]volume{{0, 400}, {3, 400}, {3, 400}}, ""},
		{"all volumes are backups", [3]volume{{0, 400}, {0, 500}, {0, 400}}, ""},
		{"none is", [3]volume{{3, 400}, {3, 500}, {3, 490}}, ""},
	} {
		c, obs := wellCluster()
		c.Status = v1alpha1.LockstepClusterStatus{}
		for i, v := range tt.volumes {
			st := obs.Members[i].View.Status
			st.Role, st.Epoch, st.RoleEpoch, st.Upstream, st.Offset = instance.RoleUnassigned, v.epoch, 0, nil, ptr(v.offset)
			st.ObeyedEpoch = st.Epoch
		}
		step := Decide(c, obs, testNow).Step
		if tt.inWay == "" && step.Kind != StepElect || tt.inWay != "" && (step.Why != WhyHoldsData || !strings.Contains(step.Message, "of "+tt.inWay+" ")) {
			t.Errorf("%s: the next step is %+v", tt.name, step)
		}
	}
}

// TestABackupLeadsWhenNothingElseIsLeft: all volumes were lost, and somebody has put a backup on a new one. The election
// waited for ever for that instance to learn of the epoch, which the operator itself kept from it.
func TestABackupLeadsWhenNothingElseIsLeft(t *testing.T) {
	newVolume := func(m *Member, history string, keys int64) {
		startsAgain(m)
		st := m.View.Status
		st.InstanceID, st.Epoch, st.History = "new-"+m.Name, 0, instance.History{ReplicationID: history}
		st.ObeyedEpoch = st.Epoch
		st.Offset, st.Keys = ptr(keys), ptr(keys)
	}
	for _, tt := range []struct {
		name      string
		histories []string // of a backup on each volume; "": it is empty
		chosen    string
	}{
		{"the only instance", []string{"backup"}, "demo-1"},
		{"with a snapshot that the cluster has made", []string{"H"}, "demo-1"},
		{"one of three", []string{"", "backup", ""}, "demo-2"},
		{"all three", []string{"H", "H", "H"}, "demo-2"},
		{"but not one of two different backups", []string{"", "backup", "another"}, ""},
	} {
		t.Run(tt.name, func(t *testing.T) {
			c, obs := wellCluster()
			n := len(tt.histories)
			c.Spec.Instances, c.Status.Voters, obs.Members = int32(n), c.Status.Voters[:n], obs.Members[:n]
			for i, history := range tt.histories {
				newVolume(&obs.Members[i], cmp.Or(history, "empty"), int64(70*oneIf(history != "")))
				obs.Members[i].View.BootHeardAt = ago(time.Minute)
			}
			step, chosen := carryOut(t, c, obs), ""
			if step.Choice != nil {
				chosen = step.Choice.Name
			}
			if chosen != tt.chosen || chosen == "" && step.Why != WhyDiverged {
				t.Errorf("got %s %q %s (%s), want %q", step.Kind, chosen, step.Why, step.Message, tt.chosen)
			}
		})
	}
	t.Run("it stays out while another instance has the cluster's data", func(t *testing.T) {
		for _, heard := range []bool{true, false} {
			c, obs := wellCluster()
			startsAgain(&obs.Members[0])
			electing(c)
			obs.Members[0].View.Status.Offset, obs.Members[0].View.Status.Keys = ptr(int64(0)), ptr(int64(0))
			obs.Members[0].View.Status.History.ReplicationID = "empty"
			newVolume(&obs.Members[2], "backup", 70)
			if !heard {
				obs.Members[1].View = View{}
			}
			step := carryOut(t, c, obs)
			if obs.Members[2].View.Status.Epoch != 0 || heard != (step.Choice != nil && step.Choice.Name == "demo-2") {
				t.Errorf("demo-2 is heard: %t; got %+v, and the backup knows epoch %d", heard, step, obs.Members[2].View.Status.Epoch)
			}
			if !heard && !strings.Contains(step.Message, "demo-3: holds 70 keys that are not the cluster's") {
				t.Errorf("it says: %s", step.Message)
			}
		}
	})
	t.Run("an election that lacks its vote says why", func(t *testing.T) {
		for _, heard := range []bool{true, false} {
			c, obs := wellCluster()
			lost(&obs)
			electing(c)
			newVolume(&obs.Members[2], "backup", 70)
			if !heard {
				obs.Members[2].View.HeardAt = ago(time.Minute)
			}
			step := carryOut(t, c, obs)
			namesTheData := strings.Contains(step.Message, "demo-3 takes no part in the election, because its volume holds 70 keys")
			if step.Why != WhyNoMajority || namesTheData != heard ||
				strings.Contains(step.Message, "unreachable instances: demo-3") == heard {
				t.Errorf("demo-3 is heard: %t; got %s (%s)", heard, step.Why, step.Message)
			}
		}
	})
}
