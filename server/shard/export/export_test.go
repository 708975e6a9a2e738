package export_test

import (
	"bytes"
	"errors"
	"fmt"
	"math/rand/v2"
	"strconv"
	"strings"
	"testing"

	"github.com/lockstep-db/lockstep/server/data/dataset"
	"github.com/lockstep-db/lockstep/server/data/store"
	"github.com/lockstep-db/lockstep/server/disk/rdb"
	"github.com/lockstep-db/lockstep/server/shard/export"
	"github.com/lockstep-db/lockstep/server/shard/export/exporttest"
	"github.com/lockstep-db/lockstep/test/rig/costcheck"
)

func words(line string) [][]byte { return bytes.Fields([]byte(line)) }

// fill runs each line n times on the source, with # counting from 1.
func fill(t testing.TB, m *exporttest.Move, n int, lines ...string) {
	t.Helper()
	for _, line := range lines {
		for i := range n {
			if call := m.Source.Call(nil, strings.ReplaceAll(line, "#", strconv.Itoa(i+1))); call.Failed {
				t.Fatalf("%.80s: %s", line, call.Out.Buf)
			}
		}
	}
}

// fillEachType makes values of n elements.
func fillEachType(t testing.TB, m *exporttest.Move, n int) {
	pad := strings.Repeat("x", 300)
	fill(t, m, n, "APPEND {b}text #"+pad, "RPUSH {b}list # #"+pad, "SADD {b}set m#", "ZADD {c}zset #.1e-7 m#",
		"HSET {c}hash f# #"+pad, "XADD {b}stream #-1 f "+pad)
	fill(t, m, 1, "ZADD {c}zset -0 zero inf top", "XGROUP CREATE {b}stream g 0", "XGROUP CREATE {b}stream idle $",
		"XGROUP CREATECONSUMER {b}stream g idle", "EXPIRE {b}stream 900", "EXPIRE {b}text 800", "EXPIRE {c}hash 700")
	fill(t, m, 2, fmt.Sprintf("XREADGROUP GROUP g c# COUNT %d STREAMS {b}stream >", n*2/5))
	fill(t, m, n/3, "HPEXPIRE {c}hash # FIELDS 1 f#", "XNACK {b}stream g FAIL IDS 1 #-1")
	fill(t, m, n/10, "XDEL {b}stream #0-1", "XADD {b}stream IDMP p# one * f v")
}

var changes = []string{
	"SETRANGE {b}text #00 #", "APPEND {b}text #", "BITOP NOT {b}inverse {b}k#", "LPOP {b}list", "LSET {b}list # #",
	"LMOVE {b}list {b}other RIGHT LEFT", "SREM {b}set m#", "SADD {b}set n#", "SMOVE {b}set {b}few m#",
	"SINTERSTORE {b}both {b}few {b}set", "ZINCRBY {c}zset -# m#", "ZPOPMAX {c}zset", "ZRANGESTORE {c}top {c}zset # #",
	"HSET {c}hash f# new", "HDEL {c}hash f#", "HPERSIST {c}hash FIELDS 1 f#", "HEXPIRE {c}hash # FIELDS 1 f#",
	"XADD {b}stream * f v", "XACK {b}stream g #-1", "XDEL {b}stream #-1", "XCLAIM {b}stream g c3 0 #-1",
	"XREADGROUP GROUP g c1 COUNT 1 STREAMS {b}stream >", "INCR k#", "DEL k#", "COPY {b}k# {b}copy#",
	"SORT {b}list BY nosort LIMIT # 4 GET {b}k* STORE {b}sorted#",
}

func TestLargeValuesArriveInSmallCommandsWhileTheyChange(t *testing.T) {
	const n = 4000
	for seed, midway := range []string{"RENAME {b}list {b}renamed", "DEL {c}hash {c}zset", "XTRIM {b}stream MAXLEN ~ 2000", "SET {b}text short"} {
		m, r := exporttest.New(t), rand.New(rand.NewPCG(uint64(seed), 0))
		fillEachType(t, m, n)
		fill(t, m, n, "SET k# # PX #", "SET {b}k# #")
		m.Source.Clock.UnixMilli += 500 // some keys and fields are over
		m.Target.Clock.UnixMilli += 1e9 // there, all are
		m.Applied = func(args [][]byte) {
			if size := len(bytes.Join(args, nil)); size > 256<<10 {
				t.Fatalf("%s has %d bytes", args[0], size)
			}
		}
		m.Begin()
		for step := 0; !m.Step(16); step++ {
			m.Run(words(strings.ReplaceAll(changes[r.IntN(len(changes))], "#", strconv.Itoa(r.IntN(n)))))
			if step == 100 {
				m.Run(words(midway))
			}
		}
		m.Finish()
	}
}

func TestTheTargetMaySaveAndLoadAStreamBetweenItsPieces(t *testing.T) {
	m, pieces := exporttest.New(t), 0
	fillEachType(t, m, 6000)
	m.Applied = func(args [][]byte) {
		if string(args[0]) != rdb.ExtendCommand {
			return
		}
		pieces++
		e, _ := m.Target.Env.Keyspace.DB(0).Find([]byte("{b}stream"))
		enc := rdb.Encoder{Buf: rdb.AppendHeader(nil)}
		dataset.Encode(&enc, e, rdb.NoAccess)
		if failure := m.Apply(rdb.Embed(rdb.KeysCommand, enc.Buf)); failure != "" {
			t.Fatalf("after piece %d: %s", pieces, failure)
		}
	}
	m.Begin()
	if m.Finish(); pieces < 20 || m.Export.Keys() != 6 {
		t.Errorf("%d keys, and a stream in %d pieces", m.Export.Keys(), pieces)
	}
}

func TestEffectsWaitOnlyForALargeValueOfTheirOwnSlot(t *testing.T) {
	m := exporttest.New(t)
	fill(t, m, 5000, "SADD {b}set m#")
	m.Begin()
	fill(t, m, 1, "SREM {b}set m1", "SET {b}waits v", "SET {c}goes v")
	m.Step(1)
	if got := m.Target.Do(nil, "KEYS *s"); got != "{c}goes" || m.Export.Buffered() == 0 {
		t.Errorf("the target has %q, and %d bytes wait", got, m.Export.Buffered())
	}
	m.Finish()
}

// The target executes the command too, and would get another result without a key that the walk has yet to reach.
func TestAnEffectArrivesAfterEveryKeyThatItReads(t *testing.T) {
	for _, line := range []string{
		"SUNIONSTORE {b}result {b}one {b}two", "SDIFFSTORE {b}result {b}one {b}two", "ZUNIONSTORE {b}result 2 {b}one {b}two",
		"BITOP OR {b}result {b}text {b}more",
	} {
		t.Run(line, func(t *testing.T) {
			m := exporttest.New(t)
			fill(t, m, 1, "SADD {b}one a b", "SADD {b}two b c", "SET {b}text a", "SET {b}more bb")
			m.Begin()
			fill(t, m, 1, line)
			m.Finish()
		})
	}
}

func TestAnEffectMayPrecedeItsChange(t *testing.T) {
	m := exporttest.New(t)
	fill(t, m, 1, "SET {b}k v")
	m.Begin()
	m.Err = m.Export.Effect(words("UNLINK {b}k"))
	m.Source.Env.Keyspace.DB(0).Delete([]byte("{b}k"))
	m.Finish()
}

func TestKeysKeepTheirIdleTimes(t *testing.T) {
	m := exporttest.New(t)
	fill(t, m, 1, "SET {b}1 v", "SADD {b}2 v")
	m.Target.Clock.UnixMilli = m.Source.Clock.UnixMilli + 77_000
	m.Begin()
	m.Finish()
	if got := m.Target.Do(nil, "OBJECT IDLETIME {b}1") + m.Target.Do(nil, "OBJECT IDLETIME {b}2"); got != ":77:77" {
		t.Error(got)
	}
}

func TestEffectsThatAreNotSent(t *testing.T) {
	m := exporttest.New(t)
	m.Begin()
	for line, want := range map[string]error{
		"PUBLISH {b} hello": nil, "spublish {b} hello": nil, "lockstep-ledger text": nil, "SET {a} v": nil, "UNLINK {a} {d}": nil,
		"flushall": export.ErrKeyless, "RENAME {a} {b}": export.ErrCrossSlot, "RENAME {b} {a}": export.ErrCrossSlot,
	} {
		if err := m.Export.Effect(words(line)); !errors.Is(err, want) || m.Export.Buffered() > 0 {
			t.Errorf("%s: %v, output %q", line, err, m.Export.Output())
		}
	}
}

func TestAbortReleasesTheCutAndItsValues(t *testing.T) {
	m := exporttest.New(t)
	fillEachType(t, m, 4000)
	m.Begin()
	fill(t, m, 1, changes...)
	if _, err := export.Begin(m.Source.Env.Keyspace, m.Source.Commands, nil); !errors.Is(err, store.ErrCutActive) {
		t.Errorf("a second export: %v", err)
	}
	m.Export.Abort()
	if fill(t, m, 2, changes...); m.Export.Buffered() != 0 {
		t.Errorf("%d bytes wait", m.Export.Buffered())
	}
	m.Begin()
	m.Finish()
}

// sample is the entries of a batch with a key of each type.
func sample(t testing.TB) (entries []byte) {
	m := exporttest.New(t)
	fillEachType(t, m, 10)
	fill(t, m, 1, "SET {b}text short", "LTRIM {b}list 0 0", "XTRIM {b}stream MAXLEN 0", "XADD {b}stream * f v")
	m.Applied = func(args [][]byte) { entries = bytes.Clone(args[1][len("REDIS0010") : len(args[1])-9]) }
	m.Begin()
	m.Finish()
	return entries
}

func embed(command string, entries []byte) [][]byte {
	return rdb.Embed(command, append(rdb.AppendHeader(nil), entries...))
}

func TestNeitherClientsNorDamagedCommandsCreateKeys(t *testing.T) {
	m, args := exporttest.New(t), embed(rdb.KeysCommand, sample(t))
	if got := m.Target.Do(nil, "lockstep-keys x"); !strings.Contains(got, "only shards") {
		t.Errorf("a client gets %q", got)
	}
	if failure := m.Apply([][]byte{args[0], args[1][:100], args[1][101:]}); !strings.Contains(failure, "damaged") || m.Target.Env.Keyspace.Len() != 0 {
		t.Errorf("%q, and %d keys", failure, m.Target.Env.Keyspace.Len())
	}
	if failure := m.Apply([][]byte{args[0], args[1][:100], args[1][100:]}); failure != "" || m.Target.Env.Keyspace.Len() != 6 {
		t.Errorf("in two arguments: %q, and %d keys", failure, m.Target.Env.Keyspace.Len())
	}
}

// checkSound applies any entries under a right checksum. Whatever they leave must survive a snapshot.
func checkSound(t *testing.T, m *exporttest.Move, entries []byte) {
	m.Target.Do(nil, "FLUSHALL")
	for _, command := range []string{rdb.KeysCommand, rdb.ExtendCommand} {
		m.Apply(embed(command, entries))
		var enc rdb.Encoder
		m.Target.Env.Keyspace.DB(0).Each(func(e store.Entry) bool { dataset.Encode(&enc, e, rdb.NoAccess); return true })
		if failure := m.Apply(embed(rdb.KeysCommand, enc.Buf)); failure != "" {
			t.Fatalf("after %s %q: %s", command, entries, failure)
		}
		m.Target.Do(nil, "DEL {b}stream")
		m.Target.Do(nil, "XGROUP CREATE {b}stream g 0 MKSTREAM")
	}
}

func streamSample(t testing.TB) []byte {
	m := exporttest.New(t)
	m.Apply(embed(rdb.KeysCommand, sample(t)))
	e, _ := m.Target.Env.Keyspace.DB(0).Find([]byte("{b}stream"))
	var enc rdb.Encoder
	dataset.Encode(&enc, e, rdb.NoAccess)
	return enc.Buf
}

func TestChangedEntriesLeaveSoundValues(t *testing.T) {
	m, r := exporttest.New(t), rand.New(rand.NewPCG(1, 2))
	for _, sound := range [][]byte{sample(t), streamSample(t)} {
		for range 2000 {
			entries := bytes.Clone(sound)
			entries[r.IntN(len(entries))] ^= 1 << r.IntN(8)
			checkSound(t, m, entries)
		}
	}
}

func FuzzArrival(f *testing.F) {
	f.Add(sample(f))
	f.Add(streamSample(f))
	m := exporttest.New(f)
	f.Fuzz(func(t *testing.T, entries []byte) {
		const lzfRatio = 88 // another shard is trusted, so no limit applies
		costcheck.Proportional(t, lzfRatio*len(entries), func() { checkSound(t, m, entries) })
	})
}

// BenchmarkMove has the work of both sides for half of a million keys.
func BenchmarkMove(b *testing.B) {
	m := exporttest.New(b)
	fill(b, m, 1e6, "SET key:# "+strings.Repeat("v", 100))
	for b.Loop() {
		for m.Begin(); !m.Step(256); {
		}
	}
	b.ReportMetric(float64(b.Elapsed())/float64(b.N)/float64(m.Export.Keys()), "ns/key")
}
