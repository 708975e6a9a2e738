package control

import (
	"os"
	"os/exec"
	"path/filepath"
	"testing"

	"github.com/lockstep-db/lockstep/test/rig"
	"github.com/lockstep-db/lockstep/test/rig/apiserver"
)

// operatorCommand prepares the operator's program, with its leader's lock in a namespace. Its environment has only KUBECONFIG.
func operatorCommand(t *testing.T, api *apiserver.Server, lockNamespace string, flags ...string) *exec.Cmd {
	t.Helper()
	kubeconfig := filepath.Join(t.TempDir(), "kubeconfig")
	if err := os.WriteFile(kubeconfig, api.Kubeconfig, 0o600); err != nil {
		t.Fatal(err)
	}
	common := []string{"--instance-image=played", "--leader-elect", "--leader-elect-namespace=" + lockNamespace, "--health-address=0"}
	cmd := exec.Command(rig.Program(t, "lockstep-operator"), append(common, flags...)...)
	cmd.Env = []string{"KUBECONFIG=" + kubeconfig}
	return cmd
}
