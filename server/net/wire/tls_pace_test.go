package wire

import (
	"context"
	"errors"
	"testing"
	"testing/synctest"
	"time"

	"github.com/lockstep-db/lockstep/server/net/reactor"
)

func TestOnlyTheWaitsForItsClientCountAgainstAHandshake(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		clock, turns := reactor.NewClock(), make(chan struct{}, 1)
		ctx, cancel := context.WithCancel(t.Context())
		first := &handshakePace{ctx: ctx, clock: &clock, turns: turns}
		second := &handshakePace{ctx: ctx, clock: &clock, turns: turns}
		resumed := make(chan error, 1)
		resume := func(p *handshakePace) (atOnce bool) {
			go func() { resumed <- p.Resume() }()
			synctest.Wait()
			return len(resumed) > 0 && <-resumed == nil
		}
		first.Pause()
		second.Pause()
		time.Sleep(stallTime / 2)
		if !resume(first) || resume(second) {
			t.Fatal("the first handshake, and no other, is to compute")
		}
		time.Sleep(5 * stallTime)
		if first.stalled(clock.Elapsed()) || second.stalled(clock.Elapsed()) {
			t.Error("the client is blamed for a wait for the processor")
		}
		first.Pause()
		if err := <-resumed; err != nil {
			t.Fatal(err)
		}
		if first.stalled(clock.Elapsed()) || !first.stalled(clock.Elapsed()+stallTime/2) {
			t.Error("the two waits for the client are not added up")
		}
		cancel()
		if err := first.Resume(); !errors.Is(err, context.Canceled) {
			t.Errorf("a cancelled handshake waits for its turn, and gets %v", err)
		}
	})
}
