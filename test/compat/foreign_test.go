package compat

import (
	"encoding/binary"
	"os"
	"path/filepath"
	"slices"
	"testing"

	"github.com/lockstep-db/lockstep/server/servertest"
)

// No release has written the forms in this file, but each has started on a directory that Redis has left in them.

// ziplist packs short strings as Redis did before 7.0, behind the length of an RDB string.
func ziplist(elements ...string) string {
	const header = 10
	var body []byte
	last, previous := header, 0
	for _, e := range elements {
		last = header + len(body)
		body = append(append(body, byte(previous), byte(len(e))), e...)
		previous = 2 + len(e)
	}
	size := header + len(body) + 1
	packed := binary.LittleEndian.AppendUint32([]byte{byte(size)}, uint32(size))
	packed = binary.LittleEndian.AppendUint32(packed, uint32(last))
	packed = binary.LittleEndian.AppendUint16(packed, uint16(len(elements)))
	return string(slices.Concat(packed, body, []byte{0xff}))
}

func TestStoredSnapshotOfAnOldRedisOpensWhole(t *testing.T) {
	const noChecksum = "\x00\x00\x00\x00\x00\x00\x00\x00"
	file := "REDIS0007\xfe\x00" +
		"\x09\x06zipmap\x07\x01\x01f\x01\x00v\xff" +
		"\x0a\x04list" + ziplist("a", "b") +
		"\x0c\x04zset" + ziplist("m", "1.5") +
		"\x0d\x04hash" + ziplist("f", "v") +
		"\x0e\x09quicklist\x01" + ziplist("a", "b") +
		"\xff" + noChecksum
	dir := t.TempDir()
	must(t, os.WriteFile(filepath.Join(dir, "dump.rdb"), []byte(file), 0o600))
	c := servertest.Start(t, "--dir", dir).Client(t)
	c.Must("v", "HGET", "zipmap", "f")
	c.Must("b", "LINDEX", "list", "1")
	c.Must("1.5", "ZSCORE", "zset", "m")
	c.Must("v", "HGET", "hash", "f")
	c.Must("b", "LINDEX", "quicklist", "1")
}

func TestStoredAOFOfRedisOpensWhole(t *testing.T) {
	commands := slices.Concat(servertest.Request("SELECT", "0"), servertest.Request("SET", "k", "1"), servertest.Request("INCR", "k"))
	for form, files := range map[string]map[string][]byte{
		"one file": {"appendonly.aof": commands},
		"with a manifest": {
			"appendonlydir/appendonly.aof.manifest":   []byte("file appendonly.aof.1.incr.aof seq 1 type i\n"),
			"appendonlydir/appendonly.aof.1.incr.aof": commands,
		},
	} {
		t.Run(form, func(t *testing.T) {
			dir := t.TempDir()
			for name, data := range files {
				must(t, os.MkdirAll(filepath.Dir(filepath.Join(dir, name)), 0o700))
				must(t, os.WriteFile(filepath.Join(dir, name), data, 0o600))
			}
			startsTwiceWith(t, content{{"GET k", "$1\r\n2\r\n"}}, standaloneDirectives(dir, "yes"))
		})
	}
}
