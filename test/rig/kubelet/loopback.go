package kubelet

import (
	"context"
	"encoding/json"
	"encoding/pem"
	"errors"
	"fmt"
	"net"
	"net/http"
	"net/http/httptest"
	"strings"

	registrationv1 "k8s.io/api/admissionregistration/v1"
	discoveryv1 "k8s.io/api/discovery/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"sigs.k8s.io/controller-runtime/pkg/client"
	"sigs.k8s.io/controller-runtime/pkg/webhook/admission"

	"github.com/lockstep-db/lockstep/controllers/objects/desired"
)

// ErrPortTaken means that the operator and the replicas would reach a stranger at every pod's address.
var ErrPortTaken = errors.New("another program listens on all addresses at a port that instances need; stop it, or bind it to 127.0.0.1")

// published is how an address appears in an EndpointSlice. The API server refuses those of 127.0.0.0/8
// there, so a webhook turns 127.x into 10.x, and Route turns it back.
func published(address string) string {
	if rest, loopback := strings.CutPrefix(address, "127."); loopback {
		return "10." + rest
	}
	return address
}

func newLoopback(ctx context.Context, kube client.Client) (*Network, error) {
	prefix, mark, err := claimPrefix()
	if err != nil {
		return nil, err
	}
	webhook := httptest.NewTLSServer(&admission.Webhook{Handler: admission.HandlerFunc(publish)})
	n := &Network{kube: kube, prefix: prefix, close: func() { webhook.Close(); _ = mark.Close() }}
	if err := errors.Join(checkPorts(prefix+".0.1"), registerWebhook(ctx, kube, webhook)); err != nil {
		n.Close()
		return nil, err
	}
	return n, nil
}

// claimPrefix finds addresses that no other demo or test has. A UDP socket tells those that these are taken.
func claimPrefix() (prefix string, mark net.PacketConn, err error) {
	for second := 77; second < 255; second++ {
		prefix = fmt.Sprint("127.", second)
		if mark, err = net.ListenPacket("udp4", net.JoinHostPort(prefix+".0.1", fmt.Sprint(desired.ClientPort))); err == nil {
			return prefix, mark, nil
		}
	}
	return "", nil, fmt.Errorf("find free loopback addresses: %w", err)
}

func checkPorts(host string) error {
	for _, port := range []int{desired.ClientPort, desired.InstancePort} {
		if _, err := tryPort(net.JoinHostPort(host, fmt.Sprint(port))); err != nil {
			return fmt.Errorf("%w: %w", ErrPortTaken, err)
		}
	}
	return nil
}

func registerWebhook(ctx context.Context, kube client.Client, server *httptest.Server) error {
	ca := pem.EncodeToMemory(&pem.Block{Type: "CERTIFICATE", Bytes: server.Certificate().Raw})
	return kube.Create(ctx, &registrationv1.MutatingWebhookConfiguration{
		ObjectMeta: metav1.ObjectMeta{Name: "loopback-endpoints"},
		Webhooks: []registrationv1.MutatingWebhook{{
			Name: "loopback.lockstep.dev", AdmissionReviewVersions: []string{"v1"}, SideEffects: new(registrationv1.SideEffectClassNone),
			ClientConfig: registrationv1.WebhookClientConfig{URL: &server.URL, CABundle: ca},
			Rules: []registrationv1.RuleWithOperations{{
				Operations: []registrationv1.OperationType{registrationv1.Create, registrationv1.Update},
				Rule:       registrationv1.Rule{APIGroups: []string{discoveryv1.GroupName}, APIVersions: []string{"v1"}, Resources: []string{"endpointslices"}},
			}},
		}},
	})
}

func publish(_ context.Context, request admission.Request) admission.Response {
	var slice discoveryv1.EndpointSlice
	if err := json.Unmarshal(request.Object.Raw, &slice); err != nil {
		return admission.Errored(http.StatusBadRequest, err)
	}
	for _, e := range slice.Endpoints {
		for i, address := range e.Addresses {
			e.Addresses[i] = published(address)
		}
	}
	changed, err := json.Marshal(slice)
	if err != nil {
		return admission.Errored(http.StatusInternalServerError, err)
	}
	return admission.PatchResponseFromRaw(request.Object.Raw, changed)
}
