package keystats

import (
	"github.com/lockstep-db/lockstep/server/client/arg"
	"github.com/lockstep-db/lockstep/server/data/store"
	"github.com/lockstep-db/lockstep/server/net/resp"
)

// reply answers KEYSTATS GET, as docs/reference/diagnostics.md#statistics-of-keys describes. Only a complete walk shows its counts.
func (r *request) reply(out *resp.Writer, now int64) {
	c := r.walk.census
	switch {
	case !r.ended:
		out.Map(3)
		arg.TextField(out, "state", "running")
		arg.IntField(out, "visited", c.visited)
		arg.IntField(out, "keys", r.keys)
	case r.failure != nil:
		out.Map(2)
		arg.TextField(out, "state", "failed")
		arg.TextField(out, "reason", r.failure.Error())
	default:
		out.Map(9)
		arg.TextField(out, "state", "done")
		arg.IntField(out, "visited", c.visited)
		arg.IntField(out, "unseen-keys", c.unseen.keys)
		arg.IntField(out, "unseen-bytes", c.unseen.bytes)
		c.replyGroups(out)
		c.replyLargest(out, now)
		replySample(out, "sample-by-count", &c.byCount)
		replySample(out, "sample-by-size", &c.bySize)
		arg.IntField(out, "sample-threshold", int64(c.bySize.threshold))
	}
}

func (c *census) replyGroups(out *resp.Writer) {
	out.BulkString("groups")
	mark, rows := out.Mark(), 0
	for _, db := range c.databases {
		for i, t := range db.groups {
			if t.keys == 0 {
				continue
			}
			rows++
			out.Map(7)
			out.BulkString("pattern")
			if i < len(c.globs) {
				out.BulkString(c.globs[i])
			} else {
				out.Null()
			}
			arg.IntField(out, "db", int64(db.index))
			arg.IntField(out, "keys", t.keys)
			arg.IntField(out, "bytes", t.bytes)
			arg.IntField(out, "persistent-keys", t.persistentKeys)
			arg.IntField(out, "persistent-bytes", t.persistentBytes)
			replyTypes(out, t.types)
		}
	}
	out.InsertArray(mark, rows)
}

func replyTypes(out *resp.Writer, types uint8) {
	out.BulkString("types")
	mark, n := out.Mark(), 0
	for kind := store.TypeString; kind <= store.TypeStream; kind++ {
		if types&(1<<kind) != 0 {
			out.BulkString(kind.String())
			n++
		}
	}
	out.InsertArray(mark, n)
}

func (c *census) replyLargest(out *resp.Writer, now int64) {
	out.BulkString("largest")
	out.Array(len(c.biggest.kept))
	for _, key := range c.biggest.sorted() {
		ttl := int64(-1) // as PTTL says of a key without one
		if key.expireAt != 0 {
			ttl = max(0, key.expireAt-now)
		}
		out.Map(7)
		arg.TextField(out, "name", key.name)
		arg.IntField(out, "name-bytes", int64(key.nameBytes))
		arg.IntField(out, "db", int64(key.database))
		arg.TextField(out, "type", key.kind.String())
		arg.IntField(out, "length", key.length)
		arg.IntField(out, "bytes", key.size)
		arg.IntField(out, "pttl", ttl)
	}
}

// replySample writes names and sizes in turn.
func replySample(out *resp.Writer, field string, sample *ranking) {
	out.BulkString(field)
	out.Array(2 * len(sample.kept))
	for _, key := range sample.kept {
		out.BulkString(key.name)
		out.Int(key.size)
	}
}
