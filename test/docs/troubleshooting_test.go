package docs

import (
	"bytes"
	"regexp"
	"slices"
	"strings"
	"testing"
)

// needNobody are the reasons that say that all is well, or that the operator is at work. Every other reason
// needs an entry for the person on call.
var needNobody = strings.Fields(`
	AllInstancesReady UpToDate NotStalled ConfigInForce WithinLimit PrimaryTakesWrites AllReplicasConnected NoReplicas WritesHeld
	WindowSufficient NoFailover NoUpdate CertificateShown InStep PasswordRequired UsersKnown VolumesBound EphemeralStorage
	Archiving Balanced AllSlotsServed NoLoss AsyncFailover SameData LossWithinBound

	Hibernated MovingIn Standby SingleInstance ChecksDisabled LossBoundInactive

	Creating Scaling Updating Progressing ConfigPending ElectionInProgress ReplicaResynchronising ReplicaOutsideWindow
	ReplicationNotStarted QuorumBegins WindowUnknown MaxmemoryUnknown Promoting SwitchingOver ReplacingPods WaitingForOtherCluster
	CertificateSpreads Copying AccessUnknown UsersPending DrillPending Restoring Assigning Moving Retrying Redirecting
	NotChecked Repairing Repaired BelowCeiling Growing
`)

// entries returns the names in the first cells of the tables of conditions.md, from one heading to another.
func entries(t *testing.T, from, to string) (names []string) {
	t.Helper()
	_, rest, _ := bytes.Cut(read(t, repository, "docs/reference/conditions.md"), []byte("\n## "+from+"\n"))
	sections, _, _ := bytes.Cut(rest, []byte("\n## "+to+"\n"))
	for _, cell := range regexp.MustCompile(`(?m)^\|[^|]*`).FindAll(sections, -1) {
		for _, name := range regexp.MustCompile("`(\\w+)`").FindAllSubmatch(cell, -1) {
			names = append(names, string(name[1]))
		}
	}
	return names
}

func TestEveryReasonThatNeedsActionHasARemedy(t *testing.T) {
	explained := entries(t, "Stalled immediately", "Conditions")
	var reasons []string
	for _, reason := range apiConstants(t, "Reason") {
		reasons = append(reasons, reason.value)
		if !slices.Contains(explained, reason.value) && !slices.Contains(needNobody, reason.value) {
			t.Errorf("no row of docs/reference/conditions.md begins with `%s`: add one with the remedy, or add the reason to needNobody",
				reason.value)
		}
	}
	for _, reason := range needNobody {
		if !slices.Contains(reasons, reason) {
			t.Errorf("needNobody has %s, which is no reason", reason)
		}
	}
}

func TestEveryPhaseIsExplained(t *testing.T) {
	explained := entries(t, "Phases", "Stalled immediately")
	phases := apiConstants(t, "Phase")
	if len(phases) == 0 {
		t.Fatal("found no phases; has their form changed?")
	}
	for _, phase := range phases {
		if !slices.Contains(explained, phase.value) {
			t.Errorf("no row of docs/reference/conditions.md#phases begins with `%s`", phase.value)
		}
	}
}
