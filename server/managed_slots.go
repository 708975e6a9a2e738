package server

import (
	"fmt"

	"github.com/lockstep-db/lockstep/api/instance"
	"github.com/lockstep-db/lockstep/server/data/command"
	"github.com/lockstep-db/lockstep/server/data/store"
	"github.com/lockstep-db/lockstep/server/shard/transfer"
)

const (
	errNoShard     command.ReplyError = "NOPERM Only other shards can introduce themselves as such; they log in as user " + instance.ShardUser
	errShardStream command.ReplyError = "ERR Only the instances of this shard can follow it, since its stream has records of moves. Use lockstep-copy, or redis-cli --rdb while no slots move."
)

// shardRules are those of instance.ShardUser. No rule can name transfer.Command.
var shardRules = []string{"+replconf", "+publish", "&*"}

func (s *Server) setSlotMap(r instance.SlotMapRequest) *instance.Error {
	m := &s.managed
	if err := m.node.SetMap(r); err != nil {
		return &instance.Error{Code: instance.CodeInvalidRequest, Message: err.Error()}
	}
	m.node.See(m.mover.View())
	return nil
}

func (s *Server) orderSlots(o instance.SlotOrder) *instance.Error {
	s.clock.Update() // for the lease
	if err := s.unfitForShard(); err != nil {
		return &instance.Error{Code: instance.CodeConflict, Message: err.Error()}
	}
	return s.managed.mover.Order(o)
}

// unfitForShard says what a server would lose by becoming a shard.
func (s *Server) unfitForShard() error {
	if others := s.keyspace.Len() - s.keyspace.DB(0).Len(); others > 0 {
		return fmt.Errorf("a shard has only database 0, and the others have %d keys; move or delete them", others)
	}
	for _, f := range s.repl.Replicas() {
		if s.shard == nil && f.InstanceID() == "" {
			return fmt.Errorf("%s follows this cluster, and could not follow a shard; promote or stop it", f)
		}
	}
	return nil
}

// greetShard takes c as the connection of another shard.
func (s *Server) greetShard(c *conn, call *command.Call) {
	if s.config.Managed && c.user.Name() != instance.ShardUser {
		call.Fail(errNoShard)
		return
	}
	c.flags |= flagShard
	c.set(flagSource, s.config.Managed)
	call.Out.OK()
}

// movesSlots reports whether another shard sends the one command that it may call beyond its ACL rules.
func (c *conn) movesSlots(spec *command.Spec) bool {
	return c.has(flagSource) && spec.Name == transfer.Command
}

// shardGate refuses a stranger the stream of a shard, and a snapshot that has hidden keys.
func (s *Server) shardGate(c *conn) command.ReplyError {
	if s.shard == nil || !s.config.Managed || c.user.Name() == instance.ReplicationUser || s.feedOf(c).InstanceID() != "" {
		return ""
	}
	if c.replica.SnapshotOnly() && !mayHideKeys(s.keyspace) && !s.managed.mover.Receiving() {
		return ""
	}
	return errShardStream
}

// mayHideKeys reports whether a shard could have keys that clients must not see. Keys that are not yet counted could be such.
func mayHideKeys(keys *store.Keyspace) bool {
	return !keys.Counted() || keys.DB(0).HiddenLen() > 0
}
