package v1alpha1

import (
	"strings"

	corev1 "k8s.io/api/core/v1"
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

func (u StoreURL) lacksTLS() bool {
	_, endpoint, hasEndpoint := strings.Cut(string(u), "endpoint=")
	return hasEndpoint && !strings.HasPrefix(endpoint, "https")
}
