package command

import (
	"slices"
	"strconv"
	"strings"

	"github.com/lockstep-db/lockstep/server/data/dataset"
	"github.com/lockstep-db/lockstep/server/data/store"
)

// ~h is one of few hashes, ~f a field, ~x a number.
var fieldTimeTemplates = lines(`
HSET ~h ~f ~x ~f ~x
HSET ~h ~f ~x
HSETEX ~h [EX t|PXAT M] FIELDS 2 ~f ~x ~f ~x
HSETEX ~h [|FNX|FXX] [|EX t|PX m|EXAT S|PXAT M|KEEPTTL] FIELDS [1|2|2] ~f ~x ~f ~x
HGETEX ~h [EX t|PX m|EXAT S|PXAT M|PERSIST] FIELDS 2 ~f ~f
HEXPIRE ~h t [|NX|XX|GT|LT] FIELDS 2 ~f ~f
HPEXPIRE ~h m [|NX|XX|GT|LT] FIELDS 1 ~f
HEXPIREAT ~h S [|NX|XX|GT|LT] FIELDS 2 ~f ~f
HPEXPIREAT ~h M [|NX|XX|GT|LT] FIELDS [1|2|3|0|x] ~f ~f
HPERSIST ~h FIELDS 2 ~f ~f
HPEXPIRETIME ~h FIELDS 3 ~f ~f ~f
HPEXPIRETIME ~h FIELDS 3 ~f ~f ~f
HTTL ~h FIELDS [1|2|0] ~f ~f
HGETDEL ~h FIELDS 1 ~f
HDEL ~h ~f
HINCRBY ~h ~f ~x
HINCRBYFLOAT ~h ~f 0.5
HSETNX ~h ~f ~x
HMGET ~h ~f ~f ~f
HLEN ~h
HEXISTS ~h ~f
COPY ~h ~h [|REPLACE]
RENAME ~h ~h
SET ~h x
DEL ~h
`)

// What Redis does beyond Valkey, or tells in the same events as this server.
var redisFieldTimeTemplates = slices.Concat(fieldTimeTemplates, lines(`
HEXPIRE ~h [0|t] FIELDS 2 ~f ~f
HPEXPIREAT ~h [5|M] [|NX|GT|LT] FIELDS 1 ~f [|NX|XX|zz]
HSETEX ~h FIELDS 1 ~f ~x [|EX t|EXAT 5|PX 0|FNX|FXX] [|EX t|KEEPTTL|FNX]
HGETEX ~h FIELDS 1 ~f [|EX t|EXAT 5|PX 0|PERSIST] [|EX t]
PEXPIREAT ~h M
PERSIST ~h
`))

func fieldTimeWord(g *generator, w string) ([][]byte, bool) {
	switch w {
	case "~h":
		return one("timed" + strconv.Itoa(g.rand.IntN(3))), true
	case "~f":
		return one("f" + strconv.Itoa(g.rand.IntN(8))), true
	case "~x":
		return one(strconv.Itoa(g.rand.IntN(100))), true
	}
	return nil, false
}

const fieldTimeCommands = "HSET HSETEX HGETEX HEXPIRE HPEXPIRE HEXPIREAT HPEXPIREAT HPERSIST HPEXPIRETIME HTTL HGETDEL HDEL HINCRBY HINCRBYFLOAT HSETNX"

// aboutTheSameTimes says whether replies differ by no more than the clocks do.
func aboutTheSameTimes(_ [][]byte, ours, theirs replyNode) bool {
	return slices.EqualFunc(ours.elems, theirs.elems, func(a, b replyNode) bool {
		x, errX := strconv.ParseInt(a.text, 10, 64)
		y, errY := strconv.ParseInt(b.text, 10, 64)
		return a.text == b.text || errX == nil && errY == nil && min(x, y) > 0 && max(x-y, y-x) <= clockTolerance.Milliseconds()
	})
}

// withoutTimes is for the comparison with a server whose digests say nothing of the
// times of fields.
type withoutTimes struct{ *subject }

func (s withoutTimes) takeEvents() []string { return withoutRemovals(s.subject.takeEvents()) }

// valkeyWithTimes is the other side: it has names of its own for the removal of a field
// whose time is given in the past.
type valkeyWithTimes struct{ *redisServer }

func (s valkeyWithTimes) takeEvents() []string { return withoutRemovals(s.redisServer.takeEvents()) }

func withoutRemovals(events []string) []string {
	return slices.DeleteFunc(events, func(event string) bool {
		return strings.Contains(event, ": hexpire") || strings.Contains(event, ": hdel ")
	})
}

func (s withoutTimes) digest(key string) string {
	db, other := s.env.Keyspace.DB(s.db), []byte("\x00without times")
	unmute := s.call.muteAdded()
	defer unmute()
	if !db.Copy([]byte(key), db, other) {
		return missing
	}
	defer db.Delete(other)
	e, _ := db.Find(other)
	if e.Type() == store.TypeHash {
		var fields [][]byte
		e.Hash().EachTime(func(field []byte, _ int64) bool {
			fields = append(fields, slices.Clone(field))
			return true
		})
		w := db.EditHash(other)
		for _, field := range fields {
			w.SetTime(field, 0)
		}
	}
	e, _ = db.Find(other)
	return dataset.OfValue(e).String()
}
