package compat

import (
	"slices"
	"testing"

	"github.com/lockstep-db/lockstep/server/process/config"
	"github.com/lockstep-db/lockstep/server/servertest"
	"github.com/lockstep-db/lockstep/server/servertest/scratch"
)

func TestDirectives(t *testing.T) {
	then, now := lastRelease(t).server(t)(t).Client(t), servertest.Start(t).Client(t)
	for pair := range slices.Chunk(then.Do("CONFIG", "GET", "*").([]any), 2) {
		name, value := pair[0].(string), pair[1].(string)
		if _, err := config.Load([]string{"--" + name, value}, nil); err != nil {
			t.Error(err)
		}
		if len(now.Do("CONFIG", "GET", name).([]any)) == 0 {
			t.Errorf("CONFIG GET has lost %s", name)
		}
	}
}

func TestCommandsAndINFO(t *testing.T) {
	offered := func(c *servertest.Client) surface {
		s := surface{}
		for field := range c.Info() {
			s.add("%s in INFO", field)
		}
		for _, name := range c.Do("COMMAND", "LIST").([]any) {
			arity := c.Do("COMMAND", "INFO", name.(string)).([]any)[0].([]any)[1].(int64)
			for n := range int64(12) {
				if n == arity || (arity < 0 && n >= -arity) {
					s.add("%s of %d words", name, n)
				}
			}
		}
		return s
	}
	then := offered(lastRelease(t).server(t)(t, "--appendonly", "yes").Client(t))
	then.keptIn(t, offered(servertest.StartProcess(t, "--appendonly", "yes").Client(t)))
}

// Shared memory outlasts a process but not a machine, so it is no part of the stored data.
func TestWritesThatAKilledReleaseHasLeftInSharedMemoryAreLoaded(t *testing.T) {
	launch := lastRelease(t).server(t)
	memory, remove, err := scratch.Memory()
	must(t, err)
	t.Cleanup(remove)
	directives := []string{"--dir", t.TempDir(), "--appendonly", "yes", "--enable-debug-command", "yes", "--lockstep-shared-memory", memory}
	old := launch(t, directives...)
	c := old.Client(t)
	want := remember(c, populate(t, c, "0", small, large))
	old.Kill()
	want.heldBy(t, servertest.Start(t, directives...).Client(t))
}
