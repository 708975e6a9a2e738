package server

import (
	"errors"
	"fmt"
	"strings"

	"github.com/lockstep-db/lockstep/api/instance"
	"github.com/lockstep-db/lockstep/server/data/command"
	"github.com/lockstep-db/lockstep/server/disk/persist"
	"github.com/lockstep-db/lockstep/server/replication/link"
)

// A primary sends only commands that have changed its own data. So, with a few
// exceptions, a command that fails here means that this server's data is about to differ
// from the primary's.

// errDiverged is why an instance of a cluster does not save such data: the older snapshot has a
// place in the stream, and this data has none.
var errDiverged = errors.New("a command of the primary could not be applied, so the data set is not the primary's; a full copy is awaited")

// failedCommand is a command of the primary's stream that ended in an error here.
type failedCommand struct {
	name    string // of the command alone: arguments are users' data
	refused bool   // the command did not run, because this server does not know it, or not in this form
	script  bool   // EVAL, FCALL and the like, which primaries before Redis 7 send unchanged
	wrote   bool   // the request had changed data when it failed
	changes bool   // it can change data, or select the database for the next commands
	reason  string // the error that a client would have got, without arguments
	onShard bool   // this server has only database 0, whatever the directive databases says
}

// meaning is what a failed command says about the data.
type meaning uint8

const (
	// failedHarmlessly: the command changes no data.
	failedHarmlessly meaning = iota + 1
	// failedAlike: the command is a script that had written before it failed. The primary
	// sent it for these writes, and it failed there in the same way.
	failedAlike
	// failedOnOwnData: clients may write to this replica, or it evicts keys on its own, so the
	// user has accepted that its data differs.
	failedOnOwnData
	// failedApart: the data no longer equals the primary's.
	failedApart
)

// meaning judges the failure. ownData says that the configuration allows the replica's
// data to differ.
func (f failedCommand) meaning(ownData bool) meaning {
	switch {
	case f.refused:
		return failedApart
	case !f.changes:
		return failedHarmlessly
	case f.script && f.wrote:
		return failedAlike
	case ownData && f.reason != string(command.ErrDBOutOfRange):
		return failedOnOwnData
	}
	return failedApart
}

// mayHaveOwnData reports whether the configuration lets this server's data differ from a primary's.
func (s *Server) mayHaveOwnData() bool {
	c := s.config
	return !c.Managed && (!c.ReplicaReadOnly || c.Maxmemory > 0 && !c.ReplicaIgnoreMaxmemory)
}

// streamFailed records that a command of the primary, or of the log on disk, has failed. It is called
// in the middle of that command, which may be part of a transaction; what the failure means is decided
// afterwards. spec is nil when the command is unknown.
func (s *Server) streamFailed(c *conn, spec *command.Spec, name, reply []byte, refused bool) {
	var from *streamClient
	switch p, r := s.repl.primary, s.replay; {
	case r != nil && r.c == c:
		from = &r.streamClient
	case p != nil && p.c == c:
		from = &p.streamClient
	default:
		return // a script has called the command, and handles the failure
	}
	if from.failed != nil {
		return // an earlier command of the request has failed already
	}
	f := &failedCommand{refused: refused, wrote: s.env.Stats.Dirty != from.dirtyBefore, onShard: len(s.config.Slots) > 0}
	from.failed = f
	if spec == nil {
		f.name, f.reason = fmt.Sprintf("%.64q", name), "unknown command"
		if _, known := s.commands.Find(name); known {
			f.reason = "unknown subcommand"
		}
		return
	}
	f.name = strings.ToUpper(strings.ReplaceAll(spec.FullName(), "|", " "))
	f.reason = fmt.Sprintf("%.200s", strings.TrimSpace(strings.TrimPrefix(string(reply), "-")))
	f.script = spec.Categories&command.CatScripting != 0 && spec.Parent() == nil
	f.changes = f.script || spec.Flags&(command.Write|command.MayReplicate) != 0 || spec.Name == "select" ||
		spec.Categories&command.CatTransaction != 0
}

// remedy returns what would help against the failure, if that is known.
func (f *failedCommand) remedy() string {
	switch {
	case f.refused:
		return "; the primary is of a newer version, has a module, or has renamed the command: " +
			"this server needs a version that knows the command, or the same rename-command"
	case f.reason == string(command.ErrDBOutOfRange) && f.onShard:
		return "; a shard has only database 0: move the primary's keys there"
	case f.reason == string(command.ErrDBOutOfRange):
		return "; set the directive databases to the primary's value and start this server again"
	}
	return ""
}

// judge logs what the failure of a command at an offset means for the data. It returns an
// error if the stream cannot go on.
func (p *primaryStream) judge(f *failedCommand, offset int64) error {
	s := p.s
	s.stats.UnexpectedErrors++
	what := fmt.Sprintf("%s of the primary's stream failed at offset %d, in database %d: %s", f.name, offset, p.c.db, f.reason)
	if s.config.ReplicaReadOnly && s.config.PropagationErrorBehavior != "ignore" {
		s.log.Warningf("The server ends, as propagation-error-behavior asks for: %s%s", what, f.remedy())
		s.exit = fmt.Errorf("apply the primary's stream: %s%s", what, f.remedy())
		s.stopped = true
		s.reactor.Again()
		return f.diverged(what, offset)
	}
	switch f.meaning(s.mayHaveOwnData()) {
	case failedHarmlessly:
		s.log.Noticef("%s; it changes no data", what)
	case failedAlike:
		s.log.Noticef("%s; the script had written before, so the primary has sent it although it failed there, too", what)
	case failedOnOwnData:
		s.log.Warningf("%s; the configuration lets this replica's data differ from its primary's, so it continues", what)
	default:
		return f.diverged(what, offset)
	}
	return nil
}

// diverged returns an error that ends the link, because only a full copy can repair the data.
func (f *failedCommand) diverged(what string, offset int64) error {
	return &link.Diverged{
		What: instance.Divergence{Command: f.name, Reason: f.reason + f.remedy(), Offset: offset},
		Text: what + f.remedy(),
	}
}

// saveRefusal returns why the data set must not replace the snapshot on disk; nil when it
// may.
func (s *Server) saveRefusal() error {
	switch {
	case s.repl.Incomplete():
		return persist.ErrIncomplete
	case s.repl.Divergence() != nil && s.config.Managed:
		return errDiverged
	}
	return nil
}
