package server

import (
	"slices"

	"github.com/lockstep-db/lockstep/server/client/admit"
	"github.com/lockstep-db/lockstep/server/client/backpressure"
	"github.com/lockstep-db/lockstep/server/data/command"
	"github.com/lockstep-db/lockstep/server/data/scripts"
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
		h.s.beginSweep()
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

// forGrowth is Call.Waiting of a request that has begun, has had no effect, and is presented again after growth. A script that
// is abandoned for lagging replies (admit.RepliesLag) waits in the same way.
var forGrowth = new(command.Wait)

// overdraws reports whether c's command has to wait before it begins, although only its calls would show whether it needs
// memory. A script that was abandoned has shown that already. A script in a transaction cannot be abandoned.
func (c *conn) overdraws(spec *command.Spec) bool {
	s := c.server
	if c.tx == nil || spec != s.execCommand {
		isInLineForMemory := c.hasPlaceInLine() && c.inLine.reason == admit.Growth
		return isInLineForMemory && spec.Categories&command.CatScripting != 0
	}
	mayAddData := func(q queued) bool {
		isPlainScript := q.spec.Categories&command.CatScripting != 0 && s.flagsOf(q.spec, q.args)&command.MayReplicate != 0
		return isPlainScript && s.expectsOverdraft(s.scripts.cache.Known(q.args[1]), backpressure.AnyEffect)
	}
	return s.managed.backpressure.Overdrawn() && slices.ContainsFunc(c.tx.queue, mayAddData)
}

// callOverdraws reports whether the running script has to be abandoned before a call that needs no memory itself, because
// the script would add data afterwards, when it can no longer wait.
func (s *Server) callOverdraws(spec *command.Spec) bool {
	run := s.scripts.run
	isFirstEffect := run.script.Plain && run.script.Restartable && hasEffect(spec, s.classes[spec.ID()])
	return isFirstEffect && s.managed.backpressure.Overdrawn() && s.expectsOverdraft(run.cached, spec.ID())
}

// expectsOverdraft reports whether a script with that first effect is likely to add data. script is nil if it is not cached.
func (s *Server) expectsOverdraft(script *scripts.Cached, firstEffect int) bool {
	gate := s.managed.backpressure
	if script == nil {
		return gate.TooManyOverdrafts()
	}
	addsData := func(name string) bool {
		spec, found := s.commands.Find([]byte(name))
		return found && spec.Flags&command.DenyOOM != 0
	}
	return gate.HasOverdrawn(script.SHA, firstEffect) || (gate.TooManyOverdrafts() && script.MayCall(addsData))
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
