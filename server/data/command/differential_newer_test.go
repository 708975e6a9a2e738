package command

import (
	"bytes"
	"slices"
	"strconv"
	"strings"
	"testing"
)

// What the newest servers have beyond Redis 7.2 is compared with them: Redis 8.6 and 8.8 and
// Valkey 9.1, as hack/get-peer unpacks them. Effects are compared by what becomes of
// them (TestEffectsMakeAReplicaEqual): ours are spelled in words that old replicas know.

func TestRandomNewerCommandsBehaveAsOnRedis86(t *testing.T) {
	RunDifferential(t, Differential{Steps: 3000, Seeds: []uint64{1, 2, 3}, groups: redis86Groups, differences: redis86Differences,
		Start: func(t *testing.T) (side, side) { return newSubject(t), startPeer(t, "redis86") }})
}

func TestRandomNewerCommandsBehaveAsOnRedis88(t *testing.T) {
	RunDifferential(t, Differential{Steps: 3000, Seeds: []uint64{1, 2, 3}, groups: redis88Groups, differences: redis88Differences,
		Start: func(t *testing.T) (side, side) { return newSubject(t), startPeer(t, "redis88") }})
}

func TestRandomNewerCommandsBehaveAsOnValkey91(t *testing.T) {
	RunDifferential(t, Differential{Steps: 3000, Seeds: []uint64{1, 2, 3}, groups: valkey91Groups, differences: valkey91Differences,
		Start: func(t *testing.T) (side, side) {
			return withoutTimes{newSubject(t)}, valkeyWithTimes{startPeer(t, "valkey91")}
		}})
}

// What all servers have is compared with newer ones, too: so it is known what Redis 7.0
// alone does otherwise.

func TestRandomCommandsBehaveAsOnRedis80(t *testing.T) {
	RunDifferential(t, Differential{Steps: 3000, Seeds: []uint64{1, 2, 3}, groups: commandGroups, repliesOnly: true,
		differences: slices.Concat(redis80Differences, differences),
		Start:       func(t *testing.T) (side, side) { return newSubject(t), startPeer(t, "redis80") }})
}

func TestRandomCommandsBehaveAsOnValkey81(t *testing.T) {
	RunDifferential(t, Differential{Steps: 3000, Seeds: []uint64{1, 2, 3}, groups: commandGroups, repliesOnly: true,
		differences: slices.Concat(valkey81Differences, differences),
		Start:       func(t *testing.T) (side, side) { return newSubject(t), startPeer(t, "valkey81") }})
}

var redis80Differences = []difference{
	beside("COMMAND", "Redis 8 finds no keys in a call of XREAD that is wrong", refusedThere),
	beside("XREAD XREADGROUP", "the error about unequal numbers of keys and IDs names + as well", func(_ [][]byte, o, th replyNode) bool {
		return strings.HasPrefix(o.text, "ERR Unbalanced 'xread") && strings.HasPrefix(th.text, "ERR Unbalanced 'xread")
	}),
	beside("GEOPOS", "numbers have the fewest digits that identify them", sameDistances),
	beside("ZADD ZINCRBY ZCOUNT ZRANGE ZRANGESTORE ZRANGEBYSCORE ZREVRANGEBYSCORE ZREMRANGEBYSCORE SORT SORT_RO",
		"hexadecimal numbers are refused", refusedThere),
	beside("BITCOUNT", "the end may not be missing", refusedThere),
	lsetDifference,
}

var valkey81Differences = []difference{
	beside("DBSIZE", "a key that is over when it is written is never there", func(_ [][]byte, o, th replyNode) bool { return o.kind == ':' && th.kind == ':' }),
	beside("BITCOUNT BITPOS", "of two errors the other one is named", func(_ [][]byte, o, th replyNode) bool { return o.kind == '-' && th.kind == '-' }),
	beside("OBJECT", "the length of the key counts for whether a string is embedded", func(_ [][]byte, o, th replyNode) bool {
		return o.text == "embstr" && th.text == "raw" || o.text == "raw" && th.text == "embstr"
	}),
	lsetDifference,
}

// Of the largest and the smallest integer both newer servers use the last 32 bits alone, and
// overwrite an element at the end or the beginning.
var lsetDifference = beside("LSET", "the largest integers are no index", func(_ [][]byte, o, _ replyNode) bool { return o.text == string(errIndexRange) })

func refusedThere(_ [][]byte, _, th replyNode) bool { return th.kind == '-' }

// beside is a difference from one server in addition to those from all.
func beside(commands, reason string, same func(args [][]byte, ours, theirs replyNode) bool) difference {
	return difference{commands, reason, func(args [][]byte, o, th replyNode) bool {
		always := intended(differences, args).same
		return same(args, o, th) || always != nil && always(args, o, th)
	}, nil}
}

var redis86Groups = []commandGroup{
	{"times of fields", 20, redisFieldTimeTemplates, fieldTimeWord},
	{"newer strings", 10, newerStringTemplates, newerStringWord},
	{"newer bits", 5, newerBitTemplates, nil},
	{"newer streams", 20, newerStreamTemplates, newerStreamWord},
}

var redis88Groups = []commandGroup{
	{"newer streams", 10, newerStreamTemplates, newerStreamWord},
	{"released entries", 20, releasedTemplates, newerStreamWord},
	{"bounded counters", 10, increxTemplates, increxWord},
	{"counts of members", 5, countTemplates, nil},
}

var valkey91Groups = []commandGroup{
	{"times of fields in Valkey", 20, fieldTimeTemplates, fieldTimeWord},
	{"newer strings of Valkey", 10, valkeyStringTemplates, newerStringWord},
	{"polygons", 10, polygonTemplates, polygonWord},
}

// ~x is one of few short strings, so that conditions are often met.
var newerStringTemplates = lines(`
SET k ~x
SET k ~x
SET k ~x [IFEQ|IFNE] ~x
SET k ~x [IFEQ|IFNE|ifeq] ~x [|GET] [|EX t|PXAT M|KEEPTTL] [|||IFEQ ~x|zz|EX 0]
SET k ~x [IFDEQ|IFDNE] ~digest [|EX t|KEEPTTL]
SET k ~x [|NX|XX] [IFEQ|IFDNE] [|~digest]
GET k
RPUSH k a
DEL k
DIGEST k
DELEX k [|IFEQ ~x|IFNE ~x|IFDEQ ~digest|IFDNE ~digest|IFEQ|zz a|IFEQ a a]
DELEX k IFEQ ~x
MSETEX 2 k ~x k ~x [|NX|XX] [|EX t|PX m|EXAT S|PXAT M|KEEPTTL]
MSETEX [1|2|3|0|x|-1|99999999999] k ~x k ~x [|NX|XX|EX 0|PX -1|EX x|GET] [|EX t|KEEPTTL|XX]
MSETEX 1 k ~x [|NX|EXAT 5|PXAT 5]
PEXPIRE k m
COMMAND GETKEYS MSETEX [1|2|3|x] k ~x k ~x
`)

var valkeyStringTemplates = lines(`
SET k ~x
SET k ~x
SET k ~x IFEQ ~x [|GET] [|EX t|PXAT M|KEEPTTL] [|||zz]
GET k
RPUSH k a
DEL k
DELIFEQ k ~x
DELIFEQ k ~x
MSETEX 2 k ~x k ~x [|NX|XX] [|EX t|PX m|EXAT S|PXAT M|KEEPTTL]
MSETEX 1 k ~x [|NX|EX 0|zz]
`)

var newerBitTemplates = lines(`
SET k v
SETBIT k o 1
BITOP [DIFF|DIFF1|ANDOR|ONE] k k k
BITOP [DIFF|DIFF1|ANDOR|ONE|one|XOR|AND] k (k)*
RPUSH k a
`)

// ~v is a vertex or a place in a region, ~V one anywhere.
var polygonTemplates = lines(`
GEOADD geo1 ~v a ~v b ~v c ~v d
GEOADD geo1 ~V e ~V f ~v g ~v h
GEOSEARCH geo1 BYPOLYGON 3 ~v ~v ~v [|ASC|DESC] [|WITHDIST|WITHCOORD] [|COUNT 2]
GEOSEARCH geo1 BYPOLYGON 5 ~v ~v ~v ~v ~v [|ASC|DESC] [|WITHDIST]
GEOSEARCH geo1 BYPOLYGON [3|2|4|x|-1] ~v ~v ~v [|ASC|FROMMEMBER a|BYRADIUS 1 m|km]
GEOSEARCH geo1 [FROMMEMBER a|FROMLONLAT ~v|BYRADIUS 1 km] BYPOLYGON 3 ~v ~v ~v
GEOSEARCHSTORE geo2 geo1 BYPOLYGON 4 ~v ~v ~v ~v
ZRANGE geo2 0 -1
DEL geo2
`)

func polygonWord(g *generator, w string) ([][]byte, bool) {
	lon, lat := 13+g.rand.Float64()*3, 50+g.rand.Float64()*3
	switch w {
	case "~V":
		lon, lat = g.rand.Float64()*360-180, g.rand.Float64()*170-85
	case "~v":
	default:
		return nil, false
	}
	return [][]byte{strconv.AppendFloat(nil, lon, 'f', 12, 64), strconv.AppendFloat(nil, lat, 'f', 12, 64)}, true
}

// ~k is a stream, ~i an ID, ~r a word for references.
var newerStreamTemplates = lines(`
XADD ~k ~new a 1
XADD ~k ~new a 1
XADD ~k ~new a 1
XADD ~k ~new a 1
XADD ~k [|~r] [|MAXLEN s|MAXLEN = 3|MINID ~i] ~new a 1
XADD ~k [|MAXLEN 4] ~r [|~r|NOMKSTREAM] ~new a 1
XGROUP CREATE ~k [g1|g2] [0|$] MKSTREAM
XREADGROUP GROUP [g1|g1|g2] [c1|c2] COUNT 3 STREAMS ~k >
XREADGROUP GROUP g1 [c1|c2] COUNT 3 STREAMS ~k >
XREADGROUP GROUP [g1|g2] [c1|c2] [|COUNT 3] CLAIM [0|100000] [|NOACK] STREAMS ~k [>|>|0]
XREADGROUP GROUP g1 c1 CLAIM [-1|x|0] STREAMS ~k >
XREAD CLAIM 0 STREAMS ~k 0
XACK ~k [g1|g2] ~i ~i ~i
XDEL ~k ~i
XTRIM ~k [MAXLEN 5|MAXLEN s|MINID ~i] [|~r]
XTRIM ~k ~r MAXLEN [5|s] [|~r]
XDELEX ~k [|~r] IDS 2 ~i ~i [||~r|zz]
XDELEX ~k [~r] IDS [1|2|3|0|x] ~i ~i
XACKDEL ~k [g1|g1|g2|none] [|~r] IDS 2 ~i ~i
XACKDEL ~k g1 IDS [1|2|3|0|x] ~i ~i [|~r]
XRANGE ~k - +
XPENDING ~k [g1|g2]
SET ~k x
DEL ~k
`)

var releasedTemplates = lines(`
XNACK ~k [g1|g1|g2|none] [SILENT|FAIL|FATAL|fail] IDS 2 ~i ~i [|||RETRYCOUNT 5|FORCE]
XNACK ~k g1 [SILENT|FAIL|FATAL] IDS 3 ~i ~i ~i
XNACK ~k g1 [SILENT|FAIL|FATAL|FORCE|zz] [|FORCE|zz] IDS [1|2|3|0|x] ~i ~i [|FORCE|RETRYCOUNT x|RETRYCOUNT -1|RETRYCOUNT|zz|IDS 1 ~i]
XNACK ~k g1 FAIL [FORCE|RETRYCOUNT 7|zz] IDS 1 [~i|x]
XNACK ~k g1 FAIL RETRYCOUNT 2 FORCE FORCE
XREADGROUP GROUP g1 [c1|c2] [|COUNT 1] CLAIM 100000 STREAMS ~k >
XREADGROUP GROUP g1 c1 STREAMS ~k 0
XCLAIM ~k g1 [c1|c2] 100000 ~i ~i ~i [|JUSTID]
XAUTOCLAIM ~k g1 c2 100000 0 COUNT [1|3]
XPENDING ~k g1 [|IDLE 100000] - + 20 [||c1]
XGROUP DELCONSUMER ~k g1 [c1|c2]
XDEL ~k ~i
COPY ~k ~k REPLACE
`)

// ~n is a number near a bound, ~f one with a fraction.
var increxTemplates = lines(`
INCREX k [|BYINT ~n|BYFLOAT ~f] [||UBOUND ~n|LBOUND ~n] [|SATURATE] [||EX t|PX m|EXAT S|PXAT M|PERSIST|EX t ENX]
INCREX k BYINT ~n [LBOUND 0 UBOUND 9|LBOUND ~n UBOUND ~n] [|SATURATE]
INCREX k BYFLOAT ~f [LBOUND -5 UBOUND 9.5|LBOUND ~f UBOUND ~f] [|SATURATE] [|EX t]
INCREX k [BYINT ~f|BYFLOAT x|BYFLOAT inf|BYINT|BYINT 1 BYINT 1|zz] [|LBOUND x|UBOUND x|EX 0|ENX]
INCREX k [ENX|ENX PERSIST|PERSIST ENX|EX 0|EX x|EX 5 PX 5|EX 5 EX 5] [|LBOUND 5 UBOUND 1|UBOUND x|ENX]
INCREX k BYFLOAT [1|~f] [LBOUND|UBOUND] [inf|-inf|1e4932|-1e4932] SATURATE
INCREX k [|BYINT 5] [EXAT|PXAT] 5
SET k [~n|~n|~f|x|inf|1e4932] [|EX t]
GET k
PEXPIRE k m
DEL k
RPUSH k a
`)

var countTemplates = lines(`
ZADD z1 [1|2|inf] [a|b|c|d] 3 e
ZADD z2 [5|-1] [a|b|c|d]
SADD s3 [a|b|f]
[ZUNION|ZINTER] 3 z1 z2 s3 [|WEIGHTS 2 3 -inf|WEIGHTS 0.5 inf 0] AGGREGATE [COUNT|count|SUM|zz] [|WITHSCORES]
ZINTER 2 z1 [z1|z2|s3] AGGREGATE COUNT WITHSCORES
[ZUNIONSTORE|ZINTERSTORE] z2 2 z1 [z2|s3|none] [|WEIGHTS 2 3] AGGREGATE COUNT
ZDIFF 2 z1 z2 AGGREGATE COUNT
ZRANGE z2 0 -1 WITHSCORES
DEL [z1|z2|s3]
`)

func increxWord(g *generator, w string) ([][]byte, bool) {
	switch w {
	case "~n":
		return one(g.pick([]string{"0", "1", "-1", "5", "7", "-3", "12", "9223372036854775807", "-9223372036854775808", "9223372036854775800"})), true
	case "~f":
		return one(g.pick([]string{"0.1", "-0.25", "3.0e3", "1e17", "2", "-7.5", "0.3", "1e-20"})), true
	}
	return nil, false
}

func newerStreamWord(g *generator, w string) ([][]byte, bool) {
	switch w {
	case "~k":
		return one(g.pick([]string{"stream1", "stream2"})), true
	case "~r":
		return one(g.pick([]string{"KEEPREF", "DELREF", "ACKED"})), true
	case "~new":
		g.entries++
		return one(strconv.Itoa(g.entries) + "-1"), true
	case "~i":
		return one(strconv.Itoa(max(1, g.entries-g.rand.IntN(12))) + "-1"), true
	}
	return nil, false
}

func newerStringWord(g *generator, w string) ([][]byte, bool) {
	switch w {
	case "~x":
		return one(g.pick([]string{"", "1", "abc", "01"})), true
	case "~digest":
		return one(g.pick([]string{"2d06800538d394c2", "78AF5F94892F3950", "78af5f94892f3950", "zzzzzzzzzzzzzzzz", "zz"})), true
	}
	return nil, false
}

// sameButIdleTimes compares replies to XREADGROUP with CLAIM, in which entries tell for how
// long they were pending; those that were delivered at the same time come in any order.
func sameButIdleTimes(_ [][]byte, o, th replyNode) bool {
	return slices.Equal(withoutIdleTimes(o), withoutIdleTimes(th))
}

func withoutIdleTimes(n replyNode) []string {
	all := inOrderWithoutIdleTimes(n)
	slices.Sort(all)
	return all
}

func inOrderWithoutIdleTimes(n replyNode) (all []string) {
	for i, e := range n.elems {
		if i == 2 && len(n.elems) == 4 && e.kind == ':' {
			continue
		}
		if e.elems != nil {
			all = append(all, strings.Join(inOrderWithoutIdleTimes(e), " "))
		} else {
			all = append(all, string(e.kind)+e.text)
		}
	}
	return all
}

func sameDistancesInAnyOrder(args [][]byte, o, th replyNode) bool {
	sorted := func(n replyNode) replyNode {
		n.elems = slices.Clone(n.elems)
		slices.SortFunc(n.elems, func(a, b replyNode) int { return strings.Compare(nameOf(a), nameOf(b)) })
		return n
	}
	const missing = " does not exist" // Redis and we say it in another way
	return strings.HasSuffix(th.text, missing) && o.text == string(errGeoMember) || sameDistances(args, sorted(o), sorted(th))
}

// nameOf is the member in an element of a reply to GEOSEARCH.
func nameOf(n replyNode) string {
	if len(n.elems) > 0 {
		return n.elems[0].text
	}
	return n.text
}

// ownEffects leaves the effects to those tests that execute them.
func ownEffects(_, ours []string) []string { return ours }

// What programs learn of the newer commands is what Redis 8.6 says.
func TestDescriptionsOfNewerCommandsAreThoseOfRedis86(t *testing.T) {
	compareDescriptions(t, startPeer(t, "redis86"), "digest", "msetex", "xdelex", "xackdel", "xcfgset", "xidmprecord",
		"hexpire", "hpexpireat", "httl", "hexpiretime", "hpersist", "hgetex", "hgetdel")
}

func TestDescriptionsOfNewerCommandsAreThoseOfRedis88(t *testing.T) {
	compareDescriptions(t, startPeer(t, "redis88"), "xnack", "zunion", "zinterstore") // INCREX also has the options of Valkey
}

func compareDescriptions(t *testing.T, redis *redisServer, names ...string) {
	t.Helper()
	ours := newSubject(t)
	for _, name := range names {
		for _, about := range []string{"INFO", "DOCS"} {
			args := words(t, "COMMAND "+about+" "+name)
			if our, their := describe(t, ours.do(args...)), describe(t, redis.do(args...)); our != their {
				t.Errorf("%s: %s", spellArgs(args), firstDifference(our, their))
			}
		}
	}
}

var clockDifference = intended(differences, one("PEXPIRETIME"))

var redis86Differences = []difference{
	clockDifference,
	{fieldTimeCommands, "clocks, and effects in words that old replicas know", aboutTheSameTimes, ownEffects},
	{"XINFO", "Redis does not count what ACKED trims as deleted; it has more fields", func([][]byte, replyNode, replyNode) bool { return true }, ownEffects},
	{"XDELEX XACKDEL", "with ACKED Redis says of an entry that is gone already that it is still needed", func(args [][]byte, o, th replyNode) bool {
		return slices.ContainsFunc(args, func(a []byte) bool { return equalFold(a, "ACKED") }) &&
			slices.EqualFunc(o.elems, th.elems, func(a, b replyNode) bool { return a.text == b.text || b.text == "2" && a.text != "2" })
	}, ownEffects},
	{"XREADGROUP", "the servers do not look at the clock at the same instant", sameButIdleTimes, ownEffects},
	{"SET DELEX MSETEX BITOP XADD XTRIM", "effects in words that old replicas know", nil, ownEffects},
}

// With CLAIM 100000 a consumer gets only what others have given back, and then new entries: in the
// same order on both servers.
var redis88Differences = append([]difference{
	{"XREADGROUP", "the servers do not look at the clock at the same instant", func(args [][]byte, o, th replyNode) bool {
		if slices.ContainsFunc(args, func(a []byte) bool { return string(a) == "100000" }) {
			return slices.Equal(inOrderWithoutIdleTimes(o), inOrderWithoutIdleTimes(th))
		}
		return sameButIdleTimes(args, o, th)
	}, ownEffects},
	{"XNACK XAUTOCLAIM XCLAIM ZUNIONSTORE ZINTERSTORE", "effects in words that old replicas know", nil, ownEffects},
	{"XPENDING", "the servers do not look at the clock at the same instant", sameStreamInfo, nil},
}, redis86Differences...)

var valkey91Differences = []difference{
	clockDifference,
	{fieldTimeCommands, "clocks, the errors of Redis, and effects in words that old replicas know", func(args [][]byte, o, th replyNode) bool {
		return o.kind == '-' && th.kind == '-' || o.kind != '-' && th.kind != '-' && aboutTheSameTimes(args, o, th)
	}, ownEffects},
	{"MSETEX", "errors are those of Redis", func(_ [][]byte, o, th replyNode) bool {
		return o.kind == '-' && th.kind == '-' && strings.HasPrefix(th.text, "ERR")
	}, ownEffects},
	{"GEOSEARCH", "what is found comes in no promised order; sines are computed by other programs", sameDistancesInAnyOrder, ownEffects},
	{"GEOSEARCHSTORE GEOADD", "effects in words that old replicas know", nil, ownEffects},
	{"SET DELIFEQ", "effects in words that old replicas know", nil, ownEffects},
}

// Replicas of Redis 7.0 know none of the newer commands, and have to get equal all the
// same.
func TestAReplicaOfRedis7FollowsNewerCommands(t *testing.T) {
	for seed := range uint64(2) {
		primary, replica := newSubject(t), startRedis(t)
		primary.env.Effects = onRedis{replica}
		g := newGenerator(seed)
		g.groups = slices.Concat(redis86Groups, redis88Groups, valkey91Groups)
		for range 3000 {
			primary.do(g.command()...)
		}
		primary.env.Effects = discard{}
		c := &comparison{t: t, ours: primary, redis: replica}
		for _, key := range sortedTexts(t, replica.do([]byte("KEYS"), []byte("*"))) {
			if ours, theirs := c.digest(withoutTimes{primary}, key), c.digest(replica, key); ours != theirs {
				t.Errorf("seed %d: %s is %s on the primary and %s on the replica", seed, key, ours, theirs)
			}
			for _, group := range []string{"g1", "g2"} {
				if ours, theirs := pendingAt(t, primary, key, group), pendingAt(t, replica, key, group); !slices.Equal(ours, theirs) {
					t.Errorf("seed %d: %s of %s has pending %q on the primary and %q on the replica", seed, group, key, ours, theirs)
				}
			}
		}
		if ours, theirs := primary.do([]byte("DBSIZE")), replica.do([]byte("DBSIZE")); !bytes.Equal(ours, theirs) {
			t.Errorf("seed %d: %q keys on the primary and %q on the replica", seed, ours, theirs)
		}
	}
}

// pendingAt lists what is pending at a group: the IDs of entries that the stream still has, each
// with its consumer and the number of deliveries.
func pendingAt(t *testing.T, s side, key, group string) (all []string) {
	t.Helper()
	reply, _, err := parseReply(s.do(words(t, "XPENDING "+key+" "+group+" - + 1000")...))
	if err != nil {
		t.Fatal(err)
	}
	for _, e := range reply.elems {
		id := e.elems[0].text
		if entry := s.do(words(t, "XRANGE "+key+" "+id+" "+id)...); entry[1] != '0' {
			all = append(all, id+" at "+strconv.Quote(e.elems[1].text)+", delivered "+e.elems[3].text+" times")
		}
	}
	return all
}

// onRedis executes effects on a real server.
type onRedis struct{ *redisServer }

func (r onRedis) Begin() {}
func (r onRedis) End()   {}
func (r onRedis) Effect(_ int, args [][]byte) {
	calls := slices.Values([][][]byte{args})
	if Newer(args) {
		calls = Tolerated(args)
	}
	for call := range calls {
		if reply := r.do(call...); reply[0] == '-' {
			r.t.Errorf("a replica refuses %s: %s", spellArgs(call), reply)
		}
	}
}
