package pki

import (
	"crypto/tls"
	"crypto/x509"
	"crypto/x509/pkix"
	"fmt"
	"slices"
	"time"
)

// clientsPort is the subject of the certificates that ForClients issues.
const clientsPort = "clients' port"

// ForClients returns the certificate that clients are shown: have, or a new one when have runs
// out, is not of the present authority, or has other names. names are sorted. The material is
// what Renew has returned.
//
// It does not name the instances as the operator knows them, and so cannot be shown to it, nor
// to other instances.
func ForClients(m Material, have Pair, names []string, now time.Time) (Pair, error) {
	authority, err := m.Authority.parse()
	if err != nil {
		return Pair{}, fmt.Errorf("%w: %w", ErrAuthority, err)
	}
	if p, err := have.parse(); err == nil && slices.Equal(p.cert.DNSNames, names) &&
		unusable(have, authority, x509.ExtKeyUsageServerAuth, "", now) == nil {
		return have, nil
	}
	template := leaf(now)
	template.Subject = pkix.Name{CommonName: clientsPort}
	template.DNSNames = names
	template.ExtKeyUsage = []x509.ExtKeyUsage{x509.ExtKeyUsageServerAuth}
	return issue(template, &authority)
}

// IsForClients reports whether ForClients has issued the pair.
func (p Pair) IsForClients() bool {
	both, err := p.parse()
	return err == nil && both.cert.Subject.CommonName == clientsPort
}

// Check returns the certificate of a pair that somebody else has made, or what is wrong with
// it.
func (p Pair) Check(now time.Time) (*x509.Certificate, error) {
	both, err := tls.X509KeyPair(p.Cert, p.Key)
	if err != nil {
		return nil, fmt.Errorf("certificate and key: %w", err)
	}
	if !now.Before(both.Leaf.NotAfter) {
		return nil, fmt.Errorf("the certificate ran out at %s", both.Leaf.NotAfter.UTC().Format(time.RFC3339))
	}
	return both.Leaf, nil
}
