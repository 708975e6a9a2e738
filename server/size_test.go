package server

import (
	"reflect"
	"testing"
)

// TestServerGainsNoFields: a feature gets a package with its own state. Lower the number when one moves out.
func TestServerGainsNoFields(t *testing.T) {
	const most = 79
	if n := reflect.TypeFor[Server]().NumField(); n > most {
		t.Errorf("Server has %d fields, and may have %d", n, most)
	}
}
