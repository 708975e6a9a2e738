package cloud

import (
	"context"
	"errors"
	"fmt"
	"net/http"
	"net/url"
	"testing"
)

func TestWhichRequestsMayGoWithoutTLS(t *testing.T) {
	dns := map[string]string{
		"kubernetes.default.svc":      "kubernetes.default.svc.own.test.",
		"store":                       "store.shop.svc.own.test.",
		"store.shop.svc.own.test.":    "store.shop.svc.own.test.",
		"alias.shop.svc":              "store.shop.svc.own.test.",
		"external":                    "store.svc.other.test.",
		"chain":                       "external.shop.svc.own.test.",
		"external.shop.svc.own.test.": "store.other.test.",
		"of-the-node":                 "of-the-node.other.test.",
		"loop":                        "loop.shop.svc.own.test.",
		"loop.shop.svc.own.test.":     "loop",
	}
	for _, tt := range []struct {
		name, endpoint, request, proxy string
		refused                        bool
	}{
		{name: "TLS", request: "https://store.other.test", proxy: "proxy.other.test"},
		{name: "a Service", request: "http://store:9000"},
		{name: "an alias of a Service", request: "http://alias.shop.svc"},
		{name: "loopback", request: "http://[::1]:9000"},
		{name: "an agent on the node", request: "http://169.254.0.1"},
		{name: "what the URL states", endpoint: "http://store.other.test:9000", request: "http://bucket.store.other.test:9000"},
		{name: "an endpoint from the environment", request: "http://store.other.test", refused: true},
		{name: "an address from the environment", request: "http://192.0.2.1", refused: true},
		{name: "a redirect from TLS", endpoint: "https://store.other.test", request: "http://store.other.test", refused: true},
		{name: "an ExternalName", endpoint: "http://external", request: "http://external", refused: true},
		{name: "an alias of an ExternalName", request: "http://chain", refused: true},
		{name: "a name in the node's search domain", request: "http://of-the-node", refused: true},
		{name: "aliases without an end", request: "http://loop", refused: true},
		{name: "a Service through a proxy outside", request: "http://store", proxy: "proxy.other.test", refused: true},
	} {
		g := &plaintextGuard{stated: statedHost(&url.URL{RawQuery: "endpoint=" + tt.endpoint})}
		g.proxy = http.ProxyURL(nil)
		if tt.proxy != "" {
			g.proxy = http.ProxyURL(&url.URL{Scheme: "http", Host: tt.proxy})
		}
		g.canonical = func(_ context.Context, host string) (string, error) {
			if name, known := dns[host]; known {
				return name, nil
			}
			return "", fmt.Errorf("no such host: %s", host)
		}
		request, err := http.NewRequestWithContext(t.Context(), http.MethodGet, tt.request, nil)
		if err != nil {
			t.Fatal(err)
		}
		for range 2 { // the second time, the guard may remember
			if _, err := g.route(request); errors.Is(err, errPlaintext) != tt.refused || (err != nil && !tt.refused) {
				t.Errorf("%s: %v", tt.name, err)
			}
		}
	}
}
