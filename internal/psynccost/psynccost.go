// Package psynccost tells from a server's INFO whether PSYNC would harm its applications. The trial, the archiver, a
// migration and a standby all ask here before they send that command, and go on only with the user's consent.
package psynccost

import (
	"errors"
	"fmt"
	"strconv"
	"strings"

	"github.com/lockstep-db/lockstep/internal/human"
)

// The harms.
var (
	ErrFull    = errors.New("it would evict keys or refuse writes, also for repl-backlog-ttl afterwards")
	ErrCounted = errors.New("the source is a primary with min-replicas-to-write, and would count a follower that is no replica")
)

// Info has the fields of INFO.
type Info map[string]string

// ParseInfo takes the text of INFO.
func ParseInfo(text string) Info {
	info := Info{}
	for line := range strings.Lines(text) {
		if name, value, ok := strings.Cut(strings.TrimSpace(line), ":"); ok {
			info[name] = value
		}
	}
	return info
}

// bytes is 0 for a field that the server lacks. 56 bits keep all sums from overflowing.
func (i Info) bytes(name string) int64 {
	n, err := strconv.ParseUint(i[name], 10, 56)
	if err != nil {
		return 0
	}
	return int64(n)
}

func (i Info) isLockstep() bool { return i["lockstep_version"] != "" }

// LacksBacklog reports whether the first PSYNC would create one. The section replication suffices for that.
func (i Info) LacksBacklog() bool { return i["repl_backlog_active"] == "0" }

// CheckMemory returns an ErrFull if a new backlog would bring the server to its maxmemory, against which only Lockstep does not
// count it. A backlog takes a little more than its size, and the buffers of clients vary, so a quarter more has to be free.
// The text has no number that changes by itself, so it can stand in a condition.
func (i Info) CheckMemory() error {
	limit, size := i.bytes("maxmemory"), i.bytes("repl_backlog_size")
	used := i.bytes("used_memory") - i.bytes("mem_not_counted_for_evict")
	if !i.LacksBacklog() || i.isLockstep() || limit == 0 || used+size+size/4 <= limit {
		return nil
	}
	return fmt.Errorf("the source would create a backlog of %s, for which its maxmemory of %s has no room, so %w",
		human.Bytes(size), human.Bytes(limit), ErrFull)
}

// CheckQuorum returns ErrCounted if the server would accept writes on the strength of a follower that cannot take over.
// Lockstep tells such followers from replicas.
func (i Info) CheckQuorum() error {
	if _, counts := i["min_slaves_good_slaves"]; counts && i["role"] != "slave" && !i.isLockstep() {
		return ErrCounted
	}
	return nil
}
