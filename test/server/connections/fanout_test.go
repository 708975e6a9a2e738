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

// Each request would need 200 MB for copies of what it delivers.
func TestOneRequestToManyClientsStaysNearTheirLimit(t *testing.T) {
	const limitMiB, receivers = 32, 400
	for _, tc := range []struct{ name, listen, script string }{
		{"shared messages", "SUBSCRIBE ch", "for i=1,100 do redis.call('publish','ch',string.rep('m',5000)) end"},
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
