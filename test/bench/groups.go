package main

import (
	"fmt"
	"os/exec"
	"strconv"
)

// pin lets all threads of a process run only on the cores with numbers from first up to, but not including, end.
func pin(pid, first, end int) error {
	cores := fmt.Sprintf("%d-%d", first, end-1)
	if out, err := exec.Command("taskset", "--all-tasks", "--pid", "--cpu-list", cores, strconv.Itoa(pid)).CombinedOutput(); err != nil {
		return fmt.Errorf("pin process %d to the cores %s: %w: %s", pid, cores, err, out)
	}
	return nil
}
