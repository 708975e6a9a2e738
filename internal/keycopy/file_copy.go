package keycopy

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"regexp"
	"slices"
	"time"

	"github.com/redis/go-redis/v9"

	"github.com/lockstep-db/lockstep/server/data/dataset"
	"github.com/lockstep-db/lockstep/server/data/store"
	"github.com/lockstep-db/lockstep/server/disk/rdb"
)

// fileKey is a key of a file on its way to the target.
type fileKey struct {
	name     string
	payload  []byte
	expireAt int64 // in Unix milliseconds; 0: never
}

// fileCopy is a copy whose source is an RDB file.
type fileCopy struct {
	*job
	encoder rdb.Encoder

	// The batch that is being collected.
	db    int
	keys  []fileKey
	bytes int64
}

// copyFile reads the file twice, so that nothing of a damaged one reaches the target.
func (j *job) copyFile(ctx context.Context) error {
	if j.Prune || j.SingleShard {
		return errors.New("-prune and -single-shard need a server as the source")
	}
	if j.Replace && j.KeepExisting {
		return errors.New("-replace and -keep-existing contradict each other")
	}
	libraries, err := j.surveyFile(ctx)
	if err != nil {
		return err
	}
	c := &fileCopy{job: j, encoder: rdb.Encoder{Compress: true}}
	err = readFile(ctx, j.From, fileVisitor{
		entry:   func(db int, e store.Entry) error { return c.add(ctx, db, e) },
		library: func(string) {}, unsupported: func(int, *rdb.UnsupportedTypeError) {}, warn: func(string) {},
	})
	if err == nil {
		err = c.send(ctx)
	}
	if err == nil {
		err = j.loadLibraries(ctx, libraries)
	}
	if err != nil {
		return err
	}
	if err := j.uncompared.err("%d keys could not be compared"); err != nil {
		j.warnOfGap("%v", err)
	}
	return errors.Join(j.unsupported.err("%d values of the file are of types that Lockstep lacks"),
		j.target.checkKept(ctx), j.differing.err("%d keys differ after their copy"))
}

var libraryName = regexp.MustCompile(`^#![^\n]*[ \t]"?(?i:name)="?(\w+)`)

// nameOfLibrary is empty if the source has no valid shebang line.
func nameOfLibrary(source string) string {
	if found := libraryName.FindStringSubmatch(source); found != nil {
		return found[1]
	}
	return ""
}

// surveyFile checks the file, and that the target has its databases.
func (j *job) surveyFile(ctx context.Context) (libraries []redis.Library, err error) {
	targets, err := j.target.primaries(ctx)
	if err != nil {
		return nil, err
	}
	keys := map[int]int64{}
	err = readFile(ctx, j.From, fileVisitor{
		entry: func(db int, _ store.Entry) error {
			keys[db]++
			j.done.Expected++
			return nil
		},
		library: func(source string) {
			libraries = append(libraries, redis.Library{Name: nameOfLibrary(source), Code: source})
		},
		unsupported: func(_ int, what *rdb.UnsupportedTypeError) {
			j.unsupported.add(string(what.Key), errors.New(what.What))
		},
		warn: func(text string) { j.warn("%s", text) },
	})
	if err != nil {
		return nil, fmt.Errorf("nothing was copied: %w", err)
	}
	if err := j.checkDatabases(ctx, j.From, keys); err != nil {
		return nil, err
	}
	return libraries, j.checkConsent(ctx, targets)
}

func (c *fileCopy) add(ctx context.Context, db int, e store.Entry) error {
	expireAt, _ := e.ExpireAt()
	if expireAt != 0 && expireAt <= time.Now().UnixMilli() {
		return nil // RESTORE would delete the target's key
	}
	if db != c.db || len(c.keys) == batchKeys || c.bytes >= c.BatchBytes {
		if err := c.send(ctx); err != nil {
			return err
		}
	}
	payload := slices.Clone(dataset.Dump(&c.encoder, e))
	c.db, c.keys, c.bytes = db, append(c.keys, fileKey{string(e.Key()), payload, expireAt}), c.bytes+int64(len(payload))
	return nil
}

// send restores the batch, and reads it back.
func (c *fileCopy) send(ctx context.Context) error {
	keys, target := c.keys, c.target.in(c.db)
	c.keys, c.bytes = nil, 0
	var restores, dumps [][]any
	for _, key := range keys {
		restores = append(restores, c.restore(key.name, key.expireAt, key.payload, "ABSTTL"))
	}
	replies, err := target(ctx, restores)
	if err != nil {
		return fmt.Errorf("write to the target: %w", err)
	}
	var restored []fileKey
	for i, key := range keys {
		switch err := replies[i].Err(); {
		case isTaken(err) && c.KeepExisting:
			c.done.Kept++
		case err != nil && !isTaken(err):
			c.refused.add(key.name, err)
		default:
			c.done.Copied++
			c.done.Bytes += int64(len(key.payload))
			restored, dumps = append(restored, key), append(dumps, []any{"DUMP", key.name})
		}
	}
	if replies, err = target(ctx, dumps); err != nil {
		return fmt.Errorf("compare: %w", err)
	}
	for i, key := range restored {
		c.compareRestored(key, replies[i])
	}
	c.report()
	return nil
}

func (c *fileCopy) compareRestored(key fileKey, dump *redis.Cmd) {
	soon := time.Now().Add(timeout).UnixMilli()
	want, unread := digest(key.payload, soon)
	payload, err := dump.Text()
	if errors.Is(err, redis.Nil) {
		expiring := key.expireAt != 0 && key.expireAt <= soon
		if !expiring && want != uint64(rdb.TypeHash) { // that is the digest of a hash whose fields all expire
			c.differing.add(key.name, errors.New("the target does not have it"))
		}
		return
	}
	var got uint64
	if err == nil {
		got, err = digest([]byte(payload), soon)
	}
	switch err := cmp.Or(unread, err); {
	case err != nil:
		c.uncompared.add(key.name, err)
	case got != want:
		c.differing.add(key.name, errors.New("the target has another value"))
	default:
		c.done.Compared++
	}
}

// loadLibraries leaves out the target's own with KeepExisting.
func (j *job) loadLibraries(ctx context.Context, libraries []redis.Library) error {
	if j.KeepExisting && len(libraries) > 0 {
		existing, err := j.target.clientOf(database{j.target.end, 0}).FunctionList(ctx, redis.FunctionListQuery{}).Result()
		if err != nil {
			return fmt.Errorf("list the function libraries of %v: %w", j.target, err)
		}
		libraries = slices.DeleteFunc(libraries, func(l redis.Library) bool {
			return slices.ContainsFunc(existing, func(e redis.Library) bool { return e.Name == l.Name })
		})
	}
	return j.target.load(ctx, libraries)
}
