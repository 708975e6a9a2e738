package link

import (
	"cmp"
	"fmt"
	"syscall"
	"time"

	"github.com/lockstep-db/lockstep/api/instance"
	"github.com/lockstep-db/lockstep/server/replication"
)

// Freshness knows how old this server's data may be.
type Freshness interface {
	// Left is for how much longer reads may be answered without new evidence: negative if that has ended, or
	// replication.NeverFresh.
	Left(now time.Duration) time.Duration
	// Told takes where the primary's stream has ended at some time after askedAt.
	Told(primary replication.Lineage, askedAt time.Duration)
}

// mayBeReplaced reports whether this primary has no lease. Its heartbeats must then not say that time passes, or the
// replicas that are cut off with it would answer reads for ever.
func (n *Node) mayBeReplaced() bool {
	return n.Freshness != nil && n.Freshness.Left(n.Clock.Now()) < instance.StaleAfter
}

// tellFreshness passes on what a handshake has shown of the primary.
func (u *Uplink) tellFreshness(primary replication.Lineage) {
	if f := u.node.Freshness; f != nil {
		f.Told(primary, u.dialedAt)
	}
}

// asksStandalone reports whether this is a server without an operator whose reads depend on its primary's word.
func (u *Uplink) asksStandalone() bool {
	c := u.node.Host.Config()
	return u.node.Freshness != nil && !c.Managed && c.ReplicaServeStaleData != "yes"
}

// question is a handshake without PSYNC, by which a replica learns where its primary's stream ends. It has a connection of
// its own, because on the link the answer would wait behind all that the replica lacks.
type question struct {
	uplink    *Uplink
	askedAt   time.Duration
	cancel    func() // ends the dialing
	timeout   Timer
	socket    Socket // nil while dialing
	handshake *replication.Handshake
	buf, in   []byte
}

// AskFreshness begins a question, whose answer goes to Node.Freshness. It reports false, and does nothing, while another
// one is open, or an answer would not help.
func (u *Uplink) AskFreshness() bool {
	if u.question != nil || !u.mayAsk() {
		return false
	}
	q := &question{uplink: u}
	u.question = q
	q.timeout = u.node.Clock.After(instance.StaleAfter, u.endQuestion) // a later answer would prove nothing
	q.cancel = u.node.Host.Dial(u.to, q.dialed)
	return true
}

// longResync is from when on the offset that a full resync has named will be too old at its end.
const longResync = instance.StaleAfter * 7 / 10

// mayAsk is false for a relay, which watches its origin anyway.
func (u *Uplink) mayAsk() bool {
	if u.phase == streaming {
		return u.to.Hello != nil || u.asksStandalone()
	}
	resyncs := u.phase == greeting || u.phase == copying
	return resyncs && u.asksStandalone() && u.node.Clock.Now()-u.dialedAt > longResync
}

func (u *Uplink) endQuestion() {
	q := u.question
	if q == nil {
		return
	}
	u.question = nil
	stop(&q.timeout)
	if q.socket != nil {
		q.socket.Close()
	} else {
		q.cancel()
	}
}

// dialed, like the rest, reports no failure: the link itself tells why the primary cannot be reached.
func (q *question) dialed(socket Socket, err error) {
	u := q.uplink
	if err == nil {
		q.socket = socket
		err = socket.SetReadable(q.readable)
	}
	q.askedAt, q.buf = u.node.Clock.Now(), make([]byte, ReadSize)
	in := u.introduction()
	in.NoPSYNC, in.AsksInfo = true, in.Hello == nil
	q.handshake = replication.NewHandshake(in)
	if err != nil || !q.send(q.handshake.Start()) {
		u.endQuestion()
	}
}

// send does not wait for room, because a new socket has enough for a handshake.
func (q *question) send(p []byte) (ok bool) {
	n, errno := q.socket.Write(p)
	return errno == 0 && n == len(p)
}

func (q *question) readable() {
	got, errno := q.socket.Read(q.buf)
	if errno == syscall.EAGAIN {
		return
	}
	if errno != 0 || got <= 0 || !q.take(q.buf[:got]) {
		q.uplink.endQuestion()
	}
}

// take handles replies, and reports whether more are needed.
func (q *question) take(p []byte) (goesOn bool) {
	for q.in = append(q.in, p...); ; {
		n, step := q.handshake.Consume(q.in)
		q.in = q.in[n:]
		switch told := cmp.Or(q.handshake.Peer, q.handshake.Position); {
		case step.Event == replication.Wait:
			return true
		case told != nil:
			q.uplink.node.Freshness.Told(*told, q.askedAt)
			return false
		case q.handshake.InfoRefusal() != "":
			q.uplink.tellUnanswered(q.handshake.InfoRefusal())
			return false
		case step.Event != replication.Progressed || q.handshake.Introduced():
			return false
		case len(step.Send) > 0 && !q.send(step.Send):
			return false
		}
	}
}

func (u *Uplink) tellUnanswered(refusal string) {
	text := fmt.Sprintf("Reads are refused unless this replica can tell its lag, and the primary does not answer INFO (%.200s): "+
		"allow masteruser +info, or set replica-serve-stale-data yes", refusal)
	if line, due := u.unanswered.Tell(text, u.node.Clock.Now()); due {
		u.node.Logger.Warningf("%s", line)
	}
}
