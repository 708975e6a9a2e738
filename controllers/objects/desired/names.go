package desired

import (
	"slices"
	"strconv"
	"strings"

	"github.com/lockstep-db/lockstep/api/v1alpha1"
)

// MaxInstances is how many instances a cluster may have. The spec's rule says the
// same; higher ordinals are never used.
const MaxInstances = 9

// InstanceName is the name of an instance and of its pod: "demo-2". Ordinals
// begin at 1. They say nothing about roles, and may have gaps.
func InstanceName(cluster string, ordinal int) string {
	return cluster + "-" + strconv.Itoa(ordinal)
}

// Ordinal is the inverse of InstanceName. ok is false when the name is not that of
// an instance of this cluster.
func Ordinal(cluster, instance string) (ordinal int, ok bool) {
	digits, found := strings.CutPrefix(instance, cluster+"-")
	if !found {
		return 0, false
	}
	ordinal, err := strconv.Atoi(digits)
	if err != nil || ordinal < 1 || InstanceName(cluster, ordinal) != instance {
		return 0, false
	}
	return ordinal, true
}

// ClaimName is the name of an instance's volume claim.
func ClaimName(instance string) string { return instance + "-data" }

// ReadWriteName is the service that leads to the primary.
func ReadWriteName(cluster string) string { return cluster + "-rw" }

// ReadOnlyName is the service that leads to the ready replicas.
func ReadOnlyName(cluster string) string { return cluster + "-ro" }

// ReadName is the service that leads to any ready instance.
func ReadName(cluster string) string { return cluster + "-r" }

// HeadlessName is the service that gives each pod its name in DNS. It is also the
// name of the objects that all instances share: their account, their disruption
// budget, and the beginning of their config maps' names.
//
// It has a suffix, like all names: otherwise a cluster named "demo-rw" would need
// the same service name as a cluster named "demo".
func HeadlessName(cluster string) string { return cluster + "-instances" }

// AccountName is the service account of the pods. It has no permissions.
func AccountName(cluster string) string { return HeadlessName(cluster) }

// BudgetName is the disruption budget of the pods.
func BudgetName(cluster string) string { return HeadlessName(cluster) }

// AuthoritySecretName is the secret that holds the cluster's certificate
// authority, with its key. No pod mounts it.
func AuthoritySecretName(cluster string) string { return cluster + "-ca" }

// ServerSecretName is the secret with the instances' certificate.
func ServerSecretName(cluster string) string { return cluster + "-server-tls" }

// OperatorSecretName is the secret with the certificate that the operator presents
// to the instances. No pod mounts it.
func OperatorSecretName(cluster string) string { return cluster + "-operator-tls" }

// ClientSecretName is the secret with the certificate that clients are shown.
//
// No name of an object may end like that of another kind: otherwise a cluster "demo-server"
// would need the same secret as a cluster "demo".
func ClientSecretName(cluster string) string { return cluster + "-client-cert" }

// TrustSecretName is the secret with what clients need to trust that certificate. It holds
// nothing secret, and is one because that is what applications mount certificates from.
func TrustSecretName(cluster string) string { return cluster + "-trust" }

// DNSNames are the names by which clients reach the instances.
func DNSNames(c *v1alpha1.LockstepCluster) []string {
	var names []string
	services := []string{ReadWriteName(c.Name), ReadOnlyName(c.Name), ReadName(c.Name), "*." + HeadlessName(c.Name)}
	if c.Spec.Services.Sentinel != nil {
		services = append(services, SentinelName(c.Name))
	}
	if set := c.ShardSet(); set != "" {
		services = append(services, ReadWriteName(set))
	}
	for _, service := range services {
		local := service + "." + c.Namespace
		names = append(names, local, local+".svc", local+".svc.cluster.local")
		if !strings.HasPrefix(service, "*") {
			names = append(names, service)
		}
	}
	names = append(names, "localhost") // by a forwarded port
	if c.Spec.TLS != nil {
		names = append(names, c.Spec.TLS.DNSNames...)
	}
	slices.Sort(names)
	return slices.Compact(names)
}

// WriterHost is where clients reach the primary, within Kubernetes.
func WriterHost(c *v1alpha1.LockstepCluster) string {
	return ReadWriteName(c.Name) + "." + c.Namespace + ".svc"
}

// AppSecretName is the secret from which programs learn how to connect.
func AppSecretName(cluster string) string { return cluster + "-app" }

// CredentialsSecretName is the secret in which the operator keeps which passwords are
// valid, and that of the instances. No pod mounts it.
func CredentialsSecretName(cluster string) string { return cluster + "-credentials" }
