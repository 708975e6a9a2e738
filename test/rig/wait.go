package rig

import (
	"errors"
	"testing"
	"time"
)

// Deadline bounds every wait. It is long, because tests share small machines; nothing waits for it unless it fails.
const Deadline = 20 * time.Second

const pollInterval = 5 * time.Millisecond

// Until polls check until it returns nil; the test fails with its last error.
func Until(t testing.TB, what string, check func() error) {
	t.Helper()
	if err := poll(check); err != nil {
		t.Fatalf("waiting until %s: %v", what, err)
	}
}

// poll returns the last error of a check that has not succeeded by the Deadline.
func poll(check func() error) error {
	deadline := time.Now().Add(Deadline)
	err := errors.New("never checked")
	for time.Now().Before(deadline) {
		if err = check(); err == nil {
			return nil
		}
		time.Sleep(pollInterval)
	}
	return err
}
