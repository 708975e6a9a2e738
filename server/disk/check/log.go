package check

import (
	"bytes"
	"errors"
	"fmt"
	"io"
	"io/fs"
	"path/filepath"
	"time"

	"github.com/lockstep-db/lockstep/internal/human"
	"github.com/lockstep-db/lockstep/internal/streamclock"
	"github.com/lockstep-db/lockstep/server"
	"github.com/lockstep-db/lockstep/server/disk/aof"
	"github.com/lockstep-db/lockstep/server/disk/datadir"
	"github.com/lockstep-db/lockstep/server/net/resp"
)

// log examines a multi-part append-only file by its manifest.
func (c *checker) log(manifest string) error {
	release, err := c.alone(manifest)
	if err != nil {
		return err
	}
	defer release()
	if c.repair {
		return c.listed(manifest)
	}
	var report bytes.Buffer
	before := *c
	datadir.Steadily(aof.WhereOf(manifest), func() bool {
		report.Reset()
		c.out, c.faults = &report, before.faults
		err = c.listed(manifest)
		return err == nil && c.faults == before.faults
	})
	c.out = before.out
	fmt.Fprint(c.out, &report)
	return err
}

// listed examines the files that a manifest lists now.
func (c *checker) listed(manifest string) error {
	found, err := aof.WhereOf(manifest).Find()
	if err == nil && found != nil {
		err = found.Unlisted()
	}
	if err != nil {
		c.faults++
		c.tell(manifest, "DAMAGED: %v. It lists the files of the log in their order, and cannot be repaired here", err)
		return nil
	}
	if found == nil {
		c.tell(manifest, "good: a log that was never begun")
		return nil
	}
	return c.whole(manifest, found)
}

// whole examines a base and the commands behind it.
func (c *checker) whole(name string, found *aof.Stored) error {
	before := c.faults
	from, good, err := c.base(found)
	if err == nil && good {
		err = c.stream(name, found, from)
	}
	if err == nil && c.faults == before {
		c.try(name, func() (server.Trial, error) { return server.TryLog(found) })
	}
	return err
}

// base examines the base of a log, and returns how long the snapshot in it is. good is false when
// the base is so damaged that the commands after it would produce wrong data.
func (c *checker) base(found *aof.Stored) (length int64, good bool, err error) {
	path := found.Base()
	if path == "" {
		return 0, true, nil
	}
	begin, err := beginning(path)
	if errors.Is(err, fs.ErrNotExist) {
		c.ruined(path, err)
		return 0, false, nil
	}
	if err != nil {
		return 0, false, err
	}
	if !aof.IsSnapshot(path, begin) { // commands, as a real server writes them with aof-use-rdb-preamble no
		return 0, true, nil
	}
	contents, damage, err := datadir.ExamineSnapshot(path)
	switch {
	case err != nil:
		return 0, false, err
	case damage == nil:
		c.tell(path, "good: a snapshot of %s%s", human.Count(contents.Keys, "key", "keys"), placed(contents.Position))
		return contents.Bytes, true, nil
	case !contents.Salvageable():
		c.ruined(path, damage)
		return 0, false, nil
	}
	keys, err := sift(&contents, path)
	if err != nil {
		return 0, false, err
	}
	return 0, false, c.damaged(path, withRisk(damage), keys+" and nothing of the log behind them", func() ([]string, error) {
		return found.Repair(path, func(to io.Writer) error { return salvage(contents, path, to) })
	})
}

// stream examines the commands behind the base. It names those that have emptied the data: whoever
// looks for one of them can begin again with the time before it.
func (c *checker) stream(name string, found *aof.Stored, from int64) error {
	commands, first := int64(0), int64(-1)
	var parser resp.Parser
	var clock flushClock
	end, err := found.Frames(from, func(f aof.Frame) error {
		if f.Offset < 0 {
			return nil
		}
		if first < 0 {
			first = f.Offset
		}
		for rest := f.Commands; len(rest) > 0; {
			words, n, err := parser.Next(rest)
			if err != nil || n == 0 {
				return fmt.Errorf("what is behind offset %d is no command: %w", f.Offset, err)
			}
			if millis, ok := streamclock.Parse(rest[:n]); ok {
				clock.stamp = time.UnixMilli(millis)
			} else if len(words) > 0 {
				commands++
				if at := clock.timeOf(words[0], f.Written); aof.Empties(words[0]) {
					c.tell(name, "%s at %s", bytes.ToUpper(words[0]), at.UTC().Format(aof.TimeFormat))
				}
			}
			rest = rest[n:]
		}
		return nil
	})
	if err == nil && c.layout != nil && !found.Empty() && name == c.layout.Log.Manifest() {
		passed, refusal := c.layout.PassOverSnapshot(found, end)
		defer c.heed(name, passed.Warning, refusal)
	}
	var damage *aof.DamageError
	switch {
	case errors.As(err, &damage) && damage.File == found.Base() && damage.At == 0:
		c.ruined(name, err) // a cut would leave an empty file, with which a server starts without its data
	case errors.As(err, &damage):
		return c.damaged(name, err, fmt.Sprintf("everything up to byte %d of %s", damage.At, filepath.Base(damage.File)), func() ([]string, error) {
			return found.Repair(damage.File, found.CutAt(damage.File, damage.At))
		})
	case err != nil:
		return err
	case end.Torn != nil && !c.repair:
		c.tell(name, "good, but for its end: %s. A start cuts them", end.Torn)
	case end.Torn != nil:
		kept, err := found.Repair(end.Torn.File, found.CutAt(end.Torn.File, end.Torn.At))
		if err != nil {
			return fmt.Errorf("repair %s: %w", name, err)
		}
		c.tell(name, "repaired: %s; the original is kept as %s", end.Torn, kept[0])
	case end.History.ID == "":
		c.tell(name, "good: commands of another server, without offsets")
	default:
		c.tell(name, "good: %s, from offset %d to %d of history %s%s", human.Count(commands, "command", "commands"), max(first, 0),
			end.Offset, end.History.ID, written(end))
	}
	return nil
}

// flushClock dates a flush by the timestamp right before it or its transaction.
type flushClock struct {
	stamp   time.Time // zero: none precedes the next command
	inMulti bool
}

// timeOf is called for each command. written is the time of its frame, which serves without a timestamp.
func (c *flushClock) timeOf(name []byte, written time.Time) time.Time {
	if !c.stamp.IsZero() {
		written = c.stamp
	}
	c.inMulti = bytes.EqualFold(name, []byte("multi")) || c.inMulti && !bytes.EqualFold(name, []byte("exec"))
	if !c.inMulti && !bytes.EqualFold(name, []byte("select")) {
		c.stamp = time.Time{}
	}
	return written
}

func written(end aof.End) string {
	if end.Written.IsZero() {
		return ""
	}
	return ", the last one written at " + end.Written.UTC().Format(aof.TimeFormat)
}
