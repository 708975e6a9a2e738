package e2e

import (
	"context"
	"errors"
	"fmt"
	"net"
	"os/exec"
	"sync"
	"syscall"
	"testing"
	"time"

	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"github.com/lockstep-db/lockstep/test/chaos"
)

// TestPrimaryKilledWithIdleConnections: the kernel of a killed process closes its
// connections one after the other, and the listening ones late. However many there are,
// the operator finds out that the process has ended, and waits for no lease.
func TestPrimaryKilledWithIdleConnections(t *testing.T) {
	c := newCluster(t, "idle", nil)
	for _, connections := range []int{0, 1000, 5000} {
		t.Run(fmt.Sprint(connections), func(t *testing.T) {
			c := &cluster{t: t, name: c.name, namespace: c.namespace}
			f := processKilled
			f.name = fmt.Sprintf("killed with %d idle connections", connections)
			for run := range runs(t) {
				c.waitReady()
				letGo := c.holdConnections(connections)
				gap := c.loseAndRecover(f, run)
				letGo()
				t.Logf("run %d: write gap %s", run+1, gap.Round(time.Millisecond))
			}
		})
	}
}

// holdConnections opens connections to the primary that say nothing.
func (c *cluster) holdConnections(n int) (letGo func()) {
	c.t.Helper()
	address := c.service("rw")
	held := make([]net.Conn, 0, n)
	for range n {
		conn, err := net.DialTimeout("tcp", address, 5*time.Second)
		if err != nil {
			c.t.Fatalf("open connection %d to %s: %v", len(held)+1, address, err)
		}
		held = append(held, conn)
	}
	return func() {
		for _, conn := range held {
			_ = conn.Close() // the process behind it was killed
		}
	}
}

// TestManyPrimariesLostAtOnce: as many clusters as a lost node may hold primaries of lose
// theirs in the same moment. None of them waits for the others. More than half a dozen keep two
// cores busy for minutes.
func TestManyPrimariesLostAtOnce(t *testing.T) {
	clusters := number(t, envClusters, 6)
	var all []*cluster
	// One after the other: dozens of pods that start at once keep a machine busy for minutes.
	for i := range clusters {
		all = append(all, newCluster(t, fmt.Sprintf("many%02d", i+1), nil))
	}
	t.Cleanup(func() { // all at once: each takes a while, and is waited for by its own cleanup
		for _, c := range all {
			_ = kube.Delete(context.Background(), &corev1.Namespace{ObjectMeta: metav1.ObjectMeta{Name: c.namespace}})
		}
	})
	for _, restarted := range []bool{true, false} {
		var gaps chaos.Distribution
		for run := range runs(t) {
			gaps = append(gaps, loseAllPrimaries(t, all, run, restarted)...)
		}
		t.Logf("%s: %s", manyLost(clusters, restarted), gaps)
	}
}

func manyLost(clusters int, restarted bool) string {
	if restarted {
		return fmt.Sprintf("%d primaries killed at once", clusters)
	}
	return fmt.Sprintf("%d primaries killed, not restarted", clusters)
}

// holdRestarts keeps the nodes from starting containers anew until release is called, or for 5 s: after 8 s a
// silent node would count as lost.
func holdRestarts(t *testing.T) (release func()) {
	t.Helper()
	nodes := &corev1.NodeList{}
	if err := kube.List(t.Context(), nodes); err != nil {
		t.Fatalf("list nodes: %v", err)
	}
	var held []string
	for _, node := range nodes.Items {
		held = append(held, fmt.Sprint(processOnNode(t, node.Name, "kubelet")), fmt.Sprint(processOnNode(t, node.Name, "containerd")))
	}
	// A process of its own lets them go on, so that it also does when this one is interrupted.
	holder := exec.Command("bash", append([]string{"-c", `kill -STOP "$@"; echo; read -rt 5; kill -CONT "$@"`, "hold"}, held...)...)
	holder.SysProcAttr = &syscall.SysProcAttr{Setpgid: true}
	in, err1 := holder.StdinPipe()
	out, err2 := holder.StdoutPipe()
	if err := errors.Join(err1, err2, holder.Start()); err != nil {
		t.Fatalf("hold restarts: %v", err)
	}
	release = sync.OnceFunc(func() {
		if err := errors.Join(in.Close(), holder.Wait()); err != nil {
			t.Errorf("release restarts: %v", err)
		}
	})
	t.Cleanup(release)
	if _, err := out.Read(make([]byte, 1)); err != nil {
		t.Fatalf("hold restarts: %v", err)
	}
	return release
}

// loseAllPrimaries kills the primaries of all clusters in the same moment, and returns for how long
// each cluster's client could not write. Unless they are restarted meanwhile, that waits until all clients write
// again: a lost rack restarts nothing, least of all on the processors of the API server.
func loseAllPrimaries(t *testing.T, all []*cluster, run int, restarted bool) chaos.Distribution {
	t.Helper()
	var writers []*chaos.Writer
	var processes []int
	epochs := make([]int64, len(all))
	for i, c := range all {
		before := c.waitReady().Status
		primary := c.pod(before.Primary)
		epochs[i] = before.Epoch
		processes = append(processes, processOf(t, primary, serverProgram))
		prefix := fmt.Sprintf("%s:%d", c.name, before.Epoch)
		writers = append(writers, chaos.Start(t.Context(), c.service("rw"), chaos.Options{Password: c.password(), Prefix: prefix, Pace: 20 * time.Millisecond}))
	}
	for i, c := range all {
		c.waitWrites(writers[i], steady/10)
	}
	release := func() {}
	if !restarted {
		release = holdRestarts(t)
	}
	struck := time.Now()
	for _, pid := range processes {
		signal(t, pid, syscall.SIGKILL)
	}
	var written []int
	for _, w := range writers {
		written = append(written, w.Acknowledged())
	}
	for i, c := range all { // before anything else, which would take processor time from the failovers
		c.waitWrites(writers[i], written[i]+steady/10)
	}
	release()
	var gaps chaos.Distribution
	for i, c := range all {
		after := c.waitReady()
		history := writers[i].Stop()
		for _, overlap := range history.Overlaps() {
			t.Errorf("%s: two primaries: %s", c.name, overlap)
		}
		lost := c.checkLoss(history, after)
		gap := history.GapAfter(struck)
		record(manyLost(len(all), restarted), gap.Length(), len(history.Acked), lost)
		gaps = append(gaps, gap.Length())
		t.Logf("run %d, %s: write gap %s, epochs %d to %d, steps %s", run+1, c.name, gap.Length().Round(time.Millisecond),
			epochs[i], after.Status.Epoch, stepsText(after.Status.LastFailover.Steps))
	}
	return gaps
}
