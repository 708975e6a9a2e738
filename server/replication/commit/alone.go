package commit

// In the operator's mode Auto, a primary without replicas is alone. It stays in quorum mode with a quorum that is always met, and syncs
// each write as with appendfsync always. So an acknowledged write is on two instances, or on the primary's disk.

func (c *Core) alone() bool { return c.node.Sync().Alone }

// changeAlone applies the sync policy of a primary that has just begun or ceased to be alone. c.quorum is still that of the old terms.
func (c *Core) changeAlone() {
	if c.log.queue == nil {
		return
	}
	if c.alone() && c.Quorum() {
		// The AOF has let go of the replies that still wait for replicas. They must now wait for the sync instead.
		c.log.safe = min(c.log.safe, c.quorum.held)
	}
	c.Reconfigured()
	c.poll()
}
