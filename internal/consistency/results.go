package consistency

import (
	"fmt"
	"slices"
	"strings"
	"time"

	"github.com/lockstep-db/lockstep/api/instance"
	"github.com/lockstep-db/lockstep/api/v1alpha1"
)

const (
	// confirmations is in how many checks in a row data has to differ before that counts.
	confirmations = 2
	// startTimeout is how long the primary may take to accept a check.
	startTimeout = time.Minute
	// checkTimeout is far more than the largest data needs. It ends the wait for a replica that never gets to the marker.
	checkTimeout = 6 * time.Hour
	// lookEvery is how often to repeat the request to the primary, and to refresh the progress that somebody watches.
	lookEvery = time.Second
)

// followCheck records the running check once every instance is done with it.
func (s *situation) followCheck() {
	if s.Origin != "" {
		s.adoptCheck()
	}
	run := s.state.Running
	if run == nil {
		return
	}
	primary, age := s.primary(), s.now.Sub(run.StartedAt.Time)
	own := primary.resultOf(run.ID)
	switch {
	case run.Epoch != s.Status.Epoch:
		s.giveUp("the primary has changed")
	case own != nil && own.Outcome == instance.CheckGivenUp:
		s.giveUp(primary.Name + ": " + own.Reason)
	case own != nil && (age >= checkTimeout || !slices.ContainsFunc(s.Members, func(m Member) bool { return m.owes(own) })):
		s.conclude(own)
	case age >= checkTimeout:
		s.giveUp(fmt.Sprintf("%s has not finished it within %v", primary.Name, checkTimeout))
	case own != nil || primary.runs(run.ID):
		s.noteProgress()
	case age >= startTimeout:
		s.giveUp(fmt.Sprintf("%s has not started it within %v; the operator's log says why", primary.Name, startTimeout))
	default:
		s.sendStart()
	}
}

// adoptCheck takes the last check of the origin for the running one, unless it is recorded already.
func (s *situation) adoptCheck() {
	own, last, retry, run := s.primary().checks().Last, s.state.Last, s.state.Retry, s.state.Running
	switch {
	case own == nil || own.Outcome == instance.CheckReference, // the second is from before a demotion
		retry != nil && retry.Check == own.ID,
		last != nil && (last.ID == own.ID || time.UnixMilli(own.AtMillis).Before(last.Time.Time)):
		s.state.Running = nil
	case run == nil || run.ID != own.ID || run.Epoch != s.Status.Epoch:
		s.state.Running = &v1alpha1.RunningCheck{ID: own.ID, Epoch: s.Status.Epoch, StartedAt: stamp(s.now)}
	}
}

// sendStart has the primary start the running check, in which the servers note the names of keys that have differed.
func (s *situation) sendStart() {
	var find []string
	for _, m := range s.Members {
		if last := m.checks().Last; last != nil {
			find = append(find, last.Suspects...)
		}
	}
	slices.Sort(find)
	find = slices.Compact(find)
	s.Start = &instance.CheckRequest{Epoch: uint64(s.Status.Epoch), ID: s.state.Running.ID, Find: find[:min(len(find), instance.MaxSuspects)]}
	s.wakeAt(s.now.Add(lookEvery))
}

func (m Member) runs(id string) bool {
	running := m.checks().Running
	return running != nil && running.ID == id
}

// owes reports whether an instance is still to come to a result in a check that the primary has finished.
func (m Member) owes(check *instance.CheckResult) bool {
	if m.resultOf(check.ID) != nil {
		return false
	}
	return m.runs(check.ID) || (m.comparable() && m.Status.Offset != nil && *m.Status.Offset <= check.Offset)
}

// noteProgress counts in tenths, and only for a person who waits: each change is a write of the status.
func (s *situation) noteProgress() {
	if !s.requestIs(v1alpha1.RequestChecking) {
		return
	}
	run, tenths := s.state.Running, int64(10)
	for _, m := range s.Members {
		if p := m.checks().Running; m.runs(run.ID) && p.TotalKeys > 0 {
			tenths = min(tenths, 10*p.Keys/p.TotalKeys)
		}
	}
	run.Percent = int32(10 * tenths)
	s.wakeAt(s.now.Add(lookEvery))
}

// giveUp ends the running check without a result. What earlier ones have found stands.
func (s *situation) giveUp(why string) {
	s.backOff(s.state.Running.ID, why)
	s.state.Running = nil
	if s.requestIs(v1alpha1.RequestChecking) {
		s.answer(v1alpha1.RequestFailed, "the check was given up ("+why+")")
	}
}

// conclude records the running check, of which own is the primary's result.
func (s *situation) conclude(own *instance.CheckResult) {
	report := &v1alpha1.CheckReport{
		ID: own.ID, Epoch: s.Status.Epoch, Time: stamp(time.UnixMilli(own.AtMillis)), EndedAt: stamp(s.now),
		Offset: own.Offset, Keys: own.Keys, Primary: s.Status.Primary, Image: s.Image,
	}
	var compared []Member
	var missed []string
	bySum, witnesses := map[string][]string{}, map[string]int{}
	for _, m := range s.Members {
		entry := s.judge(m, own)
		report.Instances = append(report.Instances, entry)
		if entry.Message != "" {
			missed = append(missed, m.Name+": "+entry.Message)
			continue
		}
		compared = append(compared, m)
		sum := m.resultOf(own.ID).Sum
		bySum[sum] = append(bySum[sum], m.Name)
		if m.isWitness() {
			witnesses[sum]++
		}
		if witnesses[sum] > len(s.Members)/2 {
			report.Majority = bySum[sum]
		}
	}
	if len(compared) == 1 && s.Origin == "" {
		s.giveUp(strings.Join(missed, "; "))
		return
	}
	doubted := len(s.withResult(v1alpha1.ResultUnconfirmed)) > 0
	s.state.Running, s.state.Last = nil, report
	s.applyCheckToDispute()
	for _, m := range compared {
		s.applyResult(m)
	}
	unconfirmed := slices.ContainsFunc(compared, func(m Member) bool { return s.result(m) == v1alpha1.ResultUnconfirmed })
	// A difference is confirmed at once, but only once: a replica that keeps forgetting it would be checked without end.
	confirmNow := unconfirmed && !doubted
	if !confirmNow && (unconfirmed || len(missed) > 0) {
		s.backOff(own.ID, "")
	} else {
		s.state.Retry = nil
	}
	if !confirmNow && s.requestIs(v1alpha1.RequestChecking) {
		s.answer(v1alpha1.RequestDone, "")
	}
}

// judge returns an instance's entry in the report of a check. It has a message if the instance was not compared.
func (s *situation) judge(m Member, own *instance.CheckResult) v1alpha1.CheckedInstance {
	entry := v1alpha1.CheckedInstance{Name: m.Name, InstanceID: m.InstanceID, Result: v1alpha1.ResultNotCompared}
	switch result := m.resultOf(own.ID); {
	case m.Status == nil:
		entry.Message = "it was unreachable"
	case m.tooOld():
		entry.Message = "its server is too old for checks"
	case result == nil || result.Offset != own.Offset:
		entry.Message = "it was not connected, or did not finish"
	case result.Outcome == instance.CheckSame, result.Outcome == instance.CheckReference:
		entry.Result = v1alpha1.ResultSame
	case result.Outcome != instance.CheckDifferent:
		entry.Message = "it gave up (" + result.Reason + ")"
	case m.checks().Differences >= confirmations:
		entry.Result = v1alpha1.ResultDifferent
	default:
		entry.Result = v1alpha1.ResultUnconfirmed
	}
	if was := s.result(m); entry.Message != "" && (was == v1alpha1.ResultDifferent || was == v1alpha1.ResultUnconfirmed) {
		entry.Result = was // to miss a check does not clear it
	}
	return entry
}

// recorded is an instance's entry in a report; zero when there is no report, or no such entry.
func recorded(report *v1alpha1.CheckReport, name string) v1alpha1.CheckedInstance {
	if report != nil {
		for _, entry := range report.Instances {
			if entry.Name == name {
				return entry
			}
		}
	}
	return v1alpha1.CheckedInstance{}
}

// result is what the last check says of the data that an instance has now.
func (s *situation) result(m Member) v1alpha1.CheckResult {
	entry := recorded(s.state.Last, m.Name)
	if entry.Name == "" || (m.InstanceID != "" && m.InstanceID != entry.InstanceID) || s.repairedSinceCheck(m) {
		return v1alpha1.ResultNotCompared
	}
	return entry.Result
}

func (s *situation) withResult(result v1alpha1.CheckResult) []string {
	return s.names(func(m Member) bool { return s.result(m) == result })
}
