// Package keycopy copies the keys of a Redis, Valkey or Lockstep, or of all shards of a Redis Cluster, to one
// server or a set of shards, with SCAN, DUMP and RESTORE. It changes nothing that the target has unless it is told to
// (consent.go), and succeeds only if a comparison of both sides at the end finds no difference. It asks for more than
// these commands, and says what it cannot know without the answers. The source may also be an RDB file (file_copy.go),
// and Check only reads a source (check.go). Neither may harm the source (source_care.go). The package starts no goroutines.
package keycopy

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"slices"

	"github.com/redis/go-redis/v9"
)

// DefaultBatchBytes keeps a fast network busy, and is little beside any server's memory.
const DefaultBatchBytes = 16 << 20

// Options describe a copy.
type Options struct {
	From, To                 string       // URLs, or HOST:PORT; From may be the path of an RDB file
	FromPassword, ToPassword string       // for a URL that has none
	Replace                  bool         // accept a target that has keys or function libraries, and replace those of the same name
	BestEffort               bool         // succeed although clients write to the source, or a part cannot be read or compared
	Prune                    bool         // delete the target's keys and function libraries that the source does not have
	KeepExisting             bool         // of a file, copy only the keys and function libraries that the target lacks
	SingleShard              bool         // of a Redis Cluster, copy only the node that From names
	BatchBytes               int64        // of the values that are held at once, at most; a larger one travels alone. 0: DefaultBatchBytes
	Progress                 func(Result) // called after each batch; may be nil
	// Confirm is asked before anything is changed, if Prune would delete nearly all keys. Without it the answer is no.
	Confirm func(doubt string) bool
}

// Result is what has been done, also when an error has ended it. SCAN may name a key twice, which then counts twice.
type Result struct {
	Expected                  int64 // keys of the source at the beginning; 0: unknown
	Copied, Deleted, Compared int64 // keys
	Kept                      int64 // keys of the target that KeepExisting has left alone
	Bytes                     int64 // of the values that were copied
	Warnings                  []string
}

// job is one copy.
type job struct {
	Options
	done   Result
	source *end   // as From names it
	shards []*end // of the source; a server by itself is one
	target *target
	slots  string // which shard had which at the beginning
	sizes  sizeGuess

	libraries        []string // the names of the source's function libraries
	librariesUnknown bool     // it may have others
	firstGap         error    // see warnOfGap

	unread, unsupported, refused, differing, uncompared tally
}

// Run copies all databases and the function libraries. Keys that one of the servers refuses
// do not end it; the error names the first of them. No error has a password in it.
func Run(ctx context.Context, o Options) (Result, error) {
	o.BatchBytes = cmp.Or(o.BatchBytes, DefaultBatchBytes)
	j := &job{Options: o}
	err := j.run(ctx)
	if err == nil && j.firstGap != nil && !j.BestEffort {
		err = fmt.Errorf("the target is not known to equal the source, which -best-effort accepts: %w", j.firstGap)
	}
	return j.done, errors.Join(j.unread.err("the source refused %d keys"), j.refused.err("the target refused %d keys"), err)
}

func (j *job) run(ctx context.Context) error {
	var badFrom error
	if !isFile(j.From) {
		j.source, badFrom = j.newSource()
	}
	to, badTo := newEnd("target", j.To, j.ToPassword)
	if err := cmp.Or(badFrom, badTo); err != nil {
		return err
	}
	j.target = newTarget(to)
	defer j.target.close()
	if j.source == nil {
		return j.copyFile(ctx)
	}
	if j.KeepExisting {
		return errors.New("-keep-existing needs an RDB file as the source")
	}
	if err := j.survey(ctx); err != nil {
		return err
	}
	for _, shard := range j.shards {
		defer j.warnOfEvictions(ctx, shard) // after the comparison, which reads every value again
		if err := j.eachBatch(ctx, shard, nil, j.inParts(j.transfer)); err != nil {
			return err
		}
		if err := j.copyFunctions(ctx, shard); err != nil {
			return err
		}
		if err := j.warnOfBlessed(ctx, shard); err != nil {
			return err
		}
	}
	if j.Prune {
		if err := j.prune(ctx); err != nil {
			return err
		}
	}
	return j.verify(ctx)
}

// batch is some keys of one database, with connections to that database.
type batch struct {
	db     int
	keys   []string
	holder *redis.Client
	others []*redis.Client
	target sender // nil in a check
}

func (b batch) atHolder(ctx context.Context, commands [][]any) ([]*redis.Cmd, error) {
	return pipelineOfValues(ctx, b.holder, commands)
}

// batchKeys is enough to hide the time on the network.
const batchKeys = 500

// eachBatch visits all keys of a server, some perhaps more than once.
func (j *job) eachBatch(ctx context.Context, holder *end, others []*end, visit func(context.Context, batch) error) error {
	for _, db := range holder.databases {
		b := batch{db: db, holder: holder.client(db)}
		if j.target != nil {
			b.target = j.target.in(db)
		}
		for _, e := range others {
			b.others = append(b.others, e.client(db))
		}
		err := j.scan(ctx, b, visit)
		for _, c := range append(b.others, b.holder) {
			_ = c.Close() // all replies were read
		}
		if err != nil {
			return fmt.Errorf("database %d of %v: %w", db, holder, err)
		}
	}
	return nil
}

func (j *job) scan(ctx context.Context, b batch, visit func(context.Context, batch) error) (err error) {
	for cursor := uint64(0); ; {
		if b.keys, cursor, err = b.holder.Scan(ctx, cursor, "", batchKeys).Result(); err != nil {
			return fmt.Errorf("SCAN: %w", err)
		}
		if err := visit(ctx, b); err != nil || cursor == 0 {
			return err
		}
		j.report()
	}
}

func (j *job) report() {
	if j.Progress != nil {
		j.Progress(j.done)
	}
}

func (j *job) warn(format string, args ...any) {
	if text := fmt.Sprintf(format, args...); !slices.Contains(j.done.Warnings, text) {
		j.done.Warnings = append(j.done.Warnings, text)
	}
}

// warnOfGap warns of something for which the target may differ from the source. That fails a copy unless BestEffort is set.
func (j *job) warnOfGap(format string, args ...any) {
	j.warn(format, args...)
	j.firstGap = cmp.Or(j.firstGap, fmt.Errorf(format, args...))
}

// tally counts keys with which something is wrong.
type tally struct {
	count int
	first error
}

func (t *tally) add(key string, err error) {
	if t.count++; t.first == nil {
		t.first = fmt.Errorf("%.200q: %w", key, err)
	}
}

// err is nil without such keys. format takes their number.
func (t *tally) err(format string) error {
	if t.count == 0 {
		return nil
	}
	return fmt.Errorf(format+", the first of them %w", t.count, t.first)
}
