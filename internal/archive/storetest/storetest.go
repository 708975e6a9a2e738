// Package storetest installs and starts object stores for tests. Each has static
// credentials and one empty bucket, sends no telemetry, and ends with its test.
package storetest

import (
	"bytes"
	"errors"
	"net/url"
	"os"
	"os/exec"
	"path/filepath"
	"strings"
	"testing"
	"time"

	"github.com/lockstep-db/lockstep/server/servertest"
	"github.com/lockstep-db/lockstep/server/servertest/child"
)

// Bucket is the name of the bucket in each store.
const Bucket = "backups"

// Store is a running object store.
type Store struct {
	Scheme   string
	Endpoint string            // http://host:port
	Env      map[string]string // the credentials, and settings that keep an SDK from looking for others
}

// URL is the location of a prefix in the bucket.
func (s Store) URL(prefix string) string {
	return s.Scheme + "://" + Bucket + "/" + prefix + "?endpoint=" + url.QueryEscape(s.Endpoint)
}

// Setenv puts Env into the environment until the test ends.
func (s Store) Setenv(t testing.TB) {
	t.Helper()
	for name, value := range s.Env {
		t.Setenv(name, value)
	}
}

// Install returns the program that hack/get-store fetches under a name. It skips
// the test if the tool for that is missing.
func Install(t testing.TB, name string) string {
	t.Helper()
	if testing.Short() {
		t.Skip("fetches an object store: run make test-s3")
	}
	module, err := exec.CommandContext(t.Context(), "go", "env", "GOMOD").Output()
	if err != nil {
		t.Fatalf("find the module: %v", err)
	}
	var stderr bytes.Buffer
	get := exec.CommandContext(t.Context(), filepath.Join(filepath.Dir(string(module)), "hack", "get-store"), name)
	get.Stderr = &stderr
	program, err := get.Output()
	if exit, ok := errors.AsType[*exec.ExitError](err); ok && exit.ExitCode() == 3 {
		t.Skip(stderr.String())
	}
	if err != nil {
		t.Fatalf("install %s: %v\n%s", name, err, &stderr)
	}
	return strings.TrimSpace(string(program))
}

// Start runs a store's program, and polls ready until it succeeds.
func (s Store) Start(t testing.TB, ready func() error, program string, args ...string) {
	t.Helper()
	var output servertest.Output
	cmd := exec.CommandContext(t.Context(), program, args...)
	cmd.Dir, cmd.Stdout, cmd.Stderr, cmd.Env = t.TempDir(), &output, &output, os.Environ()
	for name, value := range s.Env {
		cmd.Env = append(cmd.Env, name+"="+value)
	}
	if err := child.Start(cmd); err != nil {
		t.Fatalf("start %s: %v", program, err)
	}
	t.Cleanup(func() { _ = cmd.Wait() }) // the test's context has killed it
	deadline := time.Now().Add(2 * time.Minute)
	for err := ready(); err != nil; err = ready() {
		if time.Now().After(deadline) {
			t.Fatalf("%s is not ready: %v\n%s", program, err, output.String())
		}
		time.Sleep(200 * time.Millisecond)
	}
}
