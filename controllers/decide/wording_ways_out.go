package decide

import (
	"fmt"
	"strings"

	"github.com/lockstep-db/lockstep/api/instance"
)

// The ways out of an outage that no election can end. Each message offers the way that loses least first (G17).

// wayOutOfRefusal continues the message of an acting primary that refuses writes; empty if the refusal needs no decision.
func (wd wording) wayOutOfRefusal() string {
	switch {
	case wd.facts.lacksQuorum():
		return wd.wayWithoutQuorum()
	case !wd.facts.diskFails() || !wd.facts.isBlocked():
		return ""
	case wd.primary.View.Status.DiskIsShutDown() && wd.primary.Claim.HasVolume():
		return ". No replica can take over from it" + wd.wayByRemount(wd.primary)
	}
	way := fmt.Sprintf(". %s has %s, and no replica can take over from it: repair its disk",
		wd.primary.Name, contentInWords(wd.primary.View.Status))
	for _, m := range wd.facts.soundReplicas() {
		if st := m.View.Status; st.Offset != nil && hasContent(st) {
			return way + ", or the network to its replicas. To promote the best replica, and lose what it lacks: " + wd.acceptLossCommand()
		}
	}
	return way
}

// wayWithoutQuorum continues the message of a primary whose writes too few replicas acknowledge.
func (wd wording) wayWithoutQuorum() string {
	if wd.facts.adapts() {
		return ". The operator is about to replace the primary, or to let it go on alone"
	}
	return wd.absentReplicas() + ". Reads of keys with unconfirmed writes fail too" + wd.wayByResync() +
		". To accept writes without replicas, and give up what spec.durability promises: " +
		wd.durabilityCommand(`{"mode":"Async","maxLoss":null,"minSyncReplicas":null}`)
}

// wayByResync advises the rebuild of a replica whose server keeps exiting, as it does on damaged files. That gives up no write, because
// the primary has them all. The result is empty if there is no such replica.
func (wd wording) wayByResync() string {
	for _, m := range wd.obs.Members {
		isBroken := m.Wanted && m.Name != wd.status.Primary && m.Pod.CrashLoops && wd.facts.failing(m)
		if isBroken && m.Volume.Replaceable && wd.primary.View.Status.DiskError == "" {
			return fmt.Sprintf(". If the log of %s shows damaged files, copy its data from the primary again: "+
				"kubectl lockstep resync %s %[1]s -n %[3]s", m.Name, wd.cluster.Name, wd.cluster.Namespace)
		}
	}
	return ""
}

// absentReplicas names the voters for which a primary without a quorum waits.
func (wd wording) absentReplicas() string {
	var absent []string
	for _, m := range wd.obs.Members {
		switch {
		case !m.Voter || m.Name == wd.status.Primary:
		case !m.heard() && m.Pod.Unschedulable != "":
			absent = append(absent, m.Name+" finds no node")
		case !m.heard() && m.Pod.CrashLoops:
			absent = append(absent, m.Name+" keeps exiting")
		case !m.heard():
			absent = append(absent, m.Name+" is down or unreachable")
		case diskIsDown(m.View.Status):
			absent = append(absent, m.Name+" cannot write to its volume")
		case wd.facts.isCutOff(m):
			absent = append(absent, m.Name+" cannot reach the primary")
		case !holdsWritesOf(m.View.Status, wd.primary.View.Status):
			absent = append(absent, m.Name+" is catching up")
		}
	}
	if len(absent) == 0 {
		return ""
	}
	return ". Writes resume when enough replicas are back: " + strings.Join(absent, ", ")
}

// durabilityCommand patches spec.durability of the cluster, or of the set of which the cluster is a shard.
func (wd wording) durabilityCommand(patch string) string {
	durability := `{"durability":` + patch + `}`
	if set := wd.cluster.ShardSet(); set != "" {
		return fmt.Sprintf(`kubectl patch lss %s -n %s --type merge -p '{"spec":{"template":%s}}'`, set, wd.cluster.Namespace, durability)
	}
	return fmt.Sprintf(`kubectl patch lsc %s -n %s --type merge -p '{"spec":%s}'`, wd.cluster.Name, wd.cluster.Namespace, durability)
}

// wayByRemount continues a message with the deletion of a pod whose file system has shut down. The server can save nothing, and
// would spend a grace period waiting for a successor that does not exist. A voter's new pod may end the outage at no loss, so the
// wait for that pod comes first.
func (wd wording) wayByRemount(m Member) string {
	way := fmt.Sprintf(". To mount the volume of %s again, and lose the writes that only its memory has: "+
		"kubectl delete pod %[1]s -n %s --now", m.Name, wd.cluster.Namespace)
	for _, other := range wd.obs.Members {
		if other.Voter && wd.facts.awaitsNewPod(other) {
			return fmt.Sprintf(". Wait for the new pod of %s first, because it may end the outage without a loss", other.Name) + way
		}
	}
	return way
}

// wayToDataWithoutDisk continues the message of an election, if a running instance cannot write to its volume, and has more than any
// instance that could lead. The result is empty otherwise. Promoting an empty instance in its place is never advised.
func (wd wording) wayToDataWithoutDisk() string {
	var best Member
	for _, m := range wd.obs.Members {
		st := m.View.Status
		if !wd.facts.isUp(m) || st.Offset == nil || st.Keys == nil || !hasContent(st) || wd.source.isOutsider(m) {
			continue
		}
		if !diskIsDown(st) && !cannotStore(st) {
			return ""
		}
		if best.Name == "" || betterToRepair(st, best.View.Status) {
			best = m
		}
	}
	switch st := best.View.Status; {
	case best.Name == "":
		return ""
	case st.DiskIsShutDown() && best.Claim.HasVolume():
		return wd.wayByRemount(best)
	default:
		return fmt.Sprintf(". %s has %s, and can be promoted once it can write to its volume: repair its disk or its node. "+
			"If that volume is lost for good, delete the volume claim and the pod of %[1]s", best.Name, contentInWords(st))
	}
}

// betterToRepair prefers an instance that only needs a new mount, and then the one with more data.
func betterToRepair(a, z *instance.Status) bool {
	if a.DiskIsShutDown() != z.DiskIsShutDown() {
		return a.DiskIsShutDown()
	}
	return *a.Offset > *z.Offset
}

func (w waitBlockedHasMore) explain(wd wording) string {
	m, _ := wd.obs.Member(w.name)
	message := fmt.Sprintf("%s has writes that %s lacks, and cannot be promoted: repair its disk", w.name, w.best)
	if wd.facts.needsRemount(m) && m.Claim.HasVolume() {
		message += wd.wayByRemount(m)
	}
	return message + wd.wayWithoutWaiting(w.best)
}
