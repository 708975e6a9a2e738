package rig

import (
	"testing"

	"github.com/lockstep-db/lockstep/server/servertest"
	"github.com/lockstep-db/lockstep/server/servertest/peers"
)

// StartPeer runs a server that hack/get-peer has unpacked, and skips the test without it.
func StartPeer(t *testing.T, name string, directives ...string) *servertest.Instance {
	t.Helper()
	path, err := peers.Server(name)
	if err != nil {
		t.Skip(err)
	}
	return servertest.StartBinary(t, path, directives...)
}

// WithPeers runs a test on this server, and on real ones by the names that hack/get-peer has for them.
func WithPeers(t *testing.T, peers []string, test func(*testing.T, *servertest.Instance)) {
	t.Run("here", func(t *testing.T) { test(t, servertest.Start(t)) })
	for _, peer := range peers {
		t.Run(peer, func(t *testing.T) { test(t, StartPeer(t, peer)) })
	}
}
