package lifecycle_test

import (
	"errors"
	"os"
	"os/exec"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
	"testing"

	"github.com/lockstep-db/lockstep/server/servertest"
	"github.com/lockstep-db/lockstep/test/rig"
)

func TestTheLogSaysWhoDidWhatAndHasNoSecret(t *testing.T) {
	program, dir := rig.Program(t, "lockstep-server"), t.TempDir()
	file := filepath.Join(dir, "server.log")
	server := rig.StartOnFreePort(t, func(port int) *exec.Cmd {
		arguments := rig.Arguments(port, dir, []string{"--user", "ann", "on", ">a-secret", "~*", "+@all"})
		return exec.Command("bash", append([]string{"-c", `exec "$@" > >(tee "$0") 2>&1`, file, program}, arguments...)...)
	})
	c := servertest.Dial(t, server.Addr())
	for _, line := range []string{
		"AUTH ann a-secret", "CLIENT SETNAME cleanup", "FLUSHALL", "SELECT 3", "MULTI", "FLUSHDB", "EXEC", "EVAL redis.call('FLUSHDB') 0",
		"CONFIG SET timeout 300 masterauth b-secret", "CONFIG SET timeout wrong", "CONFIG GET timeout", "ACL SETUSER bob on >c-secret",
		"ACL DELUSER bob", "FUNCTION FLUSH",
	} {
		c.Raw(strings.Fields(line)...)
	}
	c.Send("SHUTDOWN", "NOSAVE")
	want := []string{
		"FLUSHALL", "FLUSHDB of database 3", "FLUSHDB of database 3", `CONFIG SET timeout "300" masterauth (hidden)`, `ACL SETUSER "bob"`,
		`ACL DELUSER ["bob"]`, "FUNCTION FLUSH", "SHUTDOWN",
	}
	entry := regexp.MustCompile(`((?:FLUSH|CONFIG|ACL|FUNCTION|SHUTDOWN).*) by user "ann", client name "cleanup", address 127\.0\.0\.1:\d+`)
	servertest.Until(t, "the log has these commands, and no secret", func() error {
		log, _ := os.ReadFile(file)
		var got []string
		for _, m := range entry.FindAllStringSubmatch(string(log), -1) {
			got = append(got, m[1])
		}
		if !slices.Equal(got, want) || strings.Contains(string(log), "-secret") {
			return errors.New(string(log))
		}
		return nil
	})
}
