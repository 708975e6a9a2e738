package trial

import (
	"crypto/tls"
	"errors"
	"io"
	"net"
	"os"
	"strings"
	"syscall"

	"github.com/redis/go-redis/v9"

	"github.com/lockstep-db/lockstep/internal/archive/control"
	"github.com/lockstep-db/lockstep/internal/archive/uplink"
	"github.com/lockstep-db/lockstep/internal/serverflags"
	"github.com/lockstep-db/lockstep/server/replication"
)

// Cause is why a trial is incomplete. As an error, it is one that no repetition mends.
type Cause struct {
	Problem string `json:"problem"` // names no key, host or user
	Remedy  string `json:"remedy"`  // a sentence without its full stop; it names none either
	Detail  string `json:"detail,omitempty"`
}

func (c *Cause) Error() string { return c.Problem }

// Remedies that several causes have.
const (
	tryAgain         = "Run the trial again"
	moreScratch      = "Name a writable directory with more space with --scratch"
	grantPermissions = "Give the source's user these ACL rules: " + Permissions
	withoutPSync     = "Managed services often refuse replication. For them, check types and commands with lockstep-copy -check URL"
	givePassword     = "Give it in $" + serverflags.SourcePassword + ", and an ACL user's name as in redis://USER@HOST"
)

var (
	errInterrupted  = &Cause{Problem: "the trial was interrupted", Remedy: tryAgain}
	errOtherHistory = &Cause{
		Problem: "the source has restarted or failed over, and its data does not continue the recorded stream",
		Remedy:  tryAgain + ", with an address that always leads to the same server",
	}
	errBacklog = &Cause{
		Problem: "the source's backlog no longer has the writes that the trial needs next",
		Remedy:  "Raise repl-backlog-size at the source to hold a few seconds of writes, and run the trial again",
	}
	errTooSlow = &Cause{
		Problem: "the trial fell behind the source's writes, and disconnected so that the source need not buffer them",
		Remedy:  "Run the trial nearer to the source, or with a faster disk for --scratch",
	}
	// errNotReady may pass.
	errNotReady = errors.New("it is loading, disconnected from its primary, or on another history")
)

func scratchFailure(err error) error {
	problem := "the scratch directory cannot be used"
	if errors.Is(err, syscall.ENOSPC) || errors.Is(err, syscall.EDQUOT) || errors.Is(err, syscall.EFBIG) {
		problem = "the scratch space is full"
	}
	return &Cause{Problem: problem, Remedy: moreScratch, Detail: err.Error()}
}

// causeOf explains the error that has ended a trial.
func causeOf(err error, source control.Source) *Cause {
	known, explained := errors.AsType[*Cause](err)
	if harm, harms := errors.AsType[*uplink.HarmError](err); harms {
		known = &Cause{Problem: harm.Harm.Error(), Remedy: harm.Remedy}
	} else if !explained {
		known = &Cause{Detail: err.Error()}
		known.Problem, known.Remedy = diagnose(err, source)
	}
	cause := *known
	// A server repeats the arguments of a command that it does not know, which may be AUTH.
	cause.Detail, _, _ = strings.Cut(cause.Detail, ", with args beginning with")
	if source.Password != "" {
		cause.Detail = strings.ReplaceAll(cause.Detail, source.Password, "[password]")
	}
	return &cause
}

func diagnose(err error, source control.Source) (problem, remedy string) {
	_, untrusted := errors.AsType[*tls.CertificateVerificationError](err)
	_, notTLS := errors.AsType[tls.RecordHeaderError](err)
	_, unresolved := errors.AsType[*net.DNSError](err)
	network, _ := errors.AsType[*net.OpError](err)
	_, isReply := errors.AsType[redis.Error](err)
	hungUp := errors.Is(err, io.EOF) || errors.Is(err, syscall.ECONNRESET) || errors.Is(err, syscall.EPIPE)
	switch {
	case redis.HasErrorPrefix(err, "NOAUTH"):
		return "the source wants a password", givePassword
	case redis.HasErrorPrefix(err, "WRONGPASS"):
		return "the source refuses the user's name or password", "Check the password. " + givePassword
	case redis.HasErrorPrefix(err, "AUTH"):
		return "the source has no password, but one was given", "Leave it out of the URL, and unset " + serverflags.SourcePassword
	case redis.HasErrorPrefix(err, "NOPERM"), errors.Is(err, uplink.ErrNotAllowed):
		return "the source's user lacks a permission", grantPermissions
	case errors.Is(err, replication.ErrHandshake):
		return "the source refuses PSYNC", grantPermissions + ". " + withoutPSync
	case errors.Is(err, uplink.ErrNoSnapshot):
		return "the source refuses PSYNC", withoutPSync
	case isReply, errors.Is(err, replication.ErrNotNow):
		return "the source refuses to serve the trial at the moment", "Remove the reason that it gives, and run the trial again"
	case untrusted:
		return "the source's certificate cannot be verified",
			"Give its CA with --source-ca-file, and use a host name that the certificate has"
	case network != nil && network.Op == "remote error":
		return "the source refuses the TLS connection", wantsCertificate
	case unresolved:
		return "the source's host name is not known", "Check the host in the URL"
	case network != nil && network.Op == "dial":
		return "the source cannot be reached", "Check the host and the port in the URL, and that this machine may connect to them"
	case source.TLS && (notTLS || hungUp || os.IsTimeout(err)):
		return "the source does not answer over TLS", "For a port without TLS, begin the URL with redis://. " + wantsCertificate
	case hungUp || os.IsTimeout(err):
		return "the source does not answer", "Check the port. If it has TLS, begin the URL with rediss://"
	case isFileError(err):
		return "the scratch directory cannot be used", moreScratch
	}
	return "the source has sent something unexpected", "Check that the URL names a Redis or Valkey. If it does, " + whereToReport
}

const wantsCertificate = "If the source wants a client certificate, give one with --source-cert-file and --source-key-file"
