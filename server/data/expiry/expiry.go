// Package expiry removes expired keys and hash fields that no command asks for. The reactor owns a
// Cycle. It changes data as commands do, through their environment, and knows no client.
package expiry

import (
	"time"

	"github.com/lockstep-db/lockstep/server/client/admit"
	"github.com/lockstep-db/lockstep/server/client/keys"
	"github.com/lockstep-db/lockstep/server/data/command"
	"github.com/lockstep-db/lockstep/server/data/store"
	"github.com/lockstep-db/lockstep/server/net/reactor"
	"github.com/lockstep-db/lockstep/server/process/config"
	"github.com/lockstep-db/lockstep/server/report/telemetry"
)

// Host is the server as a Cycle sees it.
type Host interface {
	Config() *config.Config
	State() admit.State
	// Share returns how long work that can wait may take now, and how long it must rest afterwards.
	Share(usual time.Duration) (slice, rest time.Duration)
	// Later calls f after d.
	Later(d time.Duration, f func())
	// Spike reports a duration to the latency monitor.
	Spike(event string, took time.Duration)
}

// New returns a cycle for the keyspace of env.
func New(host Host, env *command.Env, clock *reactor.Clock) *Cycle {
	return &Cycle{host: host, env: env, clock: clock}
}

// Tick is called hz times a second.
func (e *Cycle) Tick() {
	e.begin()
	e.expireOwn()
}

// Live finds a key unless it has expired. Then it deletes the key, if this server may.
func (e *Cycle) Live(k keys.Name) (store.Entry, bool) {
	db := e.env.Keyspace.DB(k.DB)
	entry, found := db.Find([]byte(k.Key))
	if !found || !entry.Expired(e.clock.UnixMilli) {
		return entry, found
	}
	if e.host.State().Expires() && !e.env.Keyspace.Hides(entry.Key()) {
		e.remove(db, []byte(k.Key))
	}
	return store.Entry{}, false
}

// Info adds the cycle's fields to INFO stats.
func (e *Cycle) Info(b *telemetry.Info) {
	b.Field("expired_keys_active", e.removedKeys)
	b.Field("expired_subkeys_active", e.removedFields)
	b.Fraction("expired_stale_perc", e.stalePercent*100, 2)
	b.Field("expired_time_cap_reached_count", e.timeCapReached)
	b.Field("expire_cycle_cpu_milliseconds", e.spent.Milliseconds())
}

// ResetStats is CONFIG RESETSTAT.
func (e *Cycle) ResetStats() {
	e.removedKeys, e.removedFields, e.timeCapReached, e.spent, e.stalePercent = 0, 0, 0, 0, 0
}
