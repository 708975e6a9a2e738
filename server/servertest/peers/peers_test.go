package peers

import (
	"os"
	"path/filepath"
	"testing"
)

func TestAnInstalledServerCountsOnlyForItsOwnVersion(t *testing.T) {
	for says, want := range map[string]string{"Redis server v=7.0.15": "redis70", "Redis server v=8.0.2": "redis80", "Valkey server v=8.0.2": "", "Redis server v=7.2.4": ""} {
		dir := t.TempDir()
		t.Setenv("PATH", dir)
		t.Setenv("XDG_CACHE_HOME", dir)
		if err := os.WriteFile(filepath.Join(dir, "redis-server"), []byte("#!/bin/sh\necho "+says), 0o700); err != nil {
			t.Fatal(err)
		}
		for _, name := range []string{"redis70", "redis80"} {
			if path, err := Server(name); (err == nil) != (name == want) {
				t.Errorf("with %q installed, %s is %q, %v", says, name, path, err)
			}
		}
	}
}
