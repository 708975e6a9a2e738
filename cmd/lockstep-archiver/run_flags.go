package main

import (
	"cmp"
	"crypto/tls"
	"crypto/x509"
	"errors"
	"fmt"
	"net"
	"net/url"
	"os"
	"path/filepath"
	"slices"
	"strconv"
	"strings"
	"time"

	"github.com/robfig/cron/v3"

	"github.com/lockstep-db/lockstep/api/instance"
	"github.com/lockstep-db/lockstep/internal/archive"
	"github.com/lockstep-db/lockstep/internal/archive/archiver"
	"github.com/lockstep-db/lockstep/internal/archive/control"
	"github.com/lockstep-db/lockstep/server/tlsconf"
)

const passwordVariable = "LOCKSTEP_SOURCE_PASSWORD"

func (r *runFlags) parse() (o archiver.Options, a control.Assignment, err error) {
	o = archiver.Options{Interval: r.interval, SourceTLS: r.sourceTLS}
	if r.interval < 100*time.Millisecond || r.interval > 24*time.Hour {
		return o, a, fmt.Errorf("--interval is %v: want 100ms to 24h", r.interval)
	}
	if err := archive.CheckName(r.archive); err != nil {
		return o, a, fmt.Errorf("--archive: %w", err)
	}
	if o.NextBase, err = parseSchedule(r.schedule); err != nil {
		return o, a, fmt.Errorf("--schedule is %q: %w; want five cron fields, @daily or @every 6h", r.schedule, err)
	}
	if o.Retention, err = parseRetention(r.retention); err != nil {
		return o, a, err
	}
	a.SnapshotOnPrimary = len(r.sources) == 1
	if r.backup != "" {
		a.Backups = []control.BackupRequest{{Name: r.backup}}
	}
	for _, text := range r.sources {
		source, err := parseSource(text)
		if err != nil {
			return o, a, err
		}
		a.Sources = append(a.Sources, source)
	}
	_, err = r.sourceTLS()
	return o, a, err
}

func parseSchedule(text string) (func(time.Time) time.Time, error) {
	schedule, err := cron.ParseStandard("TZ=UTC " + text)
	if err != nil {
		return nil, err
	}
	if schedule.Next(time.Now()).IsZero() {
		return nil, errors.New("that date never comes")
	}
	return schedule.Next, nil
}

func parseRetention(text string) (time.Duration, error) {
	if number, ok := strings.CutSuffix(text, "d"); ok {
		if days, err := strconv.ParseUint(number, 10, 16); err == nil {
			return time.Duration(days) * 24 * time.Hour, nil
		}
	}
	d, err := time.ParseDuration(text)
	if err != nil || d < 0 {
		return 0, fmt.Errorf("--retention is %q: want a duration such as 30d or 12h, or 0 to keep everything", text)
	}
	return d, nil
}

// parseSource never quotes its input, which may hold a password.
func parseSource(text string) (control.Source, error) {
	u, err := url.Parse(text)
	if err != nil || !slices.Contains([]string{"redis", "rediss", "valkey", "valkeys"}, u.Scheme) || u.Hostname() == "" ||
		!slices.Contains([]string{"", "/", "/0"}, u.Path) || u.RawQuery != "" || u.Fragment != "" {
		return control.Source{}, errors.New("--source: want redis[s]://[USER[:PASSWORD]@]HOST[:PORT], with the password percent-encoded or in $" + passwordVariable)
	}
	password, _ := u.User.Password()
	return control.Source{
		Address: net.JoinHostPort(u.Hostname(), cmp.Or(u.Port(), "6379")), TLS: u.Scheme == "rediss" || u.Scheme == "valkeys",
		User: u.User.Username(), Password: cmp.Or(password, os.Getenv(passwordVariable)),
	}, nil
}

func (r *runFlags) instanceFiles() instance.Files {
	return instance.Files{Cert: filepath.Join(r.tlsDir, "tls.crt"), Key: filepath.Join(r.tlsDir, "tls.key"), CA: filepath.Join(r.tlsDir, "ca.crt")}
}

func (r *runFlags) sourceTLS() (*tls.Config, error) {
	if r.tlsDir != "" {
		set, err := tlsconf.Load(tlsconf.Settings{Instances: tlsconf.Instances(r.instanceFiles()), OnlyInstances: true})
		if err != nil {
			return nil, fmt.Errorf("--tls-dir: %w", err)
		}
		return set.Peers, nil
	}
	config, files := &tls.Config{MinVersion: tls.VersionTLS12}, r.sourceFiles
	if files.CA != "" {
		pem, err := os.ReadFile(files.CA)
		if err != nil {
			return nil, fmt.Errorf("--source-ca-file: %w", err)
		}
		if config.RootCAs = x509.NewCertPool(); !config.RootCAs.AppendCertsFromPEM(pem) {
			return nil, fmt.Errorf("--source-ca-file: %s has no PEM certificate", files.CA)
		}
	}
	if files.Cert != "" {
		pair, err := tls.LoadX509KeyPair(files.Cert, files.Key)
		if err != nil {
			return nil, fmt.Errorf("--source-cert-file: %w", err)
		}
		config.Certificates = []tls.Certificate{pair}
	}
	return config, nil
}
