package certificates

import (
	"bytes"
	"encoding/pem"
	"testing"

	"github.com/lockstep-db/lockstep/controllers/decide"
)

// TestAnInstanceThatStartsLateIsAskedForItsCertificateToo: the others showed theirs, and nobody asked
// again for minutes.
func TestAnInstanceThatStartsLateIsAskedForItsCertificateToo(t *testing.T) {
	members := []decide.Member{{Name: "demo-1", Wanted: true}, {Name: "demo-2", Wanted: true}, {Name: "demo-3"}}
	certs := clientCerts{shown: map[string]decide.ShownCertificate{"demo-1": {Current: true}}}
	if certs.allShow(members) {
		t.Error("demo-2 was not asked, and counts as one that shows the right certificate")
	}
	certs.shown["demo-2"] = decide.ShownCertificate{Current: true}
	if !certs.allShow(members) {
		t.Error("an instance that is not wanted any more is waited for")
	}
}

func TestACertificateWithoutIssuersIsTrustedItself(t *testing.T) {
	leaf := pem.EncodeToMemory(&pem.Block{Type: "CERTIFICATE", Bytes: []byte("leaf")})
	if got := issuers(leaf); !bytes.Equal(got, leaf) {
		t.Errorf("clients are given %q to trust", got)
	}
}
