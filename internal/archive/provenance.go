package archive

import (
	"crypto/rand"
	"encoding/hex"
	"slices"

	"github.com/lockstep-db/lockstep/internal/archive/control"
)

// Provenance says where the data of a base came from. It is in every manifest, so that
// it outlives retention and lifecycle rules. Older manifests lack it.
type Provenance struct {
	Namespace string `json:"namespace,omitempty"`
	// Origin are the source's replication IDs at the archive's first base. They identify its parent archive.
	Origin []string `json:"origin,omitempty"`
	// Ancestors are the earlier replication IDs of the base's history. They link histories across a gap.
	Ancestors []string `json:"ancestors,omitempty"`
	// Traced says that a Lockstep primary has named the Ancestors, so other histories are unrelated.
	Traced bool `json:"traced,omitempty"`
	// Accepted is control.Assignment.AcceptHistory.
	Accepted bool `json:"accepted,omitempty"`
	// Shard says that the source is one node of a Redis Cluster.
	Shard bool `json:"shard,omitempty"`
	// Set is control.Assignment.Set.
	Set control.Set `json:"set,omitzero"`
}

// randomDigits of a restored copy's 40 make its ID unique. The others name the archive.
const randomDigits = 24

// RestoredID returns a new replication ID for data from the archive of this name. The ID travels
// with the data, so the archive of the copy records its parent without being told.
func RestoredID(name string) string {
	random := make([]byte, randomDigits/2)
	rand.Read(random)
	return signID(hex.EncodeToString(random), name)
}

func signID(random, name string) string {
	return random + hex.EncodeToString(checksum(random, []byte(name))[:8])
}

// DescendsFrom reports whether the data was restored from another archive, or goes on from one of its timelines.
func (p Provenance) DescendsFrom(name string, timelines []*Timeline) bool {
	return slices.ContainsFunc(p.Origin, func(id string) bool {
		return len(id) > randomDigits && id == signID(id[:randomDigits], name) ||
			slices.ContainsFunc(timelines, func(t *Timeline) bool { return t.ID == id })
	})
}
