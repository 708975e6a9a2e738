package decide

import (
	"testing"
	"time"

	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"github.com/lockstep-db/lockstep/api/instance"
	"github.com/lockstep-db/lockstep/api/v1alpha1"
)

// Each test here begins with a cluster in which a deletion is due, and adds one obstacle at a time.

// mustKeepPodAfterEach fails unless the pod of an instance is deleted in the setting as it is, and stays after each obstacle.
func mustKeepPodAfterEach(t *testing.T, name string, due func() setting, obstacles map[string]func(setting)) {
	t.Helper()
	deletes := func(s setting) bool {
		d := PodToDelete(s.LockstepCluster, s.Observation, testNow)
		return d != nil && d.Name == name
	}
	if !deletes(due()) {
		t.Fatalf("without an obstacle, the pod of %s stays", name)
	}
	for obstacle, add := range obstacles {
		s := due()
		add(s)
		if deletes(s) {
			t.Errorf("the pod of %s is deleted although %s", name, obstacle)
		}
	}
}

// obstaclesToARebuild keep the volume of demo-2, whatever the reason for the rebuild is.
func obstaclesToARebuild() map[string]func(setting) {
	return map[string]func(setting){
		"the primary is lost":                  func(s setting) { lost(&s.Observation) },
		"the primary is about to stop":         func(s setting) { s.Members[0].Pod.Deleting = true },
		"the primary's disk fails":             func(s setting) { s.Members[0].View.Status.DiskError = "input/output error" },
		"the primary's claim is deleted":       func(s setting) { s.Members[0].Claim = ClaimDeleted },
		"a switchover is under way":            func(s setting) { s.Status.Failover = &v1alpha1.FailoverProgress{From: "demo-1"} },
		"the cluster is paused":                func(s setting) { s.Spec.Paused = true },
		"the other replica is disconnected":    func(s setting) { s.Members[2].View.Status.Upstream.State = instance.LinkConnecting },
		"the other replica is about to stop":   func(s setting) { s.Members[2].Pod.Deleting = true },
		"the other replica's claim is deleted": func(s setting) { s.Members[2].Claim = ClaimDeleted },
		"the other replica lags": func(s setting) {
			s.Members[0].View.Status.Offset, s.Members[1].View.Status.Offset = ptr(int64(1<<30)), ptr(int64(1<<30))
		},
	}
}

func TestANewStorageClassTakesAVolumeOnlyWhileTheOtherCopiesSuffice(t *testing.T) {
	obstacles := obstaclesToARebuild()
	obstacles["the instances dispute which data is right"] = func(s setting) { s.Status.Consistency = disputedCluster().Status.Consistency }
	obstacles["the instance is the primary"] = func(s setting) {
		s.Members[0].Name, s.Members[1].Name = "demo-2", "demo-1"
		s.Members[0].Volume, s.Members[1].Volume = s.Members[1].Volume, Volume{}
		s.Status.Primary = "demo-2"
	}
	obstacles["the volume holds data from outside the cluster"] = func(s setting) {
		st := s.Members[1].View.Status
		st.Role, st.Epoch, st.RoleEpoch, st.Upstream = instance.RoleUnassigned, 0, 0, nil
		st.ObeyedEpoch = st.Epoch
		st.History, st.Keys = instance.History{ReplicationID: "X"}, ptr(int64(5))
	}
	mustKeepPodAfterEach(t, "demo-2", func() setting {
		return settingWith(func(s setting) { s.Members[1].Volume = Volume{Bytes: 1 << 30, Replaceable: true, Outdated: true} })
	}, obstacles)
}

func resyncOfDemo2() setting {
	return settingWith(func(s setting) {
		s.Annotations = map[string]string{v1alpha1.AnnotationResync: "demo-2"}
		s.Members[1].Volume = Volume{Bytes: 1 << 30, Replaceable: true}
	})
}

func TestAResyncTakesAVolumeOnlyWhileTheOtherCopiesSuffice(t *testing.T) {
	obstacles := obstaclesToARebuild()
	obstacles["a user has made the claim"] = func(s setting) { s.Members[1].Volume.Replaceable = false }
	obstacles["another instance was named"] = func(s setting) { s.Annotations[v1alpha1.AnnotationResync] = "demo-3" }
	obstacles["the instance has become the primary"] = func(s setting) {
		s.Members[0].Name, s.Members[1].Name, s.Status.Primary = "demo-2", "demo-1", "demo-2"
	}
	mustKeepPodAfterEach(t, "demo-2", resyncOfDemo2, obstacles)
}

// A replica that serves nobody need not wait for the other replicas. The primary is then the only copy, so it has to be well.
func TestAResyncOfABrokenReplicaStillNeedsAHealthyPrimary(t *testing.T) {
	mustKeepPodAfterEach(t, "demo-2", func() setting {
		s := resyncOfDemo2()
		for _, m := range s.Members[1:] {
			m.View.Status.Upstream.State = instance.LinkConnecting
		}
		s.Members[1].View.TryingSince = ago(time.Minute)
		return s
	}, map[string]func(setting){
		"the primary is lost":                func(s setting) { lost(&s.Observation) },
		"the primary is about to stop":       func(s setting) { s.Members[0].Pod.Deleting = true },
		"the primary's disk fails":           func(s setting) { s.Members[0].View.Status.DiskError = "input/output error" },
		"the operator has only just started": func(s setting) { s.Members[1].View.TryingSince = ago(time.Second) },
		"only the storage class has changed": func(s setting) {
			clear(s.Annotations)
			s.Members[1].Volume.Outdated = true
		},
		"a failover has only just ended": func(s setting) {
			s.Status.LastFailover = &v1alpha1.FailoverReport{From: "demo-3", CompletedAt: metav1.NewMicroTime(ago(time.Second))}
		},
	})
}

func TestAPodThatTakesItsDataAlongStaysWhileThatMayBeTheLastCopy(t *testing.T) {
	for _, claim := range []ClaimState{ClaimEphemeral, ClaimDeleted} {
		obstacles := map[string]func(setting){
			"the primary is lost":                       func(s setting) { lost(&s.Observation) },
			"the primary is about to stop":              func(s setting) { s.Members[0].Pod.Deleting = true },
			"the instances dispute which data is right": func(s setting) { s.Status.Consistency = disputedCluster().Status.Consistency },
		}
		for reason, makeDue := range map[string]func(setting){
			"fenced":   func(s setting) { s.Spec.FencedInstances = []string{"demo-2"} },
			"outdated": func(s setting) { s.Members[1].Pod.Outdated = true },
			"outdated and failing": func(s setting) {
				s.Members[1].Pod.Outdated, s.Members[1].Pod.Trouble, s.Members[1].View.HeardAt = true, "CrashLoopBackOff", ago(time.Minute)
				s.Members[1].View.LostAt = ago(time.Minute)
			},
		} {
			t.Run(string(claim)+" and "+reason, func(t *testing.T) {
				mustKeepPodAfterEach(t, "demo-2", func() setting {
					s := settingWith(makeDue)
					s.Members[1].Claim = claim
					return s
				}, obstacles)
			})
		}
	}
}

// Without a primary, the operator deletes a pod in back-off to restart it sooner. That must not cost the pod's data.
func TestAPodInBackOffStaysIfItsDataWouldGoWithIt(t *testing.T) {
	mustKeepPodAfterEach(t, "demo-2", func() setting {
		return settingWith(func(s setting) {
			lost(&s.Observation)
			s.Members[1].Pod.BackedOff = true
		})
	}, map[string]func(setting){
		"its storage is ephemeral": func(s setting) { s.Members[1].Claim = ClaimEphemeral },
		"its claim is deleted":     func(s setting) { s.Members[1].Claim = ClaimDeleted },
	})
}

func TestARestoreStopsAnInstanceWithDataOnlyIfThatIsStaleAndOnAVolume(t *testing.T) {
	mustKeepPodAfterEach(t, "demo-1", func() setting {
		s := oneStaleVolumeLeft()
		s.startWith(0, "H", 600)
		s.startWith(1, "H", 550)
		s.take(t, StepRestore)
		return s
	}, map[string]func(setting){
		"the restore would not set the data aside": func(s setting) { s.Status.Recovery.SetsAside = false },
		"its claim has been deleted since":         func(s setting) { s.Members[0].Claim = ClaimDeleted },
		"it has come back with more data":          func(s setting) { s.startWith(0, "H", 900) },
		"it is loading its data":                   func(s setting) { s.Members[0].View.Status.Loading = &instance.Progress{} },
	})
}

// Whoever gives a single instance ephemeral storage has accepted that an update empties it. A claim may be deleted by mistake.
func TestAnUpdateKeepsThePodOfASingleInstanceWhoseClaimIsDeleted(t *testing.T) {
	mustKeepPodAfterEach(t, "demo-1", func() setting {
		s := settingWith(func(s setting) { s.Spec.Instances, s.Status.Voters = 1, []string{"demo-1"} })
		s.Members = s.Members[:1]
		s.Members[0].Pod.Outdated = true
		return s
	}, map[string]func(setting){"its claim is deleted": func(s setting) { s.Members[0].Claim = ClaimDeleted }})
}
