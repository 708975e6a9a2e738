package control

import (
	"fmt"
	"net"
	"os"
	"os/exec"
	"path/filepath"
	"slices"
	"strconv"
	"strings"
	"testing"
	"time"

	"github.com/redis/go-redis/v9"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	"sigs.k8s.io/controller-runtime/pkg/client"
	"sigs.k8s.io/yaml"

	"github.com/lockstep-db/lockstep/api/v1alpha1"
	"github.com/lockstep-db/lockstep/test/rig"
)

// A migrated cache became noeviction and lost its events, and a queue's user was gone.

// migration is a real server that moves into a cluster. Its applications change nothing but the address.
type migration struct {
	*cluster
	old string // the source's address
}

const oldPassword = "old-password"

func startMigration(t *testing.T, peer string, directives ...string) migration {
	t.Helper()
	c, binary := newNamespace(t), rig.Peer(t, peer)
	host := stage.network.NewAddress()
	directives = append(directives, "--bind", host, "--requirepass", oldPassword, "--repl-diskless-sync-delay", "0")
	return migration{c, net.JoinHostPort(host, strconv.Itoa(rig.StartServer(t, binary, directives...).Port))}
}

func (m migration) connect(address, user, password string) *redis.Client {
	with := options(address, password)
	with.Username, with.PoolSize, with.ReadTimeout = user, 2, patience
	application := redis.NewClient(with)
	m.t.Cleanup(func() { _ = application.Close() })
	return application
}

// byManifest runs the trial, creates what it has written and nothing else, and cuts over. It returns the primary's address.
func (m migration) byManifest(flags ...string) string {
	m.t.Helper()
	file := filepath.Join(m.t.TempDir(), "cluster.yaml")
	flags = append(flags, "--for=0", "--source", "redis://"+m.old, "--manifest", file)
	trial := exec.Command(rig.Program(m.t, "lockstep-archiver"), append([]string{"trial"}, flags...)...)
	trial.Env = []string{"LOCKSTEP_SOURCE_PASSWORD=" + oldPassword}
	if report, err := trial.CombinedOutput(); err != nil {
		m.t.Fatalf("%v:\n%s", err, report)
	}
	manifest, err := os.ReadFile(file)
	m.succeeds(err)
	m.t.Logf("the manifest:\n%s", manifest)
	for document := range strings.SplitSeq(string(manifest), "---\n") {
		object := &unstructured.Unstructured{}
		m.succeeds(yaml.UnmarshalStrict([]byte(document), &object.Object))
		object.SetNamespace(m.namespace)
		m.succeeds(stage.client.Create(m.t.Context(), object, client.FieldValidation("Strict")))
	}
	m.start().says(v1alpha1.ConditionCutoverReady, v1alpha1.ReasonInStep, "")
	m.annotate(v1alpha1.AnnotationCutover, v1alpha1.CutoverStopWriters)
	m.ready()
	return m.primaryAddress()
}

func TestACacheMovesByTheTrialsManifest(t *testing.T) {
	t.Parallel()
	m := startMigration(t, "valkey91", "--maxmemory", "8mb", "--maxmemory-policy", "allkeys-lru", "--notify-keyspace-events", "Exe")
	old := m.connect(m.old, "", oldPassword)
	m.useAsCache(old, 16)
	m.succeeds(old.Set(t.Context(), "session", "ann", time.Hour).Err())

	moved := m.connect(m.byManifest("--allow-full"), "", oldPassword)
	if session, err := moved.Get(t.Context(), "session").Result(); session != "ann" || moved.TTL(t.Context(), "session").Val() <= 0 {
		t.Errorf("the session is %q, or has no TTL: %v", session, err)
	}
	m.useAsCache(moved, 64) // the smallest pod holds 34 MiB
}

// useAsCache writes more than fits, and expects no error, but the events of expiry and eviction.
func (m migration) useAsCache(cache *redis.Client, mebibytes int) {
	m.t.Helper()
	ctx := m.t.Context()
	events := cache.PSubscribe(ctx, "__keyevent@0__:*")
	defer func() { _ = events.Close() }()
	_, err := events.Receive(ctx)
	m.succeeds(err)
	await := func(kind string) {
		for deadline := time.Now().Add(patience); ; {
			event, err := events.ReceiveTimeout(ctx, time.Until(deadline))
			if err != nil {
				m.t.Fatalf("no key is reported as %s: %v", kind, err)
			}
			if message, is := event.(*redis.Message); is && message.Channel == "__keyevent@0__:"+kind {
				return
			}
		}
	}
	m.succeeds(cache.Set(ctx, "brief", "", time.Millisecond).Err())
	await("expired")
	for page := range 16 * mebibytes {
		m.succeeds(cache.Set(ctx, fmt.Sprint("page:", page), strings.Repeat("x", 64<<10), 0).Err())
	}
	await("evicted")
}

func TestAQueueWithItsUserMovesByTheTrialsManifest(t *testing.T) {
	t.Parallel()
	m, ctx := startMigration(t, rig.Redis), t.Context()
	m.succeeds(m.connect(m.old, "", oldPassword).Do(ctx,
		"ACL", "SETUSER", "jobs@shop", "on", ">spring", ">autumn", "~queue:*", "+@list", "+@connection", "-lrem").Err())
	work := func(address string) (job string, refusals []string) {
		producer, worker := m.connect(address, "jobs@shop", "spring"), m.connect(address, "jobs@shop", "autumn")
		m.succeeds(producer.RPush(ctx, "queue:mail", "first", "second").Err())
		job, err := worker.BLMove(ctx, "queue:mail", "queue:taken", "LEFT", "RIGHT", time.Second).Result()
		m.succeeds(err)
		for _, forbidden := range []error{
			worker.LLen(ctx, "salaries").Err(), worker.LRem(ctx, "queue:mail", 0, "second").Err(), worker.FlushAll(ctx).Err(),
			m.connect(address, "jobs@shop", "winter").Ping(ctx).Err(),
		} {
			code, _, _ := strings.Cut(fmt.Sprint(forbidden), " ")
			refusals = append(refusals, code)
		}
		return job, refusals
	}
	first, before := work(m.old)
	second, after := work(m.byManifest())
	want := []string{"NOPERM", "NOPERM", "NOPERM", "WRONGPASS"}
	if first != "first" || second != "second" || !slices.Equal(before, want) || !slices.Equal(after, want) {
		t.Errorf("the worker has got %q and %v at the source, and %q and %v in the cluster", first, before, second, after)
	}
}
