package seed_test

import (
	"testing"

	"github.com/lockstep-db/lockstep/server/disk/seed"
	"github.com/lockstep-db/lockstep/server/servertest"
)

func TestOnlyADirectoryThatWasNeverWrittenToIsBlank(t *testing.T) {
	library := []string{"FUNCTION", "LOAD", "#!lua name=l\nredis.register_function('f', function() end)"}
	for name, c := range map[string]struct {
		appendOnly string
		commands   [][]string
		blank      bool
	}{
		"an empty AOF and snapshot":  {"yes", [][]string{{"SAVE"}}, true},
		"a key in the AOF":           {"yes", [][]string{{"SAVE"}, {"SET", "k", "v"}}, false},
		"a flush that can be undone": {"yes", [][]string{{"SET", "k", "v"}, {"FLUSHALL"}}, false},
		"a key in the snapshot":      {"no", [][]string{{"SET", "k", "v"}, {"SAVE"}}, false},
		"only a function":            {"no", [][]string{library, {"SAVE"}}, false},
	} {
		t.Run(name, func(t *testing.T) {
			dir := t.TempDir()
			server := servertest.Start(t, "--appendonly", c.appendOnly, "--save", "", "--dir", dir)
			for _, words := range c.commands {
				server.Client(t).Do(words...)
			}
			if seed.IsBlank(dir) {
				t.Error("blank under a running server")
			}
			server.Stop(t)
			if err := seed.RemoveBlank(dir); (err == nil) != c.blank {
				t.Errorf("RemoveBlank: %v", err)
			}
		})
	}
}
