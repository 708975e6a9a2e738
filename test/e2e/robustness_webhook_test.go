package e2e

import (
	"encoding/base64"
	"encoding/json"
	"encoding/pem"
	"fmt"
	"net/http"
	"net/http/httptest"
	"sync"
	"testing"
	"time"

	admissionv1 "k8s.io/api/admission/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
)

// webhook lets a test delay or refuse requests to the real API server, in one namespace. The test and the API server share a
// network namespace, so the webhook listens on loopback.
type webhook struct {
	t         *testing.T
	namespace string
	server    *httptest.Server

	mu    sync.Mutex            // guards rules
	rules map[*admission]string // to their subresources
}

// admission is what becomes of the requests for one subresource.
type admission struct {
	delay   time.Duration
	refuses string // the name of an object; empty for none
}

// The subresources.
const (
	clusterStatus = "lockstepclusters/status"
	podResize     = "pods/resize"
	podBinding    = "pods/binding"
)

func newWebhook(t *testing.T, namespace string) *webhook {
	w := &webhook{t: t, namespace: namespace, rules: map[*admission]string{}}
	w.server = httptest.NewTLSServer(w)
	t.Cleanup(func() {
		succeed(t, kubectl("delete", "--ignore-not-found", "validatingwebhookconfiguration", namespace))
		w.server.Close()
	})
	return w
}

// set begins to treat a subresource in a way, and returns the function that ends that. Until the first call, the API server does
// not know of the webhook, which would slow every write of the status a little.
func (w *webhook) set(subresource string, a admission) (lift func()) {
	w.mu.Lock()
	w.rules[&a] = subresource
	w.mu.Unlock()
	ca := pem.EncodeToMemory(&pem.Block{Type: "CERTIFICATE", Bytes: w.server.Certificate().Raw})
	succeed(w.t, apply(fmt.Sprintf("{apiVersion: admissionregistration.k8s.io/v1, kind: ValidatingWebhookConfiguration, "+
		"metadata: {name: %s}, webhooks: [{name: e2e.lockstep.dev, clientConfig: {url: %q, caBundle: %s}, sideEffects: None, "+
		"admissionReviewVersions: [v1], failurePolicy: Ignore, timeoutSeconds: 30, "+
		"namespaceSelector: {matchLabels: {kubernetes.io/metadata.name: %[1]s}}, "+
		"rules: [{apiGroups: ['*'], apiVersions: ['*'], operations: [CREATE, UPDATE], resources: [%[4]s, %s, %s]}]}]}",
		w.namespace, w.server.URL, base64.StdEncoding.EncodeToString(ca), clusterStatus, podResize, podBinding)))
	return func() {
		w.mu.Lock()
		defer w.mu.Unlock()
		delete(w.rules, &a)
	}
}

// ruleFor merges the rules that concern a request.
func (w *webhook) ruleFor(request *admissionv1.AdmissionRequest) (merged admission) {
	w.mu.Lock()
	defer w.mu.Unlock()
	for rule, subresource := range w.rules {
		if subresource != request.Resource.Resource+"/"+request.SubResource {
			continue
		}
		merged.delay += rule.delay
		if rule.refuses == request.Name {
			merged.refuses = rule.refuses
		}
	}
	return merged
}

func (w *webhook) ServeHTTP(out http.ResponseWriter, in *http.Request) {
	var review admissionv1.AdmissionReview
	if err := json.NewDecoder(in.Body).Decode(&review); err != nil || review.Request == nil {
		http.Error(out, "no review", http.StatusBadRequest)
		return
	}
	request := review.Request
	rule := w.ruleFor(request)
	if request.DryRun == nil || !*request.DryRun {
		time.Sleep(rule.delay)
	}
	review.Request, review.Response = nil, &admissionv1.AdmissionResponse{UID: request.UID, Allowed: request.Name != rule.refuses}
	if !review.Response.Allowed {
		review.Response.Result = &metav1.Status{Message: "no node takes this pod"}
	}
	_ = json.NewEncoder(out).Encode(review) // the API server ignores a webhook that fails
}
