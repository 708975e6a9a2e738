// Package model is an AOF without files or goroutines, for tests of package commit and for the simulation. Its
// disk delays, fails, fills and loses what was not synced. A contract test in package live holds this model and the real
// AOF to the same behaviour.
//
// The stream is the replication stream, and a frame is a run of its commands that is written as one piece. The base is the
// snapshot with which an AOF begins. Shared memory holds frames on their way to the files, and survives the process but not
// the pod.
package model

import (
	"slices"

	"github.com/lockstep-db/lockstep/server/disk/aof"
	"github.com/lockstep-db/lockstep/server/replication/commit"
)

// Crash is how a process ends. Each kind of crash also loses what the kinds before it lose.
type Crash uint8

// The crashes.
const (
	Kill      Crash = iota // the kernel and shared memory keep what they have
	PodLoss                // shared memory is gone
	PowerLoss              // shared memory is gone, and so is what was not synced
)

// record is a frame of commands. A record without commands is a heading, which names the stream's history and offset.
type record struct {
	commands []byte       // nil for a heading
	end      aof.Position // the position of the stream after the record
}

// files are the files of one AOF: a base, and the records that follow the base.
type files struct {
	base    []byte       // the snapshot
	from    aof.Position // the position of the stream at which the snapshot was made
	records []record     // oldest first
	synced  int          // how many of the records are synced
}

// endOf returns the position of the stream after the given number of records.
func (f *files) endOf(records int) aof.Position {
	if records == 0 {
		return f.from
	}
	return f.records[records-1].end
}

func (f *files) end() aof.Position { return f.endOf(len(f.records)) }

// append adds a frame of commands to the files, unsynced.
func (f *files) append(commands []byte) {
	end := f.end()
	end.Offset += int64(len(commands))
	f.records = append(f.records, record{commands, end})
}

// Disk is what outlives a process. The zero value is empty.
type Disk struct {
	files
	memory     [][]byte // the frames in shared memory, which follow the files
	usesMemory bool     // the files record that shared memory may have further frames

	receiptID     string // see aof.Receipt
	receiptOffset int64

	// Claim is the note on the volume that tells the next process whether the AOF has all acknowledged writes.
	Claim commit.Claim
	// LostOnlyMemory says that a Claim about the files has become ClaimsNothing only because the shared memory is gone.
	LostOnlyMemory bool
}

// Exists reports whether there is an AOF.
func (d *Disk) Exists() bool { return d.from.History.ID != "" }

// Clone returns a snapshot of the volume.
func (d *Disk) Clone() Disk {
	c := *d
	c.records, c.memory = slices.Clone(d.records), slices.Clone(d.memory)
	return c
}

// SimulateCrash changes the disk to what the next process would find after a crash. A PowerLoss drops the records that were not
// synced, except for the first unsyncedKept records, which the kernel happened to write back in time. The Claim becomes
// ClaimsNothing if the crash may have lost acknowledged writes, from shared memory or for want of a sync.
func (d *Disk) SimulateCrash(c Crash, unsyncedKept int) {
	mayLoseUnsynced := c == PowerLoss && d.Claim != commit.ClaimsSynced
	d.LostOnlyMemory = c != Kill && d.usesMemory && !mayLoseUnsynced && d.Claim > commit.ClaimsInPod
	if c == Kill {
		for _, commands := range d.memory {
			d.append(commands)
		}
	} else if d.usesMemory || mayLoseUnsynced {
		d.Claim = commit.ClaimsNothing
	}
	if c != Kill {
		d.receiptOffset = 0
	}
	if c == PowerLoss {
		d.records = d.records[:min(len(d.records), d.synced+unsyncedKept)]
	}
	d.memory, d.usesMemory = nil, false
}

// CoversReceipt is aof.Receipt.IsCoveredBy, of the files.
func (d *Disk) CoversReceipt() bool {
	return d.receiptOffset > 0 && d.receiptOffset <= d.end().Offset && d.receiptID == d.end().History.ID
}

// Read returns the base, the commands that follow the base in the files, and the position at which the commands end.
func (d *Disk) Read() (base, commands []byte, end aof.Position) {
	for _, r := range d.records {
		commands = append(commands, r.commands...)
	}
	return d.base, commands, d.end()
}

// Keeps reports whether some data would survive a crash of the kind c now. The functions frame and base say whether a
// frame of commands, or the base, contains the data. The base is tried last.
func (d *Disk) Keeps(c Crash, frame, base func([]byte) bool) bool {
	records := d.records
	if c == PowerLoss {
		records = records[:d.synced]
	}
	if c == Kill && slices.ContainsFunc(d.memory, frame) {
		return true
	}
	for _, r := range slices.Backward(records) {
		if frame(r.commands) {
			return true
		}
	}
	return d.Exists() && base(d.base)
}
