package decide

import (
	"hash/fnv"
	"slices"
	"strconv"
	"time"

	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"github.com/lockstep-db/lockstep/api/v1alpha1"
)

// The scheduler prefers a node and a zone of its own for each instance, but never moves a pod back after a drain. So the operator
// deletes the pod of a replica that crowds a node or a zone, if a strictly better node would take the next pod. The volume stays.
//
// The scheduler still chooses, and the better node may be full. A move that did not help is repeated only when the better nodes
// have changed, and after a rest.

const (
	// spreadRest is the rest after one move that did not help. It doubles with each further one, up to spreadDoublings times.
	spreadRest      = time.Minute
	spreadDoublings = 10
)

func zoneOf(p Pod) string { return p.Zone }

// crowds reports whether the loss of an instance's node or zone would take too many voters. Any of them may be the primary one day.
func (rd redundancy) crowds(m Member, place func(Pod) string) bool {
	return m.Voter && rd.tooManyBeside(m, place) != nil
}

// CrowdedReplicas names the replicas for which Observation.Vacancies matter. There are none unless all instances are ready.
func CrowdedReplicas(c *v1alpha1.LockstepCluster, obs Observation, now time.Time) []string {
	return namesOf(redundancyOf(newFacts(c, obs, now)).crowdedReplicas())
}

func (rd redundancy) crowdedReplicas() (crowded []Member) {
	if !rd.facts.allReady() {
		return nil
	}
	for _, m := range rd.obs.Members {
		if m.Name != rd.status.Primary && (rd.crowds(m, nodeOf) || rd.crowds(m, zoneOf)) {
			crowded = append(crowded, m)
		}
	}
	return crowded
}

// neighbors counts the other voters that would share a place with an instance whose pod were at.
func (rd redundancy) neighbors(m Member, at Pod, place func(Pod) string) (n int) {
	for _, other := range rd.obs.Members {
		n += oneIf(other.Voter && other.Name != m.Name && place(at) != "" && place(other.Pod) == place(at))
	}
	return n
}

// sharing is v1alpha1.Spreading.Sharing. Each move to a better node lowers it, so no series of moves leads back.
func (rd redundancy) sharing() int32 {
	twice := 0
	for _, m := range rd.obs.Members {
		if m.Voter {
			twice += rd.neighbors(m, m.Pod, nodeOf) + rd.neighbors(m, m.Pod, zoneOf)
		}
	}
	return int32(twice / 2)
}

// betterNodes returns the vacancies that would relieve a replica's crowded node or zone, and add to the sharing of neither.
func (rd redundancy) betterNodes(m Member) (reachable, beyondVolume []string) {
	for _, v := range rd.obs.Vacancies[m.Name] {
		relieves, burdens := false, false
		for _, place := range []func(Pod) string{nodeOf, zoneOf} {
			there := Pod{Node: v.Node, Zone: v.Zone}
			gain := rd.neighbors(m, m.Pod, place) - rd.neighbors(m, there, place)
			relieves = relieves || (gain > 0 && place(there) != "" && rd.crowds(m, place))
			burdens = burdens || gain < 0
		}
		switch {
		case !relieves || burdens:
		case v.BeyondVolume:
			beyondVolume = append(beyondVolume, v.Node)
		default:
			reachable = append(reachable, v.Node)
		}
	}
	return reachable, beyondVolume
}

// vacanciesHash is v1alpha1.Spreading.Vacancies.
func (rd redundancy) vacanciesHash() string {
	var nodes []string
	for _, m := range rd.crowdedReplicas() {
		reachable, _ := rd.betterNodes(m)
		nodes = append(nodes, reachable...)
	}
	slices.Sort(nodes)
	hash := fnv.New64a()
	for _, node := range slices.Compact(nodes) {
		_, _ = hash.Write(append([]byte(node), 0)) // a hash cannot fail
	}
	return strconv.FormatUint(hash.Sum64(), 16)
}

// lastMoveFailed reports whether the pod of the last attempt is gone, and the instances are no better spread.
func (rd redundancy) lastMoveFailed() bool {
	last := rd.status.Spreading
	return last != nil && rd.sharing() >= last.Sharing &&
		!slices.ContainsFunc(rd.obs.Members, func(m Member) bool { return m.Pod.UID == last.PodUID })
}

// spreadRests reports whether another move would only repeat one that did not help.
func (rd redundancy) spreadRests() bool {
	if !rd.lastMoveFailed() {
		return false
	}
	last := rd.status.Spreading
	rest := spreadRest << min(max(last.Attempts-1, 0), spreadDoublings)
	return rd.vacanciesHash() == last.Vacancies || rd.now.Sub(last.Time.Time) < rest
}

// writesNeedAllReplicas reports whether writes would stop while one replica moves. Mode Auto goes on without it.
func (rd redundancy) writesNeedAllReplicas() bool {
	_, hasDirective := rd.cluster.Spec.Config["min-replicas-to-write"]
	return rd.facts.replicasForWrites() > rd.size()-2 && (!rd.facts.adapts() || hasDirective)
}

// mayForgetMove reports whether the instances are better spread than before the last move. Its record must then go, or the next drain
// would look like its failure.
func (rd redundancy) mayForgetMove() bool {
	last := rd.status.Spreading
	return last != nil && rd.facts.allReady() && (rd.sharing() < last.Sharing || len(rd.crowdedReplicas()) == 0)
}

// nextToSpread returns the replica to move now; nil when none can move, or while anything else is going on.
func (uk upkeep) nextToSpread() *PodDeletion {
	rd := redundancyOf(uk.facts)
	if len(uk.obs.Vacancies) == 0 || !uk.isAtRest() || rd.writesNeedAllReplicas() || rd.spreadRests() {
		return nil
	}
	for _, m := range rd.crowdedReplicas() {
		keepsVolume := m.Claim == ClaimEphemeral || m.Claim.HasVolume()
		if reachable, _ := rd.betterNodes(m); len(reachable) > 0 && keepsVolume && rd.canSpare(m) && uk.othersSuffice(m) {
			return &PodDeletion{m.Name, m.Pod.UID, DeleteCrowded}
		}
	}
	return nil
}

// isAtRest reports whether no failover, switchover, drain, update, scaling or dispute is under way or ahead.
func (uk upkeep) isAtRest() bool {
	last := uk.status.LastFailover
	primaryIsNew := last != nil && uk.now.Sub(last.CompletedAt.Time).Abs() < listenFirst
	primaryStays := uk.facts.primaryActs() && uk.status.Failover == nil && uk.facts.switchoverTarget() == "" && !uk.facts.diskFails()
	if !primaryStays || primaryIsNew || uk.obs.SpecError != "" || uk.facts.disputed() || uk.facts.usersHoldUpdate() {
		return false
	}
	return !slices.ContainsFunc(uk.obs.Members, func(m Member) bool {
		podChanges := leaving(m) || m.Pod.Outdated || m.Pod.Upgrade || m.Pod.Resizing
		return m.Wanted != m.Voter || (m.Wanted && (podChanges || m.Pod.NodeCordoned || m.Pod.NodeLost))
	})
}

// Spreads returns the cluster to store before a pod is deleted for DeleteCrowded.
func Spreads(c *v1alpha1.LockstepCluster, obs Observation, deletion PodDeletion, now time.Time) *v1alpha1.LockstepCluster {
	rd, next := redundancyOf(newFacts(c, obs, now)), c.DeepCopy()
	attempt := &v1alpha1.Spreading{
		PodUID: deletion.UID, Time: metav1.NewTime(now).Rfc3339Copy(), Attempts: 1, Sharing: rd.sharing(), Vacancies: rd.vacanciesHash(),
	}
	switch last := c.Status.Spreading; {
	case last != nil && last.PodUID == deletion.UID:
		attempt.Time, attempt.Attempts = last.Time, last.Attempts // the deletion itself has failed
	case rd.lastMoveFailed():
		attempt.Attempts += last.Attempts
	}
	next.Status.Spreading = attempt
	return next
}
