// Package scripting_test tests scripts, functions and transactions, through the socket.
package scripting_test

import (
	"testing"

	"github.com/lockstep-db/lockstep/server/servertest"
)

func TestMain(m *testing.M) { servertest.Main(m) }
