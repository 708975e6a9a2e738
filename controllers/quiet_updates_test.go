package controllers

import (
	"testing"
	"time"

	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"github.com/lockstep-db/lockstep/api/v1alpha1"
)

func TestOnlyASignOfLifeWithOffsetsIsNoNews(t *testing.T) {
	type cluster = v1alpha1.LockstepCluster
	old := &cluster{Status: v1alpha1.LockstepClusterStatus{Members: []v1alpha1.Member{{Name: "demo-1"}}}}
	old.Status.OperatorSeenAt = new(metav1.NewTime(time.Unix(1e9-60, 0)))
	for name, tt := range map[string]struct {
		change func(*cluster)
		news   bool
	}{
		"offsets":               {func(c *cluster) { c.Status.Members[0].Offset = new(int64(7)) }, false},
		"the spec":              {func(c *cluster) { c.Generation++ }, true},
		"a request":             {func(c *cluster) { c.Annotations = map[string]string{v1alpha1.AnnotationSwitchover: "demo-2"} }, true},
		"a deletion":            {func(c *cluster) { c.DeletionTimestamp = new(metav1.Now()) }, true},
		"an election":           {func(c *cluster) { c.Status.Epoch++ }, true},
		"another operator":      {func(c *cluster) { c.Status.Operator = "elsewhere" }, true},
		"an older sign of life": {func(c *cluster) { c.Status.OperatorSeenAt.Time = time.Unix(1, 0) }, true},
		"somebody else's edit": {func(c *cluster) {
			c.Status.OperatorSeenAt, c.Status.Window = old.Status.OperatorSeenAt, "edited"
		}, true},
	} {
		next := old.DeepCopy()
		next.ResourceVersion, next.Status.OperatorSeenAt = "2", new(metav1.NewTime(time.Unix(1e9, 0)))
		tt.change(next)
		if bringsNews(old, next) != tt.news {
			t.Errorf("%s: want news %t", name, tt.news)
		}
	}
}
