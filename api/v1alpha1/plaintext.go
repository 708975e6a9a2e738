package v1alpha1

import (
	"net/url"
	"strings"

	corev1 "k8s.io/api/core/v1"

	"github.com/lockstep-db/lockstep/internal/servicename"
)

// The CRD refuses a Service, a source or an object store by which data may leave Kubernetes without TLS, unless that
// place says "plaintext: Accepted". Consent for one place is none for another. What was stored before those rules may
// stay as it is.

// CarryOverPlaintext is for a spec that is copied from a stored one: it says "plaintext: Accepted" at the Services and stores that
// have no TLS. The original may be older than the rules, which would refuse its copy.
func (s *LockstepClusterSpec) CarryOverPlaintext() {
	for _, service := range []*ServiceSpec{&s.Services.ReadWrite, &s.Services.ReadOnly} {
		isExposed := service.Type == corev1.ServiceTypeNodePort || service.Type == corev1.ServiceTypeLoadBalancer
		if isExposed && s.TLS == nil {
			service.Plaintext = PlaintextAccepted
		}
	}
	if b := s.Backup; b != nil {
		b.StoreAccess = b.CarriedAccess()
	}
	if b := s.Bootstrap; b != nil && b.Recovery != nil && b.Recovery.Archive != nil && b.Recovery.Archive.Source.lacksTLS() {
		b.Recovery.Archive.Plaintext = PlaintextAccepted
	}
}

// CarriedAccess is CarryOverPlaintext for the access to a stored backup's destination.
func (b *BackupSpec) CarriedAccess() StoreAccess {
	access := b.StoreAccess
	if b.Destination.lacksTLS() {
		access.Plaintext = PlaintextAccepted
	}
	return access
}

// lacksTLS is false for a Service, which needs no consent. To give it all the same would admit one that leads outside.
func (u StoreURL) lacksTLS() bool {
	_, rest, hasEndpoint := strings.Cut(string(u), "endpoint=")
	if !hasEndpoint || strings.HasPrefix(rest, "https") {
		return false
	}
	rest, _, _ = strings.Cut(rest, "&")
	endpoint, err := url.Parse(strings.NewReplacer("%3A", ":", "%2F", "/").Replace(rest))
	return err != nil || endpoint.User != nil || !servicename.Is(endpoint.Hostname())
}
