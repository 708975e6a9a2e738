package server

import (
	"context"
	"fmt"
	"net"
	"strconv"
	"time"

	"github.com/lockstep-db/lockstep/server/net/earlyclose"
	"github.com/lockstep-db/lockstep/server/report/admin"
)

// startManaged publishes the first status and serves the instance API, health and
// metrics, so that they answer while the data set is still being loaded.
func (s *Server) startManaged(ctx context.Context) error {
	m := &s.managed
	if m.machine != nil {
		m.declared = declaredAtStart(s.config) // only now, because the limit of open files may have lowered maxclients
	}
	ctx, m.stop = context.WithCancel(ctx)
	m.alive = ctx
	s.publish()
	s.every(func() time.Duration { return publishInterval }, s.managedTick)
	s.reactor.Every(announceEvery, s.announce)
	log := s.log.Structured()
	if m.machine != nil {
		listeners, err := listenAll(s.config.APIBind, s.portFor(s.config.APIPort))
		if err != nil {
			return fmt.Errorf("listen for the instance API: %w", err)
		}
		m.apiAddr = listeners[0].Addr()
		for _, l := range listeners {
			s.serveBeside(ctx, admin.NewAPI(managedBackend{s}, m.tls, log), earlyclose.Listener(l, s.config.MaxClients))
		}
	}
	if port := s.httpPort(); port >= 0 {
		listeners, err := listenAll(s.config.APIBind, port)
		if err != nil {
			return fmt.Errorf("listen for health checks and metrics: %w", err)
		}
		m.httpAddr = listeners[0].Addr()
		for _, l := range listeners {
			s.serveBeside(ctx, admin.NewHealth(managedBackend{s}, m.machine != nil, admin.DefaultLimits, s.scrape, log), l)
		}
	}
	return s.startSentinel(ctx)
}

// closeEarly makes the kernel close this socket before those of the clients when the process is
// killed. The operator takes three things together as proof that the process has ended: its
// status stream ends, the replicas' links end, and the listening sockets refuse connections.
func (s *Server) closeEarly(fd int) earlyclose.Hold {
	if !s.config.Managed {
		return 0
	}
	return earlyclose.Socket(fd, s.config.MaxClients)
}

// portFor is the port to listen on. An ephemeral server returns 0, so that the kernel chooses.
func (s *Server) portFor(configured int) int {
	if s.ephemeral {
		return 0
	}
	return configured
}

// httpPort is where health and metrics are served; -1: not at all.
func (s *Server) httpPort() int {
	switch port := s.config.HTTPPort; {
	case s.ephemeral && (port > 0 || s.config.Managed):
		return 0
	case port > 0:
		return port
	case port < 0 && s.config.Managed:
		return defaultHTTPPort
	}
	return -1
}

// listenAll listens on the given addresses, or on all addresses when none is given.
func listenAll(hosts []string, port int) ([]net.Listener, error) {
	if len(hosts) == 0 {
		hosts = []string{"*"}
	}
	var all []net.Listener
	for _, host := range hosts {
		if host == "*" {
			host = ""
		}
		l, err := net.Listen("tcp", net.JoinHostPort(host, strconv.Itoa(port)))
		if err != nil {
			for _, open := range all {
				_ = open.Close() // the caller needs the error of Listen, not this one
			}
			return nil, err
		}
		all = append(all, l)
	}
	return all, nil
}

// serveBeside serves l on a goroutine of its own until stopManaged.
func (s *Server) serveBeside(ctx context.Context, server interface {
	Serve(context.Context, net.Listener) error
}, l net.Listener) {
	s.managed.running.Go(func() {
		if err := server.Serve(ctx, l); err != nil {
			s.log.Warningf("Serving %s has ended: %v", l.Addr(), err)
		}
	})
}

// stopManaged ends what startManaged began.
func (s *Server) stopManaged() {
	if m := &s.managed; m.stop != nil {
		m.stop()
		m.running.Wait()
	}
}

// APIAddr is where the instance API is served, nil when it is not; call it after
// Ready.
func (s *Server) APIAddr() net.Addr { return s.managed.apiAddr }

// HTTPAddr is where health and metrics are served, nil when they are not; call it
// after Ready.
func (s *Server) HTTPAddr() net.Addr { return s.managed.httpAddr }
