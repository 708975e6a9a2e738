package managed

import (
	"crypto/ed25519"
	"crypto/rand"
	"crypto/x509"
	"encoding/pem"
	"errors"
	"net"
	"os"
	"path/filepath"
	"testing"
	"time"

	"github.com/lockstep-db/lockstep/api/instance"
	"github.com/lockstep-db/lockstep/server/servertest"
	"github.com/lockstep-db/lockstep/test/internal/testoperator"
)

func TestACertificateMayHaveOnlyAddresses(t *testing.T) {
	public, private, _ := ed25519.GenerateKey(nil)
	template := &x509.Certificate{IPAddresses: []net.IP{net.IPv4(127, 0, 0, 1)}, NotAfter: time.Now().Add(time.Hour)}
	cert, certErr := x509.CreateCertificate(rand.Reader, template, template, public, private)
	key, keyErr := x509.MarshalPKCS8PrivateKey(private)
	both := append(pem.EncodeToMemory(&pem.Block{Type: "CERTIFICATE", Bytes: cert}), pem.EncodeToMemory(&pem.Block{Type: "PRIVATE KEY", Bytes: key})...)
	file := filepath.Join(t.TempDir(), "instance.pem")
	operator, tlsErr := instance.ClientTLS(instance.PEM{Cert: both, Key: both, CA: both}, "127.0.0.1")
	if err := errors.Join(certErr, keyErr, tlsErr, os.WriteFile(file, both, 0o600)); err != nil {
		t.Fatal(err)
	}
	c := testoperator.Cluster{Name: "demo", Files: instance.Files{Cert: file, Key: file, CA: file}, TLS: operator}
	if _, err := c.Start(t, servertest.StartProcess, "demo-1").API.Status(t.Context()); err != nil {
		t.Errorf("the instance API does not answer: %v", err)
	}
}
