package commands_test

import (
	"strconv"
	"strings"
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

// TestCompiledCodeCountsOnce: it counted for the machine and for the cache, so scripts evicted twice their size of keys.
func TestCompiledCodeCountsOnce(t *testing.T) {
	c := servertest.Start(t).Client(t)
	body := "local a = 0 " + strings.Repeat("a = a + tonumber(redis.call('GET', 'k')) ", 1000)
	c.Do("SCRIPT", "LOAD", body)
	c.Must("lib", "FUNCTION", "LOAD", "#!lua name=lib\nredis.register_function('f', function() "+body+" end)")
	info := c.Info("memory")
	for _, field := range []string{"used_memory_scripts_eval", "used_memory_functions"} {
		if n, err := strconv.Atoi(info[field]); err != nil || n < len(body) || n > len(body)+1000 {
			t.Errorf("%s is %s for a text of %d bytes", field, info[field], len(body))
		}
	}
	for _, field := range []string{"used_memory_vm_eval", "used_memory_vm_functions"} {
		if n, err := strconv.Atoi(info[field]); err != nil || n < 2*len(body) {
			t.Errorf("%s is %s, which lacks the code", field, info[field])
		}
	}
}
