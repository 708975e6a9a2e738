package server

import "github.com/lockstep-db/lockstep/server/command"

// Refusals, as Redis spells them.
const (
	errLoading    command.ReplyError = "LOADING Redis is loading the dataset in memory"
	errMasterDown command.ReplyError = "MASTERDOWN Link with MASTER is down and replica-serve-stale-data is set to 'no'."
	errNoReplicas command.ReplyError = "NOREPLICAS Not enough good replicas to write."
	errNotInMulti command.ReplyError = "ERR Command not allowed inside a transaction"
	errMisconf    command.ReplyError = "MISCONF Redis is configured to save RDB snapshots, but it's currently unable to persist to disk. " +
		"Commands that may modify the data set are disabled, because this instance is configured to report errors during writes if RDB snapshotting fails (stop-writes-on-bgsave-error option). " +
		"Please check the Redis logs for details about the RDB error."
	// A monitor counts as a replica: it could not tell replies from the commands that
	// it is shown.
	errReplicaSpeaks command.ReplyError = "ERR Replica can't interact with the keyspace"
	errDebugOff      command.ReplyError = "ERR DEBUG command not allowed. If the enable-debug-command option is set to \"local\", you can run it from a local connection, otherwise you need to set this option in the configuration file, and then restart the server."
)

// gate returns why a command may not run now; "" when it may. The order is that of
// Redis, because clients see which reason comes first.
func (s *Server) gate(c *conn, spec *command.Spec, args [][]byte) command.ReplyError {
	if spec == s.debugCommand && !s.debugAllowed(c) {
		return errDebugOff
	}
	if c.flags&(flagPrimary|flagMulti) == flagMulti && spec.Flags&command.NoMulti != 0 {
		return errNotInMulti
	}
	if c.flags&(flagPrimary|flagAuthenticated|flagRestricted|flagStranger) != flagAuthenticated {
		if refusal := s.admission(c, spec, args); refusal != "" {
			return refusal
		}
	}
	if c.has(flagPrimary) {
		return ""
	}
	if c.has(flagRedirect) && s.redirects(c, spec, args) == redirectNow {
		return s.redirectReply()
	}
	flags := s.gateFlags(spec, args)
	if c.tx != nil && spec == s.execCommand {
		flags = flags&^c.tx.lacks | c.tx.flags
	}
	// Evict nothing while a script runs: it may be working on those keys.
	s.executing.outOfMemory = s.config.Maxmemory > 0 && s.scripts.run == nil && s.outOfMemory()
	if s.executing.outOfMemory && flags&command.DenyOOM != 0 {
		return command.ErrOutOfMemory
	}
	if flags&command.Write != 0 {
		if refusal := s.writeGate(false); refusal != "" && (!s.makesRoom(c, spec, flags) || !s.onlyDiskRefuses()) {
			return refusal
		}
	} else if flags&(command.PubSub|command.MayReplicate) == command.PubSub|command.MayReplicate {
		if refusal := s.publishGate(); refusal != "" {
			return refusal
		}
	} else if spec == s.pingCommand && !s.config.Managed {
		// Sentinel promotes a replica when the disk keeps the primary from taking writes.
		if refusal := s.diskGate(); refusal != "" {
			return refusal
		}
	}
	if c.listens() && !c.out.RESP3() && !inSubscriberMode(spec) {
		return errSubscriberMode(spec)
	}
	if s.repl.Stale() && flags&command.Stale == 0 && !s.config.ReplicaServeStaleData {
		return errMasterDown
	}
	if s.loading && flags&command.Loading == 0 {
		return errLoading
	}
	if s.scripts.run != nil {
		if refusal := s.busyRefusal(spec); refusal != "" {
			return refusal
		}
	}
	if flags&command.ReadOnly != 0 {
		if refusal := s.managedReadRefusal(); refusal != "" {
			return refusal
		}
	}
	if c.has(flagMonitor) && flags&(command.Write|command.ReadOnly|command.MayReplicate) != 0 {
		return errReplicaSpeaks
	}
	return ""
}

// gateFlags are the flags of a command that the gates look at.
func (s *Server) gateFlags(spec *command.Spec, args [][]byte) command.Flags {
	if spec.Categories&command.CatScripting != 0 && spec.Parent() == nil {
		return s.scriptFlags(spec, args)
	}
	return spec.Flags
}

// writeGate returns why the server accepts no writes from clients. If both the role and the disk
// forbid them, a script gets the role as the reason, and any other request the disk, as in Redis.
func (s *Server) writeGate(script bool) command.ReplyError {
	if s.config.Managed {
		if refusal := s.managedRefusal(); refusal != "" {
			return refusal
		}
	}
	replica := !s.config.Managed && s.isReplica()
	readOnly := replica && s.config.ReplicaReadOnly
	switch {
	case !(script && readOnly) && s.diskGate() != "":
		return s.diskGate()
	case readOnly:
		return command.ErrReadOnly
	case replica:
		return ""
	}
	return s.replicasGate()
}

// onlyDiskRefuses reports whether writeGate has no other reason than the disk.
func (s *Server) onlyDiskRefuses() bool {
	return !s.isReplica() && (!s.config.Managed || s.managedRefusal() == "") && s.replicasGate() == ""
}

// publishGate returns why a message must not be published: a server of a cluster that
// must not lead adds nothing to the stream. On an ordinary replica, as in Redis,
// its own subscribers hear the message.
func (s *Server) publishGate() command.ReplyError {
	if !s.config.Managed || s.isReplica() {
		return ""
	}
	if refusal := s.managedRefusal(); refusal != command.ErrReadOnly {
		return refusal
	}
	return ""
}
