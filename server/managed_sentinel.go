package server

import (
	"cmp"
	"context"
	"crypto/tls"
	"errors"
	"fmt"
	"time"

	"github.com/lockstep-db/lockstep/api/instance"
	"github.com/lockstep-db/lockstep/server/client/sentinel"
	"github.com/lockstep-db/lockstep/server/replication/origin"
)

var errSentinelAlone = errors.New("lockstep-sentinel-port needs lockstep-managed yes, and replica-announce-ip with the name by which clients reach this instance")

const (
	// sentinelPatience is how long a client of Sentinel waits for the reactor. Another instance may know more by then.
	sentinelPatience = time.Second
	// sentinelClientBytes is about what one of them takes with TLS.
	sentinelClientBytes = 32 << 10
)

// startSentinel serves the clients of Sentinel, if the configuration asks for that.
func (s *Server) startSentinel(ctx context.Context) error {
	c := s.config
	if c.SentinelPort == 0 {
		return nil
	}
	if !c.Managed || c.ReplicaAnnounceIP == "" {
		return errSentinelAlone
	}
	listeners, err := listenAll(c.APIBind, c.SentinelPort)
	if err != nil {
		return fmt.Errorf("listen for clients of Sentinel: %w", err)
	}
	o := sentinel.Options{Instance: sentinelInstance{s}, Name: c.SentinelName, Port: c.SentinelPort, Version: c.RedisVersion,
		Anonymous: c.SentinelAnonymous, MaxClients: c.MaxClients}
	if limit := c.ClientMemoryLimit(); limit > 0 {
		o.MaxClients = min(o.MaxClients, int(limit/sentinelClientBytes)+1)
	}
	answers := sentinel.New(o)
	s.managed.running.Go(func() { answers.Relay(ctx) })
	for _, l := range listeners {
		s.serveBeside(ctx, answers, l)
	}
	return nil
}

// sentinelInstance is the server as sentinel.Instance.
type sentinelInstance struct{ s *Server }

// askReactor returns the result of a function that runs on the reactor, or zero if that takes too long.
func askReactor[T any](s *Server, patience time.Duration, question func() T) (answer T) {
	answered := make(chan T, 1)
	s.reactor.Post(func() { answered <- question() })
	select {
	case answer = <-answered:
	case <-time.After(patience):
	case <-s.managed.alive.Done():
	}
	return answer
}

func (i sentinelInstance) Changed() <-chan struct{} { return managedBackend(i).Published() }

func (i sentinelInstance) View() sentinel.View {
	s := i.s
	return askReactor(s, sentinelPatience, func() sentinel.View {
		self := sentinel.Address{Host: s.config.ReplicaAnnounceIP, Port: linkHost{s}.ListeningPort()}
		v := sentinel.ViewOf(s.core, self, s.clock.Elapsed())
		if host := s.config.SentinelPrimaryHost; host != "" {
			return v.Behind(sentinel.Address{Host: host, Port: cmp.Or(s.config.SentinelPrimaryPort, self.Port)})
		}
		if to, follows := s.core.Followed(); follows && v.Epoch != 0 && v.Primary != self {
			v.Upstream = i.loginAt(to)
		}
		return v
	})
}

// loginAt says how to reach the Sentinel port of another instance. It runs on the reactor.
func (i sentinelInstance) loginAt(peer instance.Endpoint) *origin.Login {
	peer.Port = i.s.config.SentinelPort
	login := &origin.Login{Address: peer.Address(), User: instance.ReplicationUser, Password: i.s.managed.users.password}
	if peer.TLS {
		login.TLS = i.s.tls.Configs().Peers
	}
	return login
}

// Admits waits for a busy reactor, because clients take a refused password for final.
func (i sentinelInstance) Admits(user string, password []byte) bool {
	return askReactor(i.s, century, func() bool {
		u := i.s.users.Find(user)
		return u != nil && !i.s.managed.users.awaited && (password != nil || u.NoPass()) && u.Accepts(password)
	})
}

func (i sentinelInstance) TLS() (*tls.Config, bool) {
	type terms struct {
		config    *tls.Config
		plaintext bool
	}
	t := askReactor(i.s, century, func() terms {
		return terms{i.s.tls.Configs().Server, i.s.port != 0 || i.s.config.TLSPlaintext}
	})
	return t.config, t.plaintext
}
