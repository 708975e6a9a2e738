package tlsconf

import (
	"cmp"
	"crypto/tls"
	"crypto/x509"
	"errors"
	"fmt"
	"os"
	"strings"
)

var errNoName = errors.New("the certificate of the instances has neither a DNS name nor an IP address")

// namelessInstance is what instances ask for whose certificate has only addresses, which a hello cannot carry.
const namelessInstance = "instance.lockstep.invalid"

// Instances names the files with which the instances of a cluster authenticate each other. They
// are those of the instance API, so replication between instances is encrypted without a
// certificate from the user.
type Instances struct{ Cert, Key, CA string }

// peers makes the configurations of both ends of a link between instances. All instances share
// one certificate, which each side must show. An instance that connects asks for the
// certificate's own name; clients ask for the name of a service, which is how the other side
// tells them apart.
func (i Instances) peers() (server, client *tls.Config, err error) {
	pair, err := loadPair(i.Cert, i.Key, "")
	if err != nil {
		return nil, nil, err
	}
	var subject, asked string
	switch leaf := pair.Leaf; {
	case len(leaf.DNSNames) > 0:
		subject, asked = leaf.DNSNames[0], leaf.DNSNames[0]
	case len(leaf.IPAddresses) > 0:
		subject, asked = leaf.IPAddresses[0].String(), namelessInstance
	default:
		return nil, nil, fmt.Errorf("%s: %w", i.Cert, errNoName)
	}
	authorities, err := os.ReadFile(i.CA)
	if err != nil {
		return nil, nil, fmt.Errorf("read authorities: %w", err)
	}
	roots := x509.NewCertPool()
	if !roots.AppendCertsFromPEM(authorities) {
		return nil, nil, fmt.Errorf("read authorities: there is no certificate in %s", i.CA)
	}
	// Both sides show this certificate, which is one for servers.
	expect := func(state tls.ConnectionState, name string) error {
		return verify(state, x509.VerifyOptions{Roots: roots, DNSName: name, KeyUsages: []x509.ExtKeyUsage{x509.ExtKeyUsageServerAuth}})
	}
	server = &tls.Config{
		MinVersion: tls.VersionTLS13, Certificates: []tls.Certificate{pair}, DynamicRecordSizingDisabled: true,
		// A resumed session would go on trusting an authority that was removed.
		SessionTicketsDisabled: true,
		VerifyConnection:       func(state tls.ConnectionState) error { return expect(state, cmp.Or(siblingName(state), subject)) },
	}
	client = server.Clone()
	server.ClientAuth = tls.RequireAnyClientCert
	client.ServerName = asked
	client.VerifyConnection = func(state tls.ConnectionState) error {
		if state.ServerName == namelessInstance {
			return expect(state, subject)
		}
		return expect(state, state.ServerName) // a link to another shard asks for that one's
	}
	client.InsecureSkipVerify = true // VerifyConnection does it
	return server, client, nil
}

// siblingName is the name in the other side's certificate if it is that of any cluster's instances. Only the shards of
// one set share a CA, so only they pass with it.
func siblingName(state tls.ConnectionState) string {
	if shown := state.PeerCertificates; len(shown) > 0 && len(shown[0].DNSNames) > 0 {
		if name := shown[0].DNSNames[0]; strings.HasPrefix(name, "instances.") && strings.HasSuffix(name, ".lockstep.dev") {
			return name
		}
	}
	return ""
}
