// Package serverflags reads the flags by which the subcommands of lockstep-archiver name a server.
package serverflags

import (
	"cmp"
	"crypto/tls"
	"crypto/x509"
	"fmt"
	"net"
	"net/url"
	"os"
	"path/filepath"
	"regexp"
	"slices"
	"strings"

	"github.com/spf13/cobra"

	"github.com/lockstep-db/lockstep/api/instance"
	"github.com/lockstep-db/lockstep/internal/archive/control"
	"github.com/lockstep-db/lockstep/internal/redisurl"
	"github.com/lockstep-db/lockstep/server/net/tlsconf"
)

// SourcePassword is the environment variable with the password of --source.
const SourcePassword = "LOCKSTEP_SOURCE_PASSWORD"

// Parse reads the URL of a server. It never quotes its input, which may hold a password.
func Parse(flag, text, passwordVariable string) (control.Source, error) {
	u, err := redisurl.Parse(text)
	if err == nil && database.MatchString(u.Path) && u.Path != "/0" {
		return control.Source{}, fmt.Errorf("--%s: want redis[s]://[USER[:PASSWORD]@]HOST[:PORT] without the database %s, "+
			"because the command concerns all databases", flag, u.Path)
	}
	if err != nil || !namesOnlyAServer(u) {
		return control.Source{}, fmt.Errorf("--%s: want redis[s]://[USER[:PASSWORD]@]HOST[:PORT], "+
			"with the password percent-encoded or in $%s", flag, passwordVariable)
	}
	password, _ := u.User.Password()
	return control.Source{
		Address: net.JoinHostPort(u.Hostname(), cmp.Or(u.Port(), "6379")), TLS: u.Scheme == "rediss",
		User: u.User.Username(), Password: cmp.Or(password, os.Getenv(passwordVariable)),
	}, nil
}

var database = regexp.MustCompile(`/\d{1,5}$`)

// WithoutDatabase cuts the database off a URL as applications have it, for a command that only reads.
func WithoutDatabase(text string) string {
	return database.ReplaceAllString(strings.TrimSpace(text), "")
}

func namesOnlyAServer(u *url.URL) bool {
	hasServer := (u.Scheme == "redis" || u.Scheme == "rediss") && u.Hostname() != ""
	return hasServer && slices.Contains([]string{"", "/", "/0"}, u.Path) && u.RawQuery == "" && u.Fragment == ""
}

// TLS are the flags for a rediss:// server.
type TLS struct {
	role  string // begins their names
	files instance.Files
	dir   string
}

// Register adds the flags, whose names begin with the server's role.
func (t *TLS) Register(cmd *cobra.Command, role string) {
	t.role = role
	f := cmd.Flags()
	f.StringVar(&t.files.CA, role+"-ca-file", "", "the CA of a rediss:// "+role+", in PEM")
	f.StringVar(&t.files.Cert, role+"-cert-file", "", "a client certificate for the "+role)
	f.StringVar(&t.files.Key, role+"-key-file", "", "the key of that certificate")
	f.StringVar(&t.dir, control.FlagTLSDir, "", "the directory with the certificate of the cluster's instances")
	cmd.MarkFlagsRequiredTogether(role+"-cert-file", role+"-key-file")
}

// InstanceFiles are the files in --tls-dir.
func (t *TLS) InstanceFiles() instance.Files {
	return instance.Files{Cert: filepath.Join(t.dir, "tls.crt"), Key: filepath.Join(t.dir, "tls.key"), CA: filepath.Join(t.dir, "ca.crt")}
}

// Config reads the files that the flags name.
func (t *TLS) Config() (*tls.Config, error) {
	if t.dir != "" {
		set, err := tlsconf.Load(tlsconf.Settings{Instances: tlsconf.Instances(t.InstanceFiles()), OnlyInstances: true})
		if err != nil {
			return nil, fmt.Errorf("--tls-dir: %w", err)
		}
		return set.Peers, nil
	}
	config, files := &tls.Config{MinVersion: tls.VersionTLS12}, t.files
	if files.CA != "" {
		pem, err := os.ReadFile(files.CA)
		if err != nil {
			return nil, fmt.Errorf("--%s-ca-file: %w", t.role, err)
		}
		if config.RootCAs = x509.NewCertPool(); !config.RootCAs.AppendCertsFromPEM(pem) {
			return nil, fmt.Errorf("--%s-ca-file: %s has no PEM certificate", t.role, files.CA)
		}
	}
	if files.Cert != "" {
		pair, err := tls.LoadX509KeyPair(files.Cert, files.Key)
		if err != nil {
			return nil, fmt.Errorf("--%s-cert-file: %w", t.role, err)
		}
		config.Certificates = []tls.Certificate{pair}
	}
	return config, nil
}
