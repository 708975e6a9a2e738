package archive_test

import (
	"bytes"
	"context"
	"fmt"
	"net/http"
	"net/http/httptest"
	"net/url"
	"os"
	"slices"
	"sort"
	"strconv"
	"strings"
	"sync"
	"sync/atomic"
	"testing"
	"time"

	"github.com/lockstep-db/lockstep/internal/archive/bucket"
	"github.com/lockstep-db/lockstep/internal/archive/control"
	"github.com/lockstep-db/lockstep/internal/archive/storetest"
)

// fakeS3 is a bucket in memory, for faults, latencies and numbers of objects that a real store would not give a test.
type fakeS3 struct {
	bucket.Bucket // only Put, to fill it
	latency       time.Duration
	// intercept may answer a request itself, and then returns true.
	intercept        func(http.ResponseWriter, *http.Request) bool
	requests, listed atomic.Int64

	mu      sync.Mutex
	keys    []string // sorted
	objects map[string][]byte
}

func (s *fakeS3) start(t testing.TB) location {
	s.objects = map[string][]byte{}
	server := httptest.NewServer(s)
	t.Cleanup(server.Close)
	return location{t: t, url: storetest.Store{Scheme: "s3", Endpoint: server.URL}.URL(""), env: map[string]string{
		control.EnvS3AccessKeyID: "key", control.EnvS3SecretAccessKey: "secret",
		"AWS_EC2_METADATA_DISABLED": "true", "AWS_CONFIG_FILE": os.DevNull, "AWS_SHARED_CREDENTIALS_FILE": os.DevNull,
	}}
}

func (s *fakeS3) Put(_ context.Context, key string, data []byte) error {
	s.mu.Lock()
	defer s.mu.Unlock()
	i, exists := slices.BinarySearch(s.keys, key)
	if exists {
		return bucket.ErrExists
	}
	s.keys, s.objects[key] = slices.Insert(s.keys, i, key), data
	return nil
}

func (s *fakeS3) remove(key string) {
	s.mu.Lock()
	defer s.mu.Unlock()
	if i, exists := slices.BinarySearch(s.keys, key); exists {
		s.keys = slices.Delete(s.keys, i, i+1)
		delete(s.objects, key)
	}
}

// below returns the keys with a prefix.
func (s *fakeS3) below(prefix string) []string {
	s.mu.Lock()
	defer s.mu.Unlock()
	return slices.Clone(s.keys[sort.SearchStrings(s.keys, prefix):sort.SearchStrings(s.keys, prefix+"\xff")])
}

func refuse(w http.ResponseWriter, status int, code string) bool {
	w.WriteHeader(status)
	fmt.Fprintf(w, "<Error><Code>%s</Code></Error>", code)
	return true
}

// hang leaves a request unanswered until its client gives up.
func hang(r *http.Request) bool {
	<-r.Context().Done()
	return true
}

func uploadsLog(r *http.Request) bool {
	return r.Method == http.MethodPut && strings.Contains(r.URL.Path, "/log/")
}

func (s *fakeS3) ServeHTTP(w http.ResponseWriter, r *http.Request) {
	s.requests.Add(1)
	key := strings.TrimPrefix(r.URL.Path, "/"+storetest.Bucket+"/")
	body, err := bucket.ReadObject(key, r.Body, r.ContentLength)
	time.Sleep(s.latency)
	switch {
	case err != nil, s.intercept != nil && s.intercept(w, r):
	case r.URL.Query().Has("list-type"):
		_, _ = w.Write(s.page(r.URL.Query()))
	case r.Method == http.MethodPut:
		if s.Put(r.Context(), key, body) != nil {
			refuse(w, http.StatusPreconditionFailed, "PreconditionFailed")
		}
	case r.Method == http.MethodDelete:
		s.remove(key)
		w.WriteHeader(http.StatusNoContent)
	default:
		s.mu.Lock()
		data, exists := s.objects[key]
		s.mu.Unlock()
		if !exists {
			refuse(w, http.StatusNotFound, "NoSuchKey")
			return
		}
		http.ServeContent(w, r, "", time.Time{}, bytes.NewReader(data))
	}
}

func (s *fakeS3) page(q url.Values) []byte {
	s.mu.Lock()
	defer s.mu.Unlock()
	out, prefix := []byte("<ListBucketResult>"), q.Get("prefix")
	after := max(q.Get("start-after"), q.Get("continuation-token"))
	for left, _ := strconv.Atoi(q.Get("max-keys")); ; left-- {
		i := sort.SearchStrings(s.keys, max(prefix, after+"\x00"))
		if i == len(s.keys) || !strings.HasPrefix(s.keys[i], prefix) {
			break
		}
		if left == 0 {
			out = fmt.Appendf(out, "<IsTruncated>true</IsTruncated><NextContinuationToken>%s</NextContinuationToken>", after)
			break
		}
		s.listed.Add(1)
		after = s.keys[i]
		if folder, _, nested := strings.Cut(after[len(prefix):], "/"); nested && q.Get("delimiter") != "" {
			out, after = fmt.Appendf(out, "<CommonPrefixes><Prefix>%s%s/</Prefix></CommonPrefixes>", prefix, folder), prefix+folder+"/~"
		} else {
			out = fmt.Appendf(out, "<Contents><Key>%s</Key><Size>1</Size><LastModified>2026-01-01T00:00:00Z</LastModified></Contents>", after)
		}
	}
	return append(out, "</ListBucketResult>"...)
}
