// Package peers finds Redis and Valkey by version: where hack/get-peer has put them, or on the PATH.
package peers

import (
	"bytes"
	"fmt"
	"os"
	"os/exec"
	"path/filepath"
	"regexp"
	"slices"
)

var peerName = regexp.MustCompile(`^([a-z]+)(\d)(\d+)$`)

// Server returns the path of a server's program. name is one that hack/get-peer takes,
// such as "valkey91" for Valkey 9.1 or "redis810" for Redis 8.10. The error says how to get a server that is missing.
func Server(name string) (string, error) {
	if cache, err := os.UserCacheDir(); err == nil {
		// hack/get-peer has checked the version.
		if found, _ := filepath.Glob(filepath.Join(cache, "lockstep-peers", name, "run", "*-server")); len(found) == 1 {
			return found[0], nil
		}
	}
	if m := peerName.FindStringSubmatch(name); m != nil {
		installed := exec.Command(m[1]+"-server", "--version")
		// Some distributions install Valkey as redis-server.
		if out, err := installed.Output(); err == nil && bytes.HasPrefix(bytes.ToLower(out), fmt.Appendf(nil, "%s server v=%s.%s.", m[1], m[2], m[3])) {
			return installed.Path, nil
		}
	}
	if slices.Contains(rare, name) {
		return "", fmt.Errorf("%s is not here: run make newest", name)
	}
	return "", fmt.Errorf("%s is not here: `hack/get-peer %s` unpacks it", name, name)
}

// rare are the servers that few package repositories have yet, so CI does not insist on them.
var rare = []string{"redis810", "redis812", "valkey92"}
