package trial_test

import (
	"bytes"
	"fmt"
	"os"
	"path/filepath"
	"strconv"
	"strings"
	"testing"
	"time"

	"github.com/lockstep-db/lockstep/internal/trial"
	"github.com/lockstep-db/lockstep/test/rig"
)

// The stream has TRIMSLOTS, and not the keys. The trial reported them as keys that only Lockstep has.
func TestAMoveOfSlotsMakesATrialIncomplete(t *testing.T) {
	t.Parallel()
	busPort := strconv.Itoa(rig.FreePort(t))
	s := start(t, "redis88", "--cluster-enabled", "yes", "--cluster-port", busPort)
	target := start(t, "redis88", "--cluster-enabled", "yes", "--cluster-port", strconv.Itoa(rig.FreePort(t)))
	s.run("CLUSTER ADDSLOTSRANGE 0 16383")
	target.run(fmt.Sprint("CLUSTER MEET 127.0.0.1 ", s.Port, " ", busPort))
	for _, node := range []*source{s, target} {
		rig.Until(t, "the cluster is up", func() error {
			info := node.Text("CLUSTER", "INFO")
			return unless(strings.Contains(info, "cluster_state:ok") && strings.Contains(info, "cluster_known_nodes:2"), info)
		})
	}
	s.run("MSET {b}1 v {b}2 v\nSET a v") // slots 3300 and 15495
	move := steps{following: func() {
		s.awaitStream()
		target.run("CLUSTER MIGRATION IMPORT 0 8191")
		rig.Until(t, "the keys have left", func() error { return unless(s.Do("DBSIZE") == int64(1), s.Do("DBSIZE")) })
	}}
	expect(t, s.try(move), trial.Incomplete, "slots were moved", "while no slots move")
}

// One SET of 100 MiB in the stream took 433 MiB, although the trial knew of a limit of 256.
func TestALargeWriteIsInMemoryTwiceOrEndsTheTrial(t *testing.T) {
	t.Parallel()
	const value = 100 << 20
	s := start(t, rig.Redis, "--repl-backlog-size", "128mb")
	write := func() { s.Must("OK", "SET", "large", strings.Repeat("x", value)) }
	p := launch(t, "", "--source", "redis://"+s.Addr(), "--for=1h")
	s.awaitStream()
	write()
	p.signalAt(following, os.Interrupt)
	p.await(comparing)
	peak := 0 // from the process itself, because its resource usage includes the peak of this one
	for status := []byte("VmHWM:"); bytes.Contains(status, []byte("VmHWM:")); time.Sleep(10 * time.Millisecond) {
		status, _ = os.ReadFile(fmt.Sprintf("/proc/%d/status", p.Cmd.Process.Pid)) // it fails once the process has ended
		_, line, _ := strings.Cut(string(status), "VmHWM:")
		_, _ = fmt.Sscan(line, &peak)
	}
	p.exits(0, "the same data in 1 key")
	t.Logf("the trial took %d MiB", peak>>10)
	if peak<<10 > 3*value {
		t.Error("the value is in memory more than twice")
	}

	s.run("FLUSHALL")
	limited := func(o *trial.Options) {
		o.Space = func(string) (trial.Space, error) { return trial.Space{Memory: 256 << 20, Disk: 1 << 40}, nil }
	}
	expect(t, s.try(steps{following: write}, limited), trial.Incomplete, "of memory, and 256Mi are free")
}

func TestOnlyTheManifestHasPasswordsAndHashes(t *testing.T) {
	t.Parallel()
	const password, hashOfSecret = `old "password"`, "2bb80d537b1da3e38bd30361aa855686bde0eacd7162fef6a25fe97bf527a25b"
	s := start(t, rig.Redis)
	s.run("ACL SETUSER jobs on >secret ~queue:* +@list")
	s.Must("OK", "CONFIG", "SET", "requirepass", password)
	file := filepath.Join(t.TempDir(), "cluster.yaml")
	flags := []string{"--source", "redis://" + s.Addr(), "--manifest", file, "--json"}
	if output := launch(t, password, flags...).exits(0, "jobs"); strings.Contains(output, hashOfSecret) {
		t.Errorf("the report has a hash:\n%s", output)
	}
	manifest, err := os.ReadFile(file)
	if info, _ := os.Stat(file); err != nil || info.Mode().Perm() != 0o600 {
		t.Fatalf("the manifest is %v: %v", info, err)
	}
	mustContain(t, string(manifest), hashOfSecret, strconv.Quote(password))
	launch(t, password, flags...).exits(2, "file exists")
	if snapshots := s.number("sync_full"); snapshots != 2 {
		t.Errorf("the source has made %d snapshots, so the second trial has begun", snapshots)
	}
}
