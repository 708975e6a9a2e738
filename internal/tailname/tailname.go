// Package tailname owns the names of the files in which a former primary saves the writes that a failover has lost.
// The server gives the names, and the server and the tools read them.
package tailname

import (
	"fmt"
	"regexp"
	"strconv"
)

// Name says which part of a replication stream a file holds.
type Name struct {
	History       string // the replication ID
	From, Through int64  // the offsets of the first and the last byte
	// Snapshot: the file is a data set with the effects of those bytes. Otherwise it has the commands themselves.
	Snapshot bool
}

// String returns the name of the file, without a directory.
func (n Name) String() string {
	extension := "resp"
	if n.Snapshot {
		extension = "rdb"
	}
	return fmt.Sprintf("diverged-%s-%d-%d.%s", n.History, n.From, n.Through, extension)
}

var pattern = regexp.MustCompile(`^diverged-([0-9a-f]{40})-([0-9]+)-([0-9]+)\.(resp|rdb)$`)

// Parse accepts only what String returns. A name that it accepts has no directory, so it is safe to open in the data directory.
func Parse(file string) (name Name, valid bool) {
	parts := pattern.FindStringSubmatch(file)
	if parts == nil {
		return Name{}, false
	}
	name = Name{History: parts[1], Snapshot: parts[4] == "rdb"}
	// The comparison below refuses a number that overflows, and one with leading zeros.
	name.From, _ = strconv.ParseInt(parts[2], 10, 64)
	name.Through, _ = strconv.ParseInt(parts[3], 10, 64)
	if name.String() != file {
		return Name{}, false
	}
	return name, true
}
