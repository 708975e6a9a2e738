package trial_test

import (
	"encoding/json"
	"flag"
	"fmt"
	"os"
	"os/exec"
	"path/filepath"
	"strconv"
	"strings"
	"syscall"
	"testing"
	"time"

	"github.com/lockstep-db/lockstep/internal/trial"
	"github.com/lockstep-db/lockstep/server/servertest"
	"github.com/lockstep-db/lockstep/test/rig"
)

// program is a running lockstep-archiver trial.
type program struct {
	*rig.Process
	t       *testing.T
	scratch string
}

// launch lets the second step end at once, unless the flags say otherwise.
func launch(t *testing.T, password string, flags ...string) program {
	t.Helper()
	scratch := t.TempDir()
	cmd := exec.Command(rig.Program(t, "lockstep-archiver"), append([]string{"trial", "--for=0", "--scratch", scratch}, flags...)...)
	cmd.Env = []string{"LOCKSTEP_SOURCE_PASSWORD=" + password}
	return program{Process: rig.Start(t, cmd, ""), t: t, scratch: scratch}
}

func (p program) await(text string) {
	p.t.Helper()
	rig.Until(p.t, "the trial says "+text, func() error { return unless(strings.Contains(p.Output.String(), text), p.Output.String()) })
}

func (p program) signalAt(step string, signal os.Signal) {
	p.t.Helper()
	p.await(step)
	if err := p.Cmd.Process.Signal(signal); err != nil {
		p.t.Fatal(err)
	}
}

func (p program) exits(status int, texts ...string) (output string) {
	p.t.Helper()
	<-p.Ended()
	output = p.Output.String()
	if got := p.Cmd.ProcessState.ExitCode(); got != status {
		p.t.Fatalf("the exit status is %d, want %d:\n%s", got, status, output)
	}
	mustContain(p.t, output, texts...)
	return output
}

func TestEachMistakeInTheLoginSaysWhatToChange(t *testing.T) {
	t.Parallel()
	const password = "hunter2@a/b#c?d"
	ca, tlsPort := servertest.NewAuthority(t), strconv.Itoa(rig.FreePort(t))
	ca.Issue(t, "server")
	ca.Issue(t, "client")
	s := start(t, rig.Redis, append(ca.Directives("server", tlsPort), "--tls-auth-clients", "yes")...)
	s.run("ACL SETUSER trial on >" + password + " " + trial.Permissions)
	for _, permission := range []string{"replconf", "psync", "info", "command"} {
		s.run(fmt.Sprintf("ACL SETUSER no-%s on >%s %s -%[1]s", permission, password, trial.Permissions))
	}
	s.run("CONFIG SET requirepass other")
	managed := start(t, rig.Redis, "--rename-command", "PSYNC", "", "--rename-command", "SYNC", "")
	echoing := start(t, rig.Redis, "--rename-command", "AUTH", "", "--rename-command", "HELLO", "")
	secure, trusting := "trial@127.0.0.1:"+tlsPort, " --source-ca-file "+ca.File("ca.pem")
	certified := trusting + " --source-cert-file " + ca.File("client.pem") + " --source-key-file " + ca.File("client.key")

	for _, tt := range []struct {
		name, password, flags string
		status                int
		says                  string
	}{
		{"an ACL user with the password in the environment", password, "--source redis://trial@" + s.Addr(), 0, "the same data"},
		{"the password as it is in the URL", "", "--source redis://trial:" + password + "@" + s.Addr(), 0, "the same data"},
		{"the password encoded", "", "--source redis://trial:hunter2%40a%2Fb%23c%3Fd@" + s.Addr(), 0, "the same data"},
		{"TLS", password, "--source rediss://" + secure + certified, 0, "the same data"},
		{"no password", "", "--source redis://" + s.Addr(), 2, "wants a password"},
		{"a wrong password", "hunter2", "--source redis://trial@" + s.Addr(), 2, "Check the password"},
		{"no permission for REPLCONF", password, "--source redis://no-replconf@" + s.Addr(), 2, trial.Permissions},
		{"no permission for PSYNC", password, "--source redis://no-psync@" + s.Addr(), 2, trial.Permissions},
		{"no permission for INFO", password, "--source redis://no-info@" + s.Addr(), 2, trial.Permissions},
		{"no permission for COMMAND INFO", password, "--source redis://no-command@" + s.Addr(), 2, trial.Permissions},
		{"no CA", password, "--source rediss://" + secure, 2, "--source-ca-file"},
		{"no client certificate", password, "--source rediss://" + secure + trusting, 2, "--source-cert-file"},
		{"no TLS at a port with TLS", password, "--source redis://" + secure, 2, "rediss://"},
		{"a closed port", password, fmt.Sprint("--source redis://127.0.0.1:", rig.FreePort(t)), 2, "Check the host and the port"},
		{"a service without PSYNC", "", "--source redis://" + managed.Addr(), 2, "lockstep-copy -check"},
		{"a server that repeats what it does not know", password, "--source redis://" + echoing.Addr(), 2, "unknown command"},
		{"no scheme", "", "--source :" + password + "@" + s.Addr(), 2, "want redis[s]://"},
		{"the URL without its flag", "", "redis://:" + password + "@" + s.Addr(), 2, "--source URL"},
		{"no scratch directory", password, "--scratch /dev/null/none --source redis://trial@" + s.Addr(), 2, "--scratch"},
	} {
		t.Run(tt.name, func(t *testing.T) {
			output := launch(t, tt.password, strings.Fields(tt.flags)...).exits(tt.status, tt.says)
			if strings.Contains(output, "hunter2") {
				t.Errorf("the output has the password:\n%s", output)
			}
		})
	}
}

func TestSignals(t *testing.T) {
	t.Parallel()
	s := start(t, rig.Redis)
	source := "--source=redis://" + s.Addr()
	leavesNothing := func(p program, status int, texts ...string) {
		t.Helper()
		p.exits(status, texts...)
		mustBeEmpty(t, p.scratch)
		s.mustBeAlone()
	}

	p := launch(t, "", source, "--for=1h")
	p.await(following)
	s.runUnreplicated("SET k v")
	p.signalAt(following, os.Interrupt)
	leavesNothing(p, 1, "ended early, because you pressed Ctrl-C", `"k": only the source has it`)

	p = launch(t, "", source, "--for=1h")
	p.signalAt(following, syscall.SIGTERM)
	leavesNothing(p, 2, "interrupted", "the source made 1 snapshot")

	p = launch(t, "", source, "--for=1h")
	p.signalAt(following, syscall.SIGKILL)
	leavesNothing(p, -1)

	t.Log("a second Ctrl-C ends the wait for the second snapshot")
	p = launch(t, "", source, "--for=1h")
	p.await(following)
	s.run("CONFIG SET repl-diskless-sync-delay 3600")
	p.signalAt(following, os.Interrupt)
	p.signalAt(secondSnapshot, os.Interrupt)
	leavesNothing(p, 2, "interrupted")

	p = launch(t, "", source)
	p.signalAt(firstSnapshot, os.Interrupt)
	leavesNothing(p, 2, "interrupted")
}

// A limit on the size of files stands in for a disk that others have filled.
func TestAFullScratchDiskLeavesTheTrialIncomplete(t *testing.T) {
	t.Parallel()
	s, scratch := start(t, rig.Redis), t.TempDir()
	limited := func() program {
		cmd := exec.Command("sh", "-c", `ulimit -f 100 && exec "$@"`, "sh",
			rig.Program(t, "lockstep-archiver"), "trial", "--source=redis://"+s.Addr(), "--scratch", scratch)
		return program{Process: rig.Start(t, cmd, ""), t: t}
	}
	p := limited()
	p.await(following)
	s.run("DEBUG POPULATE 50000\nSET k " + strings.Repeat("x", 1<<20))
	p.exits(2, "the scratch space is full", "--scratch")

	limited().exits(2, "the scratch space is full") // in the first snapshot
	mustBeEmpty(t, scratch)
	s.mustBeAlone()
}

func TestAKeptRecordingIsAnArchive(t *testing.T) {
	t.Parallel()
	s := start(t, rig.Redis)
	s.run(someData)
	report := s.try(steps{following: func() {
		s.run("SET price 120\nSET large " + strings.Repeat("x", 9<<20)) // more than two segments
	}}, func(o *trial.Options) { o.Keep = true })
	expect(t, report, trial.Same, "restore --from "+report.Kept)
	if info, err := os.Stat(report.Kept); err != nil || info.Mode().Perm() != 0o700 {
		t.Errorf("the archive's directory is %v (%v)", info, err)
	}
	data := filepath.Join(t.TempDir(), "data")
	for says, args := range map[string][]string{
		"give the digest of the next base": {"verify"}, "SET price 120": {"search", "--values"}, "restored archive": {"restore", data},
	} {
		output, err := exec.Command(rig.Program(t, "lockstep-archiver"), append(args, "--from", report.Kept)...).CombinedOutput()
		if err != nil || !strings.Contains(string(output), says) {
			t.Errorf("%s: %v\n%s", args[0], err, output)
		}
	}
	restored := servertest.Start(t, "--dir", data, "--appendonly", "yes", "--enable-debug-command", "yes")
	restored.Client(t).Must(s.Text("DEBUG", "DIGEST"), "DEBUG", "DIGEST")
}

var dataMiB = flag.Int("data-mib", 0, "the size of the data in TestPeakMemoryIsThatOfOneDataSet")

func TestPeakMemoryIsThatOfOneDataSet(t *testing.T) {
	if *dataMiB == 0 {
		t.Skip("it needs -data-mib; run make test-trial")
	}
	// Each call of a script adds about a MiB.
	for name, script := range map[string]string{
		"strings":      `for i = 1, 4000 do redis.call('SET', ARGV[1] .. ':' .. i, string.rep('x', 230)) end`,
		"large hashes": `for i = 1, 4000 do redis.call('HSET', 'h' .. ARGV[1] .. ':' .. i % 4, i, string.rep('x', 230)) end`,
		"one list":     `for i = 1, 4000 do redis.call('RPUSH', 'list', string.rep('x', 260)) end`,
	} {
		t.Run(name, func(t *testing.T) {
			s := start(t, rig.Redis)
			fill := func(from, to int) {
				for i := from; i < to; i++ {
					s.Must("<nil>", "EVAL", script, "0", strconv.Itoa(i))
				}
			}
			fill(0, *dataMiB*9/10)
			p := launch(t, "", "--source=redis://"+s.Addr(), "--for=1h", "--json")
			for !strings.Contains(p.Output.String(), following) { // longer than rig waits
				select {
				case <-p.Ended():
					t.Fatal(p.Output.String())
				case <-time.After(time.Second):
				}
			}
			fill(*dataMiB*9/10, *dataMiB)
			p.signalAt(following, os.Interrupt)
			interrupted := time.Now()
			output := p.exits(0)
			t.Logf("the report came %.1f s after Ctrl-C, and the whole trial used %.1f s of CPU time",
				time.Since(interrupted).Seconds(), (p.Cmd.ProcessState.UserTime() + p.Cmd.ProcessState.SystemTime()).Seconds())
			var report trial.Report
			if err := json.Unmarshal([]byte(output[strings.Index(output, "{"):]), &report); err != nil {
				t.Fatal(err)
			}
			peak := p.Cmd.ProcessState.SysUsage().(*syscall.Rusage).Maxrss << 10
			ratio := float64(peak) / float64(report.Memory.LockstepBytes)
			t.Logf("the peak is %d MiB, %.2f times the data's %d MiB", peak>>20, ratio, report.Memory.LockstepBytes>>20)
			if ratio > 1.3 {
				t.Error("want 1.3 times at most")
			}
		})
	}
}
