package persistence_test

import (
	"fmt"
	"os"
	"os/exec"
	"path/filepath"
	"strings"
	"syscall"
	"testing"

	"github.com/lockstep-db/lockstep/server/servertest"
	"github.com/lockstep-db/lockstep/server/servertest/child"
)

// TestTheReactorTouchesNoFile has the kernel say which thread calls it about files, while commands save, load,
// and change where files are. A volume may hang in each of these calls.
func TestTheReactorTouchesNoFile(t *testing.T) {
	strace, err := exec.LookPath("strace")
	if err != nil {
		t.Skip("strace is not installed")
	}
	dir := t.TempDir()
	conf, acl, backup := filepath.Join(dir, "server.conf"), filepath.Join(dir, "users.acl"), filepath.Join(dir, "backup")
	for _, file := range []string{conf, acl} {
		if err := os.WriteFile(file, nil, 0o600); err != nil {
			t.Fatal(err)
		}
	}
	if err := os.Mkdir(backup, 0o700); err != nil {
		t.Fatal(err)
	}
	t.Setenv(servertest.OneThreadVariable, "yes")
	i := servertest.StartProcess(t, conf, "--dir", dir, "--aclfile", acl, "--enable-protected-configs", "yes", "--enable-debug-command", "yes")
	trace := filepath.Join(t.TempDir(), "trace")
	tracer := exec.Command(strace, "-f", "-y", "-o", trace, "-p", fmt.Sprint(i.PID()),
		"-e", "trace=%file,accept4,read,write,pread64,pwrite64,fsync,fdatasync,sync_file_range,ftruncate,fallocate,flock,getdents64,fstat,lseek,close")
	var said servertest.Output
	tracer.Stderr = &said
	if err := child.Start(tracer); err != nil {
		t.Fatal(err)
	}
	ended := make(chan struct{})
	go func() { _ = tracer.Wait(); close(ended) }() // its status is that of the signal
	end := func() {
		_ = tracer.Process.Signal(syscall.SIGINT) // fails only when it has ended
		<-ended
	}
	defer end()
	servertest.Until(t, "strace has begun, or cannot", func() error {
		if text := said.String(); !strings.Contains(text, "attached") && !strings.Contains(text, "not permitted") {
			return fmt.Errorf("it says %q", text)
		}
		return nil
	})
	if strings.Contains(said.String(), "not permitted") {
		t.Skipf("processes cannot be traced here: %s", said.String())
	}

	c := i.Client(t)
	c.Must("OK", "SET", "key", "value")
	files := []string{"ACL SAVE", "CONFIG REWRITE", "CONFIG SET dir " + backup, "BGSAVE", "CONFIG SET dir " + dir}
	for _, command := range append([]string{"SAVE", "ACL LOAD", "DEBUG RELOAD", "CONFIG SET appendonly yes", "BGREWRITEAOF", "DEBUG LOADAOF", "CONFIG SET appendonly no"}, files...) {
		if reply, failed := c.Do(strings.Fields(command)...).(servertest.ReplyError); failed {
			t.Errorf("%s: %v", command, reply)
		}
		c.AwaitInfo("persistence", "aof_rewrite_in_progress", "0") // several of these begin one, and the next would be refused
	}
	c.AwaitInfo("persistence", "rdb_bgsave_in_progress", "0")
	c.Must("OK", "MULTI")
	for _, command := range files {
		c.Must("QUEUED", strings.Fields(command)...)
	}
	if reply := fmt.Sprint(c.Do("EXEC")); strings.Contains(reply, "ERR") {
		t.Errorf("EXEC: %s", reply)
	}
	i.Client(t).Must("value", "GET", "key")
	end()

	calls, err := os.ReadFile(trace)
	if err != nil {
		t.Fatal(err)
	}
	byThread, reactor := map[string][]string{}, ""
	others := 0
	for line := range strings.Lines(string(calls)) {
		thread, call, _ := strings.Cut(strings.TrimSpace(line), " ")
		if strings.Contains(call, "accept4(") {
			reactor = thread
		}
		if strings.Contains(call, dir) {
			byThread[thread] = append(byThread[thread], call)
			others++
		}
	}
	if reactor == "" || others == 0 {
		t.Fatalf("the trace shows nothing: reactor %q, %d calls about files", reactor, others)
	}
	if touched := byThread[reactor]; len(touched) > 0 {
		t.Errorf("the reactor calls the kernel about files:\n%s", strings.Join(touched, "\n"))
	}
}
