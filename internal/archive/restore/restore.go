package restore

import (
	"context"
	"encoding/json"
	"errors"
	"os"
	"path/filepath"

	"github.com/lockstep-db/lockstep/internal/archive/bucket/directory"
	"github.com/lockstep-db/lockstep/internal/archive/control"
	"github.com/lockstep-db/lockstep/server"
	"github.com/lockstep-db/lockstep/server/durable"
	"github.com/lockstep-db/lockstep/server/seed"
)

// Names in a data directory.
const (
	snapshotName = "dump.rdb"
	logDirName   = "appendonlydir"
	logName      = "appendonly.aof"
	// stagingName is the one that a seed uses: a server refuses to start empty beside it.
	stagingName = "seed-appendonlydir"
	receiptName = "restored.json"
)

// Destination is a data directory to fill.
type Destination struct {
	Dir        string
	Owner      string // makes the restore repeatable; see Restored
	RDB        bool   // write a snapshot instead of an AOF
	AllowEmpty bool   // a location without a backup is no error
}

type receipt struct {
	Owner  string         `json:"owner"`
	Result control.Result `json:"result"`
}

// Restored returns the result of an earlier restore for the same owner. Kubernetes
// reruns init containers, perhaps months later and with the store gone.
func (d Destination) Restored() (control.Result, bool) {
	var r receipt
	data, err := os.ReadFile(d.path(receiptName))
	if err != nil || json.Unmarshal(data, &r) != nil || d.Owner == "" || r.Owner != d.Owner {
		return control.Result{}, false
	}
	return r.Result, r.Result.Outcome == control.Empty || d.holdsData()
}

func (d Destination) path(name string) string { return filepath.Join(d.Dir, name) }

func (d Destination) holdsData() bool { return !seed.IsBlank(d.Dir) }

// Restore fills a directory. It never replaces data, and may be interrupted and repeated.
func (l Location) Restore(ctx context.Context, target Target, d Destination) (control.Result, error) {
	if err := directory.MakeDir(d.Dir); err != nil {
		return control.Result{}, err
	}
	lock, err := durable.Acquire(d.path(receiptName))
	if err != nil {
		return control.Result{}, err
	}
	defer lock.Release()
	// Such a restore runs before each start of its server, which in turn waits for its success.
	automatic := target.latest() && (target.InPlace || d.AllowEmpty && d.Owner != "")
	if d.holdsData() {
		if automatic {
			return control.Result{Outcome: control.Kept, Message: "the data directory holds data, so nothing was restored"}, nil
		}
		return control.Result{}, refuse(control.HoldsData, "%s holds data already, and is left as it is: restore into an empty directory", d.Dir)
	}
	staging := d.path(stagingName)
	_, absent := os.Lstat(staging)
	if err := directory.MakeDir(staging); err != nil {
		return control.Result{}, err
	}
	var result control.Result
	p, err := l.plan(ctx, target)
	if err == nil && l.ShardOf == "" && !p.keepsID {
		err = p.checkUnsharded(ctx)
	}
	untouched := err != nil && ctx.Err() == nil && absent != nil
	if err == nil {
		result, err = d.fill(ctx, p)
	} else if d.AllowEmpty && OutcomeOf(err) == control.NoBackup {
		result = control.Result{Outcome: control.Empty, Message: "the location has no backup, so nothing was restored"}
		err = d.record(result)
	}
	if err == nil || untouched || automatic {
		err = errors.Join(err, os.RemoveAll(staging), durable.SyncDir(d.Dir))
	}
	return result, err
}

func (d Destination) record(result control.Result) error {
	if d.Owner == "" {
		return os.RemoveAll(d.path(receiptName))
	}
	data, err := json.Marshal(receipt{Owner: d.Owner, Result: result})
	if err != nil {
		return err
	}
	return durable.Replace(d.path(receiptName), data, 0o640)
}

func (d Destination) fill(ctx context.Context, p plan) (control.Result, error) {
	log, result, err := p.restore(ctx, d.path(stagingName))
	if err == nil {
		err = seed.RemoveBlank(d.Dir)
	}
	if err == nil {
		err = d.record(result) // first: data without a receipt is somebody else's
	}
	if err != nil {
		return result, err
	}
	if d.RDB {
		p.log.Info("replaying the log into a snapshot")
		return result, server.SaveLog(log, d.path(snapshotName))
	}
	return result, os.Rename(d.path(stagingName), d.path(logDirName))
}
