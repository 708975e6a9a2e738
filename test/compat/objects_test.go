package compat

import (
	"bytes"
	"slices"
	"strings"
	"testing"
	"time"

	corev1 "k8s.io/api/core/v1"

	"github.com/lockstep-db/lockstep/api/v1alpha1"
	"github.com/lockstep-db/lockstep/controllers/decide"
	"github.com/lockstep-db/lockstep/controllers/decide/consistency"
	"github.com/lockstep-db/lockstep/controllers/decide/sizing"
	"github.com/lockstep-db/lockstep/controllers/growth"
	"github.com/lockstep-db/lockstep/controllers/objects/desired"
	"github.com/lockstep-db/lockstep/controllers/objects/pki"
)

// documents returns the stored objects of a situation, as YAML.
func (s situation) documents(t *testing.T, r release) []string {
	t.Helper()
	return strings.Split(string(read(t, r.file(s.name+".yaml"))), "\n"+documentSeparator)
}

// storedObjects are those of one situation, in the present types.
type storedObjects struct {
	cluster *v1alpha1.LockstepCluster // of a set, the last one
	secrets map[string]*corev1.Secret
	claims  map[string]*corev1.PersistentVolumeClaim // by the instance's name
}

func (s situation) objects(t *testing.T, r release) storedObjects {
	t.Helper()
	o := storedObjects{secrets: map[string]*corev1.Secret{}, claims: map[string]*corev1.PersistentVolumeClaim{}}
	for _, document := range s.documents(t, r) {
		switch object := decode[*untyped](t, []byte(document)); object.GetKind() {
		case setKind:
			typed[v1alpha1.LockstepShardSet](t, object)
		case clusterKind:
			o.cluster = typed[v1alpha1.LockstepCluster](t, object)
		case claimKind:
			o.claims[object.GetLabels()[v1alpha1.LabelInstance]] = typed[corev1.PersistentVolumeClaim](t, object)
		default:
			o.secrets[object.GetName()] = typed[corev1.Secret](t, object)
		}
	}
	if o.cluster == nil || len(o.secrets) == 0 || len(o.claims) == 0 {
		t.Fatalf("%s lacks its cluster, its Secrets or its claims", s.name)
	}
	return o
}

// The operator's decisions read what a release has stored, or has left out, as that release meant it.
func TestStoredObjectsKeepTheirMeaning(t *testing.T) {
	forReleasesSince(t, firstRelease, func(t *testing.T, r release) {
		writeObjects(t, r)
		o := healthyCluster.objects(t, r)
		t.Run("memory plan", func(t *testing.T) { keepsItsMemoryPlan(t, r, o.cluster) })
		t.Run("lease", func(t *testing.T) { hasALease(t, o.cluster) })
		t.Run("labels of claims", o.claimsAreAdopted)
		t.Run("sizes of claims", o.claimsGetASize)
		t.Run("certificates", o.certificatesAreRenewed)
		if healthySet.isIn(r) {
			t.Run("labels of a shard's claims", healthySet.objects(t, r).claimsAreAdopted)
		}
		if differingCluster.isIn(r) {
			t.Run("difference", differingCluster.objects(t, r).differenceIsDisputed)
		}
		if rescheduledCluster.isIn(r) {
			t.Run("outage", rescheduledCluster.objects(t, r).reschedulingEnds)
		}
	})
}

// Pods, volumes and clients were sized for the plan that the release had.
func keepsItsMemoryPlan(t *testing.T, r release, c *v1alpha1.LockstepCluster) {
	want := v1alpha1.MemoryBuffered
	if r.since(firstWithShards) {
		want = v1alpha1.MemoryDense
	}
	if got := c.MemoryPlan(); got != want {
		t.Errorf("the plan is %s, want %s", got, want)
	}
}

// The first operators did not store the primary's lease.
func hasALease(t *testing.T, c *v1alpha1.LockstepCluster) {
	if got, want := decide.FirstLease(c), c.Spec.Failover.LeaseDuration.Duration; got != want || got == 0 {
		t.Errorf("the lease is %v, want %v", got, want)
	}
}

// Argo CD deletes a claim that has no owner and names an application in this label, which the first operators set.
func (o storedObjects) claimsAreAdopted(t *testing.T) {
	const application = "app.kubernetes.io/instance"
	for _, m := range o.cluster.Status.Members {
		claim := o.claims[m.Name]
		if adopted := desired.Adopted(o.cluster, m.Name, claim); adopted != nil {
			claim = adopted
		}
		if _, labelled := claim.Labels[application]; labelled || !desired.Replaceable(claim) || desired.ClassChanged(o.cluster, claim) {
			t.Errorf("%s has the labels %v and the annotations %v", claim.Name, claim.Labels, claim.Annotations)
		}
	}
}

// A claim without a pod has to say how much memory its data needs, also if the release has recorded nothing on the claim.
func (o storedObjects) claimsGetASize(t *testing.T) {
	plan := growth.Decide(o.cluster, growth.Seen{Claims: o.claims, Refusals: &growth.Refusals{}, Now: o.cluster.CreationTimestamp.Time})
	used := o.cluster.Status.Memory.UsedBytes // 0 where the release did not store it
	for name := range o.claims {
		if limit := plan.LimitToRecord(plan.Instance(name)); limit < used {
			t.Errorf("the claim of %s gets the limit %d for %d bytes of data", name, limit, used)
		}
	}
}

// The time is that of the objects, so the test outlasts their certificates.
func (o storedObjects) certificatesAreRenewed(t *testing.T) {
	data := func(name func(string) string) map[string][]byte { return o.secrets[name(storeName)].Data }
	secrets := pki.Secrets{
		Authority: data(desired.AuthoritySecretName), Server: data(desired.ServerSecretName), Operator: data(desired.OperatorSecretName),
	}
	whose, created := pki.Cluster{Namespace: o.cluster.Namespace, Name: storeName}, o.cluster.CreationTimestamp.Time
	if _, changes, err := pki.Renew(whose, secrets.Material(), created.Add(time.Hour)); err != nil || len(changes) > 0 {
		t.Errorf("valid certificates get the changes %v: %v", changes, err)
	}
	renewed, changes, err := pki.Renew(whose, secrets.Material(), created.Add(2*pki.LeafLifetime))
	keepsItsCA := bytes.Equal(renewed.Secrets().Authority[corev1.TLSCertKey], secrets.Authority[corev1.TLSCertKey])
	if err != nil || !slices.Contains(changes, pki.ServerRenewed) || !keepsItsCA {
		t.Errorf("expired certificates get the changes %v: %v", changes, err)
	}
}

// The first release with checks stored only the difference. A person still has to say which data is right.
func (o storedObjects) differenceIsDisputed(t *testing.T) {
	c := consistency.Cluster{LockstepCluster: o.cluster}
	for _, m := range o.cluster.Status.Members {
		c.Members = append(c.Members, consistency.Member{Name: m.Name, InstanceID: m.InstanceID})
	}
	if !consistency.Disputed(c) {
		t.Errorf("there is no dispute about %+v", o.cluster.Status.Consistency.Last)
	}
}

// The outage must not pass for that of a volume, which would keep the instance stopped while its volume expands.
func (o storedObjects) reschedulingEnds(t *testing.T) {
	size := o.cluster.Status.Size
	if size.Outage == nil || size.Outage.Reason != "Reschedule" {
		t.Fatalf("the stored outage is %+v", size.Outage)
	}
	var seen sizing.Observation
	for _, m := range o.cluster.Status.Members {
		expanding := sizing.Volume{Expansion: sizing.ExpansionPending}
		seen.Instances = append(seen.Instances, sizing.Instance{Name: m.Name, Serving: true, Pod: sizing.PodRunning, Volume: expanding})
	}
	if outage := sizing.Decide(sizing.Spec{}, size, seen, size.Outage.Since.Time).Size.Outage; outage != nil {
		t.Errorf("the outage goes on: %+v", outage)
	}
}
