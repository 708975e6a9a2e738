// Package persistence_test tests snapshots and the append-only file, through the socket.
package persistence_test

import (
	"testing"

	"github.com/lockstep-db/lockstep/server/servertest"
)

func TestMain(m *testing.M) { servertest.Main(m) }
