package admit

import (
	"cmp"

	"github.com/lockstep-db/lockstep/server/data/command"
)

// Refusals that the server also gives outside Decide.
const (
	ErrNotInMulti command.ReplyError = "ERR Command not allowed inside a transaction"
	ErrLoading    command.ReplyError = "LOADING Redis is loading the dataset in memory"
	ErrMaxClients command.ReplyError = "ERR max number of clients reached"
	ErrNoUsers    command.ReplyError = "LOADING The operator has not told this instance yet who may log in"

	ErrUnconfirmed command.ReplyError = "NOREPLICAS Too few replicas have the data that this command reads, so a failover could still " +
		"undo it. Try again when the replicas are back."
)

const anyAge = " For answers of any age, set replica-serve-stale-data to 'yes'."

// texts are the errors for the reasons. Where Redis has the same reason, the text is that of Redis. Errors about a
// write to the wrong instance begin with READONLY, which makes clients drop the connection and look for the primary
// again.
var texts = map[Reason]command.ReplyError{
	DebugDisabled: "ERR DEBUG command not allowed. If the enable-debug-command option is set to \"local\", you can run it from a local connection, otherwise you need to set this option in the configuration file, and then restart the server.",
	NotInMulti:    ErrNotInMulti,
	MaxClients:    ErrMaxClients,
	NoUsers:       ErrNoUsers,
	NoAuth:        command.ErrNoAuth,
	NoMemory:      command.ErrOutOfMemory,
	NoRole:        "READONLY This instance has not been given a role since it started. The operator decides which instance is the primary; connect again to reach it.",
	NotPrimary:    command.ErrReadOnly,
	NoLease:       "READONLY This primary has heard neither from a majority of its cluster nor from the operator, so another one may have taken over. Connect again to reach the primary.",
	ReadOnly:      command.ErrReadOnly,
	NoQuorum: "NOREPLICAS Too few replicas acknowledge writes, so this attempt was not executed. " +
		"An earlier attempt that got no reply may have been.",
	NoReplicas:   "NOREPLICAS Not enough good replicas to write.",
	LinkDown:     "MASTERDOWN Link with MASTER is down and replica-serve-stale-data is set to 'no'.",
	StillLoading: ErrLoading,
	NoRoleToRead: "MASTERDOWN This instance has not been given a role since it started, so its data may be old.",
	NoCopy:       "MASTERDOWN This instance has not received the current data yet. Try again when it has caught up." + anyAge,
	TooOld:       "MASTERDOWN This instance is too far behind, or cannot show that it is not. Connect again to reach another." + anyAge,
	MayBeStale:   "MASTERDOWN Another instance may be the primary by now, and have newer data. Connect again to reach the primary.",
	Differs:      "MASTERDOWN This replica's data differs from its primary's, and awaits a repair. Connect again to reach another.",
	// A client in MONITOR counts as a replica, as in Redis: the client could not tell replies from the commands that it
	// is shown.
	MonitorMode: "ERR Replica can't interact with the keyspace",
}

// flaggedScriptTexts take precedence over texts at the start of a script that declares flags.
var flaggedScriptTexts = map[Reason]command.ReplyError{
	NoMemory:          "OOM allow-oom flag is not set on the script, can not run it when used memory > 'maxmemory'",
	LinkDown:          "MASTERDOWN Link with MASTER is down, replica-serve-stale-data is set to 'no' and 'allow-stale' flag is not set on the script.",
	ScriptMayNotWrite: "ERR Can not execute a script with write flag using *_ro command.",
}

// luaErrors are the messages that LuaError returns.
var luaErrors = map[Reason]string{
	NotInScript:       "This Redis command is not allowed from script",
	LinkDown:          "Can not execute the command on a stale replica",
	ScriptMayNotWrite: "Write commands are not allowed from read-only scripts.",
}

// Text returns the error with which to refuse c for the reason why. The result is empty if the error has to name
// something that only the caller knows, such as an address, an epoch or a user.
func Text(c Command, why Reason) command.ReplyError {
	if c.Entry == ScriptStart && c.Class&PlainScript == 0 {
		return cmp.Or(flaggedScriptTexts[why], texts[why])
	}
	return texts[why]
}

// LuaError returns the message of the Lua error, without an error code, that a script gets when its call is refused for
// the reason why. The result is empty if the script gets the command's normal error reply instead.
func LuaError(why Reason) string { return luaErrors[why] }
