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
	// confirmations is the number of checks in a row in which an instance has to differ before the operator acts.
	confirmations = 2
	// startTimeout is how long the primary may take to accept a check.
	startTimeout = time.Minute
	// checkTimeout is far longer than the largest data set needs. The timeout ends the wait for a replica that never reaches
	// the check's marker in the stream.
	checkTimeout = 6 * time.Hour
	// pollInterval is how often to repeat the request to the primary, and to refresh the progress of a requested check.
	pollInterval = time.Second
)

// followCheck advances the running check: it repeats the request to start, updates the progress, gives up, or records the results
// once every instance has finished.
func (s *situation) followCheck() {
	if s.Origin != "" {
		s.adoptCheck()
	}
	run := s.state.Running
	if run == nil {
		return
	}
	primary, age := s.primary(), s.now.Sub(run.StartedAt.Time)
	primaryResult := primary.resultOf(run.ID)
	awaited := func(m Member) bool { return m.stillWorksOn(primaryResult) }
	switch {
	case run.Epoch != s.Status.Epoch:
		s.giveUp("the primary has changed")
	case primaryResult != nil && primaryResult.Outcome == instance.CheckGivenUp:
		s.giveUp(primary.Name + ": " + primaryResult.Reason)
	case primaryResult != nil && (age >= checkTimeout || !slices.ContainsFunc(s.Members, awaited)):
		s.conclude(primaryResult)
	case age >= checkTimeout:
		s.giveUp(fmt.Sprintf("%s has not finished it within %v", primary.Name, checkTimeout))
	case primaryResult != nil || primary.runs(run.ID):
		s.noteProgress()
	case age >= startTimeout:
		s.giveUp(fmt.Sprintf("%s has not started it within %v; the operator's log says why", primary.Name, startTimeout))
	default:
		s.sendStart()
	}
}

// adoptCheck treats the origin's latest check as the running check, unless that check is already recorded or given up, or dates from
// the time before the cluster became a standby. A cluster that follows an origin cannot start checks, and only takes part in the checks
// that arrive in the origin's stream.
func (s *situation) adoptCheck() {
	latest, last, retry, run := s.primary().checks().Last, s.state.Last, s.state.Retry, s.state.Running
	if latest == nil {
		s.state.Running = nil
		return
	}
	fromBeforeDemotion := latest.Outcome == instance.CheckReference // only a primary that takes writes is the reference
	givenUp := retry != nil && retry.Check == latest.ID
	isRecorded := last != nil && (last.ID == latest.ID || time.UnixMilli(latest.AtMillis).Before(last.Time.Time))
	switch {
	case fromBeforeDemotion, givenUp, isRecorded:
		s.state.Running = nil
	case run == nil || run.ID != latest.ID || run.Epoch != s.Status.Epoch:
		s.state.Running = &v1alpha1.RunningCheck{ID: latest.ID, Epoch: s.Status.Epoch, StartedAt: apiTime(s.now)}
	}
}

// sendStart asks the primary to start the running check. The request carries the hashes of the keys that differed in the last
// check, so that the servers can report the names of those keys.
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
	s.wakeAt(s.now.Add(pollInterval))
}

// runs reports whether the instance is computing its checksum for this check.
func (m Member) runs(id string) bool {
	running := m.checks().Running
	return running != nil && running.ID == id
}

// stillWorksOn reports whether an instance will yet report a result for a check that the primary has finished: the instance is
// computing its checksum, or has not passed the check's marker in the stream.
func (m Member) stillWorksOn(check *instance.CheckResult) bool {
	if m.resultOf(check.ID) != nil {
		return false
	}
	beforeMarker := m.comparable() && m.Status.Offset != nil && *m.Status.Offset <= check.Offset
	return m.runs(check.ID) || beforeMarker
}

// noteProgress stores the progress of the slowest instance. Each change costs a write of the status, so the progress moves in
// steps of 10 %, and is stored only for a check that a user has requested.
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
	s.wakeAt(s.now.Add(pollInterval))
}

// giveUp ends the running check without a result. The findings of earlier checks stay.
func (s *situation) giveUp(why string) {
	s.backOff(s.state.Running.ID, why)
	s.state.Running = nil
	if s.requestIs(v1alpha1.RequestChecking) {
		s.setRequestPhase(v1alpha1.RequestFailed, "the check was aborted ("+why+")")
	}
}

// conclude stores the report of the running check, and applies the results to the dispute and the repairs. The report's majority is the
// instances with a checksum that more than half of all members have as witnesses. Without an origin, a check that only the primary has
// finished has compared nothing, and is given up.
func (s *situation) conclude(primaryResult *instance.CheckResult) {
	report := &v1alpha1.CheckReport{
		ID: primaryResult.ID, Epoch: s.Status.Epoch, Time: apiTime(time.UnixMilli(primaryResult.AtMillis)), EndedAt: apiTime(s.now),
		Offset: primaryResult.Offset, Keys: primaryResult.Keys, Primary: s.Status.Primary, Image: s.Image,
	}
	var compared []Member
	var missed []string
	bySum, witnesses := map[string][]string{}, map[string]int{}
	for _, m := range s.Members {
		entry := s.reportEntry(m, primaryResult)
		report.Instances = append(report.Instances, entry)
		if entry.Message != "" {
			missed = append(missed, m.Name+": "+entry.Message)
			continue
		}
		compared = append(compared, m)
		sum := m.resultOf(primaryResult.ID).Sum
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
	wasUnconfirmed := len(s.withResult(v1alpha1.ResultUnconfirmed)) > 0
	s.state.Running, s.state.Last = nil, report
	s.applyCheckToDispute()
	for _, m := range compared {
		s.applyResult(m)
	}
	unconfirmed := slices.ContainsFunc(compared, func(m Member) bool { return s.result(m) == v1alpha1.ResultUnconfirmed })
	// A new difference gets a second check at once. Further checks back off, or a replica that keeps restarting, and so forgets
	// its first result, would be checked without a pause.
	confirmNow := unconfirmed && !wasUnconfirmed
	if !confirmNow && (unconfirmed || len(missed) > 0) {
		s.backOff(primaryResult.ID, "")
	} else {
		s.state.Retry = nil
	}
	if !confirmNow && s.requestIs(v1alpha1.RequestChecking) {
		s.setRequestPhase(v1alpha1.RequestDone, "")
	}
}

// reportEntry returns an instance's entry in the report of a check. The entry has a message if the instance was not compared.
func (s *situation) reportEntry(m Member, primaryResult *instance.CheckResult) v1alpha1.CheckedInstance {
	entry := v1alpha1.CheckedInstance{Name: m.Name, InstanceID: m.InstanceID, Result: v1alpha1.ResultNotCompared}
	switch result := m.resultOf(primaryResult.ID); {
	case m.Status == nil:
		entry.Message = "it was unreachable"
	case result == nil || result.Offset != primaryResult.Offset:
		entry.Message = "it was not connected, or did not finish"
	case result.Outcome == instance.CheckSame, result.Outcome == instance.CheckReference:
		entry.Result = v1alpha1.ResultSame
	case result.Outcome != instance.CheckDifferent:
		entry.Message = "it aborted (" + result.Reason + ")"
	case m.checks().Differences >= confirmations:
		entry.Result = v1alpha1.ResultDifferent
	default:
		entry.Result = v1alpha1.ResultUnconfirmed
	}
	if was := s.result(m); entry.Message != "" && (was == v1alpha1.ResultDifferent || was == v1alpha1.ResultUnconfirmed) {
		entry.Result = was // missing a check does not clear a difference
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

// withResult returns the names of the instances with this result in the last check.
func (s *situation) withResult(result v1alpha1.CheckResult) []string {
	return s.names(func(m Member) bool { return s.result(m) == result })
}
