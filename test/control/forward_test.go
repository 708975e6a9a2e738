package control

import (
	"fmt"
	"net/http"
	"net/http/httptest"
	"net/http/httputil"
	"net/url"
	"os"
	"path/filepath"

	"k8s.io/client-go/rest"

	"github.com/lockstep-db/lockstep/test/rig/proxy"
)

// forwardingKubeconfig returns a file for an API server that also forwards ports and serves logs, also of pods that have no node.
func (c *cluster) forwardingKubeconfig() string {
	c.t.Helper()
	file, _ := c.breakableKubeconfig()
	return file
}

// breakableKubeconfig is the same through a proxy. After cutOff nothing passes that, and no connection ends.
func (c *cluster) breakableKubeconfig() (file string, cutOff func()) {
	c.t.Helper()
	api, err := url.Parse(stage.api.Config.Host)
	c.succeeds(err)
	toAPI := httputil.NewSingleHostReverseProxy(api)
	toAPI.Transport, err = rest.TransportFor(stage.api.Config)
	c.succeeds(err)
	routes := http.NewServeMux()
	routes.Handle("/", toAPI)
	routes.HandleFunc("POST /api/v1/namespaces/{namespace}/pods/{pod}/portforward", c.kubelet.ForwardPort)
	routes.HandleFunc("GET /api/v1/namespaces/{namespace}/pods/{pod}/log", c.kubelet.ServeLog)
	server := httptest.NewServer(routes)
	c.t.Cleanup(server.Close)
	way := proxy.Start(c.t, server.Listener.Addr().String())
	file = filepath.Join(c.t.TempDir(), "config")
	const config = `{apiVersion: v1, kind: Config, current-context: here, clusters: [{name: here, cluster: {server: %q}}],
  contexts: [{name: here, context: {cluster: here, namespace: %s}}]}`
	c.succeeds(os.WriteFile(file, fmt.Appendf(nil, config, "http://"+way.Addr(), c.namespace), 0o600))
	return file, way.Freeze
}
