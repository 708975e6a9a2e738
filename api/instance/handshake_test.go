package instance

import (
	"context"
	"crypto/tls"
	"errors"
	"net"
	"testing"
	"testing/synctest"
	"time"
)

func TestRetriesDoNotPileUpHandshakes(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		const retries = 4
		c, results := NewClient("", nil), make(chan error, retries)
		for range retries {
			request, cancel := context.WithTimeout(t.Context(), time.Second)
			unanswered, _ := net.Pipe()
			go func() {
				dial := context.WithValue(t.Context(), requestEnd{}, request.Done())
				results <- c.handshake(dial, tls.Client(unanswered, &tls.Config{ServerName: "demo", MinVersion: tls.VersionTLS13}), nil)
			}()
			<-request.Done()
			cancel()
		}
		begun := 0
		for range retries {
			if !errors.Is(<-results, context.Canceled) {
				begun++
			}
		}
		if begun != handshakesAtOnce || len(c.handshakes) > 0 {
			t.Errorf("%d handshakes were begun and %d turns are still taken, want %d and 0", begun, len(c.handshakes), handshakesAtOnce)
		}
	})
}
