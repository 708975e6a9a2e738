package apiserver

import (
	"os"
	"os/exec"
	"path/filepath"
	"strings"
	"testing"
)

// launcherOfOrphan is set in the environment of the process that plays a test which dies. Its value
// is the path of what it starts before that.
const launcherOfOrphan = "LOCKSTEP_TEST_LAUNCHER"

func TestProgramsEndWithATestThatDies(t *testing.T) {
	if launcher := os.Getenv(launcherOfOrphan); launcher != "" {
		program := exec.Command(launcher)
		program.Stdout = os.Stdout
		if err := program.Start(); err != nil {
			t.Fatal(err)
		}
		_ = program.Wait() // this process is killed meanwhile
		return
	}
	if _, err := exec.LookPath("setpriv"); err != nil {
		t.Skip("there is no setpriv here")
	}
	folder := t.TempDir()
	program := filepath.Join(folder, "program")
	if err := os.WriteFile(program, []byte("#!/bin/sh\necho runs\nsleep 20 >/dev/null\necho 'has outlived the test'\n"), 0o700); err != nil {
		t.Fatal(err)
	}
	launcher, err := endingWithUs(program, t.TempDir())
	if err != nil {
		t.Fatal(err)
	}
	test := exec.Command(os.Args[0], "-test.run=^"+t.Name()+"$")
	test.Env = append(os.Environ(), launcherOfOrphan+"="+launcher)
	// The pipe stays open until the last process that writes to it has ended.
	said := &saying{first: make(chan struct{})}
	test.Stdout = said
	if err := test.Start(); err != nil {
		t.Fatal(err)
	}
	<-said.first
	if err := test.Process.Kill(); err != nil {
		t.Fatal(err)
	}
	_ = test.Wait() // it was killed
	if strings.Contains(said.text.String(), "outlived") {
		t.Errorf("the program said %q", said.text.String())
	}
}

// saying collects what is written, and closes first when the first text has arrived.
type saying struct {
	first chan struct{}
	text  strings.Builder
}

func (s *saying) Write(p []byte) (int, error) {
	if s.text.Len() == 0 {
		close(s.first)
	}
	return s.text.Write(p)
}
