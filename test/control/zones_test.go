package control

import (
	"context"
	"os"
	"path/filepath"
	"strconv"
	"strings"
	"testing"

	corev1 "k8s.io/api/core/v1"

	"github.com/lockstep-db/lockstep/api/v1alpha1"
)

// compressingServerVariable names the server binary of a release that compresses its links: 0.3.0 or later.
const compressingServerVariable = "LOCKSTEP_TEST_COMPRESSING_SERVER"

// addNodes gives each of three instances a node, in so many zones. Call it before start, and in no
// parallel test: nodes belong to no namespace.
func (c *cluster) addNodes(zones int) {
	c.kubelet.Nodes, c.kubelet.Zones = 3, zones
	c.t.Cleanup(func() { c.succeeds(stage.client.DeleteAllOf(context.Background(), &corev1.Node{})) })
}

// logged counts a text in the logs of all servers that the pods have ever had.
func (c *cluster) logged(text string) (n int) {
	files, err := filepath.Glob(filepath.Join(c.kubelet.Dir, "*.log"))
	c.succeeds(err)
	for _, file := range files {
		log, err := os.ReadFile(file)
		c.succeeds(err)
		n += strings.Count(string(log), text)
	}
	return n
}

func TestARollingUpdateOverCompressedLinksNeedsNoFullResync(t *testing.T) {
	server := os.Getenv(compressingServerVariable)
	if server == "" {
		t.Skip("needs a server of release 0.3.0 or later in " + compressingServerVariable + ": run make test-upgrade")
	}
	t.Setenv(oldServerVariable, server)
	c := newNamespace(t)
	c.addNodes(3)
	c.create(v1alpha1.LockstepClusterSpec{Image: oldImage})
	c.start().ready()

	value, written := strings.Repeat("compressible", 100), 0
	write := func() {
		if reply, err := c.command(c.primaryAddress(), "SET "+strconv.Itoa(written)+" "+value); err == nil && reply == "+OK" {
			written++
		}
	}
	bothCompressed := func(o *v1alpha1.LockstepCluster) bool {
		write()
		info := c.clientOf(o.Status.Primary).Info(t.Context(), "replication").Val()
		return strings.Count(info, "lockstep_compressed_link") == 2
	}
	c.eventually("the released servers compress their links", bothCompressed)
	const full, partial = "Full resync from master", "Successful partial resynchronization"
	fullBefore, partialBefore := c.logged(full), c.logged(partial)

	c.mergeSpec(`{"image":null}`)
	c.eventually("every server is of the present version", func(o *v1alpha1.LockstepCluster) bool {
		write()
		return o.Status.Phase == v1alpha1.PhaseHealthy && o.Status.ObservedGeneration == o.Generation && len(c.kubelet.running(oldImage)) == 0
	})
	c.eventually("the present servers compress their links", bothCompressed)
	if fulls, partials := c.logged(full)-fullBefore, c.logged(partial)-partialBefore; fulls > 0 || partials < 3 {
		t.Errorf("the update took %d full and %d partial resyncs; want only partial ones, at least one for each instance", fulls, partials)
	}
	for _, m := range c.get().Status.Members {
		c.mustHold(m.Name, strconv.Itoa(written-1), value)
		if keys, err := c.clientOf(m.Name).DBSize(t.Context()).Result(); err != nil || keys < int64(written) {
			t.Errorf("%s has %d keys (%v) after %d acknowledged writes", m.Name, keys, err, written)
		}
	}
}
