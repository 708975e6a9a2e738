package cloud

import (
	"context"
	"errors"
	"fmt"
	"net/http"
	"net/netip"
	"net/url"
	"strings"
	"sync"
	"time"

	"github.com/lockstep-db/lockstep/internal/servicename"
)

var errPlaintext = errors.New("has no TLS, and is outside Kubernetes: " +
	"use https://, or allow clear text with 'plaintext: Accepted' beside the store's URL")

// trustedFor spares most requests the look-ups. A Service that is changed to lead outside is noticed after that time.
const trustedFor = 30 * time.Second

// podIdentity has the addresses at which EKS serves credentials on the node itself, over IPv6.
var podIdentity = netip.MustParsePrefix("fd00:ec2::/64")

// plaintextGuard keeps requests without TLS within Kubernetes. It judges each request on its way out, because an SDK also
// takes endpoints from the environment, from files and from redirects.
type plaintextGuard struct {
	stated    string // a host outside that the location's URL names; empty: none
	proxy     func(*http.Request) (*url.URL, error)
	canonical func(ctx context.Context, host string) (string, error) // as net.Resolver.LookupCNAME
	trusted   sync.Map                                               // by host, until when
}

// statedHost is the host of a location's endpoint, unless that is a Service, of which the URL does not show where it leads.
func statedHost(location *url.URL) string {
	endpoint, err := url.Parse(location.Query().Get("endpoint"))
	if err != nil || endpoint.Scheme != "http" || servicename.Is(endpoint.Hostname()) {
		return ""
	}
	return endpoint.Hostname()
}

// route is an http.Transport's Proxy, which sees every request before a connection is chosen.
func (g *plaintextGuard) route(r *http.Request) (*url.URL, error) {
	via, err := g.proxy(r)
	host := r.URL.Hostname()
	// With addressing=virtual, the bucket's name is in front of the endpoint's.
	isStated := g.stated != "" && strings.HasSuffix("."+host, "."+g.stated)
	if err != nil || r.URL.Scheme == "https" || isStated {
		return via, err
	}
	err = g.check(r.Context(), host)
	if err == nil && via != nil {
		err = g.check(r.Context(), via.Hostname())
	}
	if w, isWatched := r.Context().Value(watchKey{}).(*watch); isWatched && errors.Is(err, errPlaintext) {
		w.abort(err) // an SDK would try again
	}
	return via, err
}

func (g *plaintextGuard) check(ctx context.Context, host string) error {
	if ip, err := netip.ParseAddr(host); err == nil && (ip.IsLoopback() || ip.IsLinkLocalUnicast() || podIdentity.Contains(ip)) {
		return nil // it stays on the node, as the requests for a workload identity do
	}
	if until, known := g.trusted.Load(host); known && time.Now().Before(until.(time.Time)) {
		return nil
	}
	if !g.isService(ctx, host) {
		return fmt.Errorf("the request to %s %w", host, errPlaintext)
	}
	isService := func(name string) bool { return g.isService(ctx, name) }
	outside, err := servicename.Follow(host, isService, func(name string) (string, error) {
		next, err := g.canonical(ctx, name)
		if next == name {
			return "", err
		}
		return next, err
	})
	if err != nil {
		return err
	}
	if outside != "" {
		return fmt.Errorf("the request to %s, which is %s, %w", host, strings.TrimSuffix(outside, "."), errPlaintext)
	}
	g.trusted.Store(host, time.Now().Add(trustedFor))
	return nil
}

// isService also knows a domain other than cluster.local, from the name of the API server's Service.
func (g *plaintextGuard) isService(ctx context.Context, name string) bool {
	if name = strings.TrimSuffix(name, "."); servicename.Is(name) {
		return true
	}
	if !strings.Contains(name, ".svc.") {
		return false
	}
	full, err := g.canonical(ctx, "kubernetes.default.svc")
	return err == nil && strings.HasSuffix(name+".", strings.TrimPrefix(full, "kubernetes.default"))
}
