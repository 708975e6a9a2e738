package instance

import (
	"context"
	"crypto/tls"
	"crypto/x509"
	"errors"
	"fmt"
	"io"
	"net"
	"slices"
	"syscall"

	"github.com/lockstep-db/lockstep/internal/socket"
)

// Failure names why talking to an instance failed. The values prove different
// things; see KernelClosed and each value.
type Failure string

const (
	// FailureRefused: a new connection was refused. No process listens there, but a
	// machine with this address is alive.
	FailureRefused Failure = "Refused"
	// FailureReset: an established connection was reset. A kernel does that when a
	// process ends with unread data, but a firewall can do it while the process lives
	// on, so it proves nothing.
	FailureReset Failure = "Reset"
	// FailureClosed: an established connection was closed without the good-bye that
	// a living process says. The kernel closed it, because the process ended.
	FailureClosed Failure = "Closed"
	// FailureEnded: the process itself has ended the connection. It may live
	// on.
	FailureEnded Failure = "Ended"
	// FailureTimeout: no answer within the deadline. It proves nothing.
	FailureTimeout Failure = "Timeout"
	// FailureSilence: the socket has received nothing although the instance should have
	// sent something. The instance may live on behind a broken network.
	FailureSilence Failure = "Silence"
	// FailureLate: the call has failed because this process was too slow, as when it is
	// short of CPU. It says nothing about the instance.
	FailureLate Failure = "Late"
	// FailureUnreachable: there is no route to the address, or the name is unknown.
	FailureUnreachable Failure = "Unreachable"
	// FailureTLS: one side does not accept the other's certificate.
	FailureTLS Failure = "TLS"
	// FailureProtocol: the answer is not that of an instance of this version.
	FailureProtocol Failure = "Protocol"
	// FailureCancelled: the caller has given up.
	FailureCancelled Failure = "Cancelled"
)

// TransportError says that a request did not reach an instance, or that no answer
// came back. The instance may have acted on it.
type TransportError struct {
	Address string
	Failure Failure
	Err     error
}

func (e *TransportError) Error() string {
	return fmt.Sprintf("instance %s: %s: %v", e.Address, e.Failure, e.Err)
}

func (e *TransportError) Unwrap() error { return e.Err }

// KernelClosed reports whether err says that the other side's kernel has closed an
// established connection by FIN, without the process having said good-bye. That happens
// only when the process ends. Neither a broken network nor a firewall can cause it: a
// firewall can only send a reset.
func KernelClosed(err error) bool { return FailureOf(err) == FailureClosed }

// Severed reports whether err says that an established connection was closed or reset,
// which is worth looking into at once.
func Severed(err error) bool { return KernelClosed(err) || FailureOf(err) == FailureReset }

// FailureOf returns the Failure in err; empty when err is nil or something else,
// such as an *Error.
func FailureOf(err error) Failure {
	var t *TransportError
	if errors.As(err, &t) {
		return t.Failure
	}
	return ""
}

// CodeOf returns why the instance refused; empty when err is nil or something else.
func CodeOf(err error) Code {
	var e *Error
	if errors.As(err, &e) {
		return e.Code
	}
	return ""
}

// classify names the failure behind an error of net, crypto/tls or net/http. ctx is
// that of the request: an error after its end was caused by its end.
func classify(ctx context.Context, err error) Failure {
	var netErr net.Error
	var dns *net.DNSError
	switch {
	case errors.Is(context.Cause(ctx), socket.ErrSilent):
		return FailureSilence
	case errors.Is(context.Cause(ctx), socket.ErrLate):
		return FailureLate
	case errors.Is(ctx.Err(), context.DeadlineExceeded):
		return FailureTimeout
	case ctx.Err() != nil:
		return FailureCancelled
	case errors.Is(err, syscall.ECONNREFUSED):
		return FailureRefused
	case errors.Is(err, syscall.ECONNRESET), errors.Is(err, syscall.EPIPE):
		return FailureReset
	case errors.Is(err, errGoodBye):
		return FailureEnded
	case errors.As(err, &dns), errors.Is(err, syscall.EHOSTUNREACH), errors.Is(err, syscall.ENETUNREACH):
		return FailureUnreachable
	case isTLS(err):
		return FailureTLS
	case errors.As(err, &netErr) && netErr.Timeout(), errors.Is(err, syscall.ETIMEDOUT):
		return FailureTimeout
	case errors.Is(err, io.EOF), errors.Is(err, io.ErrUnexpectedEOF):
		return FailureClosed
	}
	return FailureProtocol
}

// endsSlowClient reports whether a failure is one that a healthy server causes when it gives up waiting for a slow client.
func endsSlowClient(f Failure) bool {
	return slices.Contains([]Failure{FailureReset, FailureClosed, FailureEnded, FailureProtocol, FailureTimeout}, f)
}

func isTLS(err error) bool {
	var verification *tls.CertificateVerificationError
	var alert *net.OpError // crypto/tls reports the other side's alerts as operation "remote error"
	var record tls.RecordHeaderError
	var authority x509.UnknownAuthorityError
	var host x509.HostnameError
	return errors.As(err, &verification) || errors.As(err, &record) ||
		errors.As(err, &alert) && (alert.Op == "remote error" || alert.Op == "local error") ||
		errors.As(err, &authority) || errors.As(err, &host)
}
