package consistency

import (
	"slices"

	"github.com/lockstep-db/lockstep/api/instance"
	"github.com/lockstep-db/lockstep/api/v1alpha1"
)

// Each open finding is stored twice: in the cluster's status, and in the record on the affected volume. The cluster's status is lost
// when the cluster is deleted, and is rolled back when etcd is restored, so a finding that only a volume has is copied back into the
// cluster's status. That copying would also revive a finding that has ended. status.consistency.cleared therefore lists an ended
// finding until the volume has dropped the finding.

// RecordOrder is a change of one instance's record.
type RecordOrder struct {
	Name    string
	Request instance.RecordRequest
}

// RecordOrders returns the orders that bring the records on the volumes in line with the cluster's stored status. Each order names the
// record's revision, so that the server refuses the order if the record has changed since. Verified clears the record's mark Copied,
// which makes the instance a witness again.
func RecordOrders(c Cluster) (orders []RecordOrder) {
	if c.Status.Consistency == nil {
		return nil
	}
	s := &situation{Cluster: c, state: c.Status.Consistency}
	for _, m := range c.Members {
		if m.Status == nil || m.Status.Copy == nil {
			continue
		}
		has := m.Status.Copy.CopyRecord
		want := instance.RecordRequest{InstanceID: m.InstanceID, Revision: has.Revision, Finding: s.findingAbout(m)}
		if want.Finding.Verdict == "" {
			want.Finding = openFinding(s.state, m.Status) // only an entry in Cleared may erase a volume's finding
		}
		want.Verified = has.Copied && s.verified(m)
		if want.Finding != has.Finding || want.Verified {
			orders = append(orders, RecordOrder{m.Name, want})
		}
	}
	return orders
}

// verified reports whether an instance whose data is a copy may count as a witness again: all instances agreed in the last
// check, and no full resync has replaced this instance's data since. A full resync cannot go unnoticed, because the server first
// disconnects, then raises the record's revision, and finally forgets the check's result.
func (s *situation) verified(m Member) bool {
	last := s.state.Last
	disagreed := func(entry v1alpha1.CheckedInstance) bool { return entry.Result != v1alpha1.ResultSame }
	if last == nil || slices.ContainsFunc(last.Instances, disagreed) {
		return false
	}
	sameVolume := recorded(last, m.Name).InstanceID == m.InstanceID
	return sameVolume && m.Serving && m.resultOf(last.ID) != nil
}

// isWitness reports whether an instance's agreement with others proves anything. A copy only repeats its source.
func (m Member) isWitness() bool { return !m.copyState().Copied }

// findingAbout is what the cluster's status says of an instance's data; zero when nothing is open. Served means that the instance is on
// the primary's side, whose data the writers see.
func (s *situation) findingAbout(m Member) instance.Finding {
	if s.excluded(m) {
		return instance.Finding{Verdict: instance.VerdictExcluded, Check: s.repairOf(m).FoundIn}
	}
	if side := s.sideOf(m); side != 0 {
		served := side == s.sideOf(s.primary())
		return instance.Finding{Verdict: instance.VerdictDisputed, Check: s.state.Dispute.Check, Side: side, Served: served}
	}
	return instance.Finding{}
}

// openFinding returns the finding that an instance's status st reports from the volume, unless state lists that finding as cleared.
// Both arguments may be nil.
func openFinding(state *v1alpha1.ConsistencyStatus, st *instance.Status) instance.Finding {
	if st == nil || st.Copy == nil {
		return instance.Finding{}
	}
	finding := st.Copy.Finding
	if state != nil && slices.Contains(state.Cleared, v1alpha1.ClearedFinding{InstanceID: st.InstanceID, Check: finding.Check}) {
		return instance.Finding{}
	}
	return finding
}

// Excludes reports whether an instance's data is known to be wrong, according to the cluster's status or to the volume's record. st is
// the instance's status, and is nil when the instance has never reported.
func Excludes(state *v1alpha1.ConsistencyStatus, instanceID string, st *instance.Status) bool {
	return state.Excludes(instanceID) || openFinding(state, st).Verdict == instance.VerdictExcluded
}

// ChangesServedData reports whether writers would see other data than now, or data that is not known to be right, if the instance with
// the status st became the primary. Without a finding, even an unconfirmed difference counts.
func ChangesServedData(state *v1alpha1.ConsistencyStatus, st *instance.Status) bool {
	if finding := openFinding(state, st); finding.Verdict != "" {
		return !finding.Served
	}
	return st.Check != nil && st.Check.Differences > 0
}

// importVolumeFindings copies findings that only the volumes have into the status.
func (s *situation) importVolumeFindings() {
	for _, m := range s.Members {
		finding := openFinding(s.state, m.Status)
		if s.findingAbout(m).Verdict != "" {
			continue
		}
		switch finding.Verdict {
		case instance.VerdictExcluded:
			s.state.Repairs = slices.DeleteFunc(s.state.Repairs, func(r v1alpha1.ReplicaRepair) bool { return r.Name == m.Name })
			s.exclude(m, finding.Check)
		case instance.VerdictDisputed:
			if s.state.Dispute == nil {
				s.state.Dispute = &v1alpha1.Dispute{Check: finding.Check, Since: apiTime(s.now)}
			}
			if finding.Check != s.state.Dispute.Check {
				finding.Side = s.unusedSide() // the sides of two disputes say nothing about each other
			}
			s.putOnSide(m, finding.Side)
		}
	}
}

// openFindings returns the findings in the status, by instance name.
func (s *situation) openFindings() map[string]instance.Finding {
	var open map[string]instance.Finding
	for _, m := range s.Members {
		if finding := s.findingAbout(m); finding.Verdict != "" {
			if open == nil {
				open = map[string]instance.Finding{}
			}
			open[m.Name] = finding
		}
	}
	return open
}

// noteCleared updates the list of cleared findings. wereOpen has the findings from before this decision. A finding joins the list
// when it ends, and stays listed for as long as the volume may still record the finding.
func (s *situation) noteCleared(wereOpen map[string]instance.Finding) {
	var cleared []v1alpha1.ClearedFinding
	for _, m := range s.Members {
		if s.findingAbout(m).Verdict != "" {
			continue
		}
		if was, ended := wereOpen[m.Name]; ended {
			cleared = append(cleared, v1alpha1.ClearedFinding{InstanceID: m.InstanceID, Check: was.Check})
		}
		// A volume that was unreachable can still record an earlier finding, which has to be cleared as well.
		if finding := openFinding(nil, m.Status); finding.Verdict != "" && wereOpen[m.Name].Verdict != "" {
			cleared = append(cleared, v1alpha1.ClearedFinding{InstanceID: m.InstanceID, Check: finding.Check})
		}
		for _, entry := range s.state.Cleared {
			mayStillRecord := m.Status == nil || openFinding(nil, m.Status).Verdict != ""
			if entry.InstanceID == m.InstanceID && mayStillRecord {
				cleared = append(cleared, entry)
			}
		}
	}
	s.state.Cleared = slices.Compact(cleared)
}
