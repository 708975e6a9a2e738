package rig

import (
	"fmt"
	"os"
	"syscall"

	"github.com/prometheus/procfs"
)

// Signal sends a signal to a process. After SIGSTOP it waits until the process is frozen: on a busy machine one thread
// gets the signal, and the others go on until that thread is scheduled.
func Signal(process *os.Process, sig syscall.Signal) error {
	if err := process.Signal(sig); err != nil || sig != syscall.SIGSTOP {
		return err
	}
	if err := poll(func() error { return checkFrozen(process.Pid) }); err != nil {
		return fmt.Errorf("wait until process %d is frozen: %w", process.Pid, err)
	}
	return nil
}

func checkFrozen(pid int) error {
	threads, err := procfs.AllThreads(pid)
	if err != nil {
		return err
	}
	for _, thread := range threads {
		stat, err := thread.Stat()
		if err != nil {
			return err
		}
		if stat.State != "T" {
			return fmt.Errorf("a thread is in state %s", stat.State)
		}
	}
	return nil
}
