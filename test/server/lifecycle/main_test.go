// Package lifecycle_test tests starting, signals and shutting down, through the socket.
package lifecycle_test

import (
	"testing"

	"github.com/lockstep-db/lockstep/server/servertest"
)

func TestMain(m *testing.M) { servertest.Main(m) }
