package servertest

import (
	"os/exec"
	"slices"
)

// Host is where in the network a process runs.
type Host struct {
	IP    string
	Enter []string // a command that executes its arguments in the host's network namespace; nil: that is the test's
}

// Loopback is the host of the test itself.
func Loopback() Host { return Host{IP: "127.0.0.1"} }

// Command prepares a process on the host.
func (h Host) Command(path string, args ...string) *exec.Cmd {
	line := slices.Concat(h.Enter, []string{path}, args)
	return exec.Command(line[0], line[1:]...)
}
