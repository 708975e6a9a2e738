package control

import (
	"context"
	"os"
	"os/exec"
	"path/filepath"
	"strings"
	"syscall"
	"testing"

	"github.com/lockstep-db/lockstep/api/v1alpha1"
	"github.com/lockstep-db/lockstep/test/rig"
)

func TestThePluginOperatesASet(t *testing.T) {
	t.Parallel()
	s := newSet(t, v1alpha1.LockstepShardSetSpec{Shards: 2, Template: v1alpha1.LockstepClusterSpec{Instances: 1}})
	program, kubeconfig := rig.Program(t, "kubectl-lockstep"), filepath.Join(t.TempDir(), "kubeconfig")
	s.home.succeeds(os.WriteFile(kubeconfig, stage.api.Kubeconfig, 0o600))
	plugin := func(verb, want string) {
		t.Helper()
		ctx, cancel := context.WithTimeout(t.Context(), patience)
		defer cancel()
		out, err := exec.CommandContext(ctx, program, "--kubeconfig", kubeconfig, "-n", s.home.namespace, verb, s.name).CombinedOutput()
		if t.Logf("%s:\n%s", verb, out); err != nil || !strings.Contains(string(out), want) {
			t.Fatalf("want %q (%v)", want, err)
		}
	}
	s.balanced()
	s.home.succeeds(s.client().Set(t.Context(), "a", "kept", 0).Err())
	plugin("status", "8192 (8192-16383)")

	before := s.home.podsByUID()
	plugin("restart", "Done")
	for uid, name := range s.home.podsByUID() {
		if before[uid] != "" {
			t.Errorf("%s was not replaced", name)
		}
	}
	plugin("hibernate", "Done")
	if pods := s.home.podsByUID(); len(pods) > 0 {
		t.Errorf("%v still run", pods)
	}
	plugin("wake", "Done")
	if value, err := s.client().Get(t.Context(), "a").Result(); value != "kept" {
		t.Errorf("the key is %q (%v)", value, err)
	}
}

func TestPrometheusSeesASet(t *testing.T) {
	program := prometheusProgram(t)
	s := newSet(t, v1alpha1.LockstepShardSetSpec{Shards: 1, CrossSlot: v1alpha1.CrossSlotCount, Template: v1alpha1.LockstepClusterSpec{
		Instances: 1, Config: map[string]v1alpha1.DirectiveValue{"maxmemory": "64mb"}, Monitoring: watchedQueue(),
	}})
	first := s.shard(s.balanced().Status.Shards[0].Name)
	primary := first.ready().Status.Primary
	first.startPrometheus(program)
	first.succeeds(s.client().MSet(t.Context(), "a", 1, "b", 2).Err())

	const firing = `ALERTS{alertname="LockstepSlotsUnserved", alertstate="firing", set="big"}`
	first.succeeds(first.kubelet.signal(primary, syscall.SIGSTOP))
	first.hasData(firing)
	first.succeeds(first.kubelet.signal(primary, syscall.SIGCONT))
	first.hasData("absent(" + firing + ")")

	first.everyPanelHasData("dashboard-shard-sets.json", "backup_current", "stream_group_lag")
}
