package link

import (
	"crypto/tls"
	"errors"
	"fmt"
	"net"
	"strconv"
	"syscall"
	"time"

	"github.com/lockstep-db/lockstep/api/instance"
	"github.com/lockstep-db/lockstep/server/process/repeated"
	"github.com/lockstep-db/lockstep/server/replication"
	"github.com/lockstep-db/lockstep/server/replication/compression"
)

var (
	errClosed     = errors.New("the primary closed the connection")
	errNoSnapshot = errors.New("the primary closed the connection before it sent the snapshot that it had announced; its log has the reason")
	errSilence    = errors.New("nothing was heard from the primary for repl-timeout")
)

// Target is a primary to follow.
type Target struct {
	Host   string
	Port   int
	Hello  *replication.Hello // introduce this server as an instance of a cluster
	Source *Target            // take a full resynchronization from here first
	Login  *Login             // nil: as masterauth and the tls- directives say
	// Encrypted: this is an instance of the same cluster that speaks TLS.
	Encrypted bool
	// TakeOver, unless it is nil, asks the target to become the primary (FAILOVER). It is
	// called once: without an error when the target has done so, otherwise with its
	// refusal.
	TakeOver func(error)
}

// Login is how to be admitted by a server outside the cluster.
type Login struct {
	User, Password string
	TLS            *tls.Config // nil: the link is not encrypted
}

// Same reports whether following t instead of o changes nothing.
func (t Target) Same(o Target) bool { return t.Host == o.Host && t.Port == o.Port }

func (t Target) String() string { return net.JoinHostPort(t.Host, strconv.Itoa(t.Port)) }

// phase is how far the link to the primary has come.
type phase uint8

const (
	idle      phase = iota // waiting for the next attempt
	dialing                // the host is connecting
	greeting               // PING to PSYNC, and waiting for the answer
	copying                // a snapshot is being received, checked or loaded
	streaming              // the stream is flowing
)

// Uplink is a replica's side of replication. It goes through the phases in their order,
// without the copy if the primary lets it continue, and from any of them back to idle. An
// Uplink survives the loss of a link; the LocalStream survives the Uplink.
type Uplink struct {
	node   *Node
	to     Target
	via    Target // of the present attempt: to, or its source
	phase  phase
	closed bool // the server has left this target

	// Of the present attempt; empty while idle.
	cancel     func() // ends the dialing
	socket     Socket // nil: there is none
	resting    bool   // nothing is to be read from it
	offered    compression.Offer
	frames     *compression.Reader // nil: the link is plain
	moreFrames Timer
	handshake  *replication.Handshake
	buf        []byte // for reading, before the stream
	in         []byte // received and not consumed, before the stream
	out        []byte // to be sent; usually empty
	copy       fullCopy
	stream     *applied  // not nil while streaming
	question   *question // nil: none is open
	dialedAt   time.Duration
	heardAt    time.Duration
	promised   bool // the primary has begun a full copy for this attempt
	// primaryHad is the end of the primary's stream when this link began; -1: the primary
	// has not named it.
	primaryHad int64
	// primaryHistory is what the primary has last said of its history; empty: nothing.
	primaryHistory replication.History

	retry   Timer
	retryAt time.Duration // when the next attempt begins, while retry runs
	retries replication.Retries
	futile  futility

	// For the status and the log.
	lostAt         time.Duration
	everUp         bool
	upSince        time.Duration // of the present stream
	failure        repeated.Line
	unanswered     repeated.Line // questions about the primary's offset
	lastError      string
	deferral       string // see Deferral
	lastSync       instance.SyncKind
	sourceFailed   int
	transferFailed bool // the last transfer of a snapshot has failed
}

func newUplink(n *Node, t Target) *Uplink {
	return &Uplink{node: n, to: t, lostAt: n.Clock.Now()}
}

// connect begins an attempt. The host then calls dialed, and readable, which goes through
// the handshake. That ends with continued or, after a full copy, with copied. Both begin
// the stream.
func (u *Uplink) connect() {
	n := u.node
	u.retry, u.promised = nil, false
	if n.Host.Loading() || u.guarded() && n.Guard.Holds() {
		u.retry = n.Clock.After(100*time.Millisecond, u.connect) // the data that is being loaded decides what to ask for
		return
	}
	u.via = u.to
	if u.to.Source != nil {
		u.via = *u.to.Source
	}
	u.phase = dialing
	if u.failure.Told() {
		n.Logger.Verbosef("Connecting to MASTER %s again", u.via)
	} else {
		n.Logger.Noticef("Connecting to MASTER %s", u.via)
	}
	u.cancel = n.Host.Dial(u.via, u.dialed)
}

func (u *Uplink) dialed(socket Socket, err error) {
	u.cancel = nil
	if err == nil && u.guarded() && u.node.Guard.Holds() { // it has begun to since the dial, and a request costs the source a snapshot
		socket.Close()
		u.phase = idle
		u.connect()
		return
	}
	if err == nil {
		u.socket = socket
		err = socket.SetReadable(u.readable)
	}
	if err != nil {
		u.lost(replication.HandshakeFailed, fmt.Errorf("connect to %s: %w", u.via, err))
		return
	}
	u.phase, u.offered = greeting, u.offer()
	u.heardAt, u.dialedAt = u.node.Clock.Now(), u.node.Clock.Now()
	u.handshake, u.primaryHad = replication.NewHandshake(u.introduction()), -1
	u.send(u.handshake.Start())
	u.node.Host.Changed()
}

// introduction returns how this server introduces itself to the primary, and which data
// it has.
func (u *Uplink) introduction() replication.Introduction {
	n, c := u.node, u.node.Host.Config()
	in := replication.Introduction{
		User: c.MasterUser, Password: c.MasterAuth,
		ListeningPort: n.Host.ListeningPort(), AnnounceIP: c.ReplicaAnnounceIP,
		Hello: u.via.Hello, ID: "?", Next: -1, Failover: u.via.TakeOver != nil,
		Compression: u.offered.Capability(),
		FrameFormat: u.offered.FormatCapability(),
	}
	if n.Freshness != nil && in.Hello != nil {
		in.Freshness = replication.TellsFreshness
	}
	if u.asksStandalone() {
		// A full resync names the offset itself, and data that is still fresh can wait for a question.
		in.Freshness, in.AsksInfo = replication.TellsPosition, n.resumable && n.Freshness.Left(n.Clock.Now()) <= 0
	}
	if login := u.via.Login; login != nil {
		in.User, in.Password = login.User, login.Password
	}
	// The operator names a source when the primary's window, with its disk, does not reach back to this
	// data. The source's may, but continuing there gains nothing: its stream is not followed.
	if n.resumable && u.to.Source == nil {
		in.ID, in.Next = n.history.ID, n.Offset()+1
	}
	return in
}

// readable reads what the primary has sent.
func (u *Uplink) readable() {
	u.readOnce()
	u.readFrames()
}

func (u *Uplink) readOnce() {
	if u.phase == streaming {
		u.readStream()
		return
	}
	if u.buf == nil {
		u.buf = make([]byte, ReadSize)
	}
	got, errno := u.readPlain(u.buf)
	switch {
	case errno == syscall.EAGAIN:
		return
	case got > 0 && errno == 0:
	case u.phase == copying:
		u.lost(replication.TransferAborted, fmt.Errorf("%w after %d bytes of the snapshot", u.whyEnded(), u.copy.transfer.Received))
		return
	case u.promised:
		u.lost(replication.HandshakeFailed, errNoSnapshot)
		return
	default:
		u.lost(replication.HandshakeFailed, u.whyEnded())
		return
	}
	u.heardAt = u.node.Clock.Now()
	if u.phase == copying {
		u.receive(u.buf[:got])
		return
	}
	u.in = append(u.in, u.buf[:got]...)
	u.greet()
}

// greet handles the lines of the handshake that have arrived. With the last one the
// primary decides between a partial and a full copy: see replication.AnswerPSYNC.
func (u *Uplink) greet() {
	for u.phase == greeting {
		u.noticeFrames()
		n, step := u.handshake.Consume(u.in)
		u.in = u.in[n:]
		if step.Warning != "" {
			u.node.Logger.Noticef("(Non critical) Master does not understand %s", step.Warning)
		}
		u.send(step.Send)
		switch step.Event {
		case replication.Wait:
			return
		case replication.Continue:
			u.tookOver()
			u.continued(step.ID)
		case replication.FullResync:
			if u.guarded() {
				if err := u.node.Guard.Admit(step.ID, step.Offset); err != nil {
					u.lost(replication.HandshakeFailed, err)
					return
				}
			}
			u.node.Logger.Noticef("Full resync from master: %s:%d", step.ID, step.Offset)
			u.promised = true
			if u.via.Hello == nil { // a server outside the cluster names its offset only here
				history := replication.NewHistory(step.ID)
				offered := replication.Lineage{History: history, End: step.Offset, FreshFor: replication.NoLimit}
				if told := u.handshake.Position; told != nil {
					offered.FreshFor = told.FreshFor
				}
				u.tellFreshness(offered)
			}
			u.copy = fullCopy{id: step.ID, offset: step.Offset, peer: u.handshake.Peer}
			u.tookOver()
		case replication.TransferBegin:
			u.beginCopy(step.Transfer)
		case replication.Failed:
			how := replication.HandshakeFailed
			if errors.Is(step.Err, replication.ErrStaleEpoch) {
				how = replication.EpochRefused
			}
			u.lost(how, step.Err)
			return
		}
	}
}

// tookOver is called when the target has answered as a primary.
func (u *Uplink) tookOver() {
	if peer := u.handshake.Peer; peer != nil && u.to.Source == nil {
		u.primaryHad, u.primaryHistory = peer.End, peer.History
		u.tellFreshness(*peer)
	}
	if told := u.handshake.Position; told != nil {
		u.tellFreshness(*told)
	}
	if tell := u.to.TakeOver; tell != nil {
		u.to.TakeOver = nil
		tell(nil)
	}
}

// send writes to the primary. Bytes that do not fit follow when there is room.
func (u *Uplink) send(p []byte) {
	if len(p) == 0 || u.socket == nil {
		return
	}
	u.out = append(u.out, p...)
	u.flush()
}

func (u *Uplink) flush() {
	n, errno := u.socket.Write(u.out)
	if errno == 0 {
		u.out = u.out[:copy(u.out, u.out[n:])] // the next acknowledgement finds the room
	}
	// Reading will report a broken link, perhaps only after a load has ended.
	broken := errno != 0 && errno != syscall.EAGAIN
	var more func()
	if !broken && (len(u.out) > 0 || u.socket.Pending() > 0) {
		more = u.flush
	} else {
		u.out = nil
	}
	if err := u.socket.SetWritable(more); err != nil {
		u.node.Logger.Warningf("Link to the primary: %v", err)
	}
}

// close ends the socket and everything that depends on it.
func (u *Uplink) close() {
	stop(&u.retry)
	if u.cancel != nil {
		u.cancel()
		u.cancel = nil
	}
	if u.socket != nil {
		u.socket.Close()
		u.socket = nil
	}
	u.endQuestion()
	stop(&u.moreFrames)
	u.frames, u.resting = nil, false
	u.copy.abandon()
	if u.stream != nil {
		u.stream.end()
		u.stream = nil
	}
	u.phase, u.handshake, u.buf, u.in, u.out = idle, nil, nil, nil, nil
}

// lost ends the present link and arranges for the next attempt.
func (u *Uplink) lost(how replication.Ending, err error) {
	n, now := u.node, u.node.Clock.Now()
	was := u.phase
	u.close()
	u.transferFailed = u.transferFailed || was == copying
	u.lastError, u.deferral = err.Error(), deferralIn(err)
	// Within a cluster the operator updates or replaces the instance, so the attempts go on.
	if u.to.Hello == nil && u.futile.note(how, n.divergence != nil, now) {
		u.giveUp(was, err)
		return
	}
	pause := time.Second
	if errors.Is(err, replication.ErrSlowLink) {
		pause = deferredRetry
	} else if u.to.Hello != nil {
		pause = 100 * time.Millisecond // the operator names the next primary soon
	} else if u.everUp && unreached(err) {
		pause = replication.RedialPause(now - u.lostAt)
	}
	// A stream that has flowed for a while was worth its copy, however it ended.
	costly := how == replication.CommandFailed || u.promised && (was != streaming || now-u.upSince < worthACopy)
	pause = u.retries.After(how, costly, pause, now)
	if was == streaming {
		u.lostAt = now
		n.Logger.Warningf("Connection with master lost: %v%s", err, nextAttempt(pause))
	} else {
		u.tellFailure(was, err, pause)
	}
	if refused := u.to.TakeOver; refused != nil && how != replication.LinkLost && errors.Is(err, replication.ErrHandshake) {
		refused(err) // this server becomes a primary again
		return
	}
	if u.to.Source != nil {
		// A source that fails must not keep this server from its primary.
		if u.sourceFailed++; u.sourceFailed >= 3 {
			n.Logger.Warningf("Taking the snapshot from the primary %s after all", u.to)
			u.to.Source = nil
		}
	}
	u.retry, u.retryAt = n.Clock.After(pause, u.connect), now+pause
	n.Host.Changed()
}

// unreached reports whether an attempt has ended before the primary had any work with it.
func unreached(err error) bool {
	return errors.Is(err, syscall.ECONNREFUSED) || errors.Is(err, syscall.EHOSTUNREACH) || errors.Is(err, syscall.ENETUNREACH)
}

// worthACopy is for how long the stream has to flow after a full copy, so that a link
// which is lost then counts as one that has worked.
const worthACopy = time.Minute

// nextAttempt names a pause that is long enough to surprise a reader of the log.
func nextAttempt(pause time.Duration) string {
	if pause <= time.Second {
		return ""
	}
	return fmt.Sprintf(" (next attempt in %v, or immediately after REPLICAOF or CONFIG SET)", pause)
}

// tellFailure logs why there is no link. The error of a failed connection names the
// address already.
func (u *Uplink) tellFailure(was phase, err error, pause time.Duration) {
	text := fmt.Sprintf("Synchronization with master %s: %v", u.via, err)
	if was == dialing {
		text = fmt.Sprintf("Synchronization with master: %v", err)
	}
	if line, due := u.failure.Tell(text, u.node.Clock.Now()); due {
		u.node.Logger.Warningf("%s%s", line, nextAttempt(pause))
	}
}

// Hurry ends the pause before the next attempt, because a changed setting may help.
func (u *Uplink) Hurry() {
	if u.phase == idle && (u.retry != nil || u.futile.gaveUp()) {
		stop(&u.retry)
		u.retries, u.futile = replication.Retries{}, futility{}
		u.connect()
	}
}

// Reconnect ends the link, and makes a new one.
func (u *Uplink) Reconnect(why error) { u.lost(replication.LinkLost, why) }

// tick does the work that the link needs once a second.
func (u *Uplink) tick() {
	u.dropBuffer(usualBuffer)
	silent := u.node.Clock.Now()-u.heardAt > time.Duration(u.node.Host.Config().ReplTimeout)*time.Second
	hasNothingToSend := u.node.OriginIsDown && u.to.Hello != nil
	switch {
	case u.phase == greeting && silent:
		u.lost(replication.HandshakeFailed, errSilence)
	case u.phase == copying && u.copy.received:
		u.send([]byte{'\n'}) // while it checks and loads, the newline shows the primary that this server is alive
	case u.phase == copying && silent:
		u.lost(replication.TransferAborted, errSilence)
	case u.phase == streaming && silent && !hasNothingToSend:
		u.lost(replication.LinkLost, errSilence)
	case u.phase == streaming && u.node.Clock.Now()-u.stream.ackedAt >= time.Second/2: // in a cluster it does so more often
		u.Acknowledge()
	}
}
