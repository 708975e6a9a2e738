// Package bucket stores small immutable objects in S3, Google Cloud Storage, Azure
// Blob Storage or a directory. It is the only package that imports a cloud SDK,
// and knows nothing of what the objects hold.
package bucket

import (
	"context"
	"crypto/tls"
	"crypto/x509"
	"errors"
	"fmt"
	"net/http"
	"net/url"
	"os"
	"slices"
	"strings"
)

var (
	// ErrNotFound means that an object does not exist. Some stores say the same of a
	// missing bucket, so only a successful List proves that a location is empty.
	ErrNotFound = errors.New("no such object")
	// ErrExists means that Put found the key taken, and changed nothing.
	ErrExists = errors.New("the object exists")
	// ErrTooLarge means that an object exceeds MaxObject.
	ErrTooLarge = errors.New("the object is too large")
)

// MaxObject is the most that Get reads, in bytes.
const MaxObject = 32 << 20

// Bucket is a set of objects with slash-separated keys. It is safe for concurrent use.
type Bucket interface {
	// Put creates an object atomically and durably. It never replaces one.
	Put(ctx context.Context, key string, data []byte) error
	Get(ctx context.Context, key string) ([]byte, error)
	// List visits the keys below folder, which ends with a slash, in ascending order.
	List(ctx context.Context, folder string, visit func(key string) error) error
	// Folders returns the names of the top-level folders.
	Folders(ctx context.Context) ([]string, error)
	// Delete succeeds if the object is already gone.
	Delete(ctx context.Context, key string) error
	Close() error
}

// Options are the settings that are not part of a location's URL.
type Options struct {
	CAFile        string // PEM, trusted in addition to the system's roots
	Encryption    string // S3's server-side encryption
	EncryptionKey string // a KMS key, or Azure's encryption scope
	Create        bool   // makes a missing directory; a bucket has to exist
}

const locationForms = "s3://BUCKET/PREFIX, gs://BUCKET/PREFIX, azblob://CONTAINER/PREFIX or file:///DIRECTORY"

// Open opens a location. Credentials come from the environment.
func Open(ctx context.Context, location string, o Options) (Bucket, error) {
	u, err := parseLocation(location)
	if err != nil {
		return nil, err
	}
	if o.Encryption != "" && u.Scheme != "s3" {
		return nil, errors.New("only S3 has encryption modes: for Google and Azure, give the encryption key alone")
	}
	if u.Scheme == "file" {
		return openDirectory(u.Path, o)
	}
	roots, err := trustedRoots(o.CAFile)
	if err != nil {
		return nil, err
	}
	c := &cloud{transport: http.DefaultTransport.(*http.Transport).Clone()}
	c.transport.TLSClientConfig = &tls.Config{MinVersion: tls.VersionTLS12, RootCAs: roots}
	c.transport.MaxIdleConnsPerHost = 16 // restores fetch in parallel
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
