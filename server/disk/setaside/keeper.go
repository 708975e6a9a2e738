// Package setaside makes a full resync reversible. Before data is replaced that the new data may lack, the Keeper saves
// it as a snapshot on the volume. It keeps one such file for a week, unless the AOF needs the space. It also holds the
// instance's copy record, which names that file and says whether the data is in doubt.
//
// A Keeper belongs to the reactor, and touches files only in jobs that its Host runs one after the other. It does not
// know replication: the caller says whether the new data continues the old.
package setaside

import (
	"errors"
	"fmt"
	"io/fs"
	"os"
	"path/filepath"
	"time"

	"github.com/lockstep-db/lockstep/api/instance"
	"github.com/lockstep-db/lockstep/internal/copyrecord"
	"github.com/lockstep-db/lockstep/server/disk/durable"
	"github.com/lockstep-db/lockstep/server/replication/link"
)

const (
	// dirName holds the file within the data directory. Beside dump.rdb, tools would take it for the server's data.
	dirName = "set-aside"
	// keptFor leaves time to notice a wrong repair after a holiday, and equals the probation of a repaired replica.
	keptFor = 7 * 24 * time.Hour
)

var errNoSpace = errors.New("the volume has too little free space for it beside the new data")

// Host is the server as a Keeper sees it.
type Host interface {
	// Position returns the replication ID and offset.
	Position() (history string, offset int64)
	UnixMilli() int64
	// Changed is called when State has news.
	Changed()
	// OnFiles runs work outside the reactor when all earlier work has ended, and then calls done on the reactor.
	OnFiles(work func() error, done func(error))
	// SaveAs writes a snapshot of the data to a path, and calls done when it is durable or has failed.
	SaveAs(path string, done func(size int64, err error))
	// LacksSpaceToSetAside reports whether a snapshot and a full resync would not fit, even with so many more bytes.
	LacksSpaceToSetAside(freed int64) bool
	// NeedsSpace reports whether the AOF or the next snapshot cannot do with the free space.
	NeedsSpace() bool
}

// Keeper keeps the record and the file of one data directory.
type Keeper struct {
	host       Host
	log        link.Logger
	dir        string
	instanceID string

	stored instance.CopyRecord // owned by the jobs of Host.OnFiles
	record instance.CopyRecord // stored, as of the last job that has ended

	failure string // see instance.CopyState.SetAsideError
	busy    bool   // a file is being made or removed
}

// Open reads the record of a data directory. cloned says that the directory is a copy of another instance's.
func Open(host Host, log link.Logger, dir, instanceID string, cloned bool) *Keeper {
	record, err := copyrecord.Load(dir)
	if err != nil {
		log.Warningf("The data counts as a copy of another instance's until all instances agree in a consistency check: %v", err)
	}
	if err != nil || cloned {
		record = copyrecord.Copied(record)
		if err := copyrecord.Save(dir, record); err != nil {
			log.Warningf("A restart will forget that the data is a copy: %v", err)
		}
	}
	return &Keeper{host: host, log: log, dir: dir, instanceID: instanceID, stored: record, record: record}
}

// State returns what the operator is told.
func (k *Keeper) State() *instance.CopyState {
	return &instance.CopyState{CopyRecord: k.record, LacksSpace: k.host.LacksSpaceToSetAside(k.keptBytes()), SetAsideError: k.failure}
}

// InDoubt reports whether the record asks for the data to be set aside before any full resync.
func (k *Keeper) InDoubt() bool { return copyrecord.InDoubt(k.record) }

// Excluded reports whether the data is known to differ from that of the primary and a majority.
func (k *Keeper) Excluded() bool { return k.record.Finding.Verdict == instance.VerdictExcluded }

// Record carries out the operator's request.
func (k *Keeper) Record(request instance.RecordRequest, answer func(*instance.Error)) {
	var refusal *instance.Error
	k.change(func(record instance.CopyRecord) instance.CopyRecord {
		record, refusal = copyrecord.Apply(record, k.instanceID, request)
		return record
	}, func(err error) {
		if err != nil {
			refusal = &instance.Error{Code: instance.CodeStorage, Message: err.Error()}
		}
		answer(refusal)
	})
}

// MarkCopied records that the data is about to come from another instance.
func (k *Keeper) MarkCopied(done func(error)) {
	k.failure = ""
	k.change(copyrecord.Copied, done)
}

// change stores the next record, if it is another.
func (k *Keeper) change(next func(instance.CopyRecord) instance.CopyRecord, done func(error)) {
	var result instance.CopyRecord
	k.host.OnFiles(func() error {
		result = next(k.stored)
		if result == k.stored {
			return nil
		}
		if err := copyrecord.Save(k.dir, result); err != nil {
			return err
		}
		k.stored = result
		return nil
	}, func(err error) {
		if err == nil {
			k.record = result
			k.host.Changed()
		}
		done(err)
	})
}

// fileName is the path, within the data directory, for the data as it is now.
func (k *Keeper) fileName() string {
	history, offset := k.host.Position()
	return filepath.Join(dirName, fmt.Sprintf("%.12s-%d.rdb", history, offset))
}

// HasPresentData reports whether the data is set aside already, as after a full resync that has failed since.
func (k *Keeper) HasPresentData() bool {
	return k.record.SetAside.Kept() && k.record.SetAside.File == k.fileName()
}

func (k *Keeper) keptBytes() int64 {
	if !k.record.SetAside.Kept() {
		return 0
	}
	return k.record.SetAside.Bytes
}

// Save sets the data aside, and calls done when file and record are durable. After an error the data must stay.
// The earlier file goes only then, unless the volume cannot hold both.
func (k *Keeper) Save(done func(error)) {
	ended := func(err error) {
		k.busy, k.failure = false, ""
		if err != nil {
			err = fmt.Errorf("the old data cannot be set aside: %w", err)
			k.failure = err.Error()
		}
		k.host.Changed()
		done(err)
	}
	if k.host.LacksSpaceToSetAside(k.keptBytes()) {
		ended(errNoSpace)
		return
	}
	k.busy = true
	write := func(err error) {
		if err != nil {
			ended(err)
			return
		}
		k.write(ended)
	}
	if k.keptBytes() > 0 && k.host.LacksSpaceToSetAside(0) {
		k.giveWay("newer data has to be set aside", write)
		return
	}
	k.host.OnFiles(k.removeUnrecorded, write)
}

func (k *Keeper) write(done func(error)) {
	file := instance.SetAside{File: k.fileName(), AtMillis: k.host.UnixMilli(), Finding: k.record.Finding}
	k.host.SaveAs(filepath.Join(k.dir, file.File), func(size int64, err error) {
		if err != nil {
			done(err)
			return
		}
		file.Bytes = size
		k.change(func(record instance.CopyRecord) instance.CopyRecord { return copyrecord.WithSetAside(record, file) }, func(err error) {
			if err == nil {
				k.log.Warningf("The data that the full resync replaces is kept for a week in %s", file.File)
			}
			k.host.OnFiles(k.removeUnrecorded, func(error) { done(err) }) // a file that stays only takes space
		})
	})
}

// Tick removes the file when its time is over, or when its space is needed.
func (k *Keeper) Tick() {
	file := k.record.SetAside
	if k.busy || file.File == "" {
		return
	}
	ended := func(err error) {
		k.busy = false
		if err != nil {
			k.log.Verbosef("%s is not removed yet: %v", file.File, err)
		}
	}
	switch {
	case k.host.UnixMilli()-file.AtMillis >= keptFor.Milliseconds():
		k.busy = true
		k.log.Noticef("%s is a week old, and is removed", file.File)
		k.remove(instance.SetAside{}, ended)
	case file.Kept() && k.host.NeedsSpace():
		k.busy = true
		k.giveWay("the present data needs the space", ended)
	}
}

func (k *Keeper) giveWay(why string, done func(error)) {
	file := k.record.SetAside
	file.GaveWay = true
	k.log.Warningf("%s, with data that a full resync has replaced, is removed before its time: %s", file.File, why)
	k.remove(file, done)
}

// remove deletes the file first, because a full volume may have no space for the next record.
func (k *Keeper) remove(next instance.SetAside, done func(error)) {
	k.host.OnFiles(func() error { return k.removeAllBut("") }, func(err error) {
		if err != nil {
			done(err)
			return
		}
		k.change(func(record instance.CopyRecord) instance.CopyRecord { return copyrecord.WithSetAside(record, next) }, done)
	})
}

// removeUnrecorded removes the earlier file, and what a crash has left of an unfinished one.
func (k *Keeper) removeUnrecorded() error { return k.removeAllBut(k.stored.SetAside.File) }

// removeAllBut leaves the directory with at most one file. It creates the directory if there is none.
func (k *Keeper) removeAllBut(kept string) error {
	dir := filepath.Join(k.dir, dirName)
	entries, err := os.ReadDir(dir)
	if errors.Is(err, fs.ErrNotExist) {
		return errors.Join(os.Mkdir(dir, durable.DirMode), durable.SyncDir(k.dir))
	}
	for _, entry := range entries {
		if filepath.Join(dirName, entry.Name()) != kept {
			err = errors.Join(err, os.Remove(filepath.Join(dir, entry.Name())))
		}
	}
	return err
}
