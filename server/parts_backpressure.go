package server

import (
	"slices"

	"github.com/lockstep-db/lockstep/server/command"
)

// The server as package backpressure sees it, and what a wait for growth means for clients.

func (h partsHost) ReachableMemory() int64 {
	if declared := h.s.managed.declared; declared != nil {
		return declared.ReachableMaxBytes(h.s.config)
	}
	return 0
}

func (h partsHost) AwaitGrowth() bool { return h.s.managed.backpressure.Wait() }

func (h partsHost) GrowthWaitChanged() {
	h.s.statusChanged()
	if !h.s.managed.backpressure.Waiting() {
		h.s.eviction.Soon() // no further write may come
		h.s.resumeWrites()
	}
}

// runsPlainScript reports whether c's command is a script that declares no flags, or the EXEC of a transaction with one.
func (c *conn) runsPlainScript(spec *command.Spec, args [][]byte) bool {
	isPlain := func(q queued) bool {
		return q.spec.Categories&command.CatScripting != 0 && c.server.flagsOf(q.spec, q.args)&command.MayReplicate != 0
	}
	if c.tx != nil && spec == c.server.execCommand {
		return slices.ContainsFunc(c.tx.queue, isPlain)
	}
	return isPlain(queued{spec: spec, args: args})
}

// postponesLargeArgument reports whether the rest of the argument that c is sending should stay in its socket while
// writes wait for growth. Otherwise the complete requests of many writers would add up beyond maxmemory-clients, and
// those writers would be evicted.
func (c *conn) postponesLargeArgument() bool {
	s := c.server
	if !s.managed.backpressure.Waiting() || s.clientSizes.used() <= s.clientSizes.limit/2 {
		return false
	}
	return c.blocked == nil && (c.arriving.missing() || c.parser.Need() > readChunk)
}
