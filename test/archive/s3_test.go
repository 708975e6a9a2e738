package archive_test

import (
	"crypto/rand"
	"encoding/pem"
	"errors"
	"fmt"
	"io"
	"log"
	"maps"
	"net/http"
	"net/http/httptest"
	"net/http/httputil"
	"net/url"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"sync"
	"sync/atomic"
	"testing"

	"github.com/lockstep-db/lockstep/internal/archive/bucket"
	"github.com/lockstep-db/lockstep/internal/archive/bucket/cloud"
	"github.com/lockstep-db/lockstep/internal/archive/control"
	"github.com/lockstep-db/lockstep/internal/archive/storetest"
	"github.com/lockstep-db/lockstep/server/servertest"
)

// contract is what the archive needs of every store.
func contract(l location) {
	contractOfObjects(l)
	roundTrip(l)
}

func contractOfObjects(l location) {
	t, ctx := l.t, l.t.Context()
	for name, value := range l.env {
		t.Setenv(name, value)
	}
	b, err := cloud.Open(ctx, l.url, cloud.Options{})
	must(t, err)
	defer b.Close()
	for _, key := range []string{"a/2", "a/1/x", "ab/1"} {
		must(t, b.Put(ctx, key, []byte(key)))
	}
	if err := b.Put(ctx, "a/2", []byte("other")); !errors.Is(err, bucket.ErrExists) {
		t.Errorf("a second Put: %v", err)
	}
	if data, err := b.Get(ctx, "a/2"); string(data) != "a/2" {
		t.Errorf("Get: %q, %v", data, err)
	}
	listed, err := b.Folders(ctx, "")
	must(t, err)
	for _, q := range []bucket.Query{{Folder: "a/"}, {After: "a/1/x", Limit: 1}, {Before: "a/2"}} {
		for key, err := range b.List(ctx, q) {
			must(t, err)
			listed = append(listed, key)
		}
	}
	if !slices.Equal(listed, []string{"a", "ab", "a/1/x", "a/2", "a/2", "a/1/x"}) {
		t.Errorf("folders and keys: %q", listed)
	}
	must(t, errors.Join(b.Delete(ctx, "a/2"), b.Delete(ctx, "a/2")))
	if _, err := b.Get(ctx, "a/2"); !errors.Is(err, bucket.ErrNotFound) {
		t.Errorf("Get after Delete: %v", err)
	}
}

func noise(size int) string {
	p := make([]byte, size)
	rand.Read(p)
	return string(p)
}

// roundTrip has a value of several objects in the base, and one in the log.
func roundTrip(l location, flags ...string) *process {
	source := startServer(l.t)
	c := source.Client(l.t)
	c.Must("OK", "SET", "base", noise(5<<20))
	a := l.begin(source, flags...)
	c.Must("OK", "SET", "log", noise(9<<20))
	l.settle(c)
	l.restore().Must(c.Text("DEBUG", "DIGEST"), "DEBUG", "DIGEST")
	return a
}

func TestDirectory(t *testing.T) { contract(newDirectory(t)) }

func TestContractOfTheStoreInMemory(t *testing.T) { contractOfObjects(new(fakeS3).start(t)) }

// behind puts a store behind a proxy with a private CA. filter returns the status of a refusal, or 0.
func behind(t *testing.T, s storetest.Store, filter func(r *http.Request, store http.Handler) int) location {
	target, err := url.Parse(s.Endpoint)
	must(t, err)
	store := httputil.NewSingleHostReverseProxy(target)
	store.ErrorLog = log.New(io.Discard, "", 0)
	proxy := httptest.NewTLSServer(http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		if status := filter(r, store); status != 0 {
			_, _ = io.Copy(io.Discard, r.Body)
			w.WriteHeader(status)
			return
		}
		store.ServeHTTP(w, r)
	}))
	t.Cleanup(proxy.Close)
	ca := filepath.Join(t.TempDir(), "ca.pem")
	must(t, os.WriteFile(ca, pem.EncodeToMemory(&pem.Block{Type: "CERTIFICATE", Bytes: proxy.Certificate().Raw}), 0o600))
	s.Endpoint = proxy.URL
	return location{t: t, url: s.URL(t.Name()), env: maps.Clone(s.Env), flags: []string{"--store-ca-file", ca}}
}

func TestS3(t *testing.T) {
	s := storetest.S3(t, "127.0.0.1")
	t.Run("contract", func(t *testing.T) { contract(location{t: t, url: s.URL("contract"), env: s.Env}) })
	for name, test := range map[string]func(*testing.T, storetest.Store){
		"a strict and locked store":            strictStore,
		"a store without conditional writes":   unconditionalStore,
		"a key that ends with a newline":       keyWithNewline,
		"lost replies":                         lostReplies,
		"uploads need no listing":              noListing,
		"an outage holds nothing up":           outage,
		"workload identity":                    workloadIdentity,
		"encryption is asked for":              encryption,
		"a missing bucket is not an empty one": missingBucket,
	} {
		t.Run(name, func(t *testing.T) { test(t, s) })
	}
}

func strictStore(t *testing.T, s storetest.Store) {
	var written sync.Map
	roundTrip(behind(t, s, func(r *http.Request, _ http.Handler) int {
		if r.Method == http.MethodGet {
			return 0
		}
		switch _, again := written.LoadOrStore(r.URL.Path, true); {
		case again:
			t.Errorf("%s is changed after it was written", r.URL.Path)
		case r.Method != http.MethodPut || r.URL.Query().Has("uploadId"):
			t.Errorf("a multipart upload: %s", r.URL)
		case r.Header.Get("Content-Md5") == "" || strings.Contains(strings.ToLower(fmt.Sprint(r.Header)), "x-amz-checksum"):
			t.Errorf("want Content-MD5 as the only checksum: %v", r.Header)
		}
		return 0
	}))
}

func unconditionalStore(t *testing.T, s storetest.Store) {
	roundTrip(behind(t, s, func(r *http.Request, _ http.Handler) int {
		if r.Header.Get("If-None-Match") != "" {
			return http.StatusNotImplemented
		}
		return 0
	}))
}

func lostReplies(t *testing.T, s storetest.Store) {
	roundTrip(behind(t, s, func(r *http.Request, store http.Handler) int {
		if r.Method != http.MethodPut {
			return 0
		}
		store.ServeHTTP(httptest.NewRecorder(), r)
		return http.StatusForbidden
	}))
}

func noListing(t *testing.T, s storetest.Store) {
	var listings, uploads atomic.Int32
	l := behind(t, s, func(r *http.Request, _ http.Handler) int {
		if r.URL.Query().Has("list-type") {
			listings.Add(1)
		} else if strings.HasSuffix(r.URL.Path, "manifest.json") {
			uploads.Add(1)
		}
		return 0
	})
	source := startServer(t)
	l.begin(source, "--schedule", "@every 1s", "--interval", "1s")
	c, atStart := source.Client(t), listings.Load()
	servertest.Until(t, "bases follow on schedule", func() error {
		c.Do("INCR", "n")
		return unless(uploads.Load() >= 3, uploads.Load())
	})
	if n := listings.Load() - atStart; n > 0 {
		t.Errorf("%d listings", n)
	}
}

func outage(t *testing.T, s storetest.Store) {
	var hanging sync.RWMutex
	var refusing atomic.Bool
	l := behind(t, s, func(*http.Request, http.Handler) int {
		hanging.RLock()
		defer hanging.RUnlock()
		if refusing.Load() {
			return http.StatusForbidden
		}
		return 0
	})
	source := startServer(t)
	c, a := source.Client(t), l.begin(source)
	func() {
		hanging.Lock()
		defer hanging.Unlock()
		servertest.Until(t, "the archiver disconnects", func() error {
			c.Do("INCR", "n")
			return unless(c.Text("CLIENT", "LIST", "TYPE", "replica") == "", "it is connected")
		})
		refusing.Store(true)
	}()
	a.await("access to the store failed")
	c.Do("INCR", "n")
	refusing.Store(false)
	if listing := l.settle(c); len(listing.Ranges) != 1 {
		t.Errorf("the backlog did not bridge the outage: %+v", listing)
	}
	l.restore().Must(c.Text("GET", "n"), "GET", "n")
}

func workloadIdentity(t *testing.T, s storetest.Store) {
	sts := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		if r.FormValue("WebIdentityToken") != "projected" {
			w.WriteHeader(http.StatusForbidden)
			return
		}
		fmt.Fprintf(w, `<R><AssumeRoleWithWebIdentityResult><Credentials><AccessKeyId>%s</AccessKeyId><SecretAccessKey>%s</SecretAccessKey>
			<SessionToken></SessionToken><Expiration>2100-01-01T00:00:00Z</Expiration></Credentials></AssumeRoleWithWebIdentityResult></R>`,
			s.Env[control.EnvS3AccessKeyID], s.Env[control.EnvS3SecretAccessKey])
	}))
	t.Cleanup(sts.Close)
	token := filepath.Join(t.TempDir(), "token")
	must(t, os.WriteFile(token, []byte("projected"), 0o600))
	roundTrip(location{t: t, url: s.URL("identity"), env: map[string]string{
		"AWS_ROLE_ARN": "arn:aws:iam::000000000000:role/test", "AWS_WEB_IDENTITY_TOKEN_FILE": token, "AWS_ENDPOINT_URL_STS": sts.URL,
		"AWS_EC2_METADATA_DISABLED": "true", "AWS_CONFIG_FILE": os.DevNull, "AWS_SHARED_CREDENTIALS_FILE": os.DevNull,
	}})
}

func encryption(t *testing.T, s storetest.Store) {
	behind(t, s, func(r *http.Request, _ http.Handler) int {
		if r.Header.Get("X-Amz-Server-Side-Encryption") == "aws:kms" && r.Header.Get("X-Amz-Server-Side-Encryption-Aws-Kms-Key-Id") == "alias/test" {
			return http.StatusTeapot // this store has no KMS
		}
		return 0
	}).run(startServer(t), "--encryption-key", "alias/test").await("StatusCode: 418")
}

func missingBucket(t *testing.T, s storetest.Store) {
	l := location{t: t, url: strings.Replace(s.URL("x"), storetest.Bucket, "absent", 1), env: s.Env}
	l.expect(control.StoreUnreachable, "NoSuchBucket", "restore", t.TempDir(), "--allow-empty")
}

func keyWithNewline(t *testing.T, s storetest.Store) {
	l := location{t: t, url: s.URL("newline"), env: maps.Clone(s.Env)}
	l.env[control.EnvS3SecretAccessKey] += "\n"
	l.expect(control.NoBackup, "", "restore", t.TempDir())
}
