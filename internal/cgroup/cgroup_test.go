package cgroup

import (
	"testing"
	"testing/fstest"
	"time"
)

func TestTheMemoryLimitOfAContainerIsFound(t *testing.T) {
	file := func(text string) *fstest.MapFile { return &fstest.MapFile{Data: []byte(text + "\n")} }
	for _, tc := range []struct {
		name string
		root fstest.MapFS
		want int64
	}{
		{"a container of its own group", fstest.MapFS{
			"proc/self/cgroup": file("0::/"), "sys/fs/cgroup/memory.max": file("268435456")}, 268435456},
		{"a service below a slice with a lower limit", fstest.MapFS{
			"proc/self/cgroup": file("0::/system.slice/redis.service"),
			"sys/fs/cgroup/system.slice/redis.service/memory.max": file("2000"), "sys/fs/cgroup/system.slice/memory.max": file("1000")}, 1000},
		{"no limit", fstest.MapFS{
			"proc/self/cgroup": file("0::/a"), "sys/fs/cgroup/a/memory.max": file("max")}, 0},
		{"version 1, where the path is the host's", fstest.MapFS{
			"proc/self/cgroup": file("5:cpu,cpuacct:/kubepods/x\n4:memory:/kubepods/x\n0::/"), "sys/fs/cgroup/memory/memory.limit_in_bytes": file("4096")}, 4096},
		{"version 1 without a limit", fstest.MapFS{
			"proc/self/cgroup": file("4:memory:/"), "sys/fs/cgroup/memory/memory.limit_in_bytes": file("9223372036854771712")}, 0},
		{"no control groups", fstest.MapFS{}, 0},
	} {
		t.Run(tc.name, func(t *testing.T) {
			if got := ContainerMemory(tc.root); got != tc.want {
				t.Errorf("%d, want %d", got, tc.want)
			}
		})
	}
}

func TestTheCPULimitOfAContainerIsFound(t *testing.T) {
	file := func(text string) *fstest.MapFile { return &fstest.MapFile{Data: []byte(text + "\n")} }
	for _, tc := range []struct {
		name string
		root fstest.MapFS
		want float64
	}{
		{"a container of its own group", fstest.MapFS{
			"proc/self/cgroup": file("0::/"), "sys/fs/cgroup/cpu.max": file("150000 100000")}, 1.5},
		{"a service below a slice with a lower limit", fstest.MapFS{
			"proc/self/cgroup": file("0::/system.slice/redis.service"),
			"sys/fs/cgroup/system.slice/redis.service/cpu.max": file("400000 100000"), "sys/fs/cgroup/system.slice/cpu.max": file("200000 100000")}, 2},
		{"no limit", fstest.MapFS{
			"proc/self/cgroup": file("0::/a"), "sys/fs/cgroup/a/cpu.max": file("max 100000")}, 0},
		{"version 1, where the path is the host's", fstest.MapFS{
			"proc/self/cgroup":                   file("5:cpu,cpuacct:/kubepods/x\n0::/"),
			"sys/fs/cgroup/cpu/cpu.cfs_quota_us": file("50000"), "sys/fs/cgroup/cpu/cpu.cfs_period_us": file("100000")}, 0.5},
		{"version 1 without a limit", fstest.MapFS{
			"proc/self/cgroup":                   file("5:cpu,cpuacct:/"),
			"sys/fs/cgroup/cpu/cpu.cfs_quota_us": file("-1"), "sys/fs/cgroup/cpu/cpu.cfs_period_us": file("100000")}, 0},
	} {
		t.Run(tc.name, func(t *testing.T) {
			if got := ContainerCPU(tc.root); got != tc.want {
				t.Errorf("%v, want %v", got, tc.want)
			}
		})
	}
}

func TestTheThrottlingOfAPodCountsForItsContainer(t *testing.T) {
	file := func(text string) *fstest.MapFile { return &fstest.MapFile{Data: []byte(text + "\n")} }
	root := fstest.MapFS{
		"proc/self/cgroup":                  file("0::/pod/server"),
		"sys/fs/cgroup/pod/server/cpu.max":  file("50000 100000"),
		"sys/fs/cgroup/pod/server/cpu.stat": file("nr_periods 90\nnr_throttled 2\nthrottled_usec 7"),
		"sys/fs/cgroup/pod/cpu.max":         file("50000 100000"),
		"sys/fs/cgroup/pod/cpu.stat":        file("nr_periods 90\nnr_throttled 30\nthrottled_usec 7"),
	}
	if got, want := ContainerCPULimit(root), (CPULimit{Cores: 0.5, Throttled: 3 * time.Second}); got != want {
		t.Errorf("got %+v, want %+v", got, want)
	}
}
