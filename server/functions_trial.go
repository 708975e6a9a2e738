package server

import (
	"context"
	"io"

	"github.com/lockstep-db/lockstep/server/rdb"
	"github.com/lockstep-db/lockstep/server/script"
	"github.com/lockstep-db/lockstep/server/snapshot"
)

// checkSnapshot returns a function that finds out, outside the reactor, whether this
// server can load a snapshot. It calls keep, unless that is nil, with each record.
func (s *Server) checkSnapshot(keep func(*rdb.Record) error) func(context.Context, io.Reader) error {
	databases, version := s.keyspace.Databases(), s.config.RedisVersion
	return func(ctx context.Context, r io.Reader) error {
		return snapshot.Check(ctx, r, databases, newLibraryTrial(ctx, version).load, func(rec *rdb.Record) (err error) {
			if keep != nil {
				err = keep(rec)
			}
			s.process.Heap.Discarded(len(rec.Value.Data))
			return err
		})
	}
}

// libraryTrial loads function libraries apart from the server, to see whether they
// can be loaded. It belongs to the goroutine that made it.
type libraryTrial struct {
	ctx       context.Context // of the one check that it serves
	functions functions
}

func newLibraryTrial(ctx context.Context, version string) *libraryTrial {
	t := &libraryTrial{ctx: ctx}
	t.functions.engine = script.NewLibraries(t, scriptVersions(version))
	return t
}

func (t *libraryTrial) load(code string) error {
	name, err := libraryName(code)
	if err != nil {
		return err
	}
	lib, err := t.functions.engine.LoadLibrary(name, code)
	if err != nil {
		return err
	}
	return t.functions.admit([]*script.Library{lib}, false)
}

// A library that is being loaded calls no commands.

// Call is part of script.Host.
func (t *libraryTrial) Call([][]byte, int) (reply []byte, refused string) { return nil, "not now" }

// Allowed is part of script.Host.
func (t *libraryTrial) Allowed([][]byte) (allowed bool, invalid string) {
	return false, script.UnknownToACL
}

// SetReplication is part of script.Host.
func (t *libraryTrial) SetReplication(int) {}

// CountError is part of script.Host.
func (t *libraryTrial) CountError(string) {}

// ReplyBound is part of script.Host.
func (t *libraryTrial) ReplyBound() int { return 0 }

// Log is part of script.Host. The trial logs nothing, because the library logs when it is really
// loaded.
func (t *libraryTrial) Log(int, string) {}

// Interrupt is part of script.Host. The trial gives a library as much time as the real load does.
func (t *libraryTrial) Interrupt() string {
	if t.ctx.Err() != nil {
		return "the check was cancelled"
	}
	return ""
}
