package server_test

import (
	"strconv"
	"testing"

	"github.com/lockstep-db/lockstep/server/servertest"
)

func TestInfoCountsTheBuffersThatScriptsKeep(t *testing.T) {
	const size = 500_000
	const body = "return #cjson.encode(redis.call('ECHO', string.rep('x', 500000)))"
	c := servertest.Start(t).Client(t)
	c.Must("500002", "EVAL", body, "0")
	c.Must("lib", "FUNCTION", "LOAD", "#!lua name=lib\nredis.register_function('f', function() "+body+" end)")
	c.Must("500002", "FCALL", "f", "0")
	info := c.Info("memory")
	// Each machine has one for arguments and one for encoders; they share the one for replies.
	for field, buffers := range map[string]int{
		"used_memory_vm_eval": 3, "used_memory_vm_functions": 2, "used_memory": 5, "mem_not_counted_for_evict": 5,
	} {
		if n, err := strconv.Atoi(info[field]); err != nil || n < buffers*size {
			t.Errorf("%s is %s, want at least %d", field, info[field], buffers*size)
		}
	}
}
