package decide

import "github.com/lockstep-db/lockstep/api/v1alpha1"

// waitReason says why a step waits, as data. Step.Why is the class of the reason. An election returns reasons and never builds text:
// wording.go has the explain method of each reason, and no decision reads the result.
type waitReason interface {
	explain(wording) string
}

// The cluster's lifecycle.
type (
	waitHibernated struct{}
	waitWaking     struct{} // for the last primary
)

// The primary may still be well.
type (
	waitPrimaryBusy       struct{}
	waitLonePrimarySilent struct{}                 // no replica has all of its writes
	waitVetoed            struct{ witness string } // a replica that still hears the primary
)

// Only a person may begin a failover.
type (
	waitManualFailover struct {
		lost v1alpha1.FailoverReason
		best string // the instance with the most data; empty when none is eligible
	}
	waitManualReturn struct{} // the primary is back, perhaps without its data
)

// The old primary may still accept writes.
type (
	waitNoMajority   struct{ unfenced []string }
	waitLeaseRunning struct{}
)

// No instance can be promoted.
type (
	waitNoCandidate struct {
		all []Candidate
		// absent is why the most complete volume cannot be named either; nil when no absent instance is the obstacle.
		absent waitReason
	}
	waitOnlyWrongData struct{ name string }
	waitDiverged      struct{ one, other string }
)

// A better candidate may soon be ready. best is the best candidate so far, and name the instance that is awaited.
type (
	waitAfterExit     struct{ best string } // the primary's server has exited, and any voter may have more
	waitSavedMore     struct{ best string } // the old primary has shut down cleanly with more data
	waitVerdict       struct{ name string } // the operator has yet to read this voter's status stream
	waitEpochUnstored struct{ best string }
	waitHeldMore      struct{ name, best string }
	waitStillLoading  struct{ name, best string }
	waitStillAway     struct{ name, best string }
	waitUnseenData    struct{ name, best string }
	// waitStaleCandidate is a wait for an instance of whose writes best lacks at least this many bytes.
	waitStaleCandidate struct {
		name, best string
		bytes      int64
	}
	// waitTargetBusy is a wait for the instance that a planned change of primary prefers, which is busy with its clients.
	waitTargetBusy struct{ target string }
)

// The operator does not know yet which volume is the most complete.
type (
	waitNoInstanceRuns struct{}
	waitAbsent         struct{ instances []absentInstance }
	waitUnmarkedVolume struct{ name string }
)

// absentInstance may hold data, and cannot take part in a bootstrap yet.
type absentInstance struct {
	name     string
	why      absence
	leftOver bool // the volume is from an earlier cluster with more instances
}

// absence says why an instance cannot take part in a bootstrap yet.
type absence int

const (
	present absence = iota
	absentUnreachable
	absentLoading
	absentBusy
	absentUnfenced
)

// Going on would overwrite data that a person may want.
type (
	waitBeyondBootstrap    struct{ name string } // the instance holds more than spec.bootstrap restores
	waitDataBeforeOrigin   struct{ name string } // the instance holds data, and the cluster is to migrate
	waitAheadOfStatus      struct{ name string } // the instance may hold writes from after the migration
	waitNewerThanTheBackup struct {
		backup string   // the instance whose volume holds a backup
		newer  []string // the instances with later data
	}
)

// The archive may have more than the volumes.
type (
	waitArchiver          struct{ best string }
	waitRestoring         struct{ name string }
	waitRestoreUnreported struct{ name string }
	waitRoom              struct{} // the instances need more memory for the restored data
)

// Only the old primary has some acknowledged writes, and its volume still exists.
type (
	// waitMoveWouldLose follows a planned move whose writes only the named instance has. best lacks this many bytes.
	waitMoveWouldLose struct {
		name, best string
		bytes      int64
	}
	// waitBlockedHasMore is for a blocked primary in plain Async, whose last writes the named instance has, and best lacks.
	waitBlockedHasMore struct{ name, best string }
	// waitSuccessorAlone is for a candidate that would need this many replicas to accept a write.
	waitSuccessorAlone struct {
		best     string
		replicas int
	}
)

// Mode Quorum could lose acknowledged writes, or durability.maxLoss could be exceeded.
type (
	waitWouldLose struct {
		best    string
		holders int   // the fewest voters that hold an acknowledged write
		gaps    []gap // one gapAhead, or at least as many gaps of other kinds as there are holders
	}
	waitAllDataLost struct{}
	// waitFirstWouldLose is the same for the volumes of an earlier cluster.
	waitFirstWouldLose struct {
		best     string
		holders  int
		gaps     []gap
		restored bool // best has the archive's data, which lacks the last writes in any case
	}
)

// gap is why one instance cannot show that the best candidate has every acknowledged write.
type gap struct {
	name     string
	kind     gapKind
	bytes    int64    // of the kinds of gapAhead, and of gapRolledBack
	standing Standing // of gapIneligible
}

type gapKind int

const (
	gapAhead            gapKind = iota // the instance has more data, and could be promoted
	gapAheadButExcluded                // the instance has more data, but that data is known to be wrong
	gapAheadWithoutDisk                // the instance has more data, but its disk keeps it from taking a role
	gapAheadButBlocked                 // the instance has more data, but is the primary that is being replaced
	gapIneligible                      // the instance is no candidate, for example because it is unreachable
	gapRolledBack                      // the volume has less than the operator has seen there
	gapRestarted                       // the server has restarted, and may have lost writes that it had acknowledged
	gapEmpty                           // the volume has none of the earlier cluster's data
)
