package server

import (
	"context"
	"testing"
	"time"

	"github.com/lockstep-db/lockstep/server/data/scripts"
	"github.com/lockstep-db/lockstep/server/net/reactor"
)

// What was accepted once must load wherever it is needed, on a machine that is slower, too.
func TestOnlyALibraryThatAClientSendsHasToLoadInTime(t *testing.T) {
	const inTime = ""
	for _, row := range []struct {
		name string
		by   *conn
		want string
	}{
		{"from a client", &conn{}, "FUNCTION LOAD timeout"},
		{"from the primary's stream", &conn{flags: flagPrimary}, inTime},
		{"from a snapshot", nil, inTime},
	} {
		s := &Server{clock: reactor.NewClock(), executing: execution{client: row.by}}
		s.scripts.server, s.scripts.loadingSince = s, -time.Hour
		if got := s.scripts.Interrupt(); got != row.want {
			t.Errorf("%s: %q, want %q", row.name, got, row.want)
		}
	}
	ctx, cancel := context.WithCancel(context.Background())
	trial := scripts.NewTrial(ctx, scriptVersions(compatVersion))
	if got := trial.Interrupt(); got != inTime {
		t.Errorf("while a snapshot is checked: %q", got)
	}
	if cancel(); trial.Interrupt() == inTime {
		t.Error("a check that nobody waits for any more goes on")
	}
}

// TestAQuickScriptDoesNotCostTheFinalSnapshot: with busy-reply-threshold 0, every script counted as slow for signals.
func TestAQuickScriptDoesNotCostTheFinalSnapshot(t *testing.T) {
	s := stillServer(t)
	s.config.BusyReplyThreshold = 0
	s.signals.count.Store(1)
	sc := scripting{server: s, run: &scriptRun{started: s.clock.Elapsed()}}
	if sc.Interrupt(); sc.run.signalled {
		t.Error("a further SIGINT would end the server without saving")
	}
}
