package e2e

import (
	"bytes"
	"net/url"
	"os"
	"os/exec"
	"sync"
	"syscall"
	"testing"
	"time"

	"github.com/redis/go-redis/v9"
	corev1 "k8s.io/api/core/v1"

	"github.com/lockstep-db/lockstep/api/v1alpha1"
)

// smallAsInTheREADME starts at 128Mi, so that little data takes several steps.
func smallAsInTheREADME(t *testing.T, instances int32) func(*v1alpha1.LockstepCluster) {
	return func(lc *v1alpha1.LockstepCluster) {
		asInTheREADME(t)(lc)
		lc.Spec.Instances, lc.Spec.Resources.Limits = instances, corev1.ResourceList{corev1.ResourceMemory: *quantity("128Mi")}
	}
}

// The step is slow because the kubelet is frozen. go-redis times out meanwhile, and sends its command again.
func TestSizingHarmsNoClientThatWaits(t *testing.T) {
	skipWithoutSizing(t)
	const stepTakes = 7 * time.Second
	c := newCluster(t, "waiting", smallAsInTheREADME(t, 1))
	address := url.URL{Scheme: "redis", User: url.UserPassword("default", c.password()), Host: c.service("rw")}
	options, err := redis.ParseURL(address.String())
	succeed(t, err)
	rdb := redis.NewClient(options)
	defer rdb.Close()

	var clients sync.WaitGroup
	defer clients.Wait()
	program := func(args ...string) *exec.Cmd {
		cmd := exec.CommandContext(t.Context(), args[0], args[1:]...)
		cmd.Env = append(os.Environ(), "REDIS_URL="+address.String())
		return cmd
	}
	run := func(cmd *exec.Cmd, want string) {
		clients.Go(func() {
			if out, err := cmd.CombinedOutput(); err != nil || string(bytes.TrimSpace(out)) != want {
				t.Errorf("%v: %v\n%s", cmd.Args, err, out)
			}
		})
	}
	const python = "/usr/bin/python3" // Debian's redis-py is for this one
	holder := program(python, "test/clients/python/waiting.py", "lock")
	unlock, err := holder.StdinPipe()
	succeed(t, err)
	defer unlock.Close()
	run(holder, "held throughout")
	eventually(t, settle, "the lock", func() (bool, string) { return rdb.Exists(t.Context(), "lock").Val() == 1, "" })

	kubelet := processOnNode(t, c.pod(c.get().Status.Primary).Spec.NodeName, "kubelet")
	signal(t, kubelet, syscall.SIGSTOP)
	thaw := sync.OnceFunc(func() { signal(t, kubelet, syscall.SIGCONT) })
	defer thaw()
	filler := c.grower()
	clients.Go(func() {
		if err := filler.growTo(40, 0); err != nil {
			t.Error(err)
		}
	})
	eventually(t, settle, "writers to wait", func() (bool, string) {
		return c.infoField(c.service("rw"), "stats", "lockstep_growth_waiting") == "1", ""
	})
	run(program("node", "dist/node-clients/waiting.mjs"), "length 1")
	run(program(python, "test/clients/python/waiting.py", "push"), "length 1")
	var pushed *redis.IntCmd
	clients.Go(func() { pushed = rdb.RPush(t.Context(), "go-redis", "one") })
	eventually(t, settle, "writers to have waited", func() (bool, string) {
		waited := time.Duration(c.infoNumber(c.service("rw"), "stats", "lockstep_growth_wait_ms")) * time.Millisecond
		return waited >= stepTakes, waited.String()
	})
	thaw()
	c.waitLimit("192Mi", 72)
	succeed(t, unlock.Close())
	clients.Wait()

	succeed(t, pushed.Err())
	if timeouts := rdb.PoolStats().Misses - 1; timeouts == 0 {
		t.Error("go-redis has not tried again, so the test shows nothing")
	}
	for _, library := range []string{"go-redis", "ioredis", "redis-py"} {
		if length := rdb.LLen(t.Context(), library); length.Val() != 1 {
			t.Errorf("after one RPUSH: %v", length)
		}
	}
}
