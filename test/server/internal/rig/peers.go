package rig

import (
	"testing"

	"github.com/lockstep-db/lockstep/server/servertest"
	"github.com/lockstep-db/lockstep/test/rig"
)

// StartPeer runs a server that hack/get-peer has unpacked, and skips the test without it.
func StartPeer(t *testing.T, name string, directives ...string) *servertest.Instance {
	t.Helper()
	return servertest.StartBinary(t, rig.Peer(t, name), directives...)
}

// WithPeers runs a test on this server, and on real ones by the names that hack/get-peer has for them.
func WithPeers(t *testing.T, peers []string, test func(*testing.T, *servertest.Instance)) {
	t.Run("here", func(t *testing.T) { test(t, servertest.Start(t)) })
	for _, peer := range peers {
		t.Run(peer, func(t *testing.T) { test(t, StartPeer(t, peer)) })
	}
}

// RedisTool returns a program of Redis 7.0, such as redis-cli, or skips the test.
var RedisTool = rig.RedisTool

// Program builds one of this module's programs.
var Program = rig.Program
