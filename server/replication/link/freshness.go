package link

import (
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
// one is open, or no stream flows from an instance of the cluster.
func (u *Uplink) AskFreshness() bool {
	if u.question != nil || u.phase != streaming || u.to.Hello == nil {
		return false
	}
	q := &question{uplink: u}
	u.question = q
	q.timeout = u.node.Clock.After(instance.StaleAfter, u.endQuestion) // a later answer would prove nothing
	q.cancel = u.node.Host.Dial(u.to, q.dialed)
	return true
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
	q.handshake = replication.NewHandshake(u.introduction())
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
		switch {
		case step.Event == replication.Wait:
			return true
		case q.handshake.Peer != nil:
			q.uplink.node.Freshness.Told(*q.handshake.Peer, q.askedAt)
			return false
		case step.Event != replication.Progressed || q.handshake.Introduced():
			return false
		case len(step.Send) > 0 && !q.send(step.Send):
			return false
		}
	}
}
