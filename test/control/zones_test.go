package control

import (
	"context"

	corev1 "k8s.io/api/core/v1"
)

// addNodes gives each of three instances a node, in so many zones. Call it before start, and in no
// parallel test: nodes belong to no namespace.
func (c *cluster) addNodes(zones int) {
	c.kubelet.Nodes, c.kubelet.Zones = 3, zones
	c.t.Cleanup(func() { c.succeeds(stage.client.DeleteAllOf(context.Background(), &corev1.Node{})) })
}
