package instance

import (
	"runtime/debug"
	"testing"
)

func TestBuildWithoutLinkerFlagsReportsTheVersionOfThisModule(t *testing.T) {
	for want, build := range map[string]*debug.BuildInfo{
		"1.2.3": {Main: debug.Module{Path: modulePath, Version: "v1.2.3"}},
		"dev":   {Main: debug.Module{Path: modulePath, Version: "(devel)"}},
		"1.2.4": {Main: debug.Module{Path: "example.com/embeds", Version: "v9.0.0"}, Deps: []*debug.Module{{Path: modulePath, Version: "v1.2.4"}}},
	} {
		if got := moduleVersion(build); got != want {
			t.Errorf("a build of %v reports %q, want %q", build.Main, got, want)
		}
	}
}
