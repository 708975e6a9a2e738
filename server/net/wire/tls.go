package wire

import (
	"sync"
	"syscall"
	"time"

	"github.com/lockstep-db/lockstep/server/net/reactor"
	"github.com/lockstep-db/lockstep/server/net/tlsconf"
	"github.com/lockstep-db/lockstep/server/net/tlslink"
	"github.com/lockstep-db/lockstep/server/process/config"
	"github.com/lockstep-db/lockstep/server/replication/link"
)

// TLSFilesPeriod is how often the server checks the files of certificates, so that they
// can be replaced without telling it.
const TLSFilesPeriod = time.Second

// ciphertextRead is how many encrypted bytes one read takes at most.
const ciphertextRead = 256 << 10

// Port is the server behind a TLS port.
type Port interface {
	Config() *config.Config
	// RoomForNewcomer reports whether the port accepts one more client.
	RoomForNewcomer() bool
	// Rejects reports whether a client has to be turned away before its handshake, and counts that.
	Rejects() bool
	// Arrived takes over a client. It is not encrypted if the port serves such clients, too.
	Arrived(k Socket, from syscall.Sockaddr)
}

// TLS has the certificates, and the clients of the TLS port that are not connections yet. The caller sets the
// exported fields before the first call.
type TLS struct {
	Port    Port
	Reactor *reactor.Reactor
	Clock   *reactor.Clock
	Logger  link.Logger

	work          sync.WaitGroup
	set           *tlsconf.Set   // nil: TLS is not in use, neither with clients nor between servers
	shaking       []*shaking     // clients whose handshake is under way, oldest first
	undecided     []*newcomer    // clients that have sent nothing yet, oldest first
	queued        []*newcomer    // clients that wait for a place among shaking, oldest first
	held          []func()       // let listening sockets accept again, when there is room for newcomers
	recheck       *reactor.Timer // looks for room while clients wait; nil: it does not run
	turns         chan struct{}  // see tls_pace.go
	instanceTurns chan struct{}  // likewise, for other instances of the cluster
	checking      bool           // a goroutine checks the files
	failed        string         // the stamp of files that the server could not use, so that it logs them only once
	changes       int            // counts changes by CONFIG SET: files that the server read before the last one are outdated
	ciphertext    []byte         // buffer for one read
}

// UsesTLS reports whether any directive asks for encryption. An instance of a cluster may have to
// encrypt its link to the primary although its own clients do not.
func UsesTLS(c *config.Config) bool { return servesTLS(c) || c.Managed }

func servesTLS(c *config.Config) bool { return c.TLSPort != 0 || c.TLSReplication }

func TLSSettings(c *config.Config) tlsconf.Settings {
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

// Load reads the files that the TLS directives name, before the server runs.
func (t *TLS) Load() error {
	if !UsesTLS(t.Port.Config()) {
		return nil
	}
	set, err := tlsconf.Load(TLSSettings(t.Port.Config()))
	if err != nil {
		return err
	}
	t.Use(set)
	return nil
}

// Use has new connections use what the files contain; nil: TLS is not in use.
func (t *TLS) Use(set *tlsconf.Set) {
	t.changes++
	t.set = set
	if set != nil && t.ciphertext == nil {
		t.ciphertext = make([]byte, ciphertextRead)
		t.turns, t.instanceTurns = newHandshakeTurns(), make(chan struct{}, 1)
	}
}

// WatchFiles reads certificates and keys again when their files have changed, as they
// do when a mounted secret is renewed. Open connections keep the old ones.
func (t *TLS) WatchFiles() {
	if t.set == nil || t.checking {
		return
	}
	t.checking = true
	settings, have, changes := TLSSettings(t.Port.Config()), t.set.Stamp, t.changes
	t.work.Go(func() {
		stamp := settings.Stamp()
		if stamp == have {
			t.Reactor.Post(func() { t.checking = false })
			return
		}
		set, err := tlsconf.Load(settings)
		t.Reactor.Post(func() {
			t.checking = false
			if t.changes == changes {
				t.tlsFilesRead(set, stamp, err)
			}
		})
	})
}

// tlsFilesRead takes over certificates and keys from changed files. If it cannot use them, for
// example because only one of certificate and key has been replaced so far, it waits until the
// files change again.
func (t *TLS) tlsFilesRead(set *tlsconf.Set, stamp string, err error) {
	if err != nil {
		if t.failed != stamp {
			t.failed = stamp
			t.Logger.Warningf("The files of TLS have changed and cannot be used, the certificates in use stay: %v", err)
		}
		return
	}
	t.set, t.failed = set, ""
	t.Logger.Noticef("Certificates and keys of TLS were read again, because their files have changed")
}

// Socket returns a connection whose handshake is done; link is nil if it is not encrypted.
func (t *TLS) Socket(fd int, link *tlslink.Link) Socket {
	if link == nil {
		return Socket{FD: fd}
	}
	return Socket{FD: fd, tls: &records{link: link, fd: fd, scratch: t.ciphertext}}
}

// Configs returns what new connections use; nil: TLS is not in use.
func (t *TLS) Configs() *tlsconf.Set { return t.set }
