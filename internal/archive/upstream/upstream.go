// Package upstream is what a server tells an archiver that introduces itself.
package upstream

import "github.com/lockstep-db/lockstep/internal/lineage"

// Option is the REPLCONF option by which an archiver introduces itself. The server
// replies "+OK " and an Info in JSON, and never counts the connection as a replica.
const Option = "lockstep-archiver"

// Info describes a server's stream.
type Info struct {
	ID     string `json:"id"`
	Offset int64  `json:"offset"`
	// Ancestors are the stream's earlier replication IDs, oldest first.
	Ancestors []Ancestor `json:"ancestors,omitempty"`
	Epoch     uint64     `json:"epoch,omitempty"` // 0 without an operator
	Primary   bool       `json:"primary,omitempty"`
	// Time is later than every write up to Offset, in Unix milliseconds by the
	// primary's clock; 0 if the stream has no timestamps.
	Time int64 `json:"time,omitempty"`
	// MemoryBytes is the memory that counts against the server's maxmemory.
	MemoryBytes int64 `json:"memoryBytes,omitempty"`
}

// Ancestor is a history whose first Through bytes are also the stream's.
type Ancestor = lineage.Ancestor

// Shared returns how many of the first offset bytes of history id are the stream's too.
func (i Info) Shared(id string, offset int64) (through int64, related bool) {
	if id == i.ID {
		return offset, true
	}
	for _, a := range i.Ancestors {
		if a.ID == id {
			return min(offset, a.Through), true
		}
	}
	return 0, false
}
