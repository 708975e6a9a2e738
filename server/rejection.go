package server

import (
	"fmt"

	"github.com/lockstep-db/lockstep/server/client/admit"
	"github.com/lockstep-db/lockstep/server/client/arg"
	"github.com/lockstep-db/lockstep/server/data/command"
)

// What a client is told of a command that does not run. These texts name what package admit does not know.
const (
	errMisconf command.ReplyError = "MISCONF Redis is configured to save RDB snapshots, but it's currently unable to persist to disk. " +
		"Commands that may modify the data set are disabled, because this instance is configured to report errors during writes if RDB snapshotting fails (stop-writes-on-bgsave-error option). " +
		"Please check the Redis logs for details about the RDB error."
	errStandbyWrites command.ReplyError = "READONLY This cluster is a standby. It accepts writes once it is promoted."
	errOriginWrites  command.ReplyError = "READONLY This cluster still follows the server whose data it moves in, and writes belong there. They are accepted here after the cutover."
)

// refused counts and logs a refusal where that is due, and returns its error.
func (s *Server) refused(inv *invocation, entry admit.Entry, c *conn, spec *command.Spec, args [][]byte, why admit.Reason) command.ReplyError {
	switch why {
	case admit.Moved, admit.SlotHeld, admit.Unroutable:
		if why == admit.Moved && s.isReplica() {
			c.flags |= flagMoved
		}
		return s.shard.Refusal(inv.route, entry, c.Encrypted())
	case admit.NoPermission:
		return s.denied(s.denial(inv, entry, c, spec, args), entry, c, spec, args)
	case admit.MaxClients:
		s.stats.Rejected++
	default:
	}
	return s.explain(spec, why)
}

// explain returns the error for any reason but the ACL and slots.
func (s *Server) explain(spec *command.Spec, why admit.Reason) command.ReplyError {
	switch why {
	case admit.AtPrimary:
		t := s.repl.Uplink().Target()
		return command.ReplyError(fmt.Sprintf("REDIRECT %s:%d", t.Host, t.Port))
	case admit.RoleEnded:
		return command.ReplyError(fmt.Sprintf("READONLY This instance is not the primary any more: its role of epoch %d has ended (epoch %d). Connect again to reach the primary.",
			s.managed.machine.RoleEpoch(), s.managed.ledger.Seen()))
	case admit.WritesOutside:
		if s.managed.relay.IsStandby() {
			return errStandbyWrites
		}
		return errOriginWrites
	case admit.NoDisk:
		if err := s.aofFailure(); err != nil {
			return s.aofRefusal(err)
		}
		return errMisconf
	case admit.ScriptBusy:
		return s.scripts.run.busy()
	case admit.SubscriberMode:
		return command.ReplyError("ERR Can't execute '" + spec.FullName() +
			"': only (P|S)SUBSCRIBE / (P|S)UNSUBSCRIBE / PING / QUIT / RESET are allowed in this context")
	default:
		return admit.Text(admit.Command{}, why)
	}
}

// reject answers a request that does not run.
func (s *Server) reject(c *conn, spec *command.Spec, how admit.Action, why command.ReplyError) {
	before := len(c.out.Buf)
	if spec != nil {
		s.stats.RejectedCalls(spec.ID())
		if spec == s.execCommand && how == admit.Redirect {
			s.endTransaction(c) // errors about the role stay as they are, so that the client turns to the primary
		} else if spec == s.execCommand {
			why = execAborted(why)
			s.endTransaction(c)
		}
	}
	if c.has(flagMulti) {
		c.flags |= flagDirtyExec
	}
	if c.files != nil {
		s.forgetFiles(c) // the next command may need what is in the files then
	}
	c.out.Error(string(why))
	s.stats.CountError(c.out.Buf[before:], false)
	s.sendReply(c, before)
	c.cachingUsed(spec)
	if how == admit.Disconnect {
		s.closeAfterReply(c)
	}
}

// trimCode removes "ERR " from the front of an error. Other codes carry a meaning, and stay.
func trimCode(e command.ReplyError) string {
	if len(e) > 4 && e[:4] == "ERR " {
		return string(e[4:])
	}
	return string(e)
}

// rejectMalformed answers a request whose command does not exist, for which spec is nil, or has another
// number of arguments.
func (s *Server) rejectMalformed(c *conn, spec *command.Spec, name []byte, err error) {
	if spec == nil && looksLikeHTTP(name) {
		s.log.Warningf("Possible SECURITY ATTACK detected. It looks like somebody is sending POST or Host: commands to this server. "+
			"This is likely due to an attacker attempting to use Cross Protocol Scripting to compromise it. Connection from %s aborted.", c.peer)
		s.closeConn(c)
		return
	}
	if c.has(flagPrimary) {
		s.streamFailed(c, spec, name, []byte(asReply(err)), true)
	}
	s.reject(c, spec, admit.Refuse, asReply(err))
}

// looksLikeHTTP reports whether a web browser is talking to the server; an
// attacker's page could have chosen what follows.
func looksLikeHTTP(word []byte) bool { return foldIs(word, "post") || foldIs(word, "host:") }

func asReply(err error) command.ReplyError { return arg.Reply(err) }
