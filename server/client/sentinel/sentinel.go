// Package sentinel answers the questions that clients ask a Redis Sentinel, so that applications written for one
// find the primary of a cluster.
//
// It decides nothing: each answer is the instance's own view at that moment, to which a replica adds its primary's
// list of replicas. It reveals addresses only.
// Each client has a goroutine of its own, and reaches the server through Instance.
package sentinel

import (
	"cmp"
	"context"
	"crypto/tls"
	"fmt"
	"net"
	"slices"
	"strconv"
	"sync"
	"sync/atomic"
	"time"

	"github.com/lockstep-db/lockstep/server/replication/origin"
)

// Address is where clients reach an instance.
type Address struct {
	Host string
	Port int
}

func (a Address) String() string { return net.JoinHostPort(a.Host, strconv.Itoa(a.Port)) }

// View is what an instance knows for sure.
type View struct {
	// Primary is zero unless the instance has the lease, or a live link to the one that has. Clients
	// take the first answer that they get.
	Primary  Address
	Epoch    uint64
	Replicas []Address // those that are known to follow it
	Peers    []string  // the hosts of other instances, which answer on the same port
	// Upstream is how a replica reaches the Sentinel port of its primary; nil on other instances.
	Upstream *origin.Login
}

func (v View) known() bool { return v.Primary != Address{} }

// Instance is the server. Any goroutine may call its methods.
type Instance interface {
	View() View
	// Changed returns a channel that is closed when the View may have changed.
	Changed() <-chan struct{}
	// Admits reports whether a user may log in; with a nil password, whether the user needs none.
	Admits(user string, password []byte) bool
	// TLS returns how to encrypt, or nil, and whether clients may do without.
	TLS() (config *tls.Config, plaintext bool)
}

// Options configure a Sentinel.
type Options struct {
	Instance Instance
	Name     string // by which clients ask for the primary
	Port     int
	Version  string // of Redis
	// Anonymous lets clients ask without a login.
	Anonymous  bool
	MaxClients int
}

// Sentinel serves one instance's clients.
type Sentinel struct {
	Options
	places  chan struct{}        // has an element for each client
	relayed atomic.Pointer[View] // Epoch and Replicas, as the primary has last named them

	mu          sync.Mutex
	named       View             // the last one that had a primary
	namedAt     time.Time        // when that was last true
	subscribers map[*client]bool // whether it has been told the primary
}

const (
	// lookEvery is how often the View is looked at for subscribers, since silence changes it without an event.
	lookEvery = 500 * time.Millisecond
	// patience is how long subscribers stay at an instance that knows no primary. A failover takes less. After
	// that the instance may be cut off, and they would never hear of the next primary here.
	patience = 5 * time.Second
	// acceptPause follows a failure to accept, which is mostly a lack of descriptors.
	acceptPause = 100 * time.Millisecond
)

// New returns a Sentinel that serves nobody yet.
func New(o Options) *Sentinel {
	return &Sentinel{Options: o, places: make(chan struct{}, o.MaxClients), subscribers: map[*client]bool{}, namedAt: time.Now()}
}

// Serve answers the clients of l until ctx ends, and then closes both.
func (s *Sentinel) Serve(ctx context.Context, l net.Listener) error {
	var running sync.WaitGroup
	defer running.Wait()
	running.Go(func() {
		s.watch(ctx)
		_ = l.Close() // it ends Accept
	})
	for ctx.Err() == nil {
		conn, err := l.Accept()
		if err != nil {
			select {
			case <-ctx.Done():
			case <-time.After(acceptPause):
			}
			continue
		}
		select {
		case s.places <- struct{}{}:
			running.Go(func() {
				s.serve(ctx, conn)
				<-s.places
			})
		default:
			_, _ = conn.Write([]byte("-ERR max number of clients reached\r\n")) // a new socket has room for it
			_ = conn.Close()
		}
	}
	return nil
}

func (s *Sentinel) watch(ctx context.Context) {
	for ctx.Err() == nil {
		changed := s.Instance.Changed()
		if len(s.places) > 0 {
			s.look()
		}
		await(ctx, changed)
	}
}

// look returns the present View. It tells subscribers what is new, so that no event
// comes before the answer that goes with it.
func (s *Sentinel) look() View {
	now := s.Instance.View().with(s.relayed.Load())
	s.mu.Lock()
	defer s.mu.Unlock()
	switch {
	case now.known() && now.Epoch >= s.named.Epoch: // a later look may have overtaken this one
		for _, e := range events(s.Name, s.named, now) {
			for c := range s.subscribers {
				c.notify(e)
			}
		}
		s.greet(now.Primary)
		s.named, s.namedAt = now, time.Now()
	case time.Since(s.namedAt) > patience:
		for c := range s.subscribers {
			c.hangUp()
		}
		s.namedAt = time.Now()
	}
	return now
}

// greet tells new subscribers the primary, and requires mu. Lettuce asks only after an event, and may have missed
// one while it reconnected. The event is not +switch-master, at which ioredis reconnects and subscribes again.
func (s *Sentinel) greet(primary Address) {
	for c, told := range s.subscribers {
		if !told {
			c.notify(event{"+reset-master", fmt.Sprintf("master %s %s %d", s.Name, primary.Host, primary.Port)})
			s.subscribers[c] = true
		}
	}
}

func (s *Sentinel) setSubscribed(c *client, on bool) {
	s.mu.Lock()
	defer s.mu.Unlock()
	if on {
		s.subscribers[c] = false
	} else {
		delete(s.subscribers, c)
	}
}

type event struct{ channel, message string }

// events returns what subscribers are told of a change.
func events(name string, before, now View) (all []event) {
	replica := func(channel string, a Address) {
		all = append(all, event{channel, fmt.Sprintf("slave %s %s %d @ %s %s %d", a, a.Host, a.Port, name, now.Primary.Host, now.Primary.Port)})
	}
	if before.Primary != now.Primary {
		old := cmp.Or(before.Primary, now.Primary) // the subscriber may have another one from elsewhere
		all = append(all, event{"+switch-master", fmt.Sprintf("%s %s %d %s %d", name, old.Host, old.Port, now.Primary.Host, now.Primary.Port)})
		replica("+slave", old) // node-redis does not hear the first
		return all
	}
	for _, a := range now.Replicas {
		if !slices.Contains(before.Replicas, a) {
			replica("+slave", a)
		}
	}
	for _, a := range before.Replicas {
		if !slices.Contains(now.Replicas, a) {
			replica("+sdown", a)
		}
	}
	return all
}
