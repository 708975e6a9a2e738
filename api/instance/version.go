package instance

import (
	"runtime/debug"
	"strings"
)

const (
	modulePath  = "github.com/lockstep-db/lockstep"
	unversioned = "dev"
)

// Version of this build, as all programs report it. The build sets it with
// -ldflags "-X github.com/lockstep-db/lockstep/api/instance.Version=1.2.3".
// Otherwise, as after go install, it is the module's version, or "dev" if Go has recorded none.
var Version = unversioned

// The linker can set only a variable with a constant initializer, so the fallback cannot be one.
func init() {
	if Version != unversioned {
		return
	}
	if build, ok := debug.ReadBuildInfo(); ok {
		Version = moduleVersion(build)
	}
}

// moduleVersion is spelled without the "v", like the chart's version and the image's tag.
func moduleVersion(build *debug.BuildInfo) string {
	for _, module := range append([]*debug.Module{&build.Main}, build.Deps...) {
		if version, ok := strings.CutPrefix(module.Version, "v"); ok && module.Path == modulePath {
			return version
		}
	}
	return unversioned
}
