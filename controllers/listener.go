package controllers

import (
	"context"
	"math/rand/v2"
	"time"

	"k8s.io/apimachinery/pkg/types"

	"github.com/lockstep-db/lockstep/api/instance"
	"github.com/lockstep-db/lockstep/controllers/decide"
)

const (
	// A killed process may be back within half a second. There is no hurry, because
	// a failover itself asks the primary again.
	redialFirst = 50 * time.Millisecond
	redialMost  = 500 * time.Millisecond
)

// transit is how old a status of a stream may be when it arrives. That also holds
// after the operator itself was stopped for a while: it then reads everything that
// was sent, and the last status is recent, or was made shortly before the stream
// ended.
const transit = 100 * time.Millisecond

// listener is one instance and the goroutine that listens to it, guarded by its
// shard's mutex.
type listener struct {
	shard      *shard               // fixed
	cluster    types.NamespacedName // fixed
	target     Target
	view       decide.View
	fenceEpoch uint64 // of view.FenceTriedAt
	client     Instance
	stop       context.CancelFunc // of the goroutine; nil while none runs
	// quiet fires when the instance has been silent for a while, both
	// on the stream and in answers to requests; nil before the first stream.
	quiet   *time.Timer
	probing bool // a probe is under way
}

// aim points a listener at a target. The caller holds the mutex.
func (f *Fleet) aim(l *listener, target Target) {
	if l.target == target && (l.stop != nil || target.IP == "") {
		return
	}
	if target.IP == "" && target.PodUID == "" && l.stop != nil && l.view.Open() {
		l.view.Outlives = l.target.IP
		l.target.PodUID = ""
		return
	}
	moved := l.target.IP != target.IP || l.target.PodUID != target.PodUID
	l.target = target
	if moved {
		f.silenceListener(l)
		l.view.Failure, l.view.Outlives = "", ""
	}
	if target.IP == "" {
		return
	}
	if l.view.TryingSince.IsZero() {
		l.view.TryingSince = f.now()
	}
	f.listen(l)
}

// listen starts the goroutine of a listener. The caller holds the mutex.
func (f *Fleet) listen(l *listener) {
	if l.stop != nil || l.shard.running == nil || l.target.IP == "" {
		return
	}
	ctx, stop := context.WithCancel(l.shard.running)
	l.stop = stop
	f.wg.Add(1)
	go func() {
		defer f.wg.Done()
		f.keepListening(ctx, l)
	}()
}

// silenceListener stops the goroutine of a listener. The caller holds the mutex.
func (f *Fleet) silenceListener(l *listener) {
	if l.stop != nil {
		l.stop()
		l.stop = nil
	}
	if l.client != nil {
		l.client.Close()
		l.client = nil
	}
}

// keepListening opens a stream again whenever it has ended.
func (f *Fleet) keepListening(ctx context.Context, l *listener) {
	delay := redialFirst
	for {
		heard := false
		err := f.listenOnce(ctx, l, &heard)
		if ctx.Err() != nil {
			return
		}
		if f.broken(l, err, heard) {
			f.wg.Go(func() { f.awaitClosedPorts(ctx, l) })
		}
		if heard {
			delay = redialFirst
		}
		pause := time.NewTimer(delay)
		select {
		case <-ctx.Done():
			pause.Stop()
			return
		case <-pause.C:
		}
		delay = min(2*delay, redialMost)
	}
}

func (f *Fleet) listenOnce(ctx context.Context, l *listener, heard *bool) error {
	l.shard.mu.Lock()
	target, client := l.target, l.client
	l.shard.mu.Unlock()
	if client == nil {
		var err error
		if client, err = f.connect.Instance(ctx, l.cluster, target.IP); err != nil {
			return err
		}
		l.shard.mu.Lock()
		if ctx.Err() == nil {
			l.client = client
		}
		l.shard.mu.Unlock()
	}
	dialed := f.dials.Begin(ctx)
	defer dialed()
	watching, stop := context.WithCancel(ctx)
	defer stop()
	quiet := time.AfterFunc(decide.QuietAfter(target.Silence), func() { f.late(ctx, l) })
	l.shard.mu.Lock()
	l.quiet = quiet
	l.shard.mu.Unlock()
	defer quiet.Stop()
	return client.Watch(ctx, target.Silence, func(st *instance.Status) error {
		if ctx.Err() != nil {
			return ctx.Err()
		}
		if !*heard { // not before: each attempt to reach an instance that is away would dial twice
			f.wg.Go(func() { f.keepConnected(watching, l.cluster, client, dialed) })
		}
		*heard = true
		f.hear(l, st, f.now().Add(-transit), true)
		return nil
	})
}

// keepConnected asks an instance for its status now and then while its stream is open, so
// that there is always a connection for requests. A failover sends every instance several
// requests, and to open a connection takes longer than to answer one.
//
// It keeps the certificates fresh, too. A stream outlives the one with which it was opened, so nothing would
// show that this has run out until a failover needs a new connection.
//
// It calls dialed after each request, so that the first one's handshake is within the stream's turn to dial.
func (f *Fleet) keepConnected(ctx context.Context, cluster types.NamespacedName, client Instance, dialed func()) {
	// A new operator opens all streams in the same moment, and their requests should not stay in step.
	again := time.NewTimer(instance.IdleConnections/2 - rand.N(instance.IdleConnections/4))
	defer again.Stop()
	for {
		asking, cancel := context.WithTimeout(ctx, probeDeadline)
		_, _ = client.Status(asking) // the stream reports the status, and also any failure
		cancel()
		dialed()
		select {
		case <-ctx.Done():
			return
		case <-again.C:
		}
		again.Reset(instance.IdleConnections / 2)
		reading, cancel := context.WithTimeout(ctx, instance.IdleConnections/4)
		f.connect.Refresh(reading, cluster)
		cancel()
	}
}

// broken records that a stream has ended, or could not be opened; heard says
// whether it had carried any status. It reports whether the process has probably
// ended.
func (f *Fleet) broken(l *listener, err error, heard bool) (ended bool) {
	l.shard.mu.Lock()
	failure := instance.FailureOf(err)
	if failure == "" {
		failure = instance.FailureProtocol
	}
	reconcile := heard || l.view.Failure != failure
	if heard {
		if l.view.Sustained() {
			l.shard.unsustained.raise(l.cluster)
		}
		l.view.LostAt = f.now()
		l.view.Severed, l.view.Closed = instance.Severed(err), instance.KernelClosed(err)
		l.view.PortsClosedAt = time.Time{}
		l.view.SaidGoodBye = failure == instance.FailureEnded
	}
	if l.view.Outlives != "" {
		// The next process to answer there is another instance.
		l.view.Outlives = ""
		f.silenceListener(l)
	}
	ended = heard && l.view.Closed
	primary := heard && l.view.Status.Role == instance.RolePrimary
	l.view.Failure = failure
	if failure == instance.FailureTLS && l.client != nil {
		// The certificates may have been renewed.
		l.client.Close()
		l.client = nil
		f.connect.Forget(l.cluster)
	}
	l.shard.mu.Unlock()
	if primary {
		f.lostPrimary(l.cluster)
	}
	if reconcile {
		f.changed(l.cluster)
	}
	return ended
}

const (
	// portsRedial is how often to dial the ports of a process that seems to have ended,
	// until they refuse. The kernel closes its sockets one after the other, and the
	// listening ones late: with thousands of clients some 100 ms after the stream.
	portsRedial = 20 * time.Millisecond
	// portsPatience is how long to go on with that. A port that is still open then
	// belongs to a living process.
	portsPatience = 5 * time.Second
)

// awaitClosedPorts runs after the kernel has closed a stream, and records when both
// ports of the process refuse. It begins at once, in parallel to the failover, so that
// an election seldom has to wait for this proof.
func (f *Fleet) awaitClosedPorts(ctx context.Context, l *listener) {
	l.shard.mu.Lock()
	client, ip, lostAt := l.client, l.target.IP, l.view.LostAt
	l.shard.mu.Unlock()
	if client == nil {
		return
	}
	refuses := func(dial func(context.Context) error) bool {
		ctx, cancel := context.WithTimeout(ctx, 10*portsRedial)
		defer cancel()
		return instance.FailureOf(dial(ctx)) == instance.FailureRefused
	}
	ctx, cancel := context.WithTimeout(ctx, portsPatience)
	defer cancel()
	again := time.NewTicker(portsRedial)
	defer again.Stop()
	for {
		closed := refuses(client.Dial) && refuses(func(ctx context.Context) error { return f.connect.DialClientPort(ctx, ip) })
		l.shard.mu.Lock()
		same := l.view.Closed && l.view.LostAt.Equal(lostAt)
		if same && closed {
			l.view.PortsClosedAt = f.now()
			l.shard.heard.raise(l.cluster)
		}
		l.shard.mu.Unlock()
		if closed && same {
			f.changed(l.cluster)
		}
		if closed || !same {
			return
		}
		select {
		case <-ctx.Done():
			return
		case <-again.C:
		}
	}
}

// hear records a status that was made after madeAfter. It drops one that is older
// than the last: answers to requests do not come on the stream's connection, so
// they may overtake each other.
func (f *Fleet) hear(l *listener, st *instance.Status, madeAfter time.Time, stream bool) {
	l.shard.mu.Lock()
	at := f.now()
	v := &l.view
	old, sustained := v.Status, v.Sustained()
	if old != nil && old.BootID == st.BootID && st.Seq < old.Seq {
		l.shard.mu.Unlock()
		return
	}
	if old == nil || old.BootID != st.BootID {
		v.LastBoot, v.LastBootMadeAfter, v.LastBootPeakRate, v.BootHeardAt = old, v.MadeAfter, v.Peak.Highest(), at
		v.Container, v.Followed, v.LeaseTold, v.SyncTold, v.LinkDown, v.Peak = "", nil, 0, decide.ToldSync{}, decide.LinkDown{}, decide.PeakRate{}
	}
	v.NotePeak(st, at)
	v.NoteLink(st, at)
	v.NoteLog(st)
	v.NoteLoad(st, at)
	reconcile := matters(old, st, l.target.Silence) || v.Failure != ""
	v.Status, v.HeardAt, v.MadeAfter = st, at, madeAfter
	if l.quiet != nil && v.LostAt.IsZero() {
		l.quiet.Reset(decide.QuietAfter(l.target.Silence))
	}
	v.Severed, v.Closed, v.SaidGoodBye, v.Failure = false, false, false, ""
	if stream {
		v.LostAt = time.Time{}
	}
	atRisk := sustained && !v.Sustained()
	if atRisk {
		l.shard.unsustained.raise(l.cluster)
	}
	l.shard.heard.raise(l.cluster)
	l.shard.mu.Unlock()
	if atRisk {
		f.leaseAtRisk(l.cluster)
	}
	if reconcile {
		f.changed(l.cluster)
	} else if !old.Shard.SameStanding(st.Shard) {
		f.slotsChanged(l.cluster)
	}
}
