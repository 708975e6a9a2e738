package desired

import (
	"fmt"
	"maps"
	"slices"
	"strings"

	corev1 "k8s.io/api/core/v1"

	"github.com/lockstep-db/lockstep/api/v1alpha1"
	"github.com/lockstep-db/lockstep/controllers/growth/sized"
)

// Where the server finds things in its container.
const (
	dataDirectory   = "/data"
	configDirectory = "/etc/lockstep"
	// Not below configDirectory: a mount inside a read-only volume needs an
	// existing mount point.
	certsDirectory = "/etc/lockstep-tls"
	// clientCertsDirectory has the certificate that clients are shown.
	clientCertsDirectory = "/etc/lockstep-client-tls"
	configFile           = "lockstep.conf"
)

// ConfigMap holds the configuration file. Its name contains the hash of the content
// and it is immutable: a pod that restarts reads the configuration that it was
// started with, so a mistake stops only the one instance that is updated first.
func ConfigMap(c *v1alpha1.LockstepCluster) *corev1.ConfigMap {
	immutable := true
	text := Config(c)
	return &corev1.ConfigMap{
		ObjectMeta: object(c, configMapName(c, text), ComponentConfiguration),
		Immutable:  &immutable,
		Data:       map[string]string{configFile: text},
	}
}

// KeepsAOF reports whether the cluster's servers are configured with an append-only file.
func KeepsAOF(c *v1alpha1.LockstepCluster) bool { return c.Spec.LogFsync() != "" }

// appendFsync has the server's words.
var appendFsync = map[v1alpha1.FsyncPolicy]string{
	v1alpha1.FsyncAlways: "always", v1alpha1.FsyncEverySecond: "everysec", v1alpha1.FsyncNo: "no",
}

// replCompression leaves Auto out: it is the server's default.
var replCompression = map[v1alpha1.Compression]string{v1alpha1.CompressionAlways: "yes", v1alpha1.CompressionNever: "no"}

func configMapName(c *v1alpha1.LockstepCluster, text string) string {
	return HeadlessName(c.Name) + "-" + hash(text)
}

// Config is the configuration file that the spec asks for: first what the
// operator decides, then the user's directives in the order of their names.
func Config(c *v1alpha1.LockstepCluster) string {
	c = sized.Base(c)
	var b strings.Builder
	line := func(name string, value any) { fmt.Fprintf(&b, "%s %v\n", name, value) }

	b.WriteString("# Written by the Lockstep operator from the LockstepCluster's spec.\n")
	tlsLines(c.Spec.ClientTLS(), line)
	line("protected-mode", "no")
	line("dir", dataDirectory)
	plan, limited := planMemory(c)
	line("repl-backlog-size", plan.backlog)
	// By default a full resynchronization waits 5 s for other replicas to share the
	// snapshot. The operator lets replicas synchronize one after the other, and a
	// snapshot costs no fork, so waiting would only keep a replica away for longer.
	line("repl-diskless-sync-delay", 0)
	if KeepsAOF(c) {
		volume := c.Spec.VolumeSize()
		line("appendonly", "yes")
		line("appendfsync", appendFsync[c.Spec.LogFsync()])
		// The log gets a new base when it is as large as the data. The default would also wait
		// until it has 64 MB, which is too much for a small volume.
		line("auto-aof-rewrite-min-size", min(64<<20, volume.Value()/8))
		if plan.diskBacklog > 0 {
			line("lockstep-disk-backlog-size", plan.diskBacklog)
		}
		line("save", `""`) // the log has all the data, and a snapshot beside it would take the same room again
	}
	if word := replCompression[c.Spec.Replication.Compression]; word != "" {
		line("lockstep-repl-compression", word)
	}
	line("lockstep-managed", "yes")
	line("lockstep-cluster", c.Namespace+"/"+c.Name)
	line("lockstep-api-port", InstancePort)
	line("lockstep-api-cert-file", certsDirectory+"/"+corev1.TLSCertKey)
	line("lockstep-api-key-file", certsDirectory+"/"+corev1.TLSPrivateKeyKey)
	line("lockstep-api-ca-file", certsDirectory+"/ca.crt")
	line("lockstep-http-port", HTTPPort)
	if limited {
		// By default nothing limits the memory of clients, as in Redis, and a few
		// clients that do not read their replies would end the instance. spec.config
		// comes later in the file and wins.
		line("maxmemory", plan.data)
		line("maxmemory-clients", plan.clients)
		line("client-output-buffer-limit", fmt.Sprintf("normal %d 0 0 replica %d 0 0", plan.clients, plan.replica))
		if keys := plan.trackedKeys(); keys < defaultTrackedKeys {
			line("tracking-table-max-keys", keys)
		}
	}
	if len(c.Spec.Config) > 0 {
		b.WriteString("# From spec.config.\n")
	}
	for _, name := range slices.Sorted(maps.Keys(c.Spec.Config)) {
		value := string(c.Spec.Config[name])
		if strings.TrimSpace(value) == "" {
			value = `""`
		}
		line(name, value)
	}
	return b.String()
}

// ClientCAKey is the key of the client secret that holds the authorities of the clients'
// certificates.
const ClientCAKey = "client-ca.crt"

// tlsLines make the server encrypt. It reads the files again when they have been renewed.
func tlsLines(t *v1alpha1.TLSSpec, line func(string, any)) {
	line("port", 0)
	line("tls-port", ClientPort)
	line("tls-cert-file", clientCertsDirectory+"/"+corev1.TLSCertKey)
	line("tls-key-file", clientCertsDirectory+"/"+corev1.TLSPrivateKeyKey)
	switch t.ClientCertificates {
	case v1alpha1.ClientCertificatesRequired:
		line("tls-auth-clients", "yes")
	case v1alpha1.ClientCertificatesOptional:
		line("tls-auth-clients", "optional")
	default:
		line("tls-auth-clients", "no")
	}
	if t.ClientCASecret != nil {
		line("tls-ca-cert-file", clientCertsDirectory+"/"+ClientCAKey)
	}
	if t.Plaintext == v1alpha1.PlaintextAccepted {
		line("lockstep-tls-plaintext", "yes")
	}
}
