package rig

import (
	"errors"
	"fmt"
	"os"
	"strings"
	"time"

	"golang.org/x/sys/unix"
)

// ErrExited is the error for the memory of a process that has exited, and has not been waited for.
var ErrExited = errors.New("the process has exited")

// CPUTime is the user and system time of all threads of a process so far, to the nanosecond.
func CPUTime(pid int) (time.Duration, error) {
	var used unix.Timespec
	clock := ^int32(pid)<<3 | 2 // as clock_getcpuclockid(3) makes it
	if err := unix.ClockGettime(clock, &used); err != nil {
		return 0, fmt.Errorf("read the CPU time of process %d: %w", pid, err)
	}
	return time.Duration(used.Nano()), nil
}

// CPUTicks tells user time from system time, but only in hundredths of a second.
func CPUTicks(pid int) (user, system int64, err error) {
	stat, err := os.ReadFile(fmt.Sprintf("/proc/%d/stat", pid))
	if err != nil {
		return 0, 0, err
	}
	// The name, field 2, is in parentheses and may hold spaces. The times are fields 14 and 15.
	fields := strings.Fields(string(stat[strings.LastIndex(string(stat), ")")+1:]))
	if _, err := fmt.Sscan(strings.Join(fields[min(len(fields), 14-3):], " "), &user, &system); err != nil {
		return 0, 0, fmt.Errorf("read the CPU ticks of process %d: %w", pid, err)
	}
	return user, system, nil
}

// ResidentBytes is the memory that a process occupies now.
func ResidentBytes(pid int) (int64, error) { return memory(pid, "status", "VmRSS") }

// PeakBytes is the most that ResidentBytes has been.
func PeakBytes(pid int) (int64, error) { return memory(pid, "status", "VmHWM") }

// ProportionalBytes is ResidentBytes with each shared page divided among the processes that share it.
func ProportionalBytes(pid int) (int64, error) { return memory(pid, "smaps_rollup", "Pss") }

func memory(pid int, file, field string) (int64, error) {
	text, err := os.ReadFile(fmt.Sprintf("/proc/%d/%s", pid, file))
	if err != nil {
		return 0, err
	}
	var kib int64
	if _, rest, found := strings.Cut(string(text), "\n"+field+":"); found {
		_, err = fmt.Sscan(rest, &kib)
	} else {
		err = ErrExited
	}
	if err != nil {
		return 0, fmt.Errorf("read %s of process %d: %w", field, pid, err)
	}
	return kib << 10, nil
}
