// Package cgroup2 tries the operator's memory plan on a server in a control group of version 2, which also counts
// socket buffers and the kernel's own memory. The script run provides the machine.
package cgroup2

import (
	"crypto/rand"
	"flag"
	"fmt"
	"net"
	"os"
	"os/exec"
	"path/filepath"
	"strings"
	"syscall"
	"testing"
	"time"

	"github.com/redis/go-redis/v9"

	"github.com/lockstep-db/lockstep/api/v1alpha1"
	"github.com/lockstep-db/lockstep/controllers/objects/desired"
)

const (
	address  = "127.0.0.1:6379"
	patience = 5 * time.Minute // the processor may be emulated
)

var podMiB = flag.Int("pod", 192, "the memory limit, in MiB")

func TestAFullServerIsNotOOMKilled(t *testing.T) {
	group := os.Getenv("LOCKSTEP_TEST_CGROUP")
	if group == "" {
		t.Skip("needs a machine of its own: run make test-cgroup2")
	}
	limit := *podMiB << 20
	if err := os.WriteFile(filepath.Join(group, "memory.max"), fmt.Append(nil, limit), 0); err != nil {
		t.Fatal(err)
	}
	client := redis.NewClient(&redis.Options{Addr: address, ReadTimeout: patience})
	defer client.Close()
	kill := start(t, group, limit, client)

	value := make([]byte, 64<<10)
	_, _ = rand.Read(value) // it never fails
	writes := 3 * limit / 2 / len(value)
	for i := range writes {
		if i == writes/2 {
			value = append(value, value[:8<<10]...) // fits none of the gaps that evictions leave
		}
		if err := client.Set(t.Context(), fmt.Sprint(i), value, 0).Err(); err != nil {
			t.Fatalf("write %d of %d: %v", i, writes, err)
		}
		if i == writes/2 { // the data is at its limit
			neverRead(t, "PSYNC ? -1\r\n")
			for range 20 {
				neverRead(t, strings.Repeat(fmt.Sprintf("GET %d\r\n", i), 200))
				neverRead(t, strings.Repeat(fmt.Sprintf("GETRANGE %d 1 8000\r\n", i), limit>>21)) // these replies are copies
			}
		}
	}
	info := client.InfoMap(t.Context())
	if info.Err() != nil || info.Item("Stats", "evicted_keys") == "0" || info.Item("Persistence", "aof_rewrites") == "0" {
		t.Errorf("want evictions and AOF rewrites: %v", info)
	}

	t.Logf("maxmemory %s, resident %s", info.Item("Memory", "maxmemory_human"), info.Item("Memory", "used_memory_rss_human"))

	kill()
	start(t, group, limit, client)
	if got, err := client.Get(t.Context(), fmt.Sprint(writes-1)).Result(); got != string(value) {
		t.Errorf("the last write has %d bytes after a restart: %v", len(got), err)
	}
	events, err := os.ReadFile(filepath.Join(group, "memory.events"))
	if t.Logf("memory.events: %q", events); !strings.Contains(string(events), "\noom_kill 0\n") {
		t.Errorf("the kernel has killed a server, or does not tell: %v", err)
	}
}

// start runs a server in the group, with the operator's file but without an operator, and waits until it has loaded.
func start(t *testing.T, group string, limit int, client *redis.Client) (kill func()) {
	t.Helper()
	c := &v1alpha1.LockstepCluster{}
	c.Namespace, c.Name = "test", "demo"
	c.Spec.Config = map[string]v1alpha1.DirectiveValue{"maxmemory-policy": "allkeys-lru"}
	dir, err := os.Open(group)
	if err != nil {
		t.Fatal(err)
	}
	defer dir.Close()
	server := exec.Command("lockstep-server", "-", "--lockstep-managed", "no", "--port", "6379", "--tls-port", "0")
	server.Stdin, server.Stdout, server.Stderr = strings.NewReader(desired.LiveConfig(c, int64(limit))), os.Stdout, os.Stderr
	server.SysProcAttr = &syscall.SysProcAttr{UseCgroupFD: true, CgroupFD: int(dir.Fd())}
	if err := server.Start(); err != nil {
		t.Fatal(err)
	}
	kill = func() { _, _ = server.Process.Kill(), server.Wait() }
	t.Cleanup(kill)
	for deadline := time.Now().Add(patience); ; time.Sleep(time.Second) {
		err := client.DBSize(t.Context()).Err()
		if err == nil {
			return kill
		}
		if time.Now().After(deadline) && !redis.HasErrorPrefix(err, "LOADING") { // the script bounds that
			t.Fatalf("the server does not answer: %v", err)
		}
	}
}

func neverRead(t *testing.T, requests string) {
	t.Helper()
	conn, err := net.Dial("tcp", address)
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() { _ = conn.Close() })
	_, _ = conn.Write([]byte(requests)) // the server may have closed it for its replies by now
}
