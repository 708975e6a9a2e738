package controllers

import (
	"context"
	"math/rand/v2"
	"time"

	"k8s.io/apimachinery/pkg/types"

	"github.com/lockstep-db/lockstep/api/instance"
	"github.com/lockstep-db/lockstep/controllers/decide"
	"github.com/lockstep-db/lockstep/controllers/decide/failover"
)

const (
	// A killed process may be back within half a second. There is no hurry, because
	// a failover itself asks the primary again.
	redialFirst = 50 * time.Millisecond
	redialMost  = 500 * time.Millisecond
	// warmUpTimeout is long because a request that is cancelled takes its connection along, and a new one costs a handshake.
	warmUpTimeout = 5 * time.Second
)

// listener is one instance and the goroutine that listens to it, guarded by its
// shard's mutex.
type listener struct {
	failover.Contact
	shard   *shard               // fixed
	cluster types.NamespacedName // fixed
	name    string               // fixed
	silence time.Duration        // see Target
	client  Instance
	stop    context.CancelFunc // of the goroutine; nil while none runs
	// quiet fires when the instance has been silent for a while, both
	// on the stream and in answers to requests; nil before the first stream.
	quiet   *time.Timer
	probing bool // a probe is under way
	// statuses has the memory of those in View. Call share before one leaves the mutex.
	statuses statuses
}

func (l *listener) share() { l.statuses.giveAway(l.View.Status, l.View.LastBoot) }

// aim points a listener at a target. The caller holds the mutex.
func (f *Fleet) aim(l *listener, target Target) {
	l.silence = target.Silence
	if redial := l.SetPod(failover.Pod{UID: target.PodUID, IP: target.IP}, l.stop != nil, f.now()); redial {
		f.silenceListener(l)
	}
	f.listen(l)
}

// listen starts the goroutine of a listener. The caller holds the mutex.
func (f *Fleet) listen(l *listener) {
	if l.stop != nil || l.shard.running == nil || l.IP() == "" {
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
	ip, silence, client := l.IP(), l.silence, l.client
	l.shard.mu.Unlock()
	if client == nil {
		var err error
		if client, err = f.connect.Instance(ctx, l.cluster, ip); err != nil {
			return err
		}
		if direct, ok := client.(*instance.Client); ok {
			direct.ReuseStatuses() // l.statuses keeps copies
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
	quiet := time.AfterFunc(decide.QuietAfter(silence), func() { f.late(ctx, l) })
	l.shard.mu.Lock()
	l.quiet = quiet
	l.shard.mu.Unlock()
	defer quiet.Stop()
	return client.Watch(ctx, silence, func(st *instance.Status) error {
		if ctx.Err() != nil {
			return ctx.Err()
		}
		if !*heard { // not before: each attempt to reach an instance that is away would dial twice
			f.wg.Go(func() { f.keepConnected(watching, l.cluster, client, dialed) })
		}
		*heard = true
		f.hearOnStream(l, st)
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
		asking, cancel := withTimeout(ctx, client, warmUpTimeout)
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
	failedBefore := l.View.Failure
	if heard && l.View.Sustained() {
		l.shard.unsustained.raise(l.cluster)
	}
	if gone := l.Break(err, heard, f.now()); gone {
		f.silenceListener(l)
	}
	l.shard.heard.raise(l.cluster)
	reconcile := heard || l.View.Failure != failedBefore
	ended = heard && l.View.Closed
	primary := heard && l.View.Status.Role == instance.RolePrimary
	if l.View.Failure == instance.FailureTLS && l.client != nil {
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
	client, ip, lostAt := l.client, l.IP(), l.View.LostAt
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
		same := l.RecordPortCheck(closed, lostAt, f.now())
		if same && closed {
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

// hearOnStream is hear for a status whose memory the stream uses again.
func (f *Fleet) hearOnStream(l *listener, st *instance.Status) {
	f.hear(l, func(now time.Time) bool { return l.Stream(l.statuses.keep(st, l.View.Status, l.View.LastBoot), now) })
}

// hear has the contact take in a status, and wakes whoever has to know. take reports whether the status was the newest.
func (f *Fleet) hear(l *listener, take func(now time.Time) bool) {
	l.shard.mu.Lock()
	old, sustained, failed, streaming := l.View.Status, l.View.Sustained(), l.View.Failure != "", l.View.LostAt.IsZero()
	if !take(f.now()) {
		l.shard.mu.Unlock()
		return
	}
	st := l.View.Status
	reconcile := failed || failover.NeedsReconcile(old, st, l.silence)
	slotsChanged := !reconcile && !old.Shard.SameStanding(st.Shard)
	if l.quiet != nil && streaming {
		l.quiet.Reset(decide.QuietAfter(l.silence))
	}
	atRisk := sustained && !l.View.Sustained()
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
	} else if slotsChanged {
		f.slotsChanged(l.cluster)
	}
}
