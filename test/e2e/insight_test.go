package e2e

import (
	"encoding/json"
	"fmt"
	"math"
	"net"
	"os/exec"
	"regexp"
	"slices"
	"strconv"
	"testing"
	"time"

	appsv1 "k8s.io/api/apps/v1"
	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/lockstep-db/lockstep/api/v1alpha1"
	"github.com/lockstep-db/lockstep/test/rig"
	"github.com/lockstep-db/lockstep/test/rig/terminal"
)

// benchmarkFrom creates a Deployment, and runs redis-benchmark in its pod's network. The only image at hand has no client.
func (c *cluster) benchmarkFrom(name string, like *corev1.Pod, command ...string) {
	succeed(c.t, appsv1.AddToScheme(kube.Scheme()))
	labels, server := map[string]string{"app": name}, like.Spec.Containers[0]
	succeed(c.t, kube.Create(c.t.Context(), &appsv1.Deployment{
		ObjectMeta: metav1.ObjectMeta{Namespace: c.namespace, Name: name},
		Spec: appsv1.DeploymentSpec{
			Selector: &metav1.LabelSelector{MatchLabels: labels},
			Template: corev1.PodTemplateSpec{ObjectMeta: metav1.ObjectMeta{Labels: labels}, Spec: corev1.PodSpec{
				SecurityContext: like.Spec.SecurityContext,
				Containers: []corev1.Container{{
					Name: server.Name, Image: server.Image, ImagePullPolicy: server.ImagePullPolicy,
					SecurityContext: server.SecurityContext,
					Command:         server.Command[:1], Args: []string{"--save", ""},
				}},
			}},
		},
	}))
	var pods corev1.PodList
	eventually(c.t, settle, name+" to run", func() (bool, string) {
		err := kube.List(c.t.Context(), &pods, client.InNamespace(c.namespace), client.MatchingLabels(labels))
		return err == nil && len(pods.Items) == 1 && pods.Items[0].Status.Phase == corev1.PodRunning, fmt.Sprint(err, pods.Items)
	})
	host, _, _ := net.SplitHostPort(c.address(like.Name))
	rig.Start(c.t, exec.Command("nsenter", slices.Concat([]string{
		"--net", "--target", strconv.Itoa(processOf(c.t, &pods.Items[0], serverProgram)),
		"redis-benchmark", "-h", host, "-a", c.password(), "-c", "1", "-P", "16", "-l", "-q",
	}, command)...), "")
}

// commandTime is what INFO commandstats has counted, in microseconds.
func (c *cluster) commandTime(instance, command string) float64 {
	stats := c.infoField(c.address(instance), "commandstats", "cmdstat_"+command)
	var calls, micros float64
	_, _ = fmt.Sscanf(stats, "calls=%f,usec=%f", &calls, &micros) // there is no line before the first call
	return micros
}

func TestPluginShowsKeysLoadAndAFailover(t *testing.T) {
	needPlugin(t, "test-nodes")
	c := newCluster(t, "seen", func(*v1alpha1.LockstepCluster) {})
	primary, pods := c.pod(c.get().Status.Primary), c.podUIDs()
	c.succeeds("cli seen -- RPUSH jobs a b c d e f g h i j k l m n o p", "^16\n$")
	watch := func(want string, keys ...v1alpha1.WatchedKey) {
		c.update(func(lc *v1alpha1.LockstepCluster) { lc.Spec.Monitoring.Keys = keys })
		eventually(t, settle, "the watched keys to change", func() (bool, string) {
			out, _ := c.plugin("cli seen -- CONFIG GET lockstep-watched-keys").CombinedOutput() // a failure shows in the text
			return string(out) == "lockstep-watched-keys\n"+want+"\n", string(out)
		})
	}
	watch("0:jobs", v1alpha1.WatchedKey{Name: "jobs"})
	watch("1:other", v1alpha1.WatchedKey{Name: "other", Database: 1})
	watch("")
	if !slices.Equal(pods, c.podUIDs()) {
		t.Error("a pod was replaced")
	}

	c.benchmarkFrom("reader", primary, "LRANGE", "jobs", "0", "-1")
	c.benchmarkFrom("writer", primary, "-r", "1000", "INCR", "visits:__rand_int__")
	screen, err := terminal.Start(c.plugin("top seen"), 80, 24)
	succeed(t, err)
	defer screen.Close()
	shows := func(pattern string) {
		t.Helper()
		eventually(t, settle, pattern, func() (bool, string) {
			return regexp.MustCompile(pattern).MatchString(screen.Text()), screen.Text()
		})
		t.Log("\n" + screen.Text())
	}
	shows(`(?s)deploy/reader.*deploy/writer|deploy/writer.*deploy/reader`)
	c.succeeds("keys seen", `\nvisits:\* +0 +string`)

	reading, writing := c.commandTime(primary.Name, "lrange"), c.commandTime(primary.Name, "incr")
	shares := map[string]float64{}
	for range 8 {
		var frame struct {
			Load struct {
				CommandTime float64
				Clients     []struct {
					Name  string
					Share float64
				}
			}
		}
		out, err := c.plugin("top seen -o json").Output()
		succeed(t, err)
		succeed(t, json.Unmarshal(out, &frame))
		for _, entry := range frame.Load.Clients {
			shares[entry.Name] += entry.Share * frame.Load.CommandTime
		}
	}
	reading, writing = c.commandTime(primary.Name, "lrange")-reading, c.commandTime(primary.Name, "incr")-writing
	got, want := shares["deploy/reader"]/(shares["deploy/reader"]+shares["deploy/writer"]), reading/(reading+writing)
	t.Logf("the reader has %.1f%% by top, and %.1f%% by commandstats", 100*got, 100*want)
	if math.IsNaN(got) || math.Abs(got-want) > 0.15 { // the two cover slightly different times, on a machine that may be busy
		t.Error("the shares differ")
	}

	killedAt, _ := killProcess(c, primary)
	shows(`(?s)> seen-\d +primary +[.=-]+\|.*failover ` + primary.Name + ` to`)
	t.Logf("the new primary and the failover are on the screen %v after the kill", time.Since(killedAt))
}
