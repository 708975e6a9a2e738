package command

import (
	"slices"
	"testing"
)

// OnServers compares a server of ours that runs at an address with the real one.
// start returns how to stop it, too.
func OnServers(t *testing.T, d Differential, start func(*testing.T) (addr string, stop func())) {
	d.Whole = true
	d.Start = func(t *testing.T) (side, side) {
		redis := startRedis(t)
		addr, stop := start(t)
		return onServer(t, addr, stop), redis
	}
	RunDifferential(t, d)
}

// RandomCommands returns a source of commands on a few keys, from all groups.
func RandomCommands(seed uint64) func() [][]byte {
	g := newGenerator(seed)
	g.groups = slices.Concat(commandGroups, redis86Groups, redis88Groups, valkey91Groups)
	g.payloads = [][]byte{[]byte("\x00\xc0\x0c\x0a\x00<*\xf8Q\\\x04\xbc\xd5")}
	return g.command
}
