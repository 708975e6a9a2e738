package seed

import (
	"errors"
	"fmt"
	"os"
	"path/filepath"
	"strings"
	"time"

	"github.com/lockstep-db/lockstep/server/disk/aof"
	"github.com/lockstep-db/lockstep/server/disk/datadir"
	"github.com/lockstep-db/lockstep/server/disk/durable"
	"github.com/lockstep-db/lockstep/server/disk/snapshot"
	"github.com/lockstep-db/lockstep/server/net/resp"
)

func fromLog(dir string, source datadir.Layout, found datadir.Survey, until time.Time, owner string) (done string, err error) {
	log := found.Log
	what := "all of it"
	if !until.IsZero() {
		what = "until " + stamp(until)
	}
	there, err := mark(dir, fmt.Sprintf("log %s, %s\n", log.Manifest(), what), owner)
	if there || err != nil {
		return "", err
	}
	if err := log.Unlisted(); err != nil {
		return "", err
	}
	base, err := datadir.VerifyBase(log)
	if err != nil {
		return "", err
	}
	var moment aof.Moment
	var passed datadir.PassedOver
	done = "copied " + log.Manifest() + ", " + what
	if until.IsZero() {
		moment, passed, err = findEnd(source, log, base)
	} else {
		moment, err = find(log, base, until)
		done += "; " + leftOut(moment)
	}
	var damage *aof.DamageError
	if errors.As(err, &damage) {
		err = fmt.Errorf("%w. To do without everything behind that byte, run lockstep-server check --repair on a copy of %s, and begin with that", err, log.Dir)
	}
	if err != nil {
		return "", err
	}
	if moment.Torn != nil {
		done += fmt.Sprintf("; without its torn end: %s", moment.Torn)
	}
	if moment.Missing != nil {
		done += fmt.Sprintf("; the last writes that its server had answered may be missing: %v", moment.Missing)
	}
	if found.Warning != "" {
		done += "\nWARNING: " + found.Warning
	}
	if passed.AtRisk {
		done += fmt.Sprintf("\nWARNING: %s was not copied, and may have data that the log lacks. To begin with it instead, empty the new directory, and name the snapshot itself", source.Snapshot)
	}
	if err := copyLog(dir, log, moment); err != nil {
		return "", fmt.Errorf("copy log: %w", err)
	}
	return done, nil
}

// copyLog gives the copy its name when it is complete. A failure leaves only the empty directory that keeps
// a server from starting there.
func copyLog(dir string, log *aof.Stored, moment aof.Moment) error {
	part := filepath.Join(dir, datadir.SeedingName)
	if err := emptyDir(part); err != nil {
		return err
	}
	if err := log.CopyTo(aof.Where{FS: aof.Disk{}, Dir: part, Name: datadir.LogName}, moment); err != nil {
		return errors.Join(err, emptyDir(part))
	}
	if err := os.Rename(part, filepath.Join(dir, datadir.LogDirName)); err != nil {
		return err
	}
	return durable.SyncDir(dir)
}

func emptyDir(dir string) error {
	entries, err := os.ReadDir(dir)
	for _, e := range entries {
		err = errors.Join(err, os.RemoveAll(filepath.Join(dir, e.Name())))
	}
	return err
}

// findEnd reads all of a log, as a start does.
func findEnd(source datadir.Layout, log *aof.Stored, base snapshot.Contents) (moment aof.Moment, passed datadir.PassedOver, err error) {
	end, err := log.Replay(base.Bytes, func(aof.Piece) error { return nil })
	if err == nil {
		passed, err = source.PassOverSnapshot(log, end)
	}
	if err == nil {
		moment, err = log.Now()
	}
	return moment, passed, err
}

// find looks for the end that a log had at a time. The log begins with a snapshot, and says nothing of
// the time before that.
func find(log *aof.Stored, base snapshot.Contents, until time.Time) (aof.Moment, error) {
	moment, err := log.Before(base.Bytes, until)
	// It was made within that second.
	if begin := base.Created.Add(time.Second); until.Before(begin) && !moment.AfterBase {
		return aof.Moment{}, fmt.Errorf("%s goes back to %s, when its snapshot was made, and not to %s: ask for a later time, or begin with an older copy of the volume", log.Manifest(), stamp(begin), stamp(until))
	}
	return moment, err
}

// leftOut says which write is the first after the moment.
func leftOut(m aof.Moment) string {
	if m.Untimed {
		return "the last writes were left out, since they are only in shared memory, which does not say when they were made"
	}
	if m.Next.Written.IsZero() {
		return "nothing was written after that"
	}
	return fmt.Sprintf("the first write that was left out is %s, at %s", firstWrite(m.Next.Commands), stamp(m.Next.Written))
}

// firstWrite is the name of the first command that changes data.
func firstWrite(commands []byte) string {
	var parser resp.Parser
	for {
		words, n, err := parser.Next(commands)
		if err != nil || n == 0 {
			return "a command"
		}
		if name := strings.ToUpper(string(words[0])); name != "SELECT" && name != "MULTI" && name != "PING" {
			return name
		}
		commands = commands[n:]
	}
}

func stamp(t time.Time) string { return t.UTC().Format(aof.TimeFormat) }
