// Package promotion makes a standalone replica that has become a primary stay one after a restart. Its file or its flags may
// still say replicaof, and the old primary's snapshot would replace every write since.
//
// A Keeper belongs to the reactor. After the start it touches files only in jobs that its Host runs one after the other.
package promotion

import (
	"net"
	"path/filepath"
	"slices"
	"strconv"

	"github.com/lockstep-db/lockstep/server/disk/aof"
	"github.com/lockstep-db/lockstep/server/disk/datadir"
	"github.com/lockstep-db/lockstep/server/process/config"
)

// mostLeft bounds Keeper.left. Its first address always stays, because that is the one of the flags.
const mostLeft = 64

// Host is the server as a Keeper sees it.
type Host struct {
	Config   func() *config.Config
	Warningf func(format string, args ...any)
	// MayWrite returns an error if another server holds the data file.
	MayWrite func() error
	// OnFiles runs work outside the reactor when all earlier work has ended, and then calls done on the reactor.
	OnFiles func(work func() error, done func(error))
	// ResumeWrites is called when HoldsWrites may have ended.
	ResumeWrites func()
}

// Keeper keeps the record in step with the server's role.
type Keeper struct {
	Host

	left     []string // the addresses that the server has followed, any of which may be in its configuration
	recorded bool     // the record may exist
	storing  int      // records that are not on the disk yet
}

// HoldsWrites reports whether a crash would forget the promotion.
func (k *Keeper) HoldsWrites() bool { return k.storing > 0 }

// Resume takes replicaof out of the configuration at the start, if it names a primary from which this data was promoted.
func (k *Keeper) Resume() error {
	if !k.applies() {
		return nil
	}
	c, file := k.Config(), k.record()
	left, err := file.load()
	if err != nil || left == nil {
		return err
	}
	data := datadir.Layout{Snapshot: k.snapshot(), Log: aof.Where{Dir: filepath.Join(c.Dir, c.AppendDirName)}}
	to := c.ReplicaOf
	if to == nil || !slices.Contains(left, net.JoinHostPort(to.Host, strconv.Itoa(to.Port))) || !data.HasFiles() {
		return file.remove() // the configuration has changed since, or the data is gone
	}
	k.Warningf("replicaof %s %d is ignored, because this server was promoted since, and would lose its own writes. "+
		"Remove the directive. To follow that primary again, send REPLICAOF, or delete %s before the start", to.Host, to.Port, file)
	c.ReplicaOf, k.left, k.recorded = nil, left, true
	return nil
}

// Follows is called when the server becomes a replica of HOST:PORT.
func (k *Keeper) Follows(address string) {
	if !slices.Contains(k.left, address) {
		k.left = append(k.left, address)
	}
	if len(k.left) > mostLeft {
		k.left = slices.Delete(k.left, 1, 2)
	}
	if k.recorded {
		k.recorded = false
		k.OnFiles(k.record().remove, k.report)
	}
}

// Leads is called when the server becomes a primary.
func (k *Keeper) Leads() {
	if len(k.left) == 0 || !k.applies() {
		return
	}
	file, left := k.record(), slices.Clone(k.left)
	k.recorded = true
	k.storing++
	k.OnFiles(func() error { return file.store(left) }, func(err error) {
		k.report(err)
		k.storing--
		k.ResumeWrites()
	})
}

// applies is false where the operator or a map of slots gives the role, and where a restart finds no writes anyway.
func (k *Keeper) applies() bool {
	c := k.Config()
	keepsData := (c.AppendOnly || len(c.Save) > 0) && k.MayWrite() == nil
	return keepsData && !c.Managed && len(c.Slots) == 0
}

func (k *Keeper) snapshot() string { return filepath.Join(k.Config().Dir, k.Config().DBFilename) }

// record goes by the snapshot's name, so that servers can share a directory.
func (k *Keeper) record() record { return record(k.snapshot() + ".promoted") }

func (k *Keeper) report(err error) {
	if err != nil {
		k.Warningf("A restart may not keep this server's role, so make its configuration say that role: %v", err)
	}
}
