package lifecycle_test

import (
	"fmt"
	"io/fs"
	"os"
	"os/exec"
	"path/filepath"
	"strings"
	"testing"

	"github.com/lockstep-db/lockstep/server/servertest"
	"github.com/lockstep-db/lockstep/test/rig"
)

func TestOtherUsersOfTheMachineGetNeitherFilesNorPasswords(t *testing.T) {
	program := rig.Program(t, "lockstep-server")
	for umask, forbidden := range map[string]fs.FileMode{"077": 0o077, "000": 0o027} {
		t.Run(umask, func(t *testing.T) {
			dir := t.TempDir()
			server := rig.StartOnFreePort(t, func(port int) *exec.Cmd {
				directives := []string{"--appendonly", "yes", "--requirepass", "first-secret", "--primaryauth second-secret",
					"--user", "u", "on", ">third-secret", "--MasterAuth", "--fourth-secret", "--hz", "11"}
				shell := []string{"-c", "umask " + umask + `; exec "$0" "$@"`, program}
				return exec.Command("sh", append(shell, rig.Arguments(port, dir, directives)...)...)
			})
			c := servertest.Dial(t, server.Addr())
			c.Must("OK", "AUTH", "u", "third-secret")
			c.Must("OK", "AUTH", "first-secret")
			c.Must("OK", "SET", "k", "v")
			c.Must("OK", "SAVE")

			shown, err := os.ReadFile(fmt.Sprintf("/proc/%s/cmdline", c.Info("server")["process_id"]))
			if err != nil || strings.Contains(string(shown), "-secret") || !strings.HasSuffix(string(shown), "--hz\x0011\x00") {
				t.Errorf("ps shows %q (%v)", shown, err)
			}
			files, _ := filepath.Glob(filepath.Join(dir, "appendonlydir", "*"))
			for _, path := range append(files, filepath.Join(dir, "appendonlydir"), filepath.Join(dir, "dump.rdb")) {
				info, err := os.Stat(path)
				if err != nil {
					t.Fatal(err)
				}
				if info.Mode()&forbidden != 0 && !strings.HasSuffix(path, ".lock") { // a lock has only a process ID
					t.Errorf("%s has mode %v", path, info.Mode())
				}
			}
		})
	}
}
