package desired

import (
	"slices"

	corev1 "k8s.io/api/core/v1"
	networkingv1 "k8s.io/api/networking/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/util/intstr"

	"github.com/lockstep-db/lockstep/api/v1alpha1"
)

// NetworkPolicy admits the operator, the cluster's own pods and whom spec.networkPolicy names, which must be set.
// It covers the archiver too, which the operator could not reach under a default deny.
// With an empty operatorNamespace it admits operators of any namespace. It leaves egress alone.
func NetworkPolicy(c *v1alpha1.LockstepCluster, operatorNamespace string) *networkingv1.NetworkPolicy {
	operator := networkingv1.NetworkPolicyPeer{
		NamespaceSelector: &metav1.LabelSelector{},
		PodSelector:       &metav1.LabelSelector{MatchLabels: map[string]string{labelName: "lockstep", labelComponent: "operator"}},
	}
	if operatorNamespace != "" {
		operator.NamespaceSelector.MatchLabels = map[string]string{corev1.LabelMetadataName: operatorNamespace}
	}
	own := networkingv1.NetworkPolicyPeer{PodSelector: &metav1.LabelSelector{MatchLabels: map[string]string{v1alpha1.LabelCluster: c.Name}}}
	clients := networkingv1.NetworkPolicyIngressRule{From: c.Spec.NetworkPolicy.Clients}
	if len(clients.From) == 0 {
		clients.From = []networkingv1.NetworkPolicyPeer{{PodSelector: &metav1.LabelSelector{}}}
	}
	if set := c.ShardSet(); set != "" { // other shards send keys and messages
		clients.From = append(slices.Clip(clients.From), networkingv1.NetworkPolicyPeer{PodSelector: &metav1.LabelSelector{MatchLabels: setPodLabels(set)}})
	}
	for _, port := range Server(Pod(c, InstanceName(c.Name, 1), PodInputs{})).Ports {
		if port.ContainerPort != InstancePort && port.ContainerPort != HTTPPort {
			clients.Ports = append(clients.Ports, policyPort(port.ContainerPort))
		}
	}
	return &networkingv1.NetworkPolicy{
		ObjectMeta: object(c, HeadlessName(c.Name), ComponentServer),
		Spec: networkingv1.NetworkPolicySpec{
			PodSelector: metav1.LabelSelector{MatchLabels: own.PodSelector.MatchLabels, MatchExpressions: []metav1.LabelSelectorRequirement{
				{Key: labelComponent, Operator: metav1.LabelSelectorOpIn, Values: []string{ComponentServer, ComponentArchiver}},
			}},
			PolicyTypes: []networkingv1.PolicyType{networkingv1.PolicyTypeIngress},
			Ingress: []networkingv1.NetworkPolicyIngressRule{
				{From: []networkingv1.NetworkPolicyPeer{operator, own}},
				clients,
				{From: c.Spec.NetworkPolicy.Metrics, Ports: []networkingv1.NetworkPolicyPort{policyPort(HTTPPort)}},
			},
		},
	}
}

func policyPort(number int32) networkingv1.NetworkPolicyPort {
	return networkingv1.NetworkPolicyPort{Protocol: new(corev1.ProtocolTCP), Port: new(intstr.FromInt32(number))}
}
