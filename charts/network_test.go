package charts

import (
	"maps"
	"testing"

	appsv1 "k8s.io/api/apps/v1"
	networkingv1 "k8s.io/api/networking/v1"
)

func TestTheOperatorHasNoNetworkPolicyUnlessAsked(t *testing.T) {
	// The second is what --reuse-values brings from a release without these values.
	for _, values := range []string{"", "networkPolicy: null"} {
		for _, o := range objects(t, values) {
			if o.GetKind() == "NetworkPolicy" {
				t.Errorf("the values %q give the NetworkPolicy %s", values, o.GetName())
			}
		}
	}
}

func TestTheOperatorsNetworkPolicyAdmitsOperatorsAndScrapers(t *testing.T) {
	for values, scrapers := range map[string]int{
		"networkPolicy: {create: true}": 0, // a rule without peers admits everybody
		"networkPolicy: {create: true, metrics: [{namespaceSelector: {matchLabels: {team: metrics}}}]}": 1,
	} {
		all := objects(t, values)
		operator := find[appsv1.Deployment](t, all, "Deployment", "lockstep-operator").Spec
		policy := find[networkingv1.NetworkPolicy](t, all, "NetworkPolicy", "lockstep-operator").Spec
		admitted := map[int32][]networkingv1.NetworkPolicyPeer{}
		for _, rule := range policy.Ingress {
			admitted[rule.Ports[0].Port.IntVal] = rule.From
		}
		if !maps.Equal(policy.PodSelector.MatchLabels, operator.Selector.MatchLabels) {
			t.Errorf("%s: the policy selects %v", values, policy.PodSelector)
		}
		for _, port := range operator.Template.Spec.Containers[0].Ports {
			peers, right := admitted[port.ContainerPort]
			if port.Name == "metrics" {
				right = right && len(peers) == scrapers
			} else {
				right = len(peers) == 1 && maps.Equal(peers[0].PodSelector.MatchLabels, operator.Selector.MatchLabels)
			}
			if !right {
				t.Errorf("%s: the port %s admits %v", values, port.Name, peers)
			}
		}
	}
}

func TestAMisspeltScraperIsRefused(t *testing.T) {
	if _, err := render(t, "networkPolicy: {create: true, metrics: [{namespace: monitoring}]}"); err == nil {
		t.Error("the chart has accepted a peer with an unknown field")
	}
}
