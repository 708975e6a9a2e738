package server

import (
	"testing"

	"github.com/lockstep-db/lockstep/api/instance"
	"github.com/lockstep-db/lockstep/api/instance/instancetest"
	"github.com/lockstep-db/lockstep/server/client/acl"
	"github.com/lockstep-db/lockstep/server/client/admit"
	"github.com/lockstep-db/lockstep/server/process/config"
	"github.com/lockstep-db/lockstep/server/replication/commit"
)

// stillPrimary is a stillServer that an operator has promoted.
func stillPrimary(t *testing.T) *Server {
	t.Helper()
	cfg, files := config.Default(), instancetest.New(t).WriteServer(t.TempDir())
	cfg.Managed, cfg.APICertFile, cfg.APIKeyFile, cfg.APICAFile = true, files.Cert, files.Key, files.CA
	s := stillServerWith(t, cfg)
	s.repl.Keep()
	s.managed.users.awaited = false
	s.replaceUsers(acl.New(s.commands, cfg.Databases, true))
	var st instance.Status
	s.core.Describe(&st, s.clock.Elapsed())
	if err := s.core.Promote(instance.PromoteRequest{Epoch: 1, Members: 1, LeaseMillis: 60_000, BootID: s.runID, StatusSeq: st.Seq}, nil); err != nil {
		t.Fatal(err)
	}
	return s
}

// submit executes requests, and leaves their replies to the end of the iteration.
func submit(s *Server, c *conn, requests string) { s.consume(c, []byte(requests+"\r\n"), false) }

func TestNoEntryAcknowledgesAWriteAfterAFence(t *testing.T) {
	for requests, writes := range map[string]bool{
		"SET k v":                              true,
		"PUBLISH channel m":                    true,
		"BLPOP list 0":                         true,
		"MULTI\r\nSET k v\r\nEXEC":             true,
		`EVAL "redis.call('set', 'k', 'v')" 0`: true,
		`EVAL "redis.call('get', 'k')" 0`:      false,
		"GET k":                                false,
	} {
		s := stillPrimary(t)
		c := stillClient(t, s)
		submit(s, c, requests)
		submit(s, stillClient(t, s), "RPUSH list e")
		s.managed.machine.ObserveEpoch(2)
		if s.commitTurn(nil); (c.netOutput == 0) != writes {
			t.Errorf("%q has got %d bytes", requests, c.netOutput)
		}
	}
}

func TestAnAdvanceReleasesOnlyTheRepliesBeforeTheLastOne(t *testing.T) {
	s := stillServer(t)
	c := stillClient(t, s)
	for released := range 3 {
		submit(s, c, "SET k v")
		s.deliver(commit.Reply{Session: c.asSession(), Action: commit.Advance, Passed: min(released, 1)})
		if int(c.netOutput) != released*len("+OK\r\n") {
			t.Fatalf("%d bytes have left, want %d replies", c.netOutput, released)
		}
	}
}

func TestEveryRefusalHasAText(t *testing.T) {
	s := stillPrimary(t)
	s.scripts.run = &scriptRun{}
	for why := admit.Reason(1); why < admit.Pause; why <<= 1 {
		const needMore = admit.NoPermission | admit.AtPrimary | admit.Moved | admit.SlotHeld | admit.Unroutable // a user, a primary, a map
		if why&needMore == 0 && s.explain(s.execCommand, why) == "" && admit.LuaError(why) == "" {
			t.Errorf("reason %b has none", why)
		}
	}
}
