// Package cloud opens a location as a bucket: in S3, Google Cloud Storage or Azure Blob
// Storage, or by package directory. It is the only package that imports a cloud SDK.
package cloud

import (
	"cmp"
	"context"
	"crypto/tls"
	"crypto/x509"
	"errors"
	"fmt"
	"log/slog"
	"net"
	"net/http"
	"net/url"
	"os"
	"slices"
	"strings"

	"github.com/lockstep-db/lockstep/internal/archive/bucket"
	"github.com/lockstep-db/lockstep/internal/archive/bucket/directory"
	"github.com/lockstep-db/lockstep/internal/archive/control"
)

// Options are the settings that are not part of a location's URL.
type Options struct {
	CAFile        string       // PEM, trusted in addition to the system's roots
	Encryption    string       // S3's server-side encryption
	EncryptionKey string       // a KMS key, or Azure's encryption scope
	Create        bool         // makes a missing directory; a bucket has to exist
	Log           *slog.Logger // gets the retries; may be nil
}

const locationForms = "s3://BUCKET/PREFIX, gs://BUCKET/PREFIX, azblob://CONTAINER/PREFIX or file:///DIRECTORY"

// Open opens a location. Credentials come from the environment.
func Open(ctx context.Context, location string, o Options) (bucket.Bucket, error) {
	u, err := parseLocation(location)
	if err != nil {
		return nil, err
	}
	if o.Encryption != "" && u.Scheme != "s3" {
		return nil, errors.New("only S3 has encryption modes: for Google and Azure, give the encryption key alone")
	}
	if u.Scheme == "file" {
		if o.EncryptionKey != "" {
			return nil, errors.New("a directory has no server-side encryption: encrypt its volume")
		}
		return directory.Open(u.Path, o.Create)
	}
	roots, err := trustedRoots(o.CAFile)
	if err != nil {
		return nil, err
	}
	c := &cloud{transport: http.DefaultTransport.(*http.Transport).Clone(), log: cmp.Or(o.Log, slog.New(slog.DiscardHandler))}
	c.transport.TLSClientConfig = &tls.Config{MinVersion: tls.VersionTLS12, RootCAs: roots}
	if os.Getenv(control.EnvRefusePlaintext) != "" {
		guard := &plaintextGuard{stated: statedHost(u), proxy: c.transport.Proxy, canonical: net.DefaultResolver.LookupCNAME}
		c.transport.Proxy = guard.route
	}
	c.transport.MaxIdleConnsPerHost = bucket.MaxParallel
	// HTTP/2 would send the retry of a stalled request over the same connection.
	c.transport.Protocols = new(http.Protocols)
	c.transport.Protocols.SetHTTP1(true)
	if prefix := strings.Trim(u.Path, "/"); prefix != "" {
		c.prefix = prefix + "/"
	}
	switch u.Scheme {
	case "s3":
		err = c.openS3(ctx, u, o)
	case "gs":
		err = c.openGoogle(ctx, u, o)
	default:
		err = c.openAzure(ctx, u, o)
	}
	if err != nil {
		return nil, fmt.Errorf("open %s://%s: %w", u.Scheme, u.Host, err)
	}
	return c, nil
}

// parameters are the query parameters of each scheme.
var parameters = map[string][]string{
	"s3": {"region", "endpoint", "addressing"}, "gs": {"endpoint"}, "azblob": {"account", "endpoint"}, "file": nil,
}

// parseLocation never quotes the location, in case somebody has put a secret into it.
func parseLocation(location string) (*url.URL, error) {
	if location != "" && !strings.Contains(location, ":") {
		return &url.URL{Scheme: "file", Path: location}, nil
	}
	u, err := url.Parse(location)
	if err != nil {
		return nil, errors.New("the location is not a URL: want " + locationForms)
	}
	allowed, known := parameters[u.Scheme]
	switch {
	case u.User != nil:
		return nil, errors.New("the location contains credentials: pass them in the environment")
	case !known, u.Opaque != "", u.Fragment != "", (u.Host == "") != (u.Scheme == "file"):
		return nil, errors.New("the location is not supported: want " + locationForms)
	case u.Scheme != "file" && (strings.Contains(u.Path, "//") || strings.Contains(u.Path+"/", "../")):
		return nil, errors.New(`the location's prefix contains "//" or "../", which stores treat differently: remove it`)
	}
	query, err := url.ParseQuery(u.RawQuery)
	if err != nil {
		return nil, errors.New("the location's parameters are malformed: want ?NAME=VALUE&NAME=VALUE")
	}
	for name := range query {
		if !slices.Contains(allowed, name) {
			return nil, fmt.Errorf("the location has the unknown parameter %q: %s takes %q", name, u.Scheme, allowed)
		}
	}
	if e := query.Get("endpoint"); e != "" && !strings.HasPrefix(e, "https://") && !strings.HasPrefix(e, "http://") {
		return nil, errors.New("the location's endpoint must begin with https:// or http://")
	}
	return u, nil
}

func trustedRoots(caFile string) (*x509.CertPool, error) {
	roots, err := x509.SystemCertPool()
	if err != nil {
		return nil, fmt.Errorf("read root certificates: %w", err)
	}
	if caFile == "" {
		return roots, nil
	}
	pem, err := os.ReadFile(caFile)
	if err != nil {
		return nil, fmt.Errorf("read the store's CA: %w", err)
	}
	if !roots.AppendCertsFromPEM(pem) {
		return nil, fmt.Errorf("read the store's CA: %s has no PEM certificate", caFile)
	}
	return roots, nil
}
