package server

import (
	"errors"
	"fmt"
	"net"
	"os"
	"os/user"
	"slices"
	"strconv"
	"strings"
	"syscall"

	"github.com/lockstep-db/lockstep/server/net/earlyclose"
	"github.com/lockstep-db/lockstep/server/net/reactor"
	"github.com/lockstep-db/lockstep/server/net/wire"
	"github.com/lockstep-db/lockstep/server/process/config"
)

// errNoAddress says that none of the configured addresses could be used.
var errNoAddress = errors.New("no address to listen on")

// listenerKind is the kind of clients that a listening socket accepts.
type listenerKind uint8

const (
	listenTCP listenerKind = iota
	listenTLS
	listenUnix
)

type listener struct {
	fd   int
	kind listenerKind
	hold earlyclose.Hold
}

// listen opens the sockets that the configuration names.
func (s *Server) listen() error {
	cfg := s.config
	if err := s.tls.Load(); err != nil {
		return fmt.Errorf("configure TLS: %w", err)
	}
	if cfg.Port != 0 || s.ephemeral {
		if err := s.listenPort(listenTCP, cfg); err != nil {
			return err
		}
	}
	if cfg.TLSPort != 0 {
		if err := s.listenPort(listenTLS, cfg); err != nil {
			return err
		}
	}
	if cfg.UnixSocket != "" {
		if err := s.listenUnix(cfg.UnixSocket); err != nil {
			return err
		}
	}
	if len(s.listeners) == 0 {
		return fmt.Errorf("%w: port and tls-port are 0 and unixsocket is not set", errNoAddress)
	}
	return nil
}

// listenPort binds every address to the port for a kind of clients; an address that
// begins with '-' may be missing.
func (s *Server) listenPort(kind listenerKind, cfg *config.Config) error {
	bound, port := &s.port, cfg.Port
	if kind == listenTLS {
		bound, port = &s.tls.port, cfg.TLSPort
	}
	var err error
	*bound, err = s.bindAll(kind, cfg.Bind, port)
	return err
}

// bindAll listens on all addresses and returns the port, which the kernel chooses
// when it is 0.
func (s *Server) bindAll(kind listenerKind, bind []string, port int) (int, error) {
	for _, address := range bind {
		host, optional := strings.CutPrefix(address, "-")
		fd, bound, err := reactor.ListenTCP(host, port, s.config.TCPBacklog)
		if err != nil {
			if optional && (errors.Is(err, syscall.EADDRNOTAVAIL) || errors.Is(err, syscall.EAFNOSUPPORT)) {
				continue
			}
			return 0, fmt.Errorf("listen on %s port %d: %w%s", host, port, err, listenHint(kind, err))
		}
		if port == 0 {
			port = bound
		}
		wire.Tune(fd, s.config) // and so its clients, see wire.TuneAccepted
		if err := s.addListener(listener{fd, kind, s.closeEarly(fd)}); err != nil {
			return 0, err
		}
	}
	return port, nil
}

// listenHint says which directive to change when an address is not available.
func listenHint(kind listenerKind, err error) string {
	directive := "port"
	if kind == listenTLS {
		directive = "tls-port"
	}
	switch {
	case errors.Is(err, syscall.EADDRINUSE):
		return "; another process listens there: end it, or set the directive " + directive + " to another port"
	case errors.Is(err, syscall.EACCES):
		return "; ports below 1024 take a privilege: set the directive " + directive + " to a higher one"
	case errors.Is(err, syscall.EADDRNOTAVAIL):
		return "; this machine has no such address: correct the directive bind"
	}
	return ""
}

func (s *Server) addListener(l listener) error {
	s.listeners = append(s.listeners, l)
	return s.reactor.Watch(l.fd, func() { s.accept(l) }, nil)
}

// tuneListeners lets new clients have the options that are configured now.
func (s *Server) tuneListeners() {
	for _, l := range s.listeners {
		if l.kind != listenUnix {
			wire.Tune(l.fd, s.config)
		}
	}
}

func (s *Server) listenUnix(path string) error {
	if err := removeOldSocket(path); err != nil {
		return fmt.Errorf("listen on unix socket: %w", err)
	}
	fd, err := syscall.Socket(syscall.AF_UNIX, syscall.SOCK_STREAM|syscall.SOCK_CLOEXEC|syscall.SOCK_NONBLOCK, 0)
	if err != nil {
		return fmt.Errorf("create unix socket: %w", err)
	}
	if err := syscall.Bind(fd, &syscall.SockaddrUnix{Name: path}); err != nil {
		reactor.CloseFD(fd)
		return fmt.Errorf("bind unix socket %s: %w", path, err)
	}
	if s.unixSocket, err = os.Lstat(path); err != nil {
		reactor.CloseFD(fd)
		return fmt.Errorf("look at unix socket: %w", err)
	}
	if err := s.protectUnix(path); err != nil {
		reactor.CloseFD(fd)
		return fmt.Errorf("restrict unix socket %s: %w", path, err)
	}
	if err := syscall.Listen(fd, s.config.TCPBacklog); err != nil {
		reactor.CloseFD(fd)
		return fmt.Errorf("listen on unix socket %s: %w", path, err)
	}
	return s.addListener(listener{fd: fd, kind: listenUnix})
}

// removeOldSocket removes a socket file that an earlier server has left, unless a
// process listens on it.
func removeOldSocket(path string) error {
	info, err := os.Lstat(path)
	switch {
	case errors.Is(err, os.ErrNotExist):
		return nil
	case err != nil:
		return err
	case info.Mode().Type() != os.ModeSocket:
		return fmt.Errorf("%s exists and is not a socket; remove it or set unixsocket to another path", path)
	}
	c, err := net.Dial("unix", path)
	if err == nil {
		_ = c.Close() // the probe has nothing to say
		return fmt.Errorf("another process listens on %s: end it, or set unixsocket to another path", path)
	}
	if !errors.Is(err, syscall.ECONNREFUSED) {
		return err
	}
	return os.Remove(path)
}

// protectUnix restricts who may use the socket, before anybody can connect.
func (s *Server) protectUnix(path string) error {
	if perm := s.config.UnixSocketPerm; perm != 0 {
		if err := os.Chmod(path, os.FileMode(perm)); err != nil {
			return err
		}
	}
	if s.config.UnixSocketGroup == "" {
		return nil
	}
	group, err := user.LookupGroup(s.config.UnixSocketGroup)
	if err != nil {
		return err
	}
	gid, err := strconv.Atoi(group.Gid)
	if err != nil {
		return fmt.Errorf("group %s: %w", group.Name, err)
	}
	return os.Chown(path, -1, gid)
}

// closeListeners stops accepting new clients of some kinds.
func (s *Server) closeListeners(kinds ...listenerKind) {
	var rest []listener
	for _, l := range s.listeners {
		if !slices.Contains(kinds, l.kind) {
			rest = append(rest, l)
			continue
		}
		s.reactor.Forget(l.fd)
		reactor.CloseFD(l.fd)
		l.hold.Release()
		if l.kind == listenUnix {
			s.removeSocket()
		}
	}
	s.listeners = rest
}

// removeSocket removes the Unix socket, unless another server has taken over the name.
func (s *Server) removeSocket() {
	if there, err := os.Lstat(s.config.UnixSocket); err == nil && os.SameFile(there, s.unixSocket) {
		_ = os.Remove(s.config.UnixSocket) // best effort, the next start removes it as well
	}
}
