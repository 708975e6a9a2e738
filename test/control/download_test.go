package control

import (
	"bytes"
	"os"
	"os/exec"
	"path/filepath"
	"testing"

	"github.com/lockstep-db/lockstep/api/v1alpha1"
	"github.com/lockstep-db/lockstep/test/rig"
)

func TestADownloadFromAReplicaHasTheLastWrite(t *testing.T) {
	t.Parallel()
	program := rig.Program(t, "kubectl-lockstep")
	c := newCluster(t, v1alpha1.LockstepClusterSpec{})
	primary := c.ready().Status.Primary
	kubeconfig, path := c.forwardingKubeconfig(), filepath.Join(t.TempDir(), "dump.rdb")
	c.write("price", "the-last-write")
	out, err := exec.CommandContext(t.Context(), program, "backup", "demo", "--to-file", path, "--field-ttls", "valkey",
		"--kubeconfig", kubeconfig, "--timeout", patience.String()).CombinedOutput()
	if err != nil || bytes.Contains(out, []byte("from "+primary)) {
		t.Fatalf("want a download from a replica (%v):\n%s", err, out)
	}
	if file, err := os.ReadFile(path); err != nil || !bytes.Contains(file, []byte("the-last-write")) {
		t.Errorf("the file lacks the write (%v)", err)
	}
}
