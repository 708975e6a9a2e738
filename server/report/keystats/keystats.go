// Package keystats tells what fills the memory. It counts all keys by groups of names, for the command KEYSTATS and
// for metrics, and reads the lengths of watched keys for each scrape.
//
// It only reads: no access time, hit counter or key changes. A walk takes no store.Cut, because snapshots, checks and
// moves need the only one. So a result is no single moment, but each key that exists throughout counts exactly once.
//
// The reactor owns all state. Names that the configuration does not give reach only the reply of KEYSTATS.
package keystats

import (
	"time"

	"github.com/lockstep-db/lockstep/internal/keymetrics"
	"github.com/lockstep-db/lockstep/server/data/store"
	"github.com/lockstep-db/lockstep/server/process/config"
	"github.com/lockstep-db/lockstep/server/process/cpushare"
	"github.com/lockstep-db/lockstep/server/replication/link"
)

// Host is the server as this package sees it.
type Host interface {
	Config() *config.Config
	// Loading reports whether the keyspace is being filled from a snapshot or the AOF.
	Loading() bool
	// Leads reports whether the server is the primary of its cluster, or stands alone and follows nobody.
	Leads() bool
	// HasClusterReplica reports whether another instance of the same cluster follows this server.
	HasClusterReplica() bool

	UnixMilli() int64
	Elapsed() time.Duration
	After(d time.Duration, f func()) link.Timer
	// Share returns how long work that can wait may take now, and how long it must rest afterwards.
	Share(usual time.Duration) (slice, rest time.Duration)
	CPU() cpushare.CPU
	Warningf(format string, args ...any)
}

// Stats is a server's statistics of keys.
type Stats struct {
	host     Host
	keyspace *store.Keyspace

	requests []*request // oldest first; only the last one can still be walking
	periodic periodic
	watched  []watchedKey
}

// New returns statistics that do nothing before Configure or KEYSTATS START.
func New(host Host, keyspace *store.Keyspace) *Stats {
	return &Stats{host: host, keyspace: keyspace}
}

// Configure makes the two directives effective. Package config has checked their words.
func (s *Stats) Configure() {
	cfg := s.host.Config()
	globs, _ := keymetrics.ParseGroups(cfg.KeyGroups)
	s.setGroups(globs)
	keys, _ := keymetrics.ParseKeys(cfg.WatchedKeys)
	s.setWatched(keys)
}

// Close ends all walks and timers. The keyspace is not read afterwards.
func (s *Stats) Close() {
	s.setGroups(nil)
	for len(s.requests) > 0 {
		s.forget(s.requests[0])
	}
}
