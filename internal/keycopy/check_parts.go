package keycopy

import (
	"context"
	"os"

	"github.com/redis/go-redis/v9"

	"github.com/lockstep-db/lockstep/server/data/store"
	"github.com/lockstep-db/lockstep/server/disk/rdb"
)

// The parts of Check, for a caller that has a server's snapshot and so need not scan its keys.

// CheckCommands reports only on the commands in use. Once it has logged in, it sends INFO and COMMAND INFO.
func CheckCommands(ctx context.Context, server *redis.Options) (*Report, error) {
	c := &checker{job: &job{}, report: &Report{}}
	return c.report, c.checkCommands(ctx, &end{name: "source", options: server})
}

// SnapshotVisitor gets the content of a snapshot. Keys and entries are valid only during the call.
type SnapshotVisitor interface {
	// Next announces a key before its value takes memory.
	Next(db int, key []byte)
	// Entry is the key that was announced last, with its value.
	Entry(db int, e store.Entry)
	// Unsupported is a key whose value Lockstep cannot store.
	Unsupported(db int, key []byte)
	Library(source string)
}

// CheckSnapshot is Check for an open RDB file, whose content it also shows to visit, one value at a time.
func CheckSnapshot(ctx context.Context, file *os.File, visit SnapshotVisitor) (*Report, error) {
	c := &checker{job: &job{}, report: &Report{FromFile: true}}
	own := c.fileVisitor()
	err := readOpenFile(ctx, file, fileVisitor{
		next: visit.Next,
		entry: func(db int, e store.Entry) error {
			visit.Entry(db, e)
			return own.entry(db, e)
		},
		library: func(source string) {
			visit.Library(source)
			own.library(source)
		},
		unsupported: func(db int, what *rdb.UnsupportedTypeError) {
			if what.Key != nil {
				visit.Unsupported(db, what.Key)
			}
			own.unsupported(db, what)
		},
		warn: own.warn,
	})
	c.report.Warnings = c.done.Warnings
	return c.report, err
}
