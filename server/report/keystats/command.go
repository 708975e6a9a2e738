package keystats

import (
	"crypto/rand"
	"fmt"
	"slices"
	"time"

	"github.com/lockstep-db/lockstep/internal/keymetrics"
	"github.com/lockstep-db/lockstep/server/client/arg"
	"github.com/lockstep-db/lockstep/server/data/command"
	"github.com/lockstep-db/lockstep/server/net/resp"
	"github.com/lockstep-db/lockstep/server/replication/link"
)

const (
	// patience is how long a walk goes on, and how long its result is kept, after the last question about it.
	patience = 30 * time.Second
	// keptRequests lets a client fetch its result although others have begun walks since.
	keptRequests = 4
	// largestSample keeps the reply below 5 MB.
	largestSample = 16384
)

const errNoSuchWalk command.ReplyError = "ERR there is no such walk: it was stopped, or nobody has asked for it in 30 seconds"

// request is a walk that a client has asked for.
type request struct {
	id      string
	walk    *walk
	keys    int64 // in the keyspace, when the walk began
	ended   bool
	failure error // why the walk is incomplete
	expiry  link.Timer
}

// Spec returns the command KEYSTATS. It is for administrators, since it names keys whatever the user's key rules are.
func (s *Stats) Spec() *command.Spec {
	const flags = command.Admin | command.NoScript | command.Stale
	return &command.Spec{Name: "keystats", Arity: -2, Subcommands: []*command.Spec{
		{Name: "start", Arity: -2, Flags: flags, Run: s.cmdStart},
		{Name: "get", Arity: 3, Flags: flags | command.Loading, Run: s.cmdGet},
		{Name: "stop", Arity: 3, Flags: flags | command.Loading, Run: s.cmdStop},
		arg.HelpSpec(
			"START [MATCH <glob>] [SAMPLE|SAMPLE-OTHER <n>] [GROUPS <n> <glob> ...]",
			"    Count all keys in the background, each for the first of GROUPS that matches. Returns an ID.",
			"    MATCH leaves other keys out. SAMPLE also returns up to <n> names, and SAMPLE-OTHER only names that match no group.",
			"GET <id>", "    Return the progress, or the result. A walk ends 30 seconds after the last GET.",
			"STOP <id>", "    End the walk, and forget its result."),
	}}
}

func parseQuestion(args [][]byte) (question, error) {
	q := question{largest: largestKept}
	for len(args) > 0 {
		if len(args) < 2 {
			return q, command.ErrSyntax
		}
		option, value := args[0], args[1]
		args = args[2:]
		n, isInt := resp.ParseInt(value)
		switch {
		case arg.Is(option, "match"):
			if len(value) == 0 || len(value) > keymetrics.MaxNameBytes {
				return q, fmt.Errorf("MATCH takes a pattern of 1 to %d bytes", keymetrics.MaxNameBytes)
			}
			q.match = slices.Clone(value)
		case arg.Is(option, "sample"), arg.Is(option, "sample-other"):
			if !isInt || n < 0 || n > largestSample {
				return q, fmt.Errorf("SAMPLE takes a number from 0 to %d", largestSample)
			}
			q.sample, q.sampleOther = int(n), arg.Is(option, "sample-other")
		case arg.Is(option, "groups"):
			if !isInt || n < 0 || n > int64(min(keymetrics.MaxGroups, len(args))) {
				return q, fmt.Errorf("GROUPS takes a number from 0 to %d, and then as many patterns", keymetrics.MaxGroups)
			}
			q.globs = nil
			for _, glob := range args[:n] {
				if len(glob) > keymetrics.MaxNameBytes {
					return q, fmt.Errorf("GROUPS takes patterns of 1 to %d bytes", keymetrics.MaxNameBytes)
				}
				q.globs = append(q.globs, string(glob))
			}
			args = args[n:]
		default:
			return q, command.ErrSyntax
		}
	}
	return q, keymetrics.CheckGroups(q.globs)
}

func (s *Stats) cmdStart(call *command.Call) {
	q, err := parseQuestion(call.Args[2:])
	if err != nil {
		call.Fail(arg.Reply(err))
		return
	}
	if other := s.running(); other != nil {
		call.Fail(arg.Reply(fmt.Errorf("another walk is running, and has visited %d of %d keys: try again when it has ended",
			other.walk.census.visited, other.keys)))
		return
	}
	if s.periodic.walk != nil {
		s.walkAfter(retryPause)
	}
	if len(s.requests) == keptRequests {
		s.forget(s.requests[0])
	}
	r := &request{id: rand.Text(), keys: int64(s.keyspace.Len())}
	r.walk = s.beginWalk(q, false, func(err error) { r.ended, r.failure = true, err })
	r.expiry = s.host.After(patience, func() { s.forget(r) })
	s.requests = append(s.requests, r)
	call.Out.BulkString(r.id)
}

// running returns the requested walk that has not ended; nil if there is none.
func (s *Stats) running() *request {
	if n := len(s.requests); n > 0 && !s.requests[n-1].ended {
		return s.requests[n-1]
	}
	return nil
}

func (s *Stats) forget(r *request) {
	r.walk.stop()
	r.expiry.Stop()
	s.requests = slices.DeleteFunc(s.requests, func(other *request) bool { return other == r })
}

// named finds the request whose ID a call gives. It has replied with an error when it returns nil.
func (s *Stats) named(call *command.Call) *request {
	for _, r := range s.requests {
		if r.id == string(call.Args[2]) {
			return r
		}
	}
	call.Fail(errNoSuchWalk)
	return nil
}

func (s *Stats) cmdStop(call *command.Call) {
	if r := s.named(call); r != nil {
		s.forget(r)
		call.Out.OK()
	}
}

func (s *Stats) cmdGet(call *command.Call) {
	if r := s.named(call); r != nil {
		r.expiry.Stop()
		r.expiry = s.host.After(patience, func() { s.forget(r) })
		r.reply(call.Out, call.Now)
	}
}
