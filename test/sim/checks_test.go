package sim

import (
	"cmp"
	"fmt"
	"hash/fnv"
	"strconv"
	"time"

	"github.com/lockstep-db/lockstep/api/instance"
	"github.com/lockstep-db/lockstep/server/net/resp"
)

// A server's part in consistency checks, as api/instance/check.go describes it. Marker and sums travel in the real
// stream. Wrong data is a flaw beside the list of writes, which goes wherever a snapshot goes.

// checker is what a process knows of checks.
type checker struct {
	state     instance.CheckState
	sum       string // of the running check
	starter   string // the process that has started the last comparison
	differed  string // the last comparison, if the data differed in it
	repairing string // the check after which a full resync is under way
}

// withFlaw appends a byte to a snapshot, which parse takes for no write.
func withFlaw(snapshot []byte, flaw byte) []byte {
	if flaw == 0 {
		return snapshot
	}
	return append(snapshot, flaw)
}

func flawOf(snapshot []byte) byte {
	if len(snapshot)%4 == 0 {
		return 0
	}
	return snapshot[len(snapshot)-1]
}

func (s *server) describeChecks(st *instance.Status) {
	if s.world.mutation.corrupts {
		st.Check = new(s.checker.state)
	}
}

func (s *server) logCommand(words ...string) {
	args := make([][]byte, len(words))
	for i, word := range words {
		args[i] = []byte(word)
	}
	s.core.Append(resp.AppendCommand(nil, args...))
}

// startCheck logs the marker, and a little later the sums. Now and then it gives way to other work.
func (s *server) startCheck(r instance.CheckRequest) *instance.Error {
	w, state := s.world, &s.checker.state
	switch {
	case r.Epoch != s.machine.RoleEpoch() || !s.takesWrites():
		return &instance.Error{Code: instance.CodeNotPrimary}
	case state.Running != nil && state.Running.ID == r.ID, state.Last != nil && state.Last.ID == r.ID:
		return nil
	case state.Running != nil:
		return &instance.Error{Code: instance.CodeConflict}
	}
	offset := s.node.Offset()
	s.logCommand("MARK", r.ID, strconv.FormatInt(offset, 10))
	s.hashData(r.ID, offset)
	host{s.thread()}.After(w.upTo(500*time.Millisecond), func() {
		switch {
		case state.Running == nil || state.Running.ID != r.ID:
		case r.Epoch != s.machine.RoleEpoch() || !s.takesWrites():
			s.endCheck(instance.CheckGivenUp)
		case w.chance(10):
			s.logCommand("SUMS", r.ID, "", s.boot)
			s.endCheck(instance.CheckGivenUp)
		default:
			s.logCommand("SUMS", r.ID, s.checker.sum, s.boot)
			s.checker.state.Differences, s.checker.differed = 0, ""
			s.endCheck(instance.CheckReference)
		}
	})
	return nil
}

func (s *server) hashData(id string, offset int64) {
	h := fnv.New64a()
	_, _ = h.Write(withFlaw(spell("", 0, s.writes), s.flaw)) // never fails
	s.checker.sum = fmt.Sprintf("%x", h.Sum64())
	s.checker.state.Running = &instance.CheckProgress{ID: id, Offset: offset}
}

// followCheck executes a marker or the primary's sums.
func (s *server) followCheck(args [][]byte) {
	c, id := &s.checker, string(args[1])
	if string(args[0]) == "MARK" {
		offset, _ := strconv.ParseInt(string(args[2]), 10, 64) // startCheck has written it
		s.hashData(id, offset)
		return
	}
	sum, starter := string(args[2]), string(args[3])
	switch {
	case c.state.Running == nil || c.state.Running.ID != id:
	case sum == "":
		s.endCheck(instance.CheckGivenUp)
	case sum == c.sum:
		c.state.Differences, c.differed, s.condemned = 0, "", false
		s.endCheck(instance.CheckSame)
	default:
		if starter != c.starter {
			c.state.Differences = 0
		}
		c.state.Differences++
		c.starter, c.differed = starter, id
		s.endCheck(instance.CheckDifferent)
	}
}

func (s *server) endCheck(outcome instance.CheckOutcome) {
	c := &s.checker
	result := &instance.CheckResult{ID: c.state.Running.ID, Offset: c.state.Running.Offset, AtMillis: origin.Add(s.world.now).UnixMilli(), Outcome: outcome}
	if outcome != instance.CheckGivenUp {
		result.Sum = c.sum
	}
	c.state.Running, c.state.Last = nil, result
	s.world.noteOutcome(s, result)
}

// followAndRepair is Follow with RepairAfter.
func (s *server) followAndRepair(r instance.FollowRequest) *instance.Error {
	c, after := &s.checker, r.RepairAfter
	begins := after != "" && after == c.differed && after != c.repairing
	switch {
	case after != "" && after == c.differed:
		r.Source = cmp.Or(r.Source, &r.Primary)
	case after != "":
		r.RepairAfter, r.Source = "", nil
	}
	if err := s.core.Follow(r); err != nil {
		return err
	}
	if begins {
		s.world.checkRepair(s, after)
		c.repairing = after
	}
	return nil
}

// dataReplaced ends a full resync.
func (s *server) dataReplaced(snapshot []byte) {
	repaired := s.checker.state.RepairedAfter
	if s.checker.repairing != "" {
		repaired = s.checker.repairing
		s.world.occurs("check", "repaired")
	}
	s.checker = checker{state: instance.CheckState{RepairedAfter: repaired}}
	s.flaw, s.condemned = flawOf(snapshot), false
}
