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

func (h partsHost) WantedMemoryChanged() { h.s.statusChanged() }

// awaitValue implements command.Env.AwaitMemory. A transaction or a script cannot wait, but still asks for the growth.
func (h partsHost) awaitValue(call *command.Call, bytes int64) bool {
	if !h.s.managed.backpressure.WaitFor(bytes) || !call.MayWait {
		return false
	}
	call.Waiting = forGrowth
	return true
}

// forGrowth is Call.Waiting of a request that has begun, has had no effect, and is presented again after growth.
var forGrowth = new(command.Wait)

// overdraws reports whether c's command has to wait before it begins, although only its calls would show whether it needs
// memory: see Gate.Overdrawn. A script that has added nothing in its last run, such as the renewal of a lock, never does.
func (c *conn) overdraws(spec *command.Spec, args [][]byte) bool {
	s := c.server
	mayAddData := func(q queued) bool {
		isPlainScript := q.spec.Categories&command.CatScripting != 0 && s.flagsOf(q.spec, q.args)&command.MayReplicate != 0
		return isPlainScript && !s.scripts.cache.AddedNothing(q.args[1])
	}
	if !s.managed.backpressure.Overdrawn() {
		return false
	}
	if c.tx != nil && spec == s.execCommand {
		return slices.ContainsFunc(c.tx.queue, mayAddData)
	}
	return mayAddData(queued{spec: spec, args: args})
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
