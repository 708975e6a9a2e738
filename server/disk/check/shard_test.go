package check_test

import (
	"errors"
	"os"
	"path/filepath"
	"testing"
	"time"

	"github.com/lockstep-db/lockstep/internal/slots"
	"github.com/lockstep-db/lockstep/server/disk/rdb"
	"github.com/lockstep-db/lockstep/server/disk/seed"
	"github.com/lockstep-db/lockstep/server/disk/snapshot"
	"github.com/lockstep-db/lockstep/server/net/resp"
	"github.com/lockstep-db/lockstep/server/servertest"
)

func TestAShardsLedgerSurvivesACheckASeedAndARepair(t *testing.T) {
	const ledger = "2 Arriving 100-16383 big-0 0-99@1"
	keys := rdb.Encoder{Buf: rdb.AppendHeader(nil)}
	keys.Entry(rdb.ShapeString, []byte("arrived"), 0, rdb.NoAccess)
	keys.String([]byte("from the other shard"))
	log := resp.AppendCommand(nil, []byte(slots.LedgerCommand), []byte(ledger))
	log = resp.AppendCommand(log, rdb.Embed(rdb.KeysCommand, keys.Buf)...)
	volume, copied := t.TempDir(), t.TempDir()
	dir := filepath.Join(volume, "appendonlydir")
	if err := errors.Join(os.Mkdir(dir, 0o700), os.WriteFile(filepath.Join(dir, "appendonly.aof.1.incr.aof"), log, 0o600),
		os.WriteFile(filepath.Join(dir, "appendonly.aof.manifest"), []byte("file appendonly.aof.1.incr.aof seq 1 type i\n"), 0o600)); err != nil {
		t.Fatal(err)
	}
	if good, report := run(t, volume, false); !good {
		t.Fatal(report)
	}
	if _, err := seed.Fill(copied, volume, time.Time{}, ""); err != nil {
		t.Fatal(err)
	}
	s := servertest.Start(t, append(options, "--dir", copied)...)
	c := s.Client(t)
	c.Must("from the other shard", "GET", "arrived")
	c.Must("OK", "SAVE")
	s.Stop(t)

	path := filepath.Join(copied, "dump.rdb")
	spoil(t, path, "other shard")
	if good, report := run(t, path, true); !good {
		t.Fatal(report)
	}
	repaired, err := os.Open(path)
	if err != nil {
		t.Fatal(err)
	}
	defer repaired.Close()
	if contents, err := snapshot.Examine(repaired); err != nil || contents.Ledger != ledger {
		t.Errorf("the ledger is %q: %v", contents.Ledger, err)
	}
}
