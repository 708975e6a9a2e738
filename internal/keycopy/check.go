package keycopy

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"slices"
	"time"

	"github.com/redis/go-redis/v9"

	"github.com/lockstep-db/lockstep/server/data/store"
	"github.com/lockstep-db/lockstep/server/disk/rdb"
)

// Check reads the source that Options.From names, and reports what a migration would meet. It changes nothing, and
// uses no target. Each value is loaded as Lockstep would load it, since the source's memory says little about
// hash templates or roaring bitmaps.
func Check(ctx context.Context, o Options) (*Report, error) {
	o.BatchBytes = cmp.Or(o.BatchBytes, DefaultBatchBytes)
	c := &checker{job: &job{Options: o}, report: &Report{FromFile: isFile(o.From)}}
	var err error
	if c.report.FromFile {
		err = readFile(ctx, c.From, c.fileVisitor())
	} else {
		err = c.checkServers(ctx)
	}
	c.report.Warnings = c.done.Warnings
	return c.report, errors.Join(c.unread.err("%d keys could not be read"), err)
}

type checker struct {
	*job
	report *Report
}

func (c *checker) fileVisitor() fileVisitor {
	return fileVisitor{
		entry: func(db int, e store.Entry) error {
			c.count(db, e)
			return nil
		},
		library:     c.checkLibrary,
		unsupported: func(db int, what *rdb.UnsupportedTypeError) { c.report.lacks(what.What, db, what.Key) },
		warn:        func(text string) { c.warn("%s", text) },
	}
}

func (c *checker) count(db int, e store.Entry) {
	r, size := c.report, int64(e.Size())
	r.Keys++
	r.Bytes += size
	r.Databases = max(r.Databases, db+1)
	if size > r.LargestBytes {
		r.Largest, r.LargestBytes = Key{db, string(e.Key())}, size
	}
	c.done.Compared++
	if r.FromFile && r.Keys%batchKeys == 0 {
		c.job.report()
	}
}

func (c *checker) checkServers(ctx context.Context) (err error) {
	if c.source, err = c.newSource(); err != nil {
		return err
	}
	if err := c.findShards(ctx); err != nil {
		return err
	}
	value := newScratch()
	defer value.close()
	for _, shard := range c.shards {
		if shard.before, err = shard.info(ctx); err != nil {
			return err
		}
		defer c.warnOfEvictions(ctx, shard)
		err = cmp.Or(c.admit(shard, nil), c.findDatabases(ctx, shard), c.checkCommands(ctx, shard), c.checkLibraries(ctx, shard))
		if err != nil {
			return err
		}
		c.noteBlindSpots(shard)
		if err := c.checkBlessed(ctx, shard); err != nil {
			return err
		}
		err := c.eachBatch(ctx, shard, nil, c.inParts(func(ctx context.Context, b batch) error { return c.checkValues(ctx, b, value) }))
		if err != nil {
			return err
		}
	}
	return cmp.Or(c.checkSlots(ctx), c.checkNeeds(ctx))
}

// builtInModules come with every Redis 8 or Valkey 9, and keep no data outside keys.
var builtInModules = []string{"lua", "vectorset"}

// noteBlindSpots has the report say what cannot be seen at a server.
func (c *checker) noteBlindSpots(shard *end) {
	if shard.hidesDatabases {
		c.report.unchecked("the databases of %v other than 0: allow +select", shard)
	}
	if c.SingleShard && c.slots != "" {
		c.report.note("the other shards of the cluster, because of -single-shard")
	}
	if shard.before["role"] == "slave" {
		c.report.note("the reads of the primary's clients, because %v is a replica", shard)
	}
	for _, module := range shard.before.modules() {
		if !slices.Contains(builtInModules, module) {
			c.report.note("what the module %.40q keeps outside keys, such as indexes: check an RDB file too", module)
		}
	}
}

func (c *checker) checkValues(ctx context.Context, b batch, value *scratch) error {
	replies, err := b.atHolder(ctx, readValues(b.keys...))
	if err != nil {
		return fmt.Errorf("read from the source: %w", err)
	}
	for i, key := range b.keys {
		text, err := replies[2*i+1].Text()
		c.sizes.note(len(text))
		if err == nil {
			ttl, _ := replies[2*i].Int64() // it changes the size by a few bytes
			err = c.checkValue(Key{b.db, key}, []byte(text), ttl > 0, value)
		}
		if err != nil && !errors.Is(err, redis.Nil) {
			c.unread.add(key, err)
		}
	}
	return nil
}

func (c *checker) checkValue(key Key, payload []byte, expires bool, value *scratch) error {
	v, err := rdb.ParseDump(payload)
	var unsupported *rdb.UnsupportedTypeError
	if errors.As(err, &unsupported) {
		c.report.lacks(unsupported.What, key.DB, []byte(key.Name))
		return nil
	}
	if err != nil {
		return err
	}
	c.warnOfFormat(payload)
	expireAt := int64(0)
	if expires {
		expireAt = time.Now().Add(time.Hour).UnixMilli()
	}
	if err := value.begin([]byte(key.Name), &v, expireAt); err != nil {
		return err
	}
	if e, found := value.entry(); found {
		c.count(key.DB, e)
	}
	return nil
}

// warnOfFormat takes a payload that rdb.ParseDump or a target has accepted.
func (j *job) warnOfFormat(payload []byte) {
	if warning := rdb.PayloadWarning(payload); warning != "" {
		j.warn("%s", warning)
	}
}
