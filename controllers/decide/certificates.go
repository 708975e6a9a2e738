package decide

import (
	"strings"
	"time"

	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"github.com/lockstep-db/lockstep/api/v1alpha1"
)

// ShownCertificate is what an instance has shown in a handshake on the port for clients.
type ShownCertificate struct {
	Until   time.Time // when it runs out
	Current bool      // it is the one that the instance should show
	Problem string    // why there was no handshake; empty when there was one
}

// endsSoon is how long before its end a certificate is reported. Whoever renews it, the
// operator or cert-manager, should have done so long before.
const endsSoon = 7 * 24 * time.Hour

// certificateValid says which certificate clients see, and until when it is valid.
func (rp report) certificateValid() metav1.Condition {
	const kind = v1alpha1.ConditionCertificateValid
	var silent, old []string
	var until time.Time
	for _, m := range rp.obs.Members {
		shown, asked := rp.obs.Certificates[m.Name]
		switch {
		case !m.Wanted:
			continue
		case !asked:
			silent = append(silent, m.Name)
			continue
		case shown.Problem != "":
			silent = append(silent, m.Name+" ("+shown.Problem+")")
			continue
		case !shown.Current:
			old = append(old, m.Name)
		}
		if until.IsZero() || shown.Until.Before(until) {
			until = shown.Until
		}
	}
	day := until.UTC().Format(time.DateOnly)
	switch {
	case until.IsZero():
		c := condition(kind, false, v1alpha1.ReasonCertificateUnknown, "no instance has presented a certificate yet")
		c.Status = metav1.ConditionUnknown
		return c
	case until.Sub(rp.now) < endsSoon:
		return condition(kind, false, v1alpha1.ReasonCertificateEnds, "the certificate for clients is valid only until %s: renew the certificate in spec.tls.certificateSecret", until.UTC().Format(time.RFC3339))
	case len(silent) > 0:
		return condition(kind, false, v1alpha1.ReasonCertificateUnknown, "no certificate was seen at %s; the certificate of the other instances is valid until %s", strings.Join(silent, ", "), day)
	case len(old) > 0:
		return condition(kind, true, v1alpha1.ReasonCertificateSpreads, "the certificate is valid until %s; %s will present the new certificate within two minutes", day, strings.Join(old, ", "))
	}
	return condition(kind, true, v1alpha1.ReasonCertificateShown, "every instance presents a certificate that is valid until %s", day)
}
