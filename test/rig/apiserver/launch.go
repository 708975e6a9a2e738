package apiserver

import (
	"fmt"
	"os"
	"os/exec"
	"path/filepath"

	"k8s.io/client-go/rest"
	"sigs.k8s.io/controller-runtime/pkg/envtest"

	"github.com/lockstep-db/lockstep/server/servertest/child"
)

// Launch starts the environment's kube-apiserver and etcd. They end with this process, however it
// ends: a test that panics or runs out of time cannot stop them.
func Launch(environment *envtest.Environment) (*rest.Config, error) {
	launchers, err := os.MkdirTemp("", "lockstep-launchers-")
	if err != nil {
		return nil, fmt.Errorf("make a folder: %w", err)
	}
	defer func() { _ = os.RemoveAll(launchers) }() // the programs run by then
	plane := &environment.ControlPlane
	if plane.Etcd == nil {
		plane.Etcd = &envtest.Etcd{}
	}
	for name, path := range map[string]*string{"etcd": &plane.Etcd.Path, "kube-apiserver": &plane.GetAPIServer().Path} {
		if *path, err = endingWithUs(filepath.Join(os.Getenv(programsFolder), name), launchers); err != nil {
			return nil, err
		}
	}
	var config *rest.Config
	child.InLastingThread(func() { config, err = environment.Start() })
	return config, err
}

// endingWithUs returns the path of a launcher, made in the folder, of a program that the kernel
// kills when the process that has started it ends. Without setpriv, as on other systems than Linux,
// it is the program itself.
func endingWithUs(program, folder string) (string, error) {
	setpriv, err := exec.LookPath("setpriv")
	if err != nil {
		return program, nil
	}
	launcher := filepath.Join(folder, filepath.Base(program))
	script := fmt.Sprintf("#!/bin/sh\nexec '%s' --pdeathsig KILL '%s' \"$@\"\n", setpriv, program)
	if err := os.WriteFile(launcher, []byte(script), 0o700); err != nil { //nolint:gosec // it is to be executed
		return "", fmt.Errorf("write a launcher: %w", err)
	}
	return launcher, nil
}
