package restore

import (
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"io/fs"
	"os"
	"path/filepath"

	"github.com/lockstep-db/lockstep/internal/archive"
	"github.com/lockstep-db/lockstep/internal/archive/bucket"
	"github.com/lockstep-db/lockstep/internal/archive/control"
	"github.com/lockstep-db/lockstep/server"
	"github.com/lockstep-db/lockstep/server/durable"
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

func (d Destination) holdsData() bool {
	for _, name := range []string{snapshotName, logDirName, logName} {
		if _, err := os.Lstat(d.path(name)); !errors.Is(err, fs.ErrNotExist) {
			return true
		}
	}
	return false
}

// Restore fills a directory. It never replaces data, and may be interrupted and repeated.
func (l Location) Restore(ctx context.Context, target Target, d Destination) (control.Result, error) {
	if err := bucket.MakeDir(d.Dir); err != nil {
		return control.Result{}, err
	}
	lock, err := durable.Acquire(d.path(receiptName))
	if err != nil {
		return control.Result{}, err
	}
	defer lock.Release()
	if d.holdsData() {
		return control.Result{}, refuse(control.HoldsData, "%s holds data already, and is left as it is: restore into an empty directory", d.Dir)
	}
	p, err := l.plan(ctx, target)
	if d.AllowEmpty && OutcomeOf(err) == control.NoBackup {
		result := control.Result{Outcome: control.Empty, Message: "the location has no backup, so nothing was restored"}
		return result, d.record(result)
	}
	if err != nil {
		return control.Result{}, err
	}
	result := p.result(control.Restored, fmt.Sprintf("restored archive %s as of %s, from the base of %s and %d bytes of log",
		p.Name, archive.FormatTime(p.end.Time), archive.FormatTime(p.base.Time), p.end.Offset-p.base.Offset))
	if err := d.record(result); err != nil { // first: data without a receipt is somebody else's
		return control.Result{}, err
	}
	return result, d.fill(ctx, p)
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

func (d Destination) fill(ctx context.Context, p plan) error {
	staging := d.path(stagingName)
	if err := os.RemoveAll(staging); err != nil {
		return err
	}
	log, err := p.build(ctx, staging)
	switch {
	case err != nil:
	case d.RDB:
		p.log.Info("replaying the log into a snapshot")
		err = server.SaveLog(log, d.path(snapshotName))
	default:
		err = os.Rename(staging, d.path(logDirName))
	}
	if err != nil {
		return err
	}
	return errors.Join(os.RemoveAll(staging), durable.SyncDir(d.Dir))
}
