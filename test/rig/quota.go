package rig

import (
	"errors"
	"fmt"
	"os"
	"path/filepath"
	"strconv"
)

// ErrNoGroups is the error of LimitCPU on a machine that does not allow it.
var ErrNoGroups = errors.New("this needs root and the kernel's control groups")

// quotaPeriod is the time in which the kernel measures how much CPU a group uses, in microseconds. It is also that of
// containers in Kubernetes.
const quotaPeriod = 100_000

// LimitCPU lets a process use so many cores, as a container's limit does. lift ends the limit and removes the control
// group. Call lift also after an error, or after the process has exited.
func LimitCPU(pid int, cores float64) (lift func(), err error) {
	quota := strconv.Itoa(int(cores * quotaPeriod))
	mount, file, limit := "/sys/fs/cgroup", "cpu.max", fmt.Sprint(quota, " ", quotaPeriod)
	if _, err := os.Stat("/sys/fs/cgroup/cpu"); err == nil { // version 1
		mount, file, limit = "/sys/fs/cgroup/cpu", "cpu.cfs_quota_us", quota
	}
	group := filepath.Join(mount, fmt.Sprintf("lockstep-bench-%d", pid))
	if err := os.Mkdir(group, 0o755); err != nil {
		return func() {}, errors.Join(ErrNoGroups, err)
	}
	moveTo := func(group string) error {
		return os.WriteFile(filepath.Join(group, "cgroup.procs"), []byte(strconv.Itoa(pid)), 0o644)
	}
	lift = func() {
		_ = moveTo(mount)    // fails if the process has exited
		_ = os.Remove(group) // an empty group that stays does no harm
	}
	if err := errors.Join(os.WriteFile(filepath.Join(group, file), []byte(limit), 0o644), moveTo(group)); err != nil {
		return lift, errors.Join(ErrNoGroups, err)
	}
	return lift, nil
}
