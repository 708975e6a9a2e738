package control

import (
	"fmt"
	"io"
	"net"
	"net/http"
	"net/http/httptest"
	"net/http/httputil"
	"net/url"
	"os"
	"path/filepath"

	corev1 "k8s.io/api/core/v1"
	"k8s.io/client-go/rest"
	"k8s.io/client-go/tools/portforward"
	"k8s.io/streaming/pkg/httpstream"
	"k8s.io/streaming/pkg/httpstream/spdy"
)

// forwardingKubeconfig returns a file for an API server that also forwards ports, which the simulated nodes cannot.
func (c *cluster) forwardingKubeconfig() string {
	c.t.Helper()
	api, err := url.Parse(stage.api.Config.Host)
	c.succeeds(err)
	toAPI := httputil.NewSingleHostReverseProxy(api)
	toAPI.Transport, err = rest.TransportFor(stage.api.Config)
	c.succeeds(err)
	routes := http.NewServeMux()
	routes.Handle("/", toAPI)
	routes.HandleFunc("POST /api/v1/namespaces/{namespace}/pods/{pod}/portforward", c.forwardPort)
	server := httptest.NewServer(routes)
	c.t.Cleanup(server.Close)
	file := filepath.Join(c.t.TempDir(), "config")
	const config = `{apiVersion: v1, kind: Config, current-context: here, clusters: [{name: here, cluster: {server: %q}}],
  contexts: [{name: here, context: {cluster: here, namespace: %s}}]}`
	c.succeeds(os.WriteFile(file, fmt.Appendf(nil, config, server.URL, c.namespace), 0o600))
	return file
}

// forwardPort carries one connection to a pod's client port.
func (c *cluster) forwardPort(w http.ResponseWriter, r *http.Request) {
	if _, err := httpstream.Handshake(r, w, []string{portforward.PortForwardProtocolV1Name}); err != nil {
		return // it has answered
	}
	data := make(chan httpstream.Stream, 1)
	tunnel := spdy.NewResponseUpgrader().UpgradeResponse(w, r, func(stream httpstream.Stream, _ <-chan struct{}) error {
		if stream.Headers().Get(corev1.StreamType) == corev1.StreamTypeData {
			data <- stream
		}
		return nil
	})
	if tunnel == nil {
		return
	}
	defer tunnel.Close()
	select {
	case <-tunnel.CloseChan():
	case stream := <-data:
		pod, err := net.Dial("tcp", c.kubelet.clientAddress(r.PathValue("pod")))
		if err != nil {
			return // the client sees the tunnel end
		}
		defer pod.Close()
		go func() { _, _ = io.Copy(stream, pod) }() // ends with pod
		_, _ = io.Copy(pod, stream)
	}
}
