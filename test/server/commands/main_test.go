// Package commands_test tests the commands that involve more than a keyspace, through the socket.
package commands_test

import (
	"testing"

	"github.com/lockstep-db/lockstep/server/servertest"
)

func TestMain(m *testing.M) { servertest.Main(m) }
