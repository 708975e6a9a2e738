package connections_test

import (
	"fmt"
	"os"
	"regexp"
	"runtime/debug"
	"slices"
	"strconv"
	"strings"
	"testing"

	"github.com/lockstep-db/lockstep/server/servertest"
)

func peakResidentMiB(t *testing.T, i *servertest.Instance) int {
	t.Helper()
	status, err := os.ReadFile(fmt.Sprintf("/proc/%d/status", i.PID()))
	if err != nil {
		t.Fatal(err)
	}
	kib, _ := strconv.Atoi(string(regexp.MustCompile(`VmHWM:\s+(\d+)`).FindSubmatch(status)[1]))
	return kib >> 10
}

// The detector's shadow memory is resident too.
func underRaceDetector() bool {
	build, ok := debug.ReadBuildInfo()
	return ok && slices.Contains(build.Settings, debug.BuildSetting{Key: "-race", Value: "true"})
}

// Each request would need 200 MB or more for copies of what it delivers.
func TestOneRequestToManyClientsStaysNearTheirLimit(t *testing.T) {
	const limitMiB, receivers = 32, 400
	for _, tc := range []struct{ name, listen, script string }{
		{"shared messages", "SUBSCRIBE ch", "for i=1,3000 do redis.call('publish','ch',string.rep('m',2500)) end"},
		{"short messages", "SUBSCRIBE ch", "for i=1,1000 do redis.call('publish','ch',string.rep('m',500)) end"},
		{"monitors", "MONITOR", "for i=1,100 do redis.call('exists',string.rep('m',5000)) end"},
		{"blocked readers", "XREAD BLOCK 0 STREAMS s $", "for i=1,100 do redis.call('xadd','s','*','f',string.rep('m',5000)) end"},
	} {
		t.Run(tc.name, func(t *testing.T) {
			i := servertest.StartProcess(t, "--maxmemory-clients", fmt.Sprint(limitMiB, "mb"))
			c, blocks := i.Client(t), strings.HasPrefix(tc.listen, "XREAD")
			for range receivers {
				receiver := i.Client(t)
				receiver.Send(strings.Fields(tc.listen)...)
				if !blocks {
					receiver.Receive()
				}
			}
			if blocks {
				c.AwaitBlocked(receivers)
			}
			before := peakResidentMiB(t, i)
			c.Do("EVAL", tc.script, "0")
			evicted, _ := strconv.Atoi(c.Info("stats")["evicted_clients"])
			if evicted == 0 || evicted == receivers {
				t.Errorf("%d of %d clients were evicted", evicted, receivers)
			}
			if grown := peakResidentMiB(t, i) - before; grown > 2*limitMiB && !underRaceDetector() {
				t.Errorf("resident memory has grown by %d MiB", grown)
			}
		})
	}
}

func TestSubscribersThatShareAMessageGetItWhole(t *testing.T) {
	i := servertest.Start(t)
	subscribers := make([]*servertest.Client, 40)
	for n := range subscribers {
		subscribers[n] = i.Client(t)
		subscribers[n].Do("SUBSCRIBE", "ch")
	}
	c := i.Client(t)
	c.Do("EVAL", "for i=1,200 do redis.call('publish','ch',string.rep(i%10,i*37)) end", "0")
	for _, subscriber := range subscribers {
		for n := 1; n <= 200; n++ {
			if got, want := fmt.Sprint(subscriber.Receive()), "[message ch "+strings.Repeat(fmt.Sprint(n%10), n*37)+"]"; got != want {
				t.Fatalf("message %d is %.40s, of %d bytes", n, got, len(got))
			}
		}
	}
	c.Must("OK", "CONFIG", "SET", "client-output-buffer-limit", "pubsub 100kb 0 0")
	c.Do("EVAL", "for i=1,30 do redis.call('publish','ch',string.rep('m',5000)) end", "0")
	c.AwaitInfo("stats", "client_output_buffer_limit_disconnections", "40")
}

// Together the receivers wait for several times the limit, but the bytes are in memory once.
func TestSharedBytesCountOnceTowardsTheLimitOfClients(t *testing.T) {
	const receivers = 200
	for _, tc := range []struct {
		name   string
		listen func(n int) []string
		bytes  int
	}{
		{"a large message", func(int) []string { return []string{"SUBSCRIBE", "ch"} }, 200_000},
		{"a message that is shared on the heap", func(int) []string { return []string{"SUBSCRIBE", "ch"} }, 12_000},
		{"a pattern for each", func(n int) []string { return []string{"PSUBSCRIBE", fmt.Sprintf("c[h%d]", n)} }, 30_000},
	} {
		t.Run(tc.name, func(t *testing.T) {
			i := servertest.Start(t, "--maxmemory-clients", "1500kb")
			subscribers := make([]*servertest.Client, receivers)
			for n := range subscribers {
				subscribers[n] = i.Client(t)
				subscribers[n].Do(tc.listen(n)...)
			}
			c, message := i.Client(t), strings.Repeat("m", tc.bytes)
			for range 10 { // so the count also has to fall again
				c.Must(fmt.Sprint(receivers), "EVAL", "return redis.call('publish', 'ch', ARGV[1])", "0", message)
				c.AwaitInfo("stats", "evicted_clients", "0")
				for _, subscriber := range subscribers {
					if got := subscriber.Receive().([]any); got[len(got)-1] != message {
						t.Fatalf("a subscriber got %.80v", got)
					}
				}
			}
		})
	}
}

func TestADeletedValueCountsOnceForAllItsReaders(t *testing.T) {
	const readers, valueBytes = 20, 8 << 20 // a socket takes less than the value
	i := servertest.Start(t, "--maxmemory-clients", "32mb")
	c, value := i.Client(t), strings.Repeat("v", valueBytes)
	c.Must("OK", "SET", "key", value)
	clients := make([]*servertest.Client, readers)
	for n := range clients {
		clients[n] = i.Client(t)
		clients[n].Send("GET", "key")
	}
	c.AwaitInfo("stats", "keyspace_hits", fmt.Sprint(readers))
	c.Must("1", "DEL", "key")
	servertest.Until(t, "the value counts towards the output limit of each reader", func() error {
		if n := len(regexp.MustCompile(` omem=\d{7}`).FindAllString(c.Text("CLIENT", "LIST"), -1)); n != readers {
			return fmt.Errorf("it does for %d", n)
		}
		return nil
	})
	for _, reader := range clients {
		if reader.Receive() != value {
			t.Fatal("a reader got another value")
		}
	}
}

// No single subscriber is above the limit by its own buffers, and evicting one frees none of the messages.
func TestSubscribersThatDoNotReadAreEvictedForTheMessagesTheyShare(t *testing.T) {
	const limitMiB, stalled = 16, 40
	for _, messageBytes := range []int{8_000, 200_000} {
		t.Run(fmt.Sprint(messageBytes), func(t *testing.T) {
			t.Setenv("GOGC", "25") // garbage is bounded only in a container
			i := servertest.StartProcess(t, "--maxmemory-clients", fmt.Sprint(limitMiB, "mb"),
				"--client-output-buffer-limit", "pubsub 0 0 0", "--repl-backlog-size", "1mb")
			for range stalled {
				i.Client(t).Do("SUBSCRIBE", "ch")
			}
			c, healthy, message := i.Client(t), i.Client(t), strings.Repeat("m", messageBytes)
			healthy.Do("SUBSCRIBE", "ch")
			before := peakResidentMiB(t, i)
			for range (5 * limitMiB << 20) / messageBytes {
				c.Do("PUBLISH", "ch", message)
				healthy.Receive()
			}
			c.AwaitInfo("stats", "evicted_clients", fmt.Sprint(stalled))
			if grown := peakResidentMiB(t, i) - before; grown > 3*limitMiB && !underRaceDetector() {
				t.Errorf("resident memory has grown by %d MiB", grown)
			}
		})
	}
}
