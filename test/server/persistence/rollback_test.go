package persistence_test

import (
	"errors"
	"testing"
	"time"

	"github.com/lockstep-db/lockstep/server/servertest"
	"github.com/lockstep-db/lockstep/test/server/internal/rig"
)

func TestAPersistedFieldOutlivesARollbackToTheNewestServers(t *testing.T) {
	for _, peer := range []string{"redis88", "redis812", "valkey92"} {
		t.Run(peer, func(t *testing.T) {
			dir := t.TempDir()
			c := servertest.Start(t, "--dir", dir, "--appendonly", "yes", "--appendfsync", "always").Client(t)
			c.Do("MULTI") // so that the field cannot expire in between
			c.Do("HSET", "h", "f", "1", "g", "2")
			c.Do("HPEXPIRE", "h", "300", "FIELDS", "1", "f")
			c.Do("HPERSIST", "h", "FIELDS", "1", "f")
			c.Do("EXEC")
			oldTime := time.Now().Add(300 * time.Millisecond)
			servertest.Until(t, "the old time is over", func() error {
				if !time.Now().After(oldTime) {
					return errors.New("not yet")
				}
				return nil
			})
			back := rig.StartPeer(t, peer, "--dir", dir, "--appendonly", "yes").Client(t)
			answers(t, back, "HMGET h f g", "[1 2]")
			answers(t, back, "HTTL h FIELDS 1 f", "[-1]")
		})
	}
}
