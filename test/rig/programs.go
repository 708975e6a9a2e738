package rig

import (
	"cmp"
	"fmt"
	"os"
	"os/exec"
	"path/filepath"
	"strings"
	"sync"
	"syscall"
	"testing"

	"github.com/lockstep-db/lockstep/server/servertest/peers"
)

// Redis is the peer that tests compare with unless they name another.
const Redis = "redis70"

// Peer returns the server's program of a version that hack/get-peer knows, or skips the test.
func Peer(t testing.TB, name string) string {
	t.Helper()
	path, err := peers.Server(name)
	if err != nil {
		t.Skip(err)
	}
	return path
}

// RedisTool returns a program that comes with Redis, such as redis-cli, or skips the test.
func RedisTool(t testing.TB, name string) string {
	t.Helper()
	path, err := exec.LookPath(filepath.Join(filepath.Dir(Peer(t, Redis)), name))
	if err != nil {
		t.Skip(err)
	}
	return path
}

// Root returns the directory of this module.
var Root = sync.OnceValues(func() (string, error) {
	file, err := exec.Command("go", "env", "GOMOD").Output()
	if err != nil {
		return "", fmt.Errorf("find the module: %w", err)
	}
	return filepath.Dir(strings.TrimSpace(string(file))), nil
})

// Program is Build for a test.
func Program(t testing.TB, name string) string {
	t.Helper()
	path, err := Build(name)
	if err != nil {
		t.Fatal(err)
	}
	return path
}

var builds sync.Map // by name: a function that builds once

// Build returns the path of one of the programs in cmd/. It stays in dist/, so that other packages and the
// next run link it only if something has changed. LOCKSTEP_TEST_PGO=auto builds with the server's profile,
// which compiles the standard library again.
func Build(name string) (string, error) {
	once, _ := builds.LoadOrStore(name, sync.OnceValues(func() (string, error) { return build(name) }))
	return once.(func() (string, error))()
}

func build(name string) (string, error) {
	root, err := Root()
	if err != nil {
		return "", err
	}
	// The tests of several packages run at once.
	source, err := os.Open(filepath.Join(root, "cmd", name))
	if err != nil {
		return "", err
	}
	defer source.Close()
	if err := syscall.Flock(int(source.Fd()), syscall.LOCK_EX); err != nil {
		return "", fmt.Errorf("lock %s: %w", source.Name(), err)
	}
	path := filepath.Join(root, "dist", "test", name)
	cmd := exec.Command("go", "build", "-pgo="+cmp.Or(os.Getenv("LOCKSTEP_TEST_PGO"), "off"), "-buildvcs=false", "-ldflags=-s -w", "-o", path, source.Name())
	if out, err := cmd.CombinedOutput(); err != nil {
		return "", fmt.Errorf("build %s: %w\n%s", name, err, out)
	}
	return path, nil
}
