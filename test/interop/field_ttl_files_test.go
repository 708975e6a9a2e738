package interop

import (
	"fmt"
	"os"
	"os/exec"
	"path/filepath"
	"strconv"
	"strings"
	"testing"

	"github.com/lockstep-db/lockstep/server/servertest"
	"github.com/lockstep-db/lockstep/test/rig"
)

func TestAFileKeepsItsFieldTTLsOrIsRefused(t *testing.T) {
	const at, refused = "4102444800000", ""
	for format, readers := range map[string]map[string]string{
		"":       {"redis86": at, "valkey91": refused, rig.Redis: refused},
		"valkey": {"valkey91": at, "redis86": refused},
		"none":   {"redis86": "-1"},
	} {
		t.Run("format "+format, func(t *testing.T) {
			t.Parallel()
			ours := servertest.Start(t, "--repl-diskless-sync-delay", "0")
			c := ours.Client(t)
			if format != "" {
				c.Must("OK", "CONFIG", "SET", "lockstep-field-ttl-format", format)
			}
			c.Must("2", "HSET", "h", "expiring", "1", "lasting", "2")
			c.Must("[1]", "HPEXPIREAT", "h", at, "FIELDS", "1", "expiring")
			c.Must("OK", "SAVE")
			export := filepath.Join(t.TempDir(), "export.rdb")
			download := exec.Command(rig.RedisTool(t, "redis-cli"), "-h", "127.0.0.1", "-p", strconv.Itoa(ours.Port), "--rdb", export)
			if out, err := download.CombinedOutput(); err != nil {
				t.Fatalf("%v: %s", err, out)
			}
			for _, file := range []string{export, filepath.Join(ours.Dir, "dump.rdb")} {
				for peer, want := range readers {
					if got := fieldTTLIn(t, rig.Peer(t, peer), file); got != want {
						t.Errorf("%s finds the time %q in %s, want %q", peer, got, filepath.Base(file), want)
					}
				}
			}
		})
	}
}

// fieldTTLIn returns when a server that loads the file has the field expire; nothing if it refuses the file.
func fieldTTLIn(t *testing.T, program, file string) string {
	dir, port := t.TempDir(), rig.FreePort(t)
	if err := os.Link(file, filepath.Join(dir, "dump.rdb")); err != nil {
		t.Fatal(err)
	}
	process, err := rig.Launch(exec.Command(program, rig.Arguments(port, dir, nil)...), rig.ServerReady)
	if err != nil {
		return ""
	}
	defer process.Kill()
	reply := servertest.Dial(t, rig.Server{Port: port}.Addr()).Do("HPEXPIRETIME", "h", "FIELDS", "1", "expiring")
	return strings.Trim(fmt.Sprint(reply), "[]")
}
