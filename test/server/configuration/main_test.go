// Package configuration_test starts servers with the files and directives that people have.
package configuration_test

import (
	"testing"

	"github.com/lockstep-db/lockstep/server/servertest"
)

func TestMain(m *testing.M) { servertest.Main(m) }
