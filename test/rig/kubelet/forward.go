package kubelet

import (
	"io"
	"net"
	"net/http"
	"net/http/httptest"

	corev1 "k8s.io/api/core/v1"
	"k8s.io/client-go/tools/portforward"
	"k8s.io/streaming/pkg/httpstream"
	"k8s.io/streaming/pkg/httpstream/spdy"
	"sigs.k8s.io/controller-runtime/pkg/client"
)

// serveAPI has port forwarding and logs. It needs no authentication, since the demo's etcd has none either.
func (k *Kubelet) serveAPI() *httptest.Server {
	routes := http.NewServeMux()
	routes.HandleFunc("/portForward/{namespace}/{pod}", k.ForwardPort)
	routes.HandleFunc("/containerLogs/{namespace}/{pod}/{container}", k.ServeLog)
	return httptest.NewTLSServer(routes)
}

// requestedPod returns the pod that a request's path names. Without one, it answers the request and returns nil.
func (k *Kubelet) requestedPod(w http.ResponseWriter, r *http.Request) *worker {
	k.mu.Lock()
	pod := k.workers[client.ObjectKey{Namespace: r.PathValue("namespace"), Name: r.PathValue("pod")}]
	k.mu.Unlock()
	if pod == nil {
		http.Error(w, "the pod is not running", http.StatusNotFound)
	}
	return pod
}

// ForwardPort answers a request for a pod's portforward, whose path has the values "namespace" and "pod".
func (k *Kubelet) ForwardPort(w http.ResponseWriter, r *http.Request) {
	pod := k.requestedPod(w, r)
	if pod == nil {
		return
	}
	if _, err := httpstream.Handshake(r, w, []string{portforward.PortForwardProtocolV1Name}); err != nil {
		return // it has answered
	}
	complaints := map[string]httpstream.Stream{} // by request ID; a client opens that stream first, and one stream at a time
	tunnel := spdy.NewResponseUpgrader().UpgradeResponse(w, r, func(stream httpstream.Stream, accepted <-chan struct{}) error {
		id := stream.Headers().Get(corev1.PortForwardRequestIDHeader)
		if stream.Headers().Get(corev1.StreamType) == corev1.StreamTypeError {
			complaints[id] = stream
		} else if complaint := complaints[id]; complaint != nil {
			delete(complaints, id)
			go carry(net.JoinHostPort(pod.ip, stream.Headers().Get(corev1.PortHeader)), stream, complaint, accepted) // ends with the tunnel
		}
		return nil
	})
	if tunnel != nil {
		<-tunnel.CloseChan()
		_ = tunnel.Close()
	}
}

// carry joins a stream to a port, until either side has ended.
func carry(address string, data, complaints httpstream.Stream, accepted <-chan struct{}) {
	<-accepted
	defer complaints.Close()
	defer data.Close()
	pod, err := net.Dial("tcp", address)
	if err != nil {
		_, _ = io.WriteString(complaints, err.Error())
		return
	}
	defer pod.Close()
	go func() {
		_, _ = io.Copy(pod, data)
		_ = pod.(*net.TCPConn).CloseWrite()
	}()
	_, _ = io.Copy(data, pod)
}
