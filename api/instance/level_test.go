package instance_test

import (
	"encoding/json"
	"io"
	"net/http"
	"net/http/httptest"
	"strings"
	"testing"

	"github.com/lockstep-db/lockstep/api/instance"
	"github.com/lockstep-db/lockstep/api/instance/instancetest"
)

var (
	boot   = strings.Repeat("b", 40)
	target = strings.Repeat("c", 40)
)

// The wanted bodies are those that operators of level 0 sent. A server of that level
// refuses any other field, and a LeaseRequest without terms.
func TestServersThatTellNoLevelGetTheRequestsThatTheyKnow(t *testing.T) {
	var path, body string
	c := serve(t, func(w http.ResponseWriter, r *http.Request) {
		content, _ := io.ReadAll(r.Body)
		path, body = r.URL.Path, string(content)
		_ = json.NewEncoder(w).Encode(instance.Status{Seq: 7, BootID: boot, Lease: &instance.Lease{DurationMillis: 2000, Members: 3}})
	})
	ctx := t.Context()
	tests := []struct {
		name string
		send func() (*instance.Status, error)
		path string
		body string
	}{
		{"follow", func() (*instance.Status, error) {
			return c.Follow(ctx, instance.FollowRequest{Epoch: 4, ClusterUID: "u", ReplicationID: "b", Ancestors: "a/1/failover", BootID: boot, StatusSeq: 7, Primary: instance.Endpoint{Host: "10.0.0.1", Port: 6379}, LeaseMillis: 2000})
		}, "/v1/follow", `{"epoch":4,"primary":{"host":"10.0.0.1","port":6379},"leaseMillis":2000}`},
		{"fence", func() (*instance.Status, error) {
			return c.Fence(ctx, instance.FenceRequest{Epoch: 4, ClusterUID: "u"})
		}, "/v1/fence", `{"epoch":4}`},
		{"promote", func() (*instance.Status, error) {
			return c.Promote(ctx, instance.PromoteRequest{Epoch: 4, ClusterUID: "u", Ancestors: "a/1/failover", Members: 3, LeaseMillis: 2000})
		}, "/v1/promote", `{"epoch":4,"members":3,"leaseMillis":2000}`},
		{"a renewal repeats the terms in force", func() (*instance.Status, error) {
			return c.Lease(ctx, instance.LeaseRequest{Epoch: 4, BootID: boot, StatusSeq: 7})
		}, "/v1/lease", `{"epoch":4,"bootID":"` + boot + `","statusSeq":7,"members":3,"leaseMillis":2000}`},
		{"terms", func() (*instance.Status, error) {
			return c.Terms(ctx, instance.TermsRequest{Epoch: 4, BootID: boot, StatusSeq: 7, Members: 5, LeaseMillis: 1200})
		}, "/v1/lease", `{"epoch":4,"bootID":"` + boot + `","statusSeq":0,"members":5,"leaseMillis":1200}`},
		{"handover", func() (*instance.Status, error) {
			return c.Handover(ctx, instance.HandoverRequest{Epoch: 4, BootID: boot, StatusSeq: 7, TargetInstanceID: target, TimeoutMillis: 500})
		}, "/v1/handover", `{"epoch":4,"targetInstanceID":"` + target + `","timeoutMillis":500}`},
	}
	for _, tt := range tests {
		t.Run(tt.name, func(t *testing.T) {
			if _, err := tt.send(); err != nil {
				t.Fatal(err)
			}
			if path != tt.path || body != tt.body {
				t.Errorf("sent %s %s\nwant %s %s", path, body, tt.path, tt.body)
			}
		})
	}
}

// A status that was made before new terms can arrive after them, on another connection.
func TestAnOvertakenStatusDoesNotBringOldTermsBack(t *testing.T) {
	var body string
	seq := uint64(9)
	members := 3
	c := serve(t, func(w http.ResponseWriter, r *http.Request) {
		content, _ := io.ReadAll(r.Body)
		body = string(content)
		_ = json.NewEncoder(w).Encode(instance.Status{Seq: seq, BootID: boot, Lease: &instance.Lease{DurationMillis: 2000, Members: members}})
	})
	ask := func() {
		if _, err := c.Status(t.Context()); err != nil {
			t.Fatal(err)
		}
	}
	ask()
	seq, members = 8, 1
	ask()
	if _, err := c.Lease(t.Context(), instance.LeaseRequest{Epoch: 4, BootID: boot, StatusSeq: 9}); err != nil {
		t.Fatal(err)
	}
	if !strings.Contains(body, `"members":3`) {
		t.Errorf("renewed with %s", body)
	}
}

func serve(t *testing.T, h http.HandlerFunc) *instance.Client {
	t.Helper()
	authority := instancetest.New(t)
	config, err := instance.ServerTLS(authority.WriteServer(t.TempDir()), nil)
	if err != nil {
		t.Fatal(err)
	}
	s := httptest.NewUnstartedServer(h)
	s.TLS = config
	s.StartTLS()
	t.Cleanup(s.Close)
	c := instance.NewClient(s.Listener.Addr().String(), authority.ClientTLS())
	t.Cleanup(c.Close)
	return c
}
