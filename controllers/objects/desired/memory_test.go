package desired

import (
	"cmp"
	"fmt"
	"testing"

	"k8s.io/apimachinery/pkg/api/resource"

	"github.com/lockstep-db/lockstep/api/v1alpha1"
)

func TestHowAMemoryLimitIsDivided(t *testing.T) {
	type cluster = v1alpha1.LockstepCluster
	const dense, buffered = "706 data, 64 clients, 76 replicas, 8+64 backlog, 3Gi", "567 data, 128 clients, 102 replicas, 64+0 backlog, 2Gi"
	volume := func(size string) func(*cluster) {
		return func(c *cluster) { c.Spec.Storage.Size = resource.MustParse(size) }
	}
	for _, tt := range []struct {
		name, limit string
		change      func(*cluster)
		want        string
	}{
		{name: "a new cluster", want: dense},
		{name: "keeps its plan", change: func(c *cluster) { c.Status.Epoch, c.Status.MemoryPlan = 1, v1alpha1.MemoryDense }, want: dense},
		{name: "so does one of an earlier operator", change: func(c *cluster) { c.Status.Epoch = 1 }, want: buffered},
		{name: "until its spec says otherwise", change: func(c *cluster) { c.Status.Epoch, c.Spec.MemoryPlan = 1, v1alpha1.MemoryDense }, want: dense},
		{name: "a small pod", limit: "512Mi", want: "262 data, 64 clients, 51 replicas, 32+0 backlog, 1Gi"},
		{name: "a large pod", limit: "4Gi", want: "2974 data, 256 clients, 307 replicas, 8+64 backlog, 9Gi"},
		{name: "the data does not outgrow its volume", change: volume("2Gi"), want: "682 data, 64 clients, 76 replicas, 8+64 backlog, 2Gi"},
		{name: "no buffer is given up for nothing", change: volume("1Gi"), want: "567 data, 128 clients, 102 replicas, 64+0 backlog, 1Gi"},
		{name: "without an AOF the backlog is in memory", change: func(c *cluster) { c.Spec.Storage.Ephemeral = true },
			want: "651 data, 64 clients, 96 replicas, 64+0 backlog, 1Gi"},
		{name: "so is one that the spec names", change: func(c *cluster) { c.Spec.Replication.Backlog.Memory = resource.MustParse("64Mi") },
			want: "651 data, 64 clients, 76 replicas, 64+0 backlog, 2Gi"},
	} {
		c := &cluster{}
		if limitMemory(cmp.Or(tt.limit, "1Gi"))(&c.Spec); tt.change != nil {
			tt.change(c)
		}
		p, _ := planMemory(c)
		got := fmt.Sprintf("%d data, %d clients, %d replicas, %d+%d backlog, %v", p.data>>20, p.clients>>20, p.replica>>20, p.backlog>>20, p.diskBacklog>>20, new(claimSize(c)))
		if got != tt.want {
			t.Errorf("%s: %s, want %s", tt.name, got, tt.want)
		}
	}
}

func TestAHigherLimitNeverHoldsLessData(t *testing.T) {
	c, last := &v1alpha1.LockstepCluster{}, int64(0)
	c.Spec.Storage.Size = resource.MustParse("4Gi")
	for miB := int64(128); miB <= 8192; miB += 16 {
		data, _, _ := MemoryShares(c, miB<<20)
		if data < last {
			t.Fatalf("%dMi hold %d bytes, and a lower limit %d", miB, data, last)
		}
		last = data
	}
}
