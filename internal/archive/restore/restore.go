package restore

import (
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"io/fs"
	"os"
	"path/filepath"

	"github.com/lockstep-db/lockstep/internal/archive/bucket/directory"
	"github.com/lockstep-db/lockstep/internal/archive/control"
	"github.com/lockstep-db/lockstep/internal/copyrecord"
	"github.com/lockstep-db/lockstep/server"
	"github.com/lockstep-db/lockstep/server/disk/durable"
	"github.com/lockstep-db/lockstep/server/disk/seed"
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
	Displace   *int64 // see control.FlagDisplace; nil: data in Dir stays where it is
	MaxMemory  int64  // see control.EnvMaxMemory; 0: there is no limit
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

// Restore fills a directory. It never deletes data, and may be interrupted and repeated.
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
	displaces := d.Displace != nil && target.InPlace && target.latest()
	if d.holdsData() && !displaces {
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
	keeps := err == nil && displaces && target.AheadOf == nil && d.holdsData() && p.end.Offset <= *d.Displace
	if err == nil && !keeps {
		err = p.checkMemory(ctx, d.MaxMemory)
	}
	untouched := err != nil && ctx.Err() == nil && absent != nil
	switch {
	case errors.Is(err, errNotAhead):
		result, err = d.leave(err.Error())
	case keeps:
		result, err = d.leave("the data directory holds as much as the archive")
	case err == nil:
		result, err = d.fill(ctx, p)
	case d.AllowEmpty && OutcomeOf(err) == control.NoBackup:
		result = control.Result{Outcome: control.Empty, Message: err.Error() + ", so nothing was restored"}
		err = d.record(result)
	}
	if err == nil || untouched || automatic {
		err = errors.Join(err, os.RemoveAll(staging), durable.SyncDir(d.Dir))
	}
	return result, err
}

// leave ends a restore that has nothing to add. It keeps a receipt too: when the init container runs again, the archive
// is ahead of the offset in its arguments, and would displace the present data.
func (d Destination) leave(why string) (control.Result, error) {
	result := control.Result{Outcome: control.Kept, Message: why + ", so nothing was restored"}
	if !d.holdsData() {
		result.Outcome = control.Empty
	}
	return result, d.record(result)
}

func (d Destination) record(result control.Result) error {
	if d.Owner == "" {
		return os.RemoveAll(d.path(receiptName))
	}
	data, err := json.Marshal(receipt{Owner: d.Owner, Result: result})
	if err != nil {
		return err
	}
	return durable.Replace(d.path(receiptName), data, durable.FileMode)
}

func (d Destination) fill(ctx context.Context, p plan) (control.Result, error) {
	log, result, err := p.restore(ctx, d.path(stagingName))
	if err != nil {
		return result, err
	}
	restored, name := d.path(stagingName), logDirName
	if d.RDB {
		p.log.Info("replaying the log into a snapshot")
		restored, name = filepath.Join(restored, snapshotName), snapshotName
		if err := server.SaveLog(log, restored); err != nil {
			return result, err
		}
	}
	// Only now, so that a restore that fails leaves the directory's own data in place.
	if err := d.makeWay(); err != nil {
		return result, err
	}
	if p.keepsID { // the volume stays an instance's, beside those from which the archive was made
		if err := copyrecord.MarkRestored(d.Dir); err != nil {
			return result, err
		}
	}
	if err := d.record(result); err != nil { // first: data without a receipt is somebody else's
		return result, err
	}
	return result, os.Rename(restored, d.path(name))
}

// makeWay removes the files of a server that was never written to, or sets data aside that is to be displaced.
func (d Destination) makeWay() error {
	if d.Displace == nil || !d.holdsData() {
		return seed.RemoveBlank(d.Dir)
	}
	aside := d.path(control.DisplacedDir(*d.Displace))
	if err := directory.MakeDir(aside); err != nil {
		return err
	}
	// The AOF goes last. A start prefers it, so an interruption never leaves older data in its place.
	for _, name := range []string{snapshotName, logName, logDirName} {
		if err := moveInto(aside, d.path(name)); err != nil {
			return fmt.Errorf("set the older data aside: %w", err)
		}
	}
	return errors.Join(durable.SyncDir(aside), durable.SyncDir(d.Dir))
}

// moveInto moves a file or directory, if it exists, and replaces nothing: a volume that was rolled back to the same
// snapshot twice may have both.
func moveInto(dir, path string) error {
	if _, err := os.Lstat(path); errors.Is(err, fs.ErrNotExist) {
		return nil
	}
	to := filepath.Join(dir, filepath.Base(path))
	for n := 2; ; n++ {
		if _, err := os.Lstat(to); err != nil {
			return os.Rename(path, to)
		}
		to = filepath.Join(dir, fmt.Sprintf("%d-%s", n, filepath.Base(path)))
	}
}
