// Package cgroup reads what the control groups allow this process. The kernel ends a process that needs more memory,
// and stops one that uses more CPU time until the next period begins.
package cgroup

import (
	"io/fs"
	"path"
	"slices"
	"strconv"
	"strings"
	"time"
)

// controlGroups calls look for the directory of each control group that the process is in, and for
// those above, which limit it as well. version is that of the groups. root is the root of the file
// system.
func controlGroups(root fs.FS, controller string, look func(version int, dir string)) {
	groups, err := fs.ReadFile(root, "proc/self/cgroup")
	if err != nil {
		return
	}
	for line := range strings.Lines(string(groups)) {
		fields := strings.SplitN(strings.TrimSpace(line), ":", 3) // number:controllers:path
		if len(fields) < 3 {
			continue
		}
		version, mount := 2, "sys/fs/cgroup"
		if fields[1] != "" {
			if !slices.Contains(strings.Split(fields[1], ","), controller) {
				continue
			}
			version, mount = 1, path.Join(mount, controller)
		}
		// A container may see the host's path although only its own group is mounted.
		for dir := path.Join("/", fields[2]); ; dir = path.Dir(dir) {
			look(version, path.Join(mount, dir))
			if dir == "/" {
				break
			}
		}
	}
}

// ContainerMemory is how many bytes the process may have; 0 when there is no limit.
func ContainerMemory(root fs.FS) (least int64) {
	controlGroups(root, "memory", func(version int, dir string) {
		file := map[int]string{1: "memory.limit_in_bytes", 2: "memory.max"}[version]
		n := firstNumber(root, path.Join(dir, file))
		if n > 0 && n < 1<<60 && (least == 0 || n < least) { // version 1 has a huge number for no limit
			least = n
		}
	})
	return least
}

// ContainerCPU is how many cores the process may use; 0 when there is no limit.
func ContainerCPU(root fs.FS) float64 { return ContainerCPULimit(root).Cores }

// CPULimit is the tightest limit on a process's CPU time. The zero value is no limit.
type CPULimit struct {
	Cores float64
	// Throttled is the length of all periods in which the kernel has stopped the group. The kernel's own sum of the stops
	// counts each processor, so it can grow faster than time passes.
	Throttled time.Duration
}

// ContainerCPULimit reads the limit, and how often it was reached.
func ContainerCPULimit(root fs.FS) (tightest CPULimit) {
	controlGroups(root, "cpu", func(version int, dir string) {
		var quota, period int64 // microseconds
		if version == 1 {
			quota, period = firstNumber(root, path.Join(dir, "cpu.cfs_quota_us")), firstNumber(root, path.Join(dir, "cpu.cfs_period_us"))
		} else if b, err := fs.ReadFile(root, path.Join(dir, "cpu.max")); err == nil {
			first, second, _ := strings.Cut(strings.TrimSpace(string(b)), " ")
			quota, period = number(first), number(second)
		}
		if quota <= 0 || period <= 0 {
			return
		}
		throttled := time.Duration(throttledPeriods(root, dir)*period) * time.Microsecond
		limit := CPULimit{Cores: float64(quota) / float64(period), Throttled: throttled}
		switch {
		case tightest.Cores == 0 || limit.Cores < tightest.Cores:
			tightest = limit
		case limit.Cores == tightest.Cores: // a pod has the limit of its only container, and either group may be the one that is stopped
			tightest.Throttled = max(tightest.Throttled, limit.Throttled)
		}
	})
	return tightest
}

// throttledPeriods is 0 if the group does not say.
func throttledPeriods(root fs.FS, dir string) int64 {
	stat, _ := fs.ReadFile(root, path.Join(dir, "cpu.stat"))
	for line := range strings.Lines(string(stat)) {
		if count, found := strings.CutPrefix(line, "nr_throttled "); found {
			return number(strings.TrimSpace(count))
		}
	}
	return 0
}

// firstNumber reads a limit. 0 and less stand for none, as does the word max.
func firstNumber(root fs.FS, name string) int64 {
	b, err := fs.ReadFile(root, name)
	if err != nil {
		return 0
	}
	return number(strings.TrimSpace(string(b)))
}

func number(text string) int64 {
	n, err := strconv.ParseInt(text, 10, 64)
	if err != nil {
		return 0
	}
	return n
}
