package server

import (
	"errors"
	"syscall"
	"time"

	"github.com/lockstep-db/lockstep/server/config"
	"github.com/lockstep-db/lockstep/server/reactor"
	"github.com/lockstep-db/lockstep/server/tlsconf"
	"github.com/lockstep-db/lockstep/server/tlslink"
)

// errTLSUpdate is what CONFIG SET answers.
var errTLSUpdate = errors.New("Unable to update TLS configuration. Check server logs.") //nolint:staticcheck // Redis' text

// tlsFilesPeriod is how often the server checks the files of certificates, so that they
// can be replaced without telling it.
const tlsFilesPeriod = time.Second

// tlsState is what the server keeps about TLS. The reactor owns it.
type tlsState struct {
	set           *tlsconf.Set   // nil: TLS is not in use, neither with clients nor between servers
	shaking       []*shaking     // clients whose handshake is under way, oldest first
	undecided     []*newcomer    // clients that have sent nothing yet, oldest first
	queued        []*newcomer    // clients that wait for a place among shaking, oldest first
	held          []listener     // sockets that accept nobody until there is room for newcomers
	recheck       *reactor.Timer // looks for room while clients wait; nil: it does not run
	turns         chan struct{}  // see tls_pace.go
	instanceTurns chan struct{}  // likewise, for other instances of the cluster
	checking      bool           // a goroutine checks the files
	failed        string         // the stamp of files that the server could not use, so that it logs them only once
	changes       int            // counts changes by CONFIG SET: files that the server read before the last one are outdated
	port          int
	ciphertext    []byte // buffer for one read
	plaintext     []byte // likewise
}

// usesTLS reports whether any directive asks for encryption. An instance of a cluster may have to
// encrypt its link to the primary although its own clients do not.
func usesTLS(c *config.Config) bool { return servesTLS(c) || c.Managed }

func servesTLS(c *config.Config) bool { return c.TLSPort != 0 || c.TLSReplication }

func tlsSettings(c *config.Config) tlsconf.Settings {
	var instances tlsconf.Instances
	if c.Managed {
		instances = tlsconf.Instances{Cert: c.APICertFile, Key: c.APIKeyFile, CA: c.APICAFile}
	}
	return tlsconf.Settings{
		Instances: instances, OnlyInstances: !servesTLS(c),
		CertFile: c.TLSCertFile, KeyFile: c.TLSKeyFile, KeyPass: c.TLSKeyFilePass,
		ClientCertFile: c.TLSClientCertFile, ClientKeyFile: c.TLSClientKeyFile, ClientKeyPass: c.TLSClientKeyFilePass,
		CAFile: c.TLSCACertFile, CADir: c.TLSCACertDir, AuthClients: c.TLSAuthClients,
		Protocols: c.TLSProtocols, Ciphers: c.TLSCiphers, Ciphersuites: c.TLSCiphersuites,
		SessionCaching: c.TLSSessionCaching, Replication: c.TLSReplication,
	}
}

// loadTLS reads the files that the TLS directives name, before the server runs.
func (s *Server) loadTLS() error {
	if !usesTLS(s.config) {
		return nil
	}
	set, err := tlsconf.Load(tlsSettings(s.config))
	if err != nil {
		return err
	}
	s.setTLS(set)
	return nil
}

// setTLS has new connections use what the files contain; nil: TLS is not in use.
func (s *Server) setTLS(set *tlsconf.Set) {
	s.tls.changes++
	s.tls.set = set
	if set != nil && s.tls.ciphertext == nil {
		s.tls.ciphertext, s.tls.plaintext = make([]byte, valuesPerEvent), make([]byte, tlslink.MinRead)
		s.tls.turns, s.tls.instanceTurns = newHandshakeTurns(), make(chan struct{}, 1)
	}
}

// watchTLSFiles reads certificates and keys again when their files have changed, as they
// do when a mounted secret is renewed. Open connections keep the old ones.
func (s *Server) watchTLSFiles() {
	t := &s.tls
	if t.set == nil || t.checking {
		return
	}
	t.checking = true
	settings, have, changes := tlsSettings(s.config), t.set.Stamp, t.changes
	s.background.Go(func() {
		stamp := settings.Stamp()
		if stamp == have {
			s.reactor.Post(func() { t.checking = false })
			return
		}
		set, err := tlsconf.Load(settings)
		s.reactor.Post(func() {
			t.checking = false
			if t.changes == changes {
				s.tlsFilesRead(set, stamp, err)
			}
		})
	})
}

// tlsFilesRead takes over certificates and keys from changed files. If it cannot use them, for
// example because only one of certificate and key has been replaced so far, it waits until the
// files change again.
func (s *Server) tlsFilesRead(set *tlsconf.Set, stamp string, err error) {
	if err != nil {
		if s.tls.failed != stamp {
			s.tls.failed = stamp
			s.log.Warningf("The files of TLS have changed and cannot be used, the certificates in use stay: %v", err)
		}
		return
	}
	s.tls.set, s.tls.failed = set, ""
	s.log.Noticef("Certificates and keys of TLS were read again, because their files have changed")
}

// tlsSocket is the encryption of a connection that the reactor serves.
type tlsSocket struct {
	link   *tlslink.Link
	fd     int
	filled bool // the last read from the socket has taken all that it had room for
}

// link reads and writes the socket through these two methods.

func (t *tlsSocket) Read(p []byte) (int, syscall.Errno) {
	n, errno := reactor.Receive(t.fd, p)
	t.filled = n == len(p)
	return n, errno
}

func (t *tlsSocket) Write(p []byte) (int, syscall.Errno) { return reactor.Send(t.fd, p) }

func (t *tlsSocket) write(p []byte) (int, syscall.Errno) { return t.link.Write(t, p) }
func (t *tlsSocket) flush() syscall.Errno                { return t.link.Flush(t) }
func (t *tlsSocket) close()                              { t.link.Close(t) }

// pending is how many encrypted bytes wait for the socket; 0 without encryption.
func (t *tlsSocket) pending() int {
	if t == nil {
		return 0
	}
	return t.link.Pending()
}

// read is like reactor.ReceiveParts, with 0 and no error at the end.
func (t *tlsSocket) read(first, p, scratch []byte) (int, syscall.Errno, error) {
	n, err := t.link.Read(t, first, p, scratch)
	var errno syscall.Errno
	switch {
	case err == nil:
		return n, 0, nil
	case errors.As(err, &errno):
		return 0, errno, err
	}
	return 0, 0, err
}
