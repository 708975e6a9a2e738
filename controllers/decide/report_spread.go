package decide

import (
	"fmt"
	"strings"

	"github.com/lockstep-db/lockstep/api/v1alpha1"
)

// crowdingInWords returns the reason and the words for a node or a zone with too many voters; both are empty when there is none.
func crowdingInWords(rd redundancy) (reason, words string) {
	for _, kind := range []struct {
		place          func(Pod) string
		reason, where  string
		withoutVacancy string
	}{
		{nodeOf, v1alpha1.ReasonReplicasShareNode, "on the node", "add a node that the pods may use"},
		{zoneOf, v1alpha1.ReasonReplicasShareZone, "in the zone", "add nodes in a further zone"},
	} {
		for _, m := range rd.obs.Members {
			if rd.crowds(m, kind.place) {
				names := append([]string{m.Name}, rd.tooManyBeside(m, kind.place)...)
				return kind.reason, fmt.Sprintf("%s are %s %s, whose loss can stop the writes and prevent a failover; %s",
					strings.Join(names, ", "), kind.where, kind.place(m.Pod), spreadRemedy(rd, kind.withoutVacancy))
			}
		}
	}
	return "", ""
}

// spreadRemedy says who moves a replica, and how. It names no better node, so that the status does not change with every node.
func spreadRemedy(rd redundancy, withoutVacancy string) string {
	remedy := withoutVacancy
	for _, m := range rd.crowdedReplicas() {
		deletion := fmt.Sprintf("kubectl delete pod %s -n %s", m.Name, rd.cluster.Namespace)
		reachable, beyondVolume := rd.betterNodes(m)
		switch {
		case len(reachable) > 0 && rd.writesNeedAllReplicas():
			return fmt.Sprintf("writes would stop while %s moves, so choose the time yourself: %s", m.Name, deletion)
		case len(reachable) > 0 && rd.spreadRests():
			return "the scheduler did not give a replica's new pod a better node; make room on one, and run: " + deletion
		case len(reachable) > 0:
			return fmt.Sprintf("the operator moves %s as soon as the cluster can spare it", m.Name)
		case len(beyondVolume) > 0:
			remedy = fmt.Sprintf("the volume of %s keeps it there; to move it with a new volume and a full resync: "+
				"kubectl lockstep resync %s %[1]s -n %[3]s", m.Name, rd.cluster.Name, rd.cluster.Namespace)
		}
	}
	return remedy
}
