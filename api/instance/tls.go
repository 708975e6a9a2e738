package instance

import (
	"bytes"
	"crypto/tls"
	"crypto/x509"
	"errors"
	"fmt"
	"os"
	"sync"
	"time"
)

// PEM holds a certificate with its key, and the authorities that may have signed
// the other side's certificate.
type PEM struct{ Cert, Key, CA []byte }

// HashSecretFile lies beside the key of an instance's certificate. Instances that find the same content there order their
// keys alike, so a cursor of SCAN is valid on all of them.
const HashSecretFile = "hash-secret"

// Files are the names of the files that hold a PEM.
type Files struct{ Cert, Key, CA string }

// Read reads the three files.
func (f Files) Read() (PEM, error) {
	var p PEM
	for _, one := range []struct {
		to   *[]byte
		name string
	}{{&p.Cert, f.Cert}, {&p.Key, f.Key}, {&p.CA, f.CA}} {
		content, err := os.ReadFile(one.name)
		if err != nil {
			return PEM{}, fmt.Errorf("read certificate file: %w", err)
		}
		*one.to = content
	}
	return p, nil
}

func (p PEM) equal(q PEM) bool {
	return bytes.Equal(p.Cert, q.Cert) && bytes.Equal(p.Key, q.Key) && bytes.Equal(p.CA, q.CA)
}

func (p PEM) parse() (tls.Certificate, *x509.CertPool, error) {
	cert, err := tls.X509KeyPair(p.Cert, p.Key)
	if err != nil {
		return tls.Certificate{}, nil, fmt.Errorf("parse certificate and key: %w", err)
	}
	pool := x509.NewCertPool()
	if !pool.AppendCertsFromPEM(p.CA) {
		return tls.Certificate{}, nil, errors.New("parse authorities: no certificate found in the PEM data")
	}
	return cert, pool, nil
}

// ClientTLS is for calling an instance. The instance's certificate must have the
// name serverName; the dialled address does not matter, because certificates do not
// contain the IP addresses of pods.
func ClientTLS(p PEM, serverName string) (*tls.Config, error) {
	cert, pool, err := p.parse()
	if err != nil {
		return nil, err
	}
	return &tls.Config{
		MinVersion:   tls.VersionTLS13,
		Certificates: []tls.Certificate{cert},
		RootCAs:      pool,
		ServerName:   serverName,
	}, nil
}

// reloadInterval is the shortest time between two looks at the files, which happen
// only when a client connects.
const reloadInterval = time.Second

// ServerTLS is for being called: a caller must present a client certificate of one
// of the authorities. The server reads the files again when they have changed. If
// that fails, it keeps the old ones in use and calls report with the reason; report
// may be nil.
func ServerTLS(files Files, report func(error)) (*tls.Config, error) {
	r := &reloader{files: files, report: report}
	if err := r.reload(); err != nil {
		return nil, err
	}
	return &tls.Config{
		MinVersion:         tls.VersionTLS13,
		GetConfigForClient: func(*tls.ClientHelloInfo) (*tls.Config, error) { return r.current(), nil },
	}, nil
}

type reloader struct {
	files  Files       // fixed
	report func(error) // fixed
	mu     sync.Mutex  // guards what follows
	looked time.Time   // when the files were read last
	seen   PEM         // what was in them, even if it was invalid
	config *tls.Config // of the last valid ones
}

func (r *reloader) current() *tls.Config {
	r.mu.Lock()
	defer r.mu.Unlock()
	if time.Since(r.looked) >= reloadInterval {
		if err := r.reload(); err != nil && r.report != nil {
			r.report(err)
		}
	}
	return r.config
}

// reload makes a new config when the files have changed.
func (r *reloader) reload() error {
	r.looked = time.Now()
	p, err := r.files.Read()
	if err != nil {
		return err
	}
	if p.equal(r.seen) {
		return nil
	}
	r.seen = p
	cert, pool, err := p.parse()
	if err != nil {
		return fmt.Errorf("use %s, %s and %s: %w", r.files.Cert, r.files.Key, r.files.CA, err)
	}
	r.config = &tls.Config{
		MinVersion:   tls.VersionTLS13,
		Certificates: []tls.Certificate{cert},
		ClientCAs:    pool,
		ClientAuth:   tls.RequireAndVerifyClientCert,
		NextProtos:   []string{"http/1.1"},
		// A resumed session would go on trusting an authority that was removed.
		SessionTicketsDisabled: true,
	}
	return nil
}
