// Package configcheck lends the operator the server's own parser of configuration files. The two programs come in
// one image, and package controllers must not import the server.
package configcheck

import (
	"errors"
	"strings"

	"github.com/lockstep-db/lockstep/server/process/config"
)

// File returns why a server would refuse to start with a configuration file, in one line.
func File(text string) error {
	_, err := config.Parse(text)
	if err == nil {
		return nil
	}
	// Before the mark stands the number of a line, in a file that the user has never seen.
	if _, cause, found := strings.Cut(err.Error(), ">>> "); found {
		return errors.New(strings.ReplaceAll(cause, "\n", ": "))
	}
	return err
}
