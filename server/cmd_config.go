package server

import (
	"errors"
	"fmt"
	"path/filepath"
	"slices"

	"github.com/lockstep-db/lockstep/internal/keymetrics"
	"github.com/lockstep-db/lockstep/server/client/arg"
	"github.com/lockstep-db/lockstep/server/data/command"
	"github.com/lockstep-db/lockstep/server/data/store"
	"github.com/lockstep-db/lockstep/server/process/config"
)

func (s *Server) configSpec() *command.Spec {
	flags := command.Admin | command.NoScript | command.Loading | command.Stale
	sub := func(name string, arity int, run func(*command.Call)) *command.Spec {
		return &command.Spec{Name: name, Arity: arity, Flags: flags, Run: run}
	}
	return &command.Spec{Name: "config", Arity: -2,
		Subcommands: []*command.Spec{
			sub("get", -3, s.cmdConfigGet),
			sub("set", -4, s.cmdConfigSet),
			sub("resetstat", 2, s.cmdConfigResetstat),
			sub("rewrite", 2, s.cmdConfigRewrite),
			arg.HelpSpec(
				"GET <pattern>", "    Return parameters matching the glob-like <pattern> and their values.",
				"SET <directive> <value>", "    Set the configuration <directive> to <value>.",
				"RESETSTAT", "    Reset statistics reported by the INFO command.",
				"REWRITE", "    Rewrite the configuration file."),
		}}
}

func globMatch(pattern, name string) bool {
	return command.MatchFold([]byte(pattern), []byte(name))
}

func (s *Server) cmdConfigGet(call *command.Call) {
	patterns := make([]string, 0, len(call.Args)-2)
	for _, a := range call.Args[2:] {
		patterns = append(patterns, string(a))
	}
	pairs := s.config.Get(globMatch, patterns)
	call.Out.Map(len(pairs))
	for _, p := range pairs {
		if s.shard != nil {
			if value, ok := s.shard.Directive(p.Name); ok {
				p.Value = value
			}
		}
		call.Out.BulkString(p.Name)
		call.Out.BulkString(p.Value)
	}
}

func (s *Server) cmdConfigSet(call *command.Call) {
	if len(call.Args)%2 != 0 {
		call.Fail(errSyntax)
		return
	}
	if err := s.setConfig(session(call), configPairs(call.Args)); err != nil {
		call.Fail(command.ReplyError("ERR " + err.Error()))
		return
	}
	call.Out.OK()
}

// configPairs are the arguments of CONFIG SET.
func configPairs(args [][]byte) (pairs []config.Pair) {
	for i := 2; i+1 < len(args); i += 2 {
		pairs = append(pairs, config.Pair{Name: string(args[i]), Value: string(args[i+1])})
	}
	return pairs
}

// configAfter returns the configuration after a CONFIG SET, and the directives that this changes. A relative
// dir starts from the old one. The process does not change its working directory, so that other relative
// paths keep their meaning.
func configAfter(now *config.Config, pairs []config.Pair, local bool) (next *config.Config, changed []string, err error) {
	if next, changed, err = now.Set(pairs, local); err == nil && !filepath.IsAbs(next.Dir) {
		next.Dir = filepath.Join(now.Dir, next.Dir)
	}
	return next, changed, err
}

// setConfig makes all of the values effective that c has sent, or none of them.
func (s *Server) setConfig(c *conn, pairs []config.Pair) error {
	next, changed, err := configAfter(s.config, pairs, c.isLocal())
	if err != nil {
		return err
	}
	useFiles, err := s.changeFiles(c, next, changed)
	if err != nil {
		return err
	}
	// The password goes last, because nothing can undo it: the default user may have had others, by ACL SETUSER.
	if i := slices.Index(changed, "requirepass"); i >= 0 {
		changed = append(slices.Delete(changed, i, i+1), "requirepass")
	}
	if err := s.switchConfig(next, changed); err != nil {
		return err
	}
	useFiles()
	if u := s.repl.Uplink(); u != nil && len(changed) > 0 {
		u.Hurry()
	}
	return nil
}

// switchConfig applies the changed directives of the next configuration, or goes back to the present one.
func (s *Server) switchConfig(next *config.Config, changed []string) error {
	old := s.config
	s.config = next
	for i, name := range changed {
		if err := s.apply(name, old); err != nil {
			s.config = old
			for _, undo := range slices.Backward(changed[:i]) {
				if undoErr := s.apply(undo, next); undoErr != nil {
					s.log.Warningf("Restoring %s after a failed CONFIG SET: %v", undo, undoErr)
				}
			}
			return &config.SetError{Name: name, Err: err}
		}
	}
	return nil
}

// apply makes a changed directive effective where reading s.config is not
// enough. old is the configuration before. changeFiles does that for those that lead to files.
func (s *Server) apply(name string, old *config.Config) error {
	cfg := s.config
	switch name {
	case "bind":
		return s.rebind(old, listenTCP, listenTLS)
	case "port":
		return s.rebind(old, listenTCP)
	case "tls-port":
		return s.rebind(old, listenTLS)
	case "hash-max-listpack-entries", "hash-max-listpack-value", "list-max-listpack-size", "list-compress-depth",
		"set-max-intset-entries", "set-max-listpack-entries", "set-max-listpack-value",
		"zset-max-listpack-entries", "zset-max-listpack-value",
		"stream-node-max-bytes", "stream-node-max-entries", "stream-idmp-duration", "stream-idmp-maxsize", "hll-sparse-max-bytes":
		s.applyCollectionLimits()
	case "maxmemory-clients":
		s.applyClientLimit()
	case "maxmemory", "maxmemory-policy", "lfu-log-factor", "lfu-decay-time", "maxmemory-samples", "maxmemory-eviction-tenacity":
		s.eviction.Configure()
		s.applyClientLimit() // it may be a share of maxmemory
		s.eviction.Soon()    // because no command may arrive for a long time
	case "lazyfree-lazy-expire", "lazyfree-lazy-server-del":
		s.applyRemovals()
	case "replica-read-only":
		s.applyReplicaReadOnly()
	case "notify-keyspace-events":
		s.applyNotify()
	case "appendonly", "appendfsync":
		s.aof.Reconfigured()
	case "rdbcompression":
		s.env.Dumps.Compress = cfg.RDBCompression
	case "loglevel":
		s.log.SetLevel(cfg.LogLevel)
	case "tcp-keepalive":
		s.tuneListeners()
	case "maxclients":
		return s.growClients(old.MaxClients)
	case "proto-max-bulk-len":
		s.applyLimits()
		s.env.MaxBulk = cfg.ProtoMaxBulkLen
		for _, c := range s.conns {
			c.parser.Limits = s.limits
		}
	case "requirepass":
		if s.managed.users.known {
			return errUsersTold
		}
		// Connections that are authenticated stay so, as in Redis.
		if err := s.users.SetDefaultPassword(cfg.Requirepass); err != nil {
			return err
		}
		s.usersChanged()
	case "acl-pubsub-default":
		s.users.OpenChannels(cfg.ACLPubSubDefault == "allchannels")
	case "tracking-table-max-keys":
		s.observers.Tracking.Trim()
	case keymetrics.GroupsDirective, keymetrics.KeysDirective:
		s.managed.keyStats.Configure()
	case "latency-tracking":
		s.stats.Timed = cfg.LatencyTracking
	case "slowlog-log-slower-than", "slowlog-max-len", "latency-monitor-threshold", "commandlog-request-larger-than",
		"commandlog-large-request-max-len", "commandlog-reply-larger-than", "commandlog-large-reply-max-len":
		s.telemetry.Configure()
	case "client-output-buffer-limit", "lockstep-disk-backlog-size":
		s.aof.ApplyLimits()
	case "repl-backlog-size":
		s.resizeWindow(cfg.ReplBacklogSize)
	case "repl-diskless-sync", "repl-diskless-sync-delay", "repl-diskless-sync-max-replicas":
		s.reactor.After(0, s.repl.PlanSnapshot)
	}
	return nil
}

// rebind replaces the listening sockets for some kinds of clients by others at the new addresses.
// It has to close the old socket before it can bind an address that is on both lists. If it
// cannot bind the new addresses, it returns to the old ones.
func (s *Server) rebind(old *config.Config, kinds ...listenerKind) error {
	s.closeListeners(kinds...)
	err := s.listenKinds(s.config, kinds)
	if err == nil {
		return nil
	}
	s.log.Warningf("Listening on other addresses: %v", err)
	s.closeListeners(kinds...)
	if err := s.listenKinds(old, kinds); err != nil {
		s.log.Warningf("Listening on the old addresses again: %v", err)
	}
	if s.config.Port != old.Port || s.config.TLSPort != old.TLSPort {
		return errors.New("Unable to listen on this port. Check server logs.") //nolint:staticcheck // Redis' text
	}
	return errors.New("Failed to bind to specified addresses.") //nolint:staticcheck // Redis' text
}

func (s *Server) listenKinds(cfg *config.Config, kinds []listenerKind) error {
	for _, kind := range kinds {
		if kind == listenTCP && cfg.Port == 0 {
			s.port = 0
			continue
		}
		if kind == listenTLS && cfg.TLSPort == 0 {
			s.tls.port = 0
			continue
		}
		if err := s.listenPort(kind, cfg); err != nil {
			return err
		}
	}
	return nil
}

// growClients raises the limit of open files for more clients.
func (s *Server) growClients(old int) error {
	if s.process.Embedded || s.config.MaxClients <= old {
		return nil
	}
	want := s.config.MaxClients
	if s.raiseFileLimit(); s.config.MaxClients < want {
		return fmt.Errorf("The operating system is not able to handle the specified number of clients, try with %d", s.config.MaxClients) //nolint:staticcheck // Redis' text
	}
	return nil
}

func (s *Server) cmdConfigResetstat(call *command.Call) {
	s.stats.Reset()
	s.stats.ReleasedBefore = s.keyspace.MemoryStats().Released
	s.saver.ResetStats()
	s.eviction.ResetStats()
	s.managed.backpressure.ResetStats()
	s.scripts.cache.Evicted = 0
	env := &s.env.Stats
	env.Hits, env.Misses, env.Expired, env.ExpiredFields = 0, 0, 0, 0
	s.expiring.ResetStats()
	s.resetReplicationStats()
	call.Out.OK()
}

// applyRemovals sets whether replicas get a DEL or an UNLINK for removed keys.
func (s *Server) applyRemovals() {
	s.env.LazyExpire, s.env.LazyServerDel = s.config.LazyfreeLazyExpire, s.config.LazyfreeServerDel
}

// applyCollectionLimits sets up to which size the keyspace keeps collections packed.
func (s *Server) applyCollectionLimits() {
	c := s.config
	s.keyspace.Limits = store.Limits{
		HashEntries: c.HashMaxListpackEntries, HashValue: c.HashMaxListpackValue,
		ListSize: c.ListMaxListpackSize, ListCompressDepth: c.ListCompressDepth,
		SetIntsetEntries: c.SetMaxIntsetEntries, SetEntries: c.SetMaxListpackEntries, SetValue: c.SetMaxListpackValue,
		SortedSetEntries: c.ZSetMaxListpackEntries, SortedSetValue: c.ZSetMaxListpackValue,
		StreamNodeBytes: c.StreamNodeMaxBytes, StreamNodeEntries: c.StreamNodeMaxEntries,
		ProducedSeconds: c.StreamIdmpDuration, ProducedEntries: c.StreamIdmpMaxSize,
		HLLSparseBytes: c.HLLSparseMaxBytes,
	}
}
