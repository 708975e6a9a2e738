package server

import (
	"github.com/lockstep-db/lockstep/api/instance"
	"github.com/lockstep-db/lockstep/server/data/script"
)

// compatVersion is the version of Redis that snapshots name. Clients are told lockstep-redis-version.
const compatVersion = "7.2.4"

// Version is the version of Lockstep, stamped by the build.
func Version() string { return instance.Version }

func scriptVersions(redis string) script.Versions {
	return script.Versions{Redis: redis, Server: Version(), Name: "lockstep"}
}
