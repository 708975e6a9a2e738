package connections_test

import (
	"errors"
	"fmt"
	"strconv"
	"strings"
	"testing"

	"github.com/lockstep-db/lockstep/server/servertest"
	"github.com/lockstep-db/lockstep/test/server/internal/rig"
)

// slowPipeline counts to n, and each step takes longer than a client's share of a turn.
func slowPipeline(n int) []byte { return []byte(strings.Repeat("DEBUG SLEEP 0.02\r\nINCR n\r\n", n)) }

// TestOthersAreServedInTheMiddleOfASlowPipeline: they waited for all requests that one read had brought.
func TestOthersAreServedInTheMiddleOfASlowPipeline(t *testing.T) {
	t.Parallel()
	const steps = 500
	for name, before := range map[string]string{"just sent": "", "sent while blocked": "BLPOP none 0.01\r\n"} {
		t.Run(name, func(t *testing.T) {
			i := servertest.Start(t, "--enable-debug-command", "yes")
			slow := i.Client(t)
			slow.Write(append([]byte(before), slowPipeline(steps)...))
			for slow.Receive() != "OK" {
			}
			if got := i.Client(t).Text("INCRBY", "n", "0"); got == strconv.Itoa(steps) {
				t.Errorf("a new client has waited for all %s steps", got)
			}
		})
	}
}

func TestASlowPipelineOutlastsItsSender(t *testing.T) {
	t.Parallel()
	const steps = 5
	e := rig.StartTLS(t, rig.NewAuthority(t, "server", "client"), "server", "--enable-debug-command", "yes")
	observer := e.Client(t)
	for name, dial := range map[string]func(*testing.T) *servertest.Client{
		"plain":     func(t *testing.T) *servertest.Client { return e.Client(t) },
		"encrypted": func(t *testing.T) *servertest.Client { return e.Dial(t, "client") },
	} {
		t.Run(name+", which still reads", func(t *testing.T) {
			c := dial(t)
			c.Do("DEL", "n")
			rig.Hold(observer, func() {
				c.Write(slowPipeline(steps))
				if err := c.Conn().(interface{ CloseWrite() error }).CloseWrite(); err != nil {
					t.Fatal(err)
				}
			})
			observer.Receive()
			if got := c.AwaitClose(); strings.Count(got, "\r\n") != 2*steps {
				t.Errorf("the replies: %q", got)
			}
		})
		t.Run(name+", which is gone", func(t *testing.T) {
			c := dial(t)
			c.Do("DEL", "n")
			c.Write(slowPipeline(steps))
			c.Close()
			observer.AwaitInfo("clients", "connected_clients", "1")
			observer.Must(fmt.Sprint(steps), "GET", "n")
		})
	}
}

// TestOneDelayDoesNotSplitAPipeline: on a busy machine, others would get between any two commands of a packet.
func TestOneDelayDoesNotSplitAPipeline(t *testing.T) {
	t.Parallel()
	i := servertest.Start(t, "--enable-debug-command", "yes")
	sleeper, first, second := i.Client(t), i.Client(t), i.Client(t)
	first.Do("PING")
	second.Do("PING")
	rig.Hold(sleeper, func() {
		first.Write(slowPipeline(1))
		second.Send("INCR", "n")
	})
	if got := fmt.Sprint(second.Receive()); got != "2" {
		t.Errorf("the second client has counted to %s", got)
	}
}

// TestAClientThatWasPutOffCanKillAScript: its next turn comes only after the script, so the server never read the request.
func TestAClientThatWasPutOffCanKillAScript(t *testing.T) {
	i := servertest.StartProcess(t, "--enable-debug-command", "yes", "--busy-reply-threshold", "1")
	defer i.Kill()
	observer, slow, endless := i.Client(t), i.Client(t), i.Client(t)
	slow.Do("PING")
	endless.Do("PING")
	rig.Hold(observer, func() {
		slow.Write(slowPipeline(3))
		endless.Send("EVAL", "while true do end", "0")
	})
	observer.Receive()
	servertest.Until(t, "the script runs", func() error {
		if got := fmt.Sprint(observer.Do("GET", "n")); !strings.HasPrefix(got, "BUSY") {
			return errors.New(got)
		}
		return nil
	})
	slow.Send("SCRIPT", "KILL")
	if got := fmt.Sprint(endless.Receive()); !strings.Contains(got, "Script killed") {
		t.Errorf("the script: %s", got)
	}
}

// TestTimersDoNotWaitForAllClients: a turn lasted as long as the requests of all of them together.
func TestTimersDoNotWaitForAllClients(t *testing.T) {
	t.Parallel()
	i := servertest.Start(t, "--enable-debug-command", "yes")
	clients := make([]*servertest.Client, 40)
	for n := range clients {
		clients[n] = i.Client(t)
		clients[n].Must("PONG", "PING")
	}
	i.Client(t).Send("BLPOP", "none", "0.5")
	rig.Hold(i.Client(t), func() {
		for _, c := range clients {
			c.Write([]byte("DEBUG SLEEP 0.02\r\nINFO clients\r\n"))
		}
	})
	timedOut := false
	for _, c := range clients {
		c.Receive()
		timedOut = strings.Contains(fmt.Sprint(c.Receive()), "blocked_clients:0") || timedOut
	}
	if !timedOut {
		t.Error("BLPOP has waited for half a second longer than it should")
	}
}

// TestWhoWaitsForALongCommandIsNotIdle: the timers ran before the server had come to its request.
func TestWhoWaitsForALongCommandIsNotIdle(t *testing.T) {
	t.Parallel()
	i := servertest.Start(t, "--enable-debug-command", "yes")
	busy, waiting := i.Client(t), i.Client(t)
	waiting.Must("PONG", "PING")
	busy.Write([]byte("CONFIG SET timeout 1\r\nDEBUG SLEEP 1.2\r\n"))
	waiting.Must("PONG", "PING")
}
