package server

import (
	"os"
	"os/signal"
	"sync/atomic"
	"syscall"
)

// waitingSignals are those that the reactor has yet to handle, which it cannot in the middle of a script.
type waitingSignals struct {
	count        atomic.Int32
	lastIsSIGINT atomic.Bool
}

// ObeySignals gives the process's signals the meaning that they have for redis-server, until stop
// is called. SIGTERM and SIGINT end the server in order, as shutdown-on-sigterm and
// shutdown-on-sigint say; a SIGINT while the server writes its final snapshot ends the process
// without it, and so does one while the shutdown waits for a slow script (heedSignals).
// The server ignores SIGHUP, which comes from a closed terminal or a script that
// rotates logs, and SIGPIPE, which comes from a log collector that has ended. Go handles the
// others: SIGQUIT writes the stacks of all goroutines and ends the process at once, and SIGUSR1
// and SIGUSR2 are ignored.
func (s *Server) ObeySignals() (stop func()) {
	signal.Ignore(syscall.SIGHUP, syscall.SIGPIPE)
	signals := make(chan os.Signal, 2)
	signal.Notify(signals, syscall.SIGTERM, syscall.SIGINT)
	go func() {
		for sig := range signals {
			switch {
			case sig == syscall.SIGTERM:
				s.Signal("SIGTERM")
			case s.saver.Final():
				s.log.Warningf("Received SIGINT again: exiting now, without the final snapshot. The previous one is untouched.")
				s.log.Finish()
				os.Exit(1)
			default:
				s.Signal("SIGINT")
			}
		}
	}()
	return func() {
		signal.Stop(signals)
		close(signals)
	}
}
