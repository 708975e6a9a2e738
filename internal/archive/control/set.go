package control

import (
	"strings"
	"time"
)

// CommandPlan finds the shards from which a set is restored, and checks that they have every slot. It takes FlagSet,
// FlagUntil, FlagBackup, FlagAllowEmpty and FlagResultFile, and downloads next to nothing.
const CommandPlan = "plan"

// Flags for the archives of a shard set.
const (
	// FlagSet names a set for plan, list, search and restore-keys. FlagFrom is then the folder above the
	// locations of its shards, and FlagArchive is the ID of a Set.
	FlagSet = "set"
	// FlagShardOf has restore take a shard's archive, with its ledger. The value is the ID of a Set.
	FlagShardOf = "shard-of"
)

// Set identifies a shard set.
type Set struct {
	Name string `json:"name"`
	ID   string `json:"id"` // tells sets of one name apart
}

// Plan says how to restore a set. Each shard gets the same target; none means its latest state.
type Plan struct {
	Set    Set       `json:"set"`
	Until  time.Time `json:"until,omitzero"`
	Backup string    `json:"backup,omitempty"` // see ShardBackup
	// Shards have slots at the target. "-3" is short for the set's name and that: 256 have to fit a termination message.
	Shards []string `json:"shards"`
}

// Add lists a shard.
func (p *Plan) Add(shard string) {
	if strings.HasPrefix(shard, p.Set.Name+"-") {
		shard = shard[len(p.Set.Name):]
	}
	p.Shards = append(p.Shards, shard)
}

// Names returns the shards' whole names.
func (p *Plan) Names() (names []string) {
	for _, shard := range p.Shards {
		if strings.HasPrefix(shard, "-") {
			shard = p.Set.Name + shard
		}
		names = append(names, shard)
	}
	return names
}

// ShardBackup names a shard's part of a set's named backup. No name stays none.
func ShardBackup(name, shard string) string {
	if name == "" {
		return ""
	}
	return name + "." + shard
}
