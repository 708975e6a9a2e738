package persistence_test

import (
	"context"
	"errors"
	"os"
	"os/exec"
	"path/filepath"
	"strconv"
	"strings"
	"syscall"
	"testing"
	"time"

	"github.com/lockstep-db/lockstep/server/replication/commit"
	"github.com/lockstep-db/lockstep/server/servertest"
	"github.com/lockstep-db/lockstep/test/rig"
)

// These tests run the program with no directives but its address, which the rig's servers never do.

func plainCommand(ctx context.Context, t *testing.T, dir string, port int, directives ...string) *exec.Cmd {
	address := []string{"--port", strconv.Itoa(port), "--bind", "127.0.0.1"}
	cmd := exec.CommandContext(ctx, rig.Program(t, "lockstep-server"), append(address, directives...)...)
	cmd.Dir = dir
	return cmd
}

func startPlain(t *testing.T, dir string, directives ...string) (rig.Server, *servertest.Client) {
	t.Helper()
	s := rig.StartOnFreePort(t, func(port int) *exec.Cmd { return plainCommand(context.Background(), t, dir, port, directives...) })
	return s, servertest.Dial(t, s.Addr())
}

func mustNotStart(t *testing.T, dir, says string, directives ...string) {
	t.Helper()
	mustNotStartAs(t, nil, dir, says, directives...)
}

func mustNotStartAs(t *testing.T, user *syscall.Credential, dir, says string, directives ...string) {
	t.Helper()
	ctx, cancel := context.WithTimeout(t.Context(), rig.Deadline)
	defer cancel()
	cmd := plainCommand(ctx, t, dir, rig.FreePort(t), directives...)
	if user != nil { // who cannot reach the program by its path
		program, err := os.Open(cmd.Path)
		if err != nil {
			t.Fatal(err)
		}
		defer func() { _ = program.Close() }()
		cmd.Path, cmd.ExtraFiles, cmd.SysProcAttr = "/proc/self/fd/3", []*os.File{program}, &syscall.SysProcAttr{Credential: user}
	}
	if out, err := cmd.CombinedOutput(); err == nil || ctx.Err() != nil || !strings.Contains(string(out), says) {
		t.Fatalf("the server has ended with %v, want a refusal that says %q:\n%s", err, says, out)
	}
}

func increment(c *servertest.Client, times int) {
	for range times {
		c.Do("INCR", "n")
	}
}

func TestAServerWithoutFlagsKeepsWhatItAcknowledges(t *testing.T) {
	t.Parallel()
	dir := t.TempDir()
	for run := range 4 {
		s, c := startPlain(t, dir)
		c.Must(strconv.Itoa(run*100), "INCRBY", "n", "0")
		if run == 1 {
			c.Must("OK", "SAVE") // it is older than the AOF from now on
		}
		increment(c, 100)
		s.Kill()
	}
}

func TestAServerThatCannotKeepItsDataDoesNotStart(t *testing.T) {
	t.Parallel()
	dir := t.TempDir()
	startPlain(t, dir)
	mustNotStart(t, dir, `--save ""`)
	mustNotStart(t, dir, `--save ""`, "--appendonly", "no")

	var user *syscall.Credential
	if os.Getuid() == 0 {
		user = &syscall.Credential{Uid: 65532, Gid: 65532} // as in the image
	}
	mustNotStartAs(t, user, "/", "no data can be kept in /")
	mustNotStartAs(t, user, "/", "no data can be kept in /", "--appendonly", "no")
}

func TestAnAOFThatMayBeNewerIsNotPassedOver(t *testing.T) {
	t.Parallel()
	dir := t.TempDir()
	s, c := startPlain(t, dir, "--appendonly", "yes")
	increment(c, 10)
	c.Must("OK", "SAVE")
	increment(c, 90)
	s.Kill()
	mustNotStart(t, dir, "set appendonly yes", "--appendonly", "no")
	mustNotStart(t, dir, "set appendonly yes", "--save", "")
	s, c = startPlain(t, dir)
	c.Must("100", "GET", "n")

	t.Log("after an orderly end the snapshot has everything, and so have those of later runs")
	for run := range 2 {
		s.Stop(t)
		s, c = startPlain(t, dir, "--appendonly", "no")
		c.Must(strconv.Itoa(101+run), "INCR", "n")
	}
	s.Stop(t)
	mustNotStart(t, dir, "move away the one that is not to be loaded")
}

func TestABackupThatWasPutBesideAnUnaskedAOFIsNotPassedOver(t *testing.T) {
	t.Parallel()
	dir, other := t.TempDir(), t.TempDir()
	for i, where := range []string{other, dir} {
		s, c := startPlain(t, where)
		increment(c, 1+i)
		s.Stop(t)
	}
	if err := os.Rename(filepath.Join(other, "dump.rdb"), filepath.Join(dir, "dump.rdb")); err != nil {
		t.Fatal(err)
	}
	mustNotStart(t, dir, "move away the one that is not to be loaded")
	if err := os.RemoveAll(filepath.Join(dir, "appendonlydir")); err != nil {
		t.Fatal(err)
	}
	for range 2 { // the AOF begins with the snapshot
		s, c := startPlain(t, dir)
		c.Must("1", "GET", "n")
		s.Kill()
	}
}

func TestServersThatDifferOnlyInDbfilenameKeepTheirOwnData(t *testing.T) {
	t.Parallel()
	dir := t.TempDir()
	for run, directives := range [][]string{nil, nil, {"--appendonly", "yes"}} {
		for i, name := range []string{"a.rdb", "b.rdb"} {
			s, c := startPlain(t, dir, append(directives, "--dbfilename", name)...)
			c.Must(strconv.Itoa((run+1)*(i+1)), "INCRBY", "n", strconv.Itoa(i+1))
			s.Kill()
		}
	}
	startPlain(t, dir)
	mustNotStart(t, dir, "appenddirname appendonlydir-c.rdb", "--dbfilename", "c.rdb")
}

func TestAKilledContainerLosesNothingWithItsSharedMemory(t *testing.T) {
	t.Parallel()
	dir := t.TempDir()
	for run := range 3 {
		s, c := startPlain(t, dir)
		increment(c, 300)
		s.Kill()
		s, c = startPlain(t, dir, "--lockstep-shared-memory", t.TempDir())
		c.Must(strconv.Itoa((run+1)*300), "GET", "n")
		s.Kill()
	}
}

func TestAPromotedServerKeepsItsWritesAlthoughItsFlagsSayReplicaof(t *testing.T) {
	t.Parallel()
	for name, promote := range map[string]func(old, next *servertest.Client){
		"REPLICAOF NO ONE": func(_, next *servertest.Client) { next.Must("OK", "REPLICAOF", "NO", "ONE") },
		"FAILOVER": func(old, next *servertest.Client) {
			old.Must("OK", "FAILOVER")
			old.AwaitInfo("replication", "master_link_status", "up")
			old.Must("OK", "REPLICAOF", "NO", "ONE") // as after its own restart
		},
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			old, dir := servertest.Start(t, "--repl-diskless-sync-delay", "0"), t.TempDir()
			host, port, _ := strings.Cut(old.Addr, ":")
			source := old.Client(t)
			source.Must("1", "INCR", "n")
			start := func(role string) (rig.Server, *servertest.Client) {
				t.Helper()
				s, c := startPlain(t, dir, "--replicaof", host, port)
				if got := c.Info("replication")["role"]; got != role {
					t.Fatalf("the role is %s, want %s", got, role)
				}
				if role == "slave" {
					c.AwaitInfo("replication", "master_link_status", "up")
				}
				return s, c
			}
			s, c := start("slave")
			servertest.Until(t, "the replica is online", func() error { return lacks(source.Text("INFO", "replication"), "state=online") })
			promote(source, c)
			for run := range 2 {
				c.Must(strconv.Itoa(2+run), "INCR", "n")
				s.Kill()
				s, c = start("master")
			}
			c.Must("3", "GET", "n")

			t.Log("REPLICAOF gives the writes up for good")
			c.Must("OK", "REPLICAOF", host, port)
			c.AwaitInfo("replication", "master_link_status", "up")
			s.Stop(t)
			s, c = start("slave")
			c.Must("1", "GET", "n")

			t.Log("a server whose data was deleted has no writes to keep")
			c.Must("OK", "REPLICAOF", "NO", "ONE")
			c.Must("2", "INCR", "n")
			s.Kill()
			for _, name := range []string{"appendonlydir", "dump.rdb"} {
				if err := os.RemoveAll(filepath.Join(dir, name)); err != nil {
					t.Fatal(err)
				}
			}
			_, c = start("slave")
			c.Must("1", "GET", "n")
		})
	}
}

func lacks(text, part string) error {
	if strings.Contains(text, part) {
		return nil
	}
	return errors.New(text)
}

func TestTheOnlyCopyIsInTheFileBeforeTheReplyHoweverSlowTheDiskIs(t *testing.T) {
	t.Parallel()
	disk := &servertest.Disk{}
	c := servertest.StartOn(t, disk, "--appendonly", "yes", "--lockstep-shared-memory", "auto").Client(t)
	c.Must("1", "INCR", "n")
	release := disk.Hang("write")
	defer release()
	c.Send("INCR", "n")
	_ = c.Conn().SetReadDeadline(time.Now().Add(10 * commit.DiskPatience))
	if n, err := c.Conn().Read(make([]byte, 1)); n > 0 || !errors.Is(err, os.ErrDeadlineExceeded) {
		t.Fatalf("the reply has come while the disk hangs (%v)", err)
	}
	release()
	if reply := c.Receive(); reply != int64(2) {
		t.Errorf("the reply is %v", reply)
	}
}
