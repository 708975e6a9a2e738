package seed

import (
	"bufio"
	"errors"
	"fmt"
	"os"
	"path/filepath"
	"strings"
	"time"

	"github.com/lockstep-db/lockstep/server/config"
	"github.com/lockstep-db/lockstep/server/durable"
	"github.com/lockstep-db/lockstep/server/log/aof"
	"github.com/lockstep-db/lockstep/server/rdb"
	"github.com/lockstep-db/lockstep/server/resp"
	"github.com/lockstep-db/lockstep/server/snapshot"
)

// logIn finds the log in a server's data directory; nil when there is none.
func logIn(dir string) (*aof.Stored, error) {
	manifests := aof.ManifestsIn(dir)
	switch len(manifests) {
	case 0:
		return nil, nil
	case 1:
		where := aof.WhereOf(manifests[0])
		where.Memory = aof.SharedMemory{Dir: config.Default().SharedMemory}
		return where.Find()
	}
	return nil, fmt.Errorf("%s holds more than one log (%s): name the directory of one", dir, strings.Join(manifests, ", "))
}

// unfinished is where the log lies until it is complete. Whatever is there was left by an interrupted
// copy.
const unfinished = "seed-appendonlydir"

func fromLog(dir string, log *aof.Stored, until time.Time, owner string) (done string, err error) {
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
	var moment aof.Moment
	done = "copied " + log.Manifest() + ", " + what
	if until.IsZero() {
		moment, err = log.Now()
	} else {
		moment, err = find(log, until)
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
	part := filepath.Join(dir, unfinished)
	if err := os.RemoveAll(part); err != nil {
		return "", fmt.Errorf("remove what an interrupted copy has left: %w", err)
	}
	if err := log.CopyTo(aof.Where{FS: aof.Disk{}, Dir: part, Name: logName}, moment); err != nil {
		return "", fmt.Errorf("copy log: %w", err)
	}
	if err := os.Rename(part, filepath.Join(dir, logDirName)); err != nil {
		return "", fmt.Errorf("copy log: %w", err)
	}
	return done, durable.SyncDir(dir)
}

// passedOver warns of a snapshot that is newer than the log; "" when there is none. That is no reason to
// refuse, because a server that keeps a log also saves after its last write.
func passedOver(snapshot string, log *aof.Stored) string {
	files := log.Files()
	saved, err := os.Stat(snapshot)
	if err != nil {
		return ""
	}
	logged, err := os.Stat(files[len(files)-1])
	if err != nil || !saved.ModTime().After(logged.ModTime()) {
		return ""
	}
	return fmt.Sprintf("\nWARNING: %s was not copied, and is newer (%s) than the log (%s). If that server last ran with appendonly no, "+
		"the log lacks its later writes: empty the new directory, and name the snapshot itself", snapshot, stamp(saved.ModTime()), stamp(logged.ModTime()))
}

// find looks for the end that a log had at a time. The log begins with a snapshot, and says nothing of
// the time before that.
func find(log *aof.Stored, until time.Time) (aof.Moment, error) {
	contents := snapshot.Contents{}
	if path := log.Base(); path != "" {
		f, err := os.Open(path)
		if err != nil {
			return aof.Moment{}, fmt.Errorf("read the log's snapshot: %w", err)
		}
		defer f.Close()
		in := bufio.NewReaderSize(f, 1<<20)
		if begin, _ := in.Peek(rdb.MagicLen); aof.IsSnapshot(path, begin) { // Redis may begin with commands; the next read meets the same error
			if contents, err = snapshot.Examine(in); err != nil {
				return aof.Moment{}, fmt.Errorf("read %s: %w", path, err)
			}
		}
		// It was made within that second.
		if begin := contents.Created.Add(time.Second); until.Before(begin) {
			return aof.Moment{}, fmt.Errorf("%s goes back to %s, when its snapshot was made, and not to %s: ask for a later time, or begin with an older copy of the volume", log.Manifest(), stamp(begin), stamp(until))
		}
	}
	return log.Before(contents.Bytes, until)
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
		if name := strings.ToUpper(string(words[0])); name != "SELECT" && name != "MULTI" {
			return name
		}
		commands = commands[n:]
	}
}

func stamp(t time.Time) string { return t.UTC().Format(aof.TimeFormat) }
