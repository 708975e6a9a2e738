package trial

import (
	"cmp"
	"fmt"
	"net"
	"strings"

	"github.com/lockstep-db/lockstep/internal/needs"
)

// The names in a manifest. A user changes them with one search and replace.
const (
	clusterName = "demo"
	secretName  = "demo-source"
	// loginKey has the password with which the cluster follows the source. No user's key begins with a dot.
	loginKey = ".replication"
)

// Manifest returns a Secret and a LockstepCluster that migrate the source, and then behave like it. Unlike the report, the
// manifest is a secret: it has the trial's password, and the hashes of the users', which have no salt.
func Manifest(r Report, o Options) []byte {
	secret := r.Needs.Hashes()
	if o.Source.Password != "" {
		secret = append(secret, fmt.Sprintf("%q: %+q", loginKey, o.Source.Password))
	}
	spec := append(r.sizeLines(), r.Needs.SpecWithHashes(r.Databases, secretName)...)
	spec = append(spec, "bootstrap:", "  replicaOf:")
	var b strings.Builder
	if len(secret) > 0 {
		fmt.Fprintf(&b, "apiVersion: v1\nkind: Secret\nmetadata:\n  name: %s\nstringData:\n%s---\n", secretName, indented(1, secret))
	}
	fmt.Fprintf(&b, "apiVersion: lockstep.dev/v1alpha1\nkind: LockstepCluster\nmetadata:\n  name: %s\nspec:\n%s%s",
		clusterName, indented(1, spec), indented(3, originLines(r, o)))
	return []byte(b.String())
}

// originLines name the source's primary, because only there can a cutover stop the writers.
func originLines(r Report, o Options) []string {
	host, port, _ := net.SplitHostPort(cmp.Or(r.Source.primary, o.Source.Address)) // the trial has connected to it
	lines := []string{fmt.Sprintf("host: %+q  # as pods reach it", host), fmt.Sprint("port: ", leadingNumber(port))}
	if o.Source.User != "" {
		lines = append(lines, fmt.Sprintf("username: %+q  # for the cutover it needs %s", o.Source.User, needs.CutoverPermissions))
	}
	if o.Source.Password != "" {
		lines = append(lines, fmt.Sprintf("passwordSecret: {name: %s, key: %q}", secretName, loginKey))
	}
	if o.Source.TLS {
		lines = append(lines, fmt.Sprintf("tls: {caSecret: {name: %s-ca, key: ca.crt}}  # create it with the source's CA", secretName))
	} else {
		lines = append(lines, "plaintext: Accepted  # the source was tried without TLS")
	}
	if o.AllowFull {
		lines = append(lines, "allowFull: true")
	}
	return lines
}

func indented(levels int, lines []string) string {
	var b strings.Builder
	for _, line := range lines {
		b.WriteString(strings.Repeat("  ", levels) + line + "\n")
	}
	return b.String()
}
