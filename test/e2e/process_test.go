package e2e

import (
	"os"
	"path/filepath"
	"strconv"
	"strings"
	"syscall"
	"testing"

	corev1 "k8s.io/api/core/v1"
)

// processOf returns the machine's process ID of the program in the pod, whose control group
// carries the pod's UID.
func processOf(t *testing.T, pod *corev1.Pod, program string) int {
	t.Helper()
	return processIn(t, string(pod.UID), program)
}

// clusterPrefix begins the names of the local Kubernetes' cgroups and network namespaces.
func clusterPrefix() string { return "lockstep" + os.Getenv("CLUSTER_NUMBER") }

// processOnNode returns the machine's process ID of a node's own program, such as its kubelet.
func processOnNode(t *testing.T, node, program string) int {
	t.Helper()
	return processIn(t, "/"+clusterPrefix()+"/"+node+"/system", program)
}

// processIn finds a program by a part of the name of its control group. The nodes' processes are
// all visible here.
func processIn(t *testing.T, group, program string) int {
	t.Helper()
	pid, found := findProcess(t, group, program)
	if !found {
		t.Fatalf("no control group with %s in its name has a process %s on this machine", group, program)
	}
	return pid
}

// findProcess is processIn for a program that may not run.
func findProcess(t *testing.T, group, program string) (pid int, found bool) {
	t.Helper()
	procs, err := filepath.Glob("/proc/[0-9]*/cgroup")
	if err != nil {
		t.Fatalf("list processes: %v", err)
	}
	for _, path := range procs {
		groups, err := os.ReadFile(path)
		if err != nil {
			continue // it has ended since the listing
		}
		// Some drivers spell a UID with underscores.
		if !strings.Contains(strings.ReplaceAll(string(groups), "_", "-"), group) {
			continue
		}
		dir := filepath.Dir(path)
		comm, err := os.ReadFile(filepath.Join(dir, "comm"))
		if err != nil || !strings.HasPrefix(program, strings.TrimSpace(string(comm))) {
			continue
		}
		pid, err := strconv.Atoi(filepath.Base(dir))
		if err != nil {
			t.Fatalf("parse process ID of %s: %v", dir, err)
		}
		return pid, true
	}
	return 0, false
}

const (
	serverProgram   = "lockstep-server"
	operatorProgram = "lockstep-operator"
)

func signal(t *testing.T, pid int, sig syscall.Signal) {
	t.Helper()
	if err := syscall.Kill(pid, sig); err != nil {
		t.Fatalf("send %s to process %d: %v", sig, pid, err)
	}
}
