package main

import (
	"errors"
	"fmt"
	"os"
	"os/exec"
	"path/filepath"
	"strconv"
)

var errNoGroups = errors.New("this needs root and the kernel's control groups")

// groupPeriod is the time in which the kernel measures how much CPU a group uses, in
// microseconds. It is also that of containers in Kubernetes.
const groupPeriod = 100_000

// limitCPU lets a server use so many cores, as a container's limit does. free removes the group
// when the server has ended.
func limitCPU(s *server, cores float64) (free func(), err error) {
	quota := strconv.Itoa(int(cores * groupPeriod))
	mount, file, limit := "/sys/fs/cgroup", "cpu.max", fmt.Sprint(quota, " ", groupPeriod)
	if _, err := os.Stat("/sys/fs/cgroup/cpu"); err == nil { // version 1
		mount, file, limit = "/sys/fs/cgroup/cpu", "cpu.cfs_quota_us", quota
	}
	group := filepath.Join(mount, fmt.Sprintf("lockstep-bench-%d", s.cmd.Process.Pid))
	if err := os.Mkdir(group, 0o755); err != nil {
		return func() {}, errors.Join(errNoGroups, err)
	}
	err = errors.Join(
		os.WriteFile(filepath.Join(group, file), []byte(limit), 0o644),
		os.WriteFile(filepath.Join(group, "cgroup.procs"), []byte(strconv.Itoa(s.cmd.Process.Pid)), 0o644))
	if err != nil {
		err = errors.Join(errNoGroups, err)
	}
	return func() { _ = os.Remove(group) }, err // an empty group that stays does no harm
}

// pin lets all threads of a process run only on the cores with numbers from first up to, but not including, end.
func pin(pid, first, end int) error {
	cores := fmt.Sprintf("%d-%d", first, end-1)
	if out, err := exec.Command("taskset", "--all-tasks", "--pid", "--cpu-list", cores, strconv.Itoa(pid)).CombinedOutput(); err != nil {
		return fmt.Errorf("pin process %d to the cores %s: %w: %s", pid, cores, err, out)
	}
	return nil
}
