// Package resync keeps a standby or a migrating cluster from replacing its data with an unrelated or
// rolled-back history. The link to the source asks the Guard when it is offered a full resync.
//
// A Guard starts closed and judges by the data alone, so no restart or failover can make it forget a
// refusal. It has no connection and no clock, and belongs to the thread of its link.
package resync

import (
	"fmt"

	"github.com/lockstep-db/lockstep/internal/lineage"
)

// Guard protects the data of one server.
type Guard struct {
	Own     func() lineage.Copy
	Discard string // a replication ID whose data a person has given up
	Room    *Room  // nil: data of any size is admitted
	// SparesSource keeps the link from asking at all, because that may harm the source.
	SparesSource bool

	source lineage.History // as the source has last described it
	state  state
}

type state uint8

const (
	watching state = iota
	doubting       // an offer was refused, perhaps only because its ancestors were not known yet
	refusing       // the source has described itself since, and is still no match
)

// Note takes in what the source says of its history.
func (g *Guard) Note(source lineage.History) {
	g.source = source
	if g.state == watching || g.obstacle(source) == "" {
		g.state = watching
	} else {
		g.state = refusing
	}
}

// Admit returns an error unless a snapshot at this position may replace the data.
func (g *Guard) Admit(id string, offset int64) error {
	if err := g.Room.admit(); err != nil {
		return fmt.Errorf("its full resync has to wait, because %w", err)
	}
	offered := lineage.History{ID: id, Offset: offset}
	if g.source.ID == id {
		offered.Ancestors = g.source.Ancestors
	}
	if why := g.obstacle(offered); why != "" {
		g.state = doubting
		return fmt.Errorf("its full resync is refused and the data is kept, because %s", why)
	}
	return nil
}

// Holds reports whether another attempt would be refused as well, or must not be made. Each one costs the source a snapshot.
func (g *Guard) Holds() bool { return g.state != watching || g.SparesSource || g.Room.holds() }

// Refusal says why a person has to decide; empty when nobody has to.
func (g *Guard) Refusal() string {
	if g.state != refusing {
		return ""
	}
	return g.obstacle(g.source)
}

func (g *Guard) obstacle(offered lineage.History) string {
	own := g.Own()
	verdict := lineage.Judge(own, offered)
	if verdict.MayGiveWay() || g.Discard != "" && g.Discard == own.ID {
		return ""
	}
	return verdict.String()
}
