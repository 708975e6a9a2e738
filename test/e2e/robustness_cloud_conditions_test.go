package e2e

import (
	"context"
	"encoding/base64"
	"encoding/json"
	"encoding/pem"
	"fmt"
	"net/http"
	"net/http/httptest"
	"os"
	"strings"
	"sync"
	"time"

	admissionv1 "k8s.io/api/admission/v1"
	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/types"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/lockstep-db/lockstep/test/internal/robustness"
)

// The conditions that a cloud brings about.

const (
	// gkeProxySync is the minSyncPeriod of GKE's kube-proxy: https://github.com/kubernetes/kubernetes/issues/98570
	gkeProxySync = 10 * time.Second
	// attachTime stands for the attachment of a cloud's disk. After a node's loss Kubernetes first waits for forcedDetach:
	// https://kubernetes.io/docs/concepts/cluster-administration/node-shutdown/#storage-force-detach-on-timeout
	attachTime, forcedDetach = time.Minute, 6 * time.Minute
)

func hasRealTimers() bool { return os.Getenv("CLUSTER_TIMERS") == "real" }

// repeatEvery calls f in the background until stop is called.
func repeatEvery(pause time.Duration, f func()) (stop func()) {
	ctx, cancel := context.WithCancel(context.Background())
	var running sync.WaitGroup
	running.Go(func() {
		for ; ctx.Err() == nil; time.Sleep(pause) {
			f()
		}
	})
	return func() {
		cancel()
		running.Wait()
	}
}

// slowServices keeps the clients' kube-proxy busy, so that each change of a Service waits for the end of its period.
func (e *episode) slowServices() {
	e.round.meet("kube-proxy is slow", func() { tool(e.t, "proxy-sync", gkeProxySync.String()) })
	succeed(e.t, apply(fmt.Sprintf("{apiVersion: v1, kind: Service, metadata: {name: busy, namespace: %s}, spec: {ports: [{port: 1}]}}",
		e.namespace)))
	busy, port := &corev1.Service{ObjectMeta: metav1.ObjectMeta{Namespace: e.namespace, Name: "busy"}}, 1
	stop := repeatEvery(time.Second, func() {
		port++
		change := client.RawPatch(types.MergePatchType, fmt.Appendf(nil, `{"spec": {"ports": [{"port": %d}]}}`, port))
		succeed(e.t, kube.Patch(context.Background(), busy, change))
	})
	e.begin(robustness.Fault{Name: fmt.Sprint("kube-proxy waits ", gkeProxySync), RoutingDelay: gkeProxySync}, func() {
		stop()
		e.round.meet("kube-proxy is quick", func() { tool(e.t, "proxy-sync", "default") })
	})
	time.Sleep(time.Duration(e.dice.Int64N(int64(gkeProxySync)))) // anywhere in the period
}

// cordonReplica counts as a planned move, because a primary that a failover puts on that node leaves it again.
func (e *episode) cordonReplica() {
	node := e.round.second
	replica := e.instanceOn(node)
	e.round.meet("replica cordoned", func() { succeed(e.t, kubectl("cordon", node)) })
	// If an event replaces the pod, the next one has no node. An upgrade uncordons the node in its turn.
	var endStranded func()
	pod := e.pod(replica).UID
	stop := repeatEvery(10*poll, func() {
		if endStranded == nil && !strings.HasPrefix(e.Event, "upgrade") && !e.Kind.Ephemeral && !e.hasLivePod(replica, pod) {
			endStranded = e.recorder.Begin(robustness.Fault{
				Name: replica + " cannot return to its node", Impairs: []string{replica}, Effect: robustness.NoNode,
			})
		}
	})
	e.plan("the node of "+replica+" is cordoned", nil, "", func() {
		stop()
		e.round.meet("replica uncordoned", func() { succeed(e.t, kubectl("uncordon", node)) })
		if endStranded != nil {
			endStranded()
		}
	})
}

func (e *episode) hasLivePod(instance string, uid types.UID) bool {
	pod := &corev1.Pod{}
	err := kube.Get(context.Background(), client.ObjectKey{Namespace: e.namespace, Name: instance}, pod)
	return err == nil && pod.UID == uid && pod.DeletionTimestamp == nil
}

// killReplicaNode lasts long enough for the operator to notice, and too short for Kubernetes.
func (e *episode) killReplicaNode() {
	node := e.round.second
	replica := e.instanceOn(node)
	fault := robustness.Fault{
		Name: "the node of " + replica + " is dead", Impairs: []string{replica}, Effect: robustness.Silent, Silences: true,
	}
	e.round.meet("before the node dies", nil)
	e.begin(fault, func() { e.round.meet("replica's node is back", func() { setCable(e.t, node, true) }) })
	e.round.meet("replica's node is dead", func() { setCable(e.t, node, false) })
	time.Sleep(steadyFor)
}

func (e *episode) leaveReplicaPending() {
	replica := e.replicas[0]
	e.denyNode(replica, replica+" finds no node")
	time.Sleep(time.Second) // for the API server to take the webhook in
	gone := e.replaced(replica)
	e.destroyPod(replica)
	eventually(e.t, settle, "the next pod of "+replica, func() (bool, string) {
		next := client.ObjectKey{Namespace: e.namespace, Name: replica}
		return gone() && kube.Get(e.t.Context(), next, &corev1.Pod{}) == nil, ""
	})
}

// attachmentName is that of a volume which slowAttach adds to each new pod. The kubelet keeps the pod Pending on its node until
// the volume's ConfigMap exists.
const attachmentName = "attachment"

// slowAttach lasts until the episode has ended, because no healing makes a cloud's disks quicker.
func (e *episode) slowAttach() {
	delay := attachTime
	if e.Event == "power-loss" && hasRealTimers() {
		delay = forcedDetach
	}
	server := httptest.NewTLSServer(http.HandlerFunc(addAttachment))
	ca := pem.EncodeToMemory(&pem.Block{Type: "CERTIFICATE", Bytes: server.Certificate().Raw})
	succeed(e.t, apply(fmt.Sprintf("{apiVersion: admissionregistration.k8s.io/v1, kind: MutatingWebhookConfiguration, "+
		"metadata: {name: %s}, webhooks: [{name: e2e.lockstep.dev, clientConfig: {url: %q, caBundle: %s}, sideEffects: None, "+
		"admissionReviewVersions: [v1], namespaceSelector: {matchLabels: {kubernetes.io/metadata.name: %[1]s}}, "+
		"rules: [{apiGroups: [''], apiVersions: [v1], operations: [CREATE], resources: [pods]}]}]}",
		e.namespace, server.URL, base64.StdEncoding.EncodeToString(ca))))
	scheduled := map[string]time.Time{} // by the ConfigMap's name
	stop := repeatEvery(time.Second, func() {
		for _, name := range e.awaitedAttachments() {
			if scheduled[name].IsZero() {
				scheduled[name] = time.Now()
			}
			if time.Since(scheduled[name]) >= delay {
				attached := &corev1.ConfigMap{ObjectMeta: metav1.ObjectMeta{Namespace: e.namespace, Name: name}}
				succeed(e.t, client.IgnoreAlreadyExists(kube.Create(context.Background(), attached)))
			}
		}
	})
	e.t.Cleanup(func() {
		stop()
		succeed(e.t, kubectl("delete", "mutatingwebhookconfiguration", e.namespace))
		server.Close()
	})
	const mountRetry = 10 * time.Second // the kubelet's tries come at 32 s and 64 s
	e.begin(robustness.Fault{Name: fmt.Sprint("a new pod waits ", delay, " for its volume"), StartDelay: delay + mountRetry}, nil)
	time.Sleep(time.Second) // for the API server to take the webhook in
}

// awaitedAttachments names the ConfigMaps for which pods wait on their nodes.
func (e *episode) awaitedAttachments() (names []string) {
	pods := &corev1.PodList{}
	succeed(e.t, kube.List(context.Background(), pods, client.InNamespace(e.namespace)))
	for _, pod := range pods.Items {
		for _, volume := range pod.Spec.Volumes {
			if volume.Name == attachmentName && pod.Spec.NodeName != "" && pod.Status.Phase == corev1.PodPending {
				names = append(names, volume.ConfigMap.Name)
			}
		}
	}
	return names
}

func addAttachment(out http.ResponseWriter, in *http.Request) {
	var review admissionv1.AdmissionReview
	if err := json.NewDecoder(in.Body).Decode(&review); err != nil || review.Request == nil {
		http.Error(out, "no review", http.StatusBadRequest)
		return
	}
	patch := fmt.Appendf(nil, `[{"op": "add", "path": "/spec/volumes/-", "value": {"name": %q, "configMap": {"name": %q}}},
		{"op": "add", "path": "/spec/containers/0/volumeMounts/-", "value": {"name": %[1]q, "mountPath": "/attachment"}}]`,
		attachmentName, review.Request.UID)
	review.Response = &admissionv1.AdmissionResponse{
		UID: review.Request.UID, Allowed: true, Patch: patch, PatchType: new(admissionv1.PatchTypeJSONPatch),
	}
	review.Request = nil
	_ = json.NewEncoder(out).Encode(review) // the API server then refuses the pod, and the operator tries again
}
