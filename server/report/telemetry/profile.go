package telemetry

import (
	"strings"
	"time"

	"github.com/lockstep-db/lockstep/server/report/loadprofile"
)

// sample is what the load profile gets of a command.
func (e Execution) sample() loadprofile.Sample {
	s := loadprofile.Sample{Took: e.Took, Command: e.Spec.FullName(), Database: e.Call.DBIndex, Duplicate: e.Duplicate}
	if refs := e.Keys.Of(e.Spec, e.Call.Args); len(refs) > 0 {
		s.Key = e.Call.Args[refs[0].Index]
	}
	if e.Call.FromPrimary {
		s.Client.Stream = true
	} else {
		s.Client = loadprofile.Client{Host: hostOf(e.Peer), Name: e.Name}
		if e.User != nil {
			s.Client.User = e.User.Name()
		}
	}
	return s
}

// hostOf takes the port off an address, and the brackets off one of IPv6.
func hostOf(peer string) string {
	if colon := strings.LastIndexByte(peer, ':'); colon >= 0 {
		peer = peer[:colon]
	}
	return strings.Trim(peer, "[]")
}

// Commands that take stallTime go to the server's log, which outlives the process and its slow log.
const (
	stallTime     = 100 * time.Millisecond
	stallLogPause = 10 * time.Second
)

// stallLog limits the lines about such commands.
type stallLog struct {
	quietUntil time.Duration
	omitted    int // since the last line
}

// logStall names no argument: the log must hold neither keys nor values.
func (r *Recorder) logStall(e Execution) {
	now := r.host.Clock.Elapsed()
	if now < r.stalls.quietUntil {
		r.stalls.omitted++
		return
	}
	r.host.Noticef("Slow command: %s took %v, from client %s with the name %.128q (%d more took over %v since the last such line)",
		strings.ToUpper(e.Spec.FullName()), e.Took.Round(time.Millisecond), e.Peer, e.Name, r.stalls.omitted, stallTime)
	r.stalls = stallLog{quietUntil: now + stallLogPause}
}
