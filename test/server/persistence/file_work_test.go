package persistence_test

import (
	"errors"
	"fmt"
	"net"
	"os"
	"path/filepath"
	"strings"
	"syscall"
	"testing"

	"github.com/lockstep-db/lockstep/server/servertest"
	"github.com/lockstep-db/lockstep/test/server/internal/rig"
)

// TestAFileThatHangsHoldsUpOneClient: the server called the file system in the middle of its loop,
// so a volume that did not answer stopped everybody. A named pipe stands for such a volume: who
// opens it waits until somebody writes to it.
func TestAFileThatHangsHoldsUpOneClient(t *testing.T) {
	for _, test := range []struct {
		file, content string
		command       string
		want          string
	}{
		{"users.acl", "user default on nopass ~* &* +@all\n", "ACL LOAD", "OK"},
		{"server.conf", "timeout 5\n", "CONFIG REWRITE", "OK"},
		{"cert.pem", "", "CONFIG SET tls-replication yes tls-key-file key.pem tls-cert-file FILE",
			"ERR CONFIG SET failed (possibly related to argument 'tls-replication') - Unable to update TLS configuration. Check server logs."},
		{"other/dump.rdb.lock", strings.Repeat("x", 512), "CONFIG SET dir other", "OK"},
	} {
		for _, transaction := range []bool{false, true} {
			t.Run(fmt.Sprintf("%s in a transaction: %v", test.command, transaction), func(t *testing.T) {
				dir := t.TempDir()
				conf, path := filepath.Join(dir, "server.conf"), filepath.Join(dir, test.file)
				err := os.Mkdir(filepath.Join(dir, "other"), 0o700)
				for _, name := range []string{conf, filepath.Join(dir, "users.acl")} {
					err = errors.Join(err, os.WriteFile(name, nil, 0o600))
				}
				if err != nil {
					t.Fatal(err)
				}
				i := servertest.Start(t, conf, "--dir", dir, "--aclfile", "users.acl", "--enable-protected-configs", "yes")
				if err := os.Remove(path); err != nil && !os.IsNotExist(err) {
					t.Fatal(err)
				}
				if err := syscall.Mkfifo(path, 0o600); err != nil {
					t.Fatal(err)
				}
				asks, other := i.Client(t), i.Client(t)
				command, want := strings.Fields(strings.Replace(test.command, "FILE", path, 1)), test.want
				if transaction {
					want = fmt.Sprintf("[first %s last]", want)
					asks.Must("OK", "MULTI")
					asks.Must("QUEUED", "ECHO", "first")
					asks.Must("QUEUED", command...)
					asks.Must("QUEUED", "ECHO", "last")
					command = []string{"EXEC"}
				}
				asks.Send(command...)
				var pipe *os.File
				servertest.Until(t, "the server opens the file", func() (err error) {
					pipe, err = os.OpenFile(path, os.O_WRONLY|syscall.O_NONBLOCK, 0) // fails before that
					return err
				})
				other.Must("PONG", "PING")
				other.Must("OK", "SET", "k", "v")
				if err := errors.Join(os.Remove(path), os.WriteFile(path, nil, 0o600)); err != nil { // nothing else hangs
					t.Fatal(err)
				}
				if _, err := pipe.WriteString(test.content); err != nil {
					t.Fatal(err)
				}
				if err := pipe.Close(); err != nil {
					t.Fatal(err)
				}
				if got := fmt.Sprint(asks.Receive()); got != want {
					t.Errorf("%v: %v\n%s", command, got, i.Log())
				}
				asks.Must("PONG", "PING")
			})
		}
	}
}

// TestAClientThatSendsNothingMoreIsAnswered: scripts send one command by `nc -N`, and go on when the server
// closes the connection. So what they have asked for has to be done by then.
func TestAClientThatSendsNothingMoreIsAnswered(t *testing.T) {
	dir := t.TempDir()
	acl := filepath.Join(dir, "users.acl")
	if err := os.WriteFile(acl, nil, 0o600); err != nil {
		t.Fatal(err)
	}
	i := servertest.Start(t, "--dir", dir, "--aclfile", acl)
	sendOnly := func(command ...string) *servertest.Client {
		c := i.Client(t)
		c.Send(command...)
		if err := c.Conn().(*net.TCPConn).CloseWrite(); err != nil {
			t.Fatal(err)
		}
		return c
	}
	if got := sendOnly("SAVE").AwaitClose(); got != "+OK\r\n" {
		t.Errorf("SAVE: %q", got)
	}
	if _, err := os.Stat(filepath.Join(dir, "dump.rdb")); err != nil {
		t.Error(err)
	}
	awaited, release := pipeAt(t, acl)
	loads := sendOnly("ACL", "LOAD")
	awaited()
	i.Client(t).Must("PONG", "PING") // the server knows by now that nothing more comes
	release()
	if got := loads.AwaitClose(); !strings.HasPrefix(got, "-ERR") { // the pipe has no users
		t.Errorf("ACL LOAD: %q", got)
	}
}

// TestWhatATransactionDoesWithFilesIsDoneInOrder: each command finds the effect of those before it.
func TestWhatATransactionDoesWithFilesIsDoneInOrder(t *testing.T) {
	dir := t.TempDir()
	acl := filepath.Join(dir, "users.acl")
	if err := errors.Join(os.Mkdir(filepath.Join(dir, "backup"), 0o700), os.WriteFile(acl, nil, 0o600)); err != nil {
		t.Fatal(err)
	}
	i := servertest.Start(t, "--dir", dir, "--aclfile", acl, "--enable-protected-configs", "yes")
	c := i.Client(t)
	c.Must("OK", "MULTI")
	for _, request := range []string{
		"ACL SETUSER alice on", "ACL SAVE", "ACL DELUSER alice", "ACL USERS", "ACL LOAD",
		"CONFIG SET dir missing", "CONFIG SET dir backup", "CONFIG GET dir", "CONFIG SET dir " + dir, "CONFIG SET dir backup", "SET key value", "BGSAVE",
	} {
		c.Must("QUEUED", strings.Fields(request)...)
	}
	want := fmt.Sprintf("[OK OK 1 [default] ERR an earlier command of this transaction changes the files that this one needs; send it alone ERR CONFIG SET failed (possibly related to argument 'dir') - no such file or directory "+
		"OK [dir %s] OK OK OK Background saving scheduled]", filepath.Join(dir, "backup"))
	if got := fmt.Sprint(c.Do("EXEC")); got != want {
		t.Errorf("EXEC: %s\nwant  %s", got, want)
	}
	if content, err := os.ReadFile(acl); !strings.Contains(string(content), "user alice") {
		t.Errorf("saved were %q, %v", content, err)
	}
	servertest.Until(t, "the save is in the new directory", func() error {
		_, err := os.Stat(filepath.Join(dir, "backup", "dump.rdb"))
		return err
	})
}

// TestNoReplyComesAfterClientReplyHasSwitchedItOff: commands that had to wait answered all the same, and the
// client took that for the reply to its next request.
func TestNoReplyComesAfterClientReplyHasSwitchedItOff(t *testing.T) {
	i := servertest.Start(t)
	for _, request := range []string{"WAIT 1 1", "SAVE", "BLPOP list 0.001", "MIGRATE 127.0.0.1 1 key 0 1"} {
		c := i.Client(t)
		c.Must("OK", "SET", "key", "value")
		c.Send("CLIENT", "REPLY", "SKIP")
		c.Send(strings.Fields(request)...)
		c.Must("skipped", "ECHO", "skipped")
		c.Send("CLIENT", "REPLY", "OFF")
		c.Send(strings.Fields(request)...)
		c.Must("OK", "CLIENT", "REPLY", "ON")
		c.Must("PONG", "PING")
	}
}

// pipeAt puts a named pipe in the place of a file, and returns a function that waits until the server
// opens it, and another one that lets it go on.
func pipeAt(t *testing.T, path string) (awaited, release func()) {
	t.Helper()
	if err := errors.Join(os.Rename(path, path+".aside"), syscall.Mkfifo(path, 0o600)); err != nil {
		t.Fatal(err)
	}
	var pipe *os.File
	awaited = func() {
		t.Helper()
		servertest.Until(t, "the server opens "+path, func() (err error) {
			pipe, err = os.OpenFile(path, os.O_WRONLY|syscall.O_NONBLOCK, 0)
			return err
		})
	}
	release = func() {
		t.Helper()
		err := os.Rename(path+".aside", path)
		_, writeErr := pipe.Write(make([]byte, 4096))
		if err := errors.Join(err, writeErr, pipe.Close()); err != nil {
			t.Fatal(err)
		}
	}
	return awaited, release
}

// TestLoadingTheLogAgainHoldsUpNobody: DEBUG LOADAOF opened the log's base in the middle of the loop.
func TestLoadingTheLogAgainHoldsUpNobody(t *testing.T) {
	i := servertest.Start(t, "--appendonly", "yes", "--enable-debug-command", "yes")
	c, other := i.Client(t), i.Client(t)
	c.Must("OK", "SET", "k", "v")
	c.Must("Background append only file rewriting started", "BGREWRITEAOF")
	awaitRewrite(t, c)
	bases, err := filepath.Glob(filepath.Join(i.Dir, "appendonlydir", "*.base.rdb"))
	if err != nil || len(bases) != 1 {
		t.Fatalf("bases: %q, %v", bases, err)
	}
	awaited, release := pipeAt(t, bases[0])
	c.Send("DEBUG", "LOADAOF")
	awaited()
	other.Do("TIME")
	release()
	if reply, is := c.Receive().(servertest.ReplyError); !is {
		t.Errorf("a pipe was loaded: %v", reply)
	}
	c.Must("OK", "DEBUG", "LOADAOF")
	c.Must("v", "GET", "k")
}

// TestALockThatHangsHoldsUpNobody: a server whose data file belonged to another one looked in the middle
// of its loop whether it was free.
func TestALockThatHangsHoldsUpNobody(t *testing.T) {
	dir := t.TempDir()
	servertest.Start(t, "--dir", dir)
	second := servertest.Start(t, "--dir", dir)
	c, other := second.Client(t), second.Client(t)
	awaited, release := pipeAt(t, filepath.Join(dir, "dump.rdb.lock"))
	c.Send("BGSAVE")
	awaited()
	other.Must("PONG", "PING")
	if reply := fmt.Sprint(c.Receive()); !strings.Contains(reply, "belongs to a server that is running") {
		t.Errorf("BGSAVE: %s", reply)
	}
	release()
}

// TestAFailedSaveCountsAsAnError: alerts watch these numbers.
func TestAFailedSaveCountsAsAnError(t *testing.T) {
	i := servertest.Start(t)
	c := i.Client(t)
	if err := os.Mkdir(filepath.Join(i.Dir, "dump.rdb"), 0o700); err != nil { // in the way
		t.Fatal(err)
	}
	if reply, failed := c.Do("SAVE").(servertest.ReplyError); !failed {
		t.Fatalf("SAVE: %v", reply)
	}
	if got := c.Info("errorstats")["errorstat_ERR"]; got != "count=1" {
		t.Errorf("errorstat_ERR is %q", got)
	}
}

// TestAFileThatHangsHoldsUpNoFullCopy: the copy waited in one queue with a command whose file may be
// on another volume.
func TestAFileThatHangsHoldsUpNoFullCopy(t *testing.T) {
	users := filepath.Join(t.TempDir(), "users.acl")
	if err := os.WriteFile(users, nil, 0o600); err != nil {
		t.Fatal(err)
	}
	primary, replica := servertest.Start(t, "--repl-diskless-sync-delay", "0"), servertest.Start(t, "--aclfile", users)
	awaited, release := pipeAt(t, users)
	replica.Client(t).Send("ACL", "LOAD")
	awaited()
	defer release()
	c := replica.Client(t)
	c.Must("OK", "REPLICAOF", "127.0.0.1", fmt.Sprint(primary.Port))
	c.AwaitInfo("replication", "master_link_status", "up")
}

func TestATransactionThatSavesAFileAndExceedsTheOutputLimitEndsOnlyItsClient(t *testing.T) {
	acl := filepath.Join(t.TempDir(), "users.acl")
	if err := os.WriteFile(acl, nil, 0o600); err != nil {
		t.Fatal(err)
	}
	i := servertest.Start(t, "--client-output-buffer-limit", "normal 100kb 0 0", "--aclfile", acl)
	admin, c := i.Client(t), i.Client(t)
	admin.Must("OK", "SET", "k", rig.Large(1<<20, 1))
	c.Write([]byte("MULTI\r\nACL SAVE\r\nGET k\r\nEXEC\r\n"))
	c.AwaitClose()
	admin.Must("PONG", "PING")
}
