package plugin

import (
	"context"
	"fmt"
	"io"
	"net"
	"net/http"
	"net/url"
	"strconv"

	corev1 "k8s.io/api/core/v1"
	"k8s.io/client-go/tools/portforward"
	"k8s.io/client-go/tools/remotecommand"
	"k8s.io/client-go/transport/spdy"
	"k8s.io/streaming/pkg/httpstream"

	"github.com/lockstep-db/lockstep/controllers/objects/desired"
)

func (p *plugin) podURL(pod, subresource string) *url.URL {
	return p.core.RESTClient().Post().Namespace(p.namespace).Resource("pods").Name(pod).SubResource(subresource).URL()
}

// lacksWebSockets reports whether to try SPDY, which older API servers and some proxies need.
func lacksWebSockets(err error) bool {
	return httpstream.IsUpgradeFailure(err) || httpstream.IsHTTPSProxyError(err)
}

// tunnel carries one connection to an instance's client port, until the instance ends it or ctx
// ends. It closes local. Each connection has its own tunnel, because a runtime ends all of a
// tunnel's connections when one is reset.
func (p *plugin) tunnel(ctx context.Context, pod string, local net.Conn) error {
	defer local.Close()
	remote, err := p.dialKubelet(pod)
	if err != nil {
		return fmt.Errorf("forward a port of %s: %w", pod, err)
	}
	defer remote.Close()
	var streams [2]httpstream.Stream
	for i, kind := range []string{corev1.StreamTypeError, corev1.StreamTypeData} {
		header := http.Header{}
		header.Set(corev1.StreamType, kind)
		header.Set(corev1.PortHeader, strconv.Itoa(desired.ClientPort))
		header.Set(corev1.PortForwardRequestIDHeader, "0")
		if streams[i], err = remote.CreateStream(header); err != nil {
			return fmt.Errorf("forward a port of %s: %w", pod, err)
		}
	}
	complaints, data := streams[0], streams[1]
	_ = complaints.Close() // only our direction, which is not used
	defer context.AfterFunc(ctx, func() { _, _ = local.Close(), remote.Close() })()
	go func() { // ends with local
		_, _ = io.Copy(data, local)
		_ = data.Close()
	}()
	if received, err := io.Copy(local, data); err != nil || received > 0 {
		return nil // either side has hung up
	}
	_ = data.Reset() // unsent data would block the other stream
	if complaint, _ := io.ReadAll(complaints); len(complaint) > 0 {
		return fmt.Errorf("connect to %s: %s", pod, complaint)
	}
	return nil
}

func (p *plugin) dialKubelet(pod string) (httpstream.Connection, error) {
	target := p.podURL(pod, "portforward")
	preferred, err := portforward.NewSPDYOverWebsocketDialerForStreaming(target, p.config)
	if err != nil {
		return nil, err
	}
	transport, upgrader, err := spdy.RoundTripperFor(p.config)
	if err != nil {
		return nil, err
	}
	fallback := spdy.NewDialerForStreaming(upgrader, &http.Client{Transport: transport}, http.MethodPost, target)
	conn, _, err := portforward.NewFallbackDialerForStreaming(preferred, fallback, lacksWebSockets).Dial(portforward.PortForwardProtocolV1Name)
	return conn, err
}

// attach feeds a container's standard input, and returns when the container has exited.
func (p *plugin) attach(ctx context.Context, pod, container string, input io.Reader) error {
	target := p.podURL(pod, "attach")
	target.RawQuery = url.Values{"container": {container}, "stdin": {"true"}, "stdout": {"true"}}.Encode()
	preferred, err := remotecommand.NewWebSocketExecutor(p.config, http.MethodGet, target.String())
	if err != nil {
		return err
	}
	fallback, err := remotecommand.NewSPDYExecutor(p.config, http.MethodPost, target)
	if err != nil {
		return err
	}
	either, err := remotecommand.NewFallbackExecutor(preferred, fallback, lacksWebSockets)
	if err != nil {
		return err
	}
	return either.StreamWithContext(ctx, remotecommand.StreamOptions{Stdin: input, Stdout: io.Discard})
}
