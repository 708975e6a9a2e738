package clients

import (
	"bufio"
	"fmt"
	"io"
	"net"
	"os"
	"os/exec"
	"strconv"
	"sync"
	"sync/atomic"
	"testing"
	"time"

	"github.com/valkey-io/valkey-go"

	"github.com/lockstep-db/lockstep/test/internal/shards"
	"github.com/lockstep-db/lockstep/test/rig"
)

const setPassword = "secret"

// increment is INCR by some library.
type increment func(key string) (int64, error)

// Each client is given one address, the password and the CA, and no other option.
var clusterClients = map[string]func(*testing.T, *shards.Managed) increment{
	"go-redis": func(t *testing.T, set *shards.Managed) increment {
		c := set.ClusterClient()
		return func(key string) (int64, error) { return c.Incr(t.Context(), key).Result() }
	},
	"valkey-go": func(t *testing.T, set *shards.Managed) increment {
		c := must[valkey.Client](t, "connect")(valkey.NewClient(valkey.ClientOption{
			InitAddress: []string{set.Shards[0].Address()}, Password: setPassword, TLSConfig: set.CA.Config(t, ""),
		}))
		t.Cleanup(c.Close)
		return func(key string) (int64, error) { return c.Do(t.Context(), c.B().Incr().Key(key).Build()).AsInt64() }
	},
	"ioredis": func(t *testing.T, set *shards.Managed) increment {
		return counterProgram(t, set, "node", nodeScript(t, "cluster_counter.mjs"), "ioredis")
	},
	"node-redis": func(t *testing.T, set *shards.Managed) increment {
		return counterProgram(t, set, "node", nodeScript(t, "cluster_counter.mjs"), "redis")
	},
	"redis-py": func(t *testing.T, set *shards.Managed) increment {
		return counterProgram(t, set, pythonWith(t, "redis.cluster"), "python/cluster_counter.py")
	},
}

func TestClusterClientsFollowASet(t *testing.T) {
	t.Parallel()
	set := shards.StartManaged(t, shards.Options{Replicas: 2, Quorum: true, TLS: true, Password: setPassword})
	var apps applications
	for name, connect := range clusterClients {
		apps = append(apps, &counters{name: name, increment: connect(t, set)})
	}
	first := set.Shards[0]

	apps.through(t, "a move to a new shard", unnoticed, func() { set.Move(first, set.AddShard(), "0-4095") })
	apps.through(t, "a failover", mayFail, func() {
		killed := first.Primary
		killed.Kill()
		first.Failover()
		killed.Restart()
	})
	// In redis/lettuce#2430 a client was left with the addresses of pods that were all gone.
	apps.through(t, "a new address for every instance", mayFail, func() {
		for _, s := range set.Shards {
			for _, m := range s.Replicas() {
				m.Restart()
			}
			last := s.Primary
			s.Switchover(s.Replicas()[0])
			last.Restart()
		}
	})
	apps.through(t, "a move that empties the seed", unnoticed, func() { set.Move(first, set.Shards[1], "4096-8191") })
}

// tolerance is what an application may see of an event. It never loses an acknowledged write.
type tolerance int

const (
	unnoticed tolerance = iota
	mayFail             // and a command that has failed may have run
)

// counters is an application with counters all over the slots.
type counters struct {
	name      string
	increment increment
	values    [16]int64 // as last acknowledged
}

type applications []*counters

// through has them count before and during an event, and afterwards until every counter works.
func (apps applications) through(t *testing.T, what string, allowed tolerance, event func()) {
	t.Helper()
	var over atomic.Bool
	var counting sync.WaitGroup
	stop := func() { over.Store(true); counting.Wait() }
	defer stop()
	for _, c := range apps {
		if c.round(t, "before "+what, unnoticed) != nil {
			t.FailNow()
		}
		counting.Go(func() {
			for pace := time.Tick(50 * time.Millisecond); !over.Load(); <-pace {
				_ = c.round(t, what, allowed) // it reports what is not allowed
			}
		})
	}
	event()
	stop()
	for _, c := range apps {
		rig.Until(t, c.name+" has got over "+what, func() error { return c.round(t, what, allowed) })
	}
}

func (c *counters) round(t *testing.T, what string, allowed tolerance) error {
	for i, last := range c.values {
		value, err := c.increment(fmt.Sprint(c.name, i))
		if err == nil && value <= last || allowed == unnoticed && value != last+1 {
			t.Errorf("%s: counter %d of %s went from %d to %d (%v)", what, i, c.name, last, value, err)
		}
		if err != nil {
			return err
		}
		c.values[i] = value
	}
	return nil
}

// counterProgram starts one that answers each line with a key by a line with its new value.
func counterProgram(t *testing.T, set *shards.Managed, interpreter string, args ...string) increment {
	host, port, _ := net.SplitHostPort(set.Shards[0].Address())
	cmd := exec.Command(interpreter, append(args, host, port, setPassword, set.CA.File("ca.pem"))...)
	keys := must[io.WriteCloser](t, "open a pipe")(cmd.StdinPipe())
	output := must[io.ReadCloser](t, "open a pipe")(cmd.StdoutPipe()).(*os.File)
	cmd.Stderr = t.Output()
	rig.Start(t, cmd, "")
	lines := bufio.NewScanner(output)
	return func(key string) (int64, error) {
		fmt.Fprintln(keys, key)
		if _ = output.SetReadDeadline(time.Now().Add(limit)); !lines.Scan() {
			return 0, fmt.Errorf("%v hangs or has exited", args)
		}
		return strconv.ParseInt(lines.Text(), 10, 64) // the error quotes the line
	}
}
