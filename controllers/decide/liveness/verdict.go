package liveness

import "time"

// Verdict says whether an instance is alive, as far as the operator can tell. The zero value means "not judged yet".
type Verdict string

const (
	// Heard: a status has arrived within the detection timeout, and the status stream has not broken since.
	Heard Verdict = "Heard"
	// Silent: no status has arrived for the detection timeout, and the socket has shown that none was waiting to be read.
	Silent Verdict = "Silent"
	// Ended: the instance's side has closed, reset or refused the connection. Usually the process has exited, but a
	// firewall can reset and refuse too. So this verdict starts a failover at once, but does not prove that the primary's
	// lease has ended.
	Ended Verdict = "Ended"
	// Unknown: there is neither a recent status nor evidence of a failure. The operator itself may be late.
	Unknown Verdict = "Unknown"
)

// Lost reports whether there is evidence that the instance cannot be reached.
func (v Verdict) Lost() bool { return v == Silent || v == Ended }

// Evidence is what the connections to one instance have shown. Times are on the operator's monotonic clock.
type Evidence struct {
	// HeardAt is when the newest status was read; zero if there was none.
	HeardAt time.Time
	// DialingSince is when the operator began to connect. The time before does not count as the instance's silence.
	DialingSince time.Time
	// BrokenAt is when the status stream last broke; zero while the stream is open, and before the first stream.
	BrokenAt time.Time
	// DialFailed: an attempt to open the stream has failed since the newest status, and not because the operator was late.
	DialFailed bool
	// HungUp: the instance's side has closed or reset the stream, or refused a connection, since the newest status.
	HungUp bool
	// NoAddress: the instance has no pod with an IP address, so there is no socket to wait for.
	NoAddress bool
	// ConfirmedAt is when a direct request to the instance last failed: see Confirmed.
	ConfirmedAt time.Time
}

// Judge returns the verdict about an instance at the time at. timeout is the cluster's detection timeout.
func Judge(e Evidence, at time.Time, timeout time.Duration) Verdict {
	switch {
	case e.connected() && at.Sub(e.HeardAt) < timeout:
		return Heard
	case e.HungUp:
		return Ended
	case e.failed() && at.Sub(e.silentSince()) >= timeout:
		return Silent
	}
	return Unknown
}

// connected reports whether a status has arrived, and the stream has not broken since.
func (e Evidence) connected() bool { return !e.HeardAt.IsZero() && e.BrokenAt.Before(e.HeardAt) }

// failed reports whether there is evidence of a failure beyond the passing of time: the stream has broken, a dial has
// failed, or the instance has no address. In each case, no unread status can be waiting in a socket.
func (e Evidence) failed() bool {
	broken := !e.BrokenAt.IsZero() && !e.connected()
	return broken || e.DialFailed || e.NoAddress
}

// silentSince returns the time from which the instance's silence counts: the arrival of the newest status, or the start of
// dialing if that is later.
func (e Evidence) silentSince() time.Time {
	if e.HeardAt.After(e.DialingSince) {
		return e.HeardAt
	}
	return e.DialingSince
}
