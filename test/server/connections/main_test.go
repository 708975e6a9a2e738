// Package connections_test tests the protocol, TLS, limits and large values, through the socket.
package connections_test

import (
	"testing"

	"github.com/lockstep-db/lockstep/server/servertest"
)

func TestMain(m *testing.M) { servertest.Main(m) }
