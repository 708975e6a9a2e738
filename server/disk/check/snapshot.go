package check

import (
	"errors"
	"fmt"
	"io"
	"os"

	"github.com/lockstep-db/lockstep/internal/human"
	"github.com/lockstep-db/lockstep/server"
	"github.com/lockstep-db/lockstep/server/disk/aof"
	"github.com/lockstep-db/lockstep/server/disk/datadir"
	"github.com/lockstep-db/lockstep/server/disk/durable"
	"github.com/lockstep-db/lockstep/server/disk/rdb"
	"github.com/lockstep-db/lockstep/server/disk/snapshot"
)

// snapshot examines a file of the save rules.
func (c *checker) snapshot(path string) error {
	release, err := c.alone(path)
	if err != nil {
		return err
	}
	defer release()
	before := c.faults
	if err = c.snapshotFormat(path); err == nil && c.faults == before {
		c.try(path, func() (server.Trial, error) { return server.TrySnapshot(path) })
	}
	return err
}

// snapshotFormat examines and repairs the bytes of a snapshot.
func (c *checker) snapshotFormat(path string) error {
	contents, damage, err := datadir.ExamineSnapshot(path)
	if err != nil {
		return err
	}
	if damage == nil {
		c.tell(path, "good: a snapshot of %s%s", human.Count(contents.Keys, "key", "keys"), placed(contents.Position))
		warning, refusal := datadir.BehindSnapshot(path, contents.Bytes, datadir.LogName)
		c.heed(path, warning, refusal)
		return nil
	}
	if !contents.Salvageable() {
		c.ruined(path, damage)
		return nil
	}
	keys, err := sift(&contents, path)
	if err != nil {
		return err
	}
	return c.damaged(path, withRisk(damage), keys, func() ([]string, error) {
		original, err := aof.SetAside(path, aof.Disk{}.Link)
		if err != nil {
			return nil, err
		}
		f, err := durable.Create(path, durable.FileMode)
		if err != nil {
			return nil, err
		}
		if err = salvage(contents, path, f); err == nil {
			err = f.Complete()
		}
		if err == nil {
			err = f.TakeName()
		}
		if err != nil {
			f.Discard()
			return nil, err
		}
		return []string{original}, durable.SyncDir(f.Dir())
	})
}

// withRisk adds what a repair cannot mend. A snapshot has one checksum, at its end.
func withRisk(damage error) error {
	if errors.Is(damage, rdb.ErrChecksum) {
		return fmt.Errorf("%w. The checksum does not tell where, so a repair keeps the damaged key or value and gives it a valid checksum: prefer a backup", damage)
	}
	return damage
}

// sift takes out of a damaged snapshot's contents what would end a start, and says how many keys are left.
func sift(contents *snapshot.Contents, path string) (keys string, err error) {
	f, err := os.Open(path)
	if err != nil {
		return "", err
	}
	defer f.Close()
	refused, err := contents.Sift(f)
	if err != nil {
		return "", fmt.Errorf("examine %s: %w", path, err)
	}
	keys = human.Count(contents.Keys, "key", "keys")
	if refused > 0 {
		keys += fmt.Sprintf(" (without %d that a server would not load)", refused)
	}
	return keys, nil
}

// salvage writes the undamaged part of the snapshot at path.
func salvage(contents snapshot.Contents, path string, to io.Writer) error {
	f, err := os.Open(path)
	if err != nil {
		return err
	}
	defer f.Close()
	return contents.Salvage(f, to)
}

func placed(p snapshot.Position) string {
	if !p.Known() {
		return ""
	}
	return fmt.Sprintf(" at offset %d of history %s", p.Offset, p.ID)
}
