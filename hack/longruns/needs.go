package main

import (
	"context"
	"os"
	"os/exec"
	"runtime"
	"strings"
	"time"
)

// A need is something that a run cannot get by itself.
type need struct {
	name  string
	isMet func() bool
}

var (
	root       = need{"root", func() bool { return os.Geteuid() == 0 }}
	amd64      = need{"amd64", func() bool { return runtime.GOARCH == "amd64" }}
	docker     = need{"a Docker engine", dockerAnswers}
	kind       = need{"kind and kubectl", func() bool { return onPath("kind") && onPath("kubectl") }}
	micromamba = need{"micromamba", func() bool { return onPath("micromamba") }}
	npm        = need{"npm", func() bool { return onPath("npm") }}
)

func onPath(program string) bool {
	_, err := exec.LookPath(program)
	return err == nil
}

// dockerAnswers asks the engine, because the client is often installed without one.
func dockerAnswers() bool {
	ctx, cancel := context.WithTimeout(context.Background(), time.Minute)
	defer cancel()
	return exec.CommandContext(ctx, "docker", "info").Run() == nil
}

// obstacle says why the run cannot be made on this machine. It is empty if the run can be made.
func (r run) obstacle() string {
	var missing []string
	for _, n := range r.needs {
		if !n.isMet() {
			missing = append(missing, n.name)
		}
	}
	if len(missing) == 0 {
		return ""
	}
	return "needs " + strings.Join(missing, ", ")
}
