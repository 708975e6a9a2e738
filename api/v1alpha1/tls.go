package v1alpha1

import corev1 "k8s.io/api/core/v1"

// TLSSpec says how clients encrypt. The links between instances are encrypted without it.
//
// +kubebuilder:validation:XValidation:rule="self.clientCertificates == 'None' || has(self.clientCASecret)",message="tls.clientCASecret must be set when tls.clientCertificates is Optional or Required: it names the CAs whose certificates clients may present"
// +kubebuilder:validation:XValidation:rule="!has(self.certificateSecret) || !has(self.dnsNames)",message="tls.dnsNames has no meaning with tls.certificateSecret: the names are in that certificate"
type TLSSpec struct {
	// certificateSecret names a Secret in the cluster's namespace with tls.crt and tls.key, as cert-manager writes it.
	// The instances present a renewed certificate within two minutes, and keep their connections. If unset, the
	// cluster's own CA issues and renews it. What clients need to trust it is in the key ca.crt of the Secret
	// NAME-trust.
	// +optional
	CertificateSecret *corev1.LocalObjectReference `json:"certificateSecret,omitempty"`

	// dnsNames are more names for the certificate, such as that of a load balancer. Those
	// of the services and the instances are always in it.
	// +kubebuilder:validation:MaxItems=32
	// +kubebuilder:validation:items:MaxLength=253
	// +kubebuilder:validation:items:Pattern=`^(\*\.)?[a-z0-9]([-a-z0-9.]*[a-z0-9])?$`
	// +listType=set
	// +optional
	DNSNames []string `json:"dnsNames,omitempty"`

	// clientCertificates says whether clients present a certificate: None, Optional (one that is presented must be
	// valid) or Required.
	// +kubebuilder:default=None
	// +kubebuilder:validation:Enum=None;Optional;Required
	// +optional
	ClientCertificates ClientCertificates `json:"clientCertificates,omitempty"`

	// clientCASecret is the key of a Secret that holds the CAs of the clients' certificates, in PEM form.
	// +optional
	ClientCASecret *corev1.SecretKeySelector `json:"clientCASecret,omitempty"`

	// plaintext says whether clients that do not encrypt are served on the same port. Accepted is for the time in
	// which clients change over; then set Refused.
	// +kubebuilder:default=Refused
	// +kubebuilder:validation:Enum=Refused;Accepted
	// +optional
	Plaintext Plaintext `json:"plaintext,omitempty"`
}

// ClientTLS is the TLS that port 6379 has: spec.tls, or else TLS beside plain text, with a certificate of the cluster's CA.
func (s *LockstepClusterSpec) ClientTLS() *TLSSpec {
	if s.TLS != nil {
		return s.TLS
	}
	return &TLSSpec{ClientCertificates: ClientCertificatesNone, Plaintext: PlaintextAccepted}
}

// ClientCertificates reports whether clients show a certificate.
type ClientCertificates string

const (
	ClientCertificatesNone     ClientCertificates = "None"
	ClientCertificatesOptional ClientCertificates = "Optional"
	ClientCertificatesRequired ClientCertificates = "Required"
)

// Plaintext says what becomes of clients that do not encrypt.
type Plaintext string

const (
	PlaintextRefused  Plaintext = "Refused"
	PlaintextAccepted Plaintext = "Accepted"
)
