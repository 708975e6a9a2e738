package persistence_test

import (
	"crypto/sha1"
	"flag"
	"fmt"
	"os"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
	"testing"

	"github.com/lockstep-db/lockstep/server/servertest"
	processes "github.com/lockstep-db/lockstep/test/rig"
	"github.com/lockstep-db/lockstep/test/server/internal/rig"
)

var newestCases = flag.String("newest-cases", "testdata/newest", "a folder like that one, whose README describes it")

func TestFilesOfTheNewestServersLoadOrAreRefused(t *testing.T) {
	for line := range strings.Lines(readCase(t, "cases")) {
		words := strings.Fields(line)
		name, expected, patterns := words[0], words[1], words[2:]
		t.Run(name, func(t *testing.T) {
			if expected != "load" {
				command := servertest.Command(t, servertest.FreePort(t), placeCase(t, name)...)
				server, refusal := processes.Launch(command, processes.ServerReady)
				if refusal != nil {
					mustMatchAll(t, refusal.Error(), patterns)
					return
				}
				server.Kill()
			}
			if expected == "refuse" {
				t.Fatal("it loads")
			}
			if got, want := listing(loadCase(t, name)), readCase(t, name+".txt"); got != want {
				t.Errorf("the server has\n%s\nwant\n%s", got, want)
			}
		})
	}
}

func mustMatchAll(t *testing.T, refusal string, patterns []string) {
	t.Helper()
	refusal = refusal[strings.LastIndex(refusal, "dump.rdb")+1:] // the directory has the name of the case
	for _, pattern := range patterns {
		if !regexp.MustCompile("(?i)" + pattern).MatchString(refusal) {
			t.Errorf("%s is missing in %s", pattern, refusal)
		}
	}
}

func readCase(t *testing.T, name string) string {
	t.Helper()
	content, err := os.ReadFile(filepath.Join(*newestCases, name))
	if err != nil {
		t.Fatal(err)
	}
	return string(content)
}

// placeCase copies a snapshot or an AOF into a new directory, and returns the directives that load it.
func placeCase(t *testing.T, name string) []string {
	t.Helper()
	var err error
	dir, appendOnly := t.TempDir(), "no"
	if filepath.Ext(name) == ".rdb" {
		err = os.WriteFile(filepath.Join(dir, "dump.rdb"), []byte(readCase(t, name)), 0o600)
	} else {
		appendOnly, err = "yes", os.CopyFS(filepath.Join(dir, "appendonlydir"), os.DirFS(filepath.Join(*newestCases, name)))
	}
	if err != nil {
		t.Fatal(err)
	}
	return []string{"--dir", dir, "--appendonly", appendOnly}
}

func loadCase(t *testing.T, name string) *servertest.Client {
	t.Helper()
	switch filepath.Ext(name) {
	case ".dump":
		c := servertest.Start(t).Client(t)
		c.Must("OK", "RESTORE", "key", "0", readCase(t, name))
		return c
	case ".sync":
		var id string
		var offset, snapshotBytes int64
		sent := readCase(t, name)
		if _, err := fmt.Sscanf(sent, "+FULLRESYNC %s %d\r\n$%d", &id, &offset, &snapshotBytes); err != nil {
			t.Fatal(err)
		}
		primary := rig.ListenPrimary(t)
		replica := rig.StartReplica(t, primary)
		link, _ := primary.Accept()
		link.Send(sent)
		link.Ack(offset + int64(len(sent)-strings.Index(sent, "REDIS")) - snapshotBytes) // on the same link, so without a second resync
		return replica.Client(t)
	}
	return servertest.Start(t, placeCase(t, name)...).Client(t)
}

// listing has one sorted line for each key, element and function library.
func listing(c *servertest.Client) string {
	var lines []string
	for db := range 16 {
		c.Must("OK", "SELECT", fmt.Sprint(db))
		for _, key := range c.Do("KEYS", "*").([]any) {
			kind := c.Text("TYPE", key.(string))
			for _, line := range append(elementsOf(c, key.(string), kind), kind+until(c.Do("PEXPIRETIME", key.(string)))) {
				lines = append(lines, fmt.Sprintf("%d %s %s\n", db, spelled(key), line))
			}
		}
	}
	for _, library := range c.Do("FUNCTION", "LIST").([]any) {
		lines = append(lines, fmt.Sprintln("function", fieldsOf(library)["library_name"]))
	}
	slices.Sort(lines)
	return strings.Join(lines, "")
}

func elementsOf(c *servertest.Client, key, kind string) (lines []string) {
	add := func(format string, args ...any) { lines = append(lines, fmt.Sprintf(format, args...)) }
	switch kind {
	case "string":
		add("= %s", spelled(c.Do("GET", key)))
	case "list":
		for i, element := range c.Do("LRANGE", key, "0", "-1").([]any) {
			add("[%03d] %s", i+1, spelled(element))
		}
	case "set":
		for _, member := range c.Do("SMEMBERS", key).([]any) {
			add("has %s", spelled(member))
		}
	case "zset":
		for member, score := range fieldsOf(c.Do("ZRANGE", key, "0", "-1", "WITHSCORES")) {
			add("has %s %s", spelled(member), score)
		}
	case "hash":
		for field, value := range fieldsOf(c.Do("HGETALL", key)) {
			add("field %s %s%s", spelled(field), spelled(value), until(c.Do("HPEXPIRETIME", key, "FIELDS", "1", field).([]any)[0]))
		}
	case "stream":
		stream := fieldsOf(c.Do("XINFO", "STREAM", key, "FULL", "COUNT", "0"))
		add("last %s deleted %s added %d", stream["last-generated-id"], stream["max-deleted-entry-id"], stream["entries-added"])
		for _, entry := range stream["entries"].([]any) {
			add("entry %s %s", entry.([]any)[0], strings.Trim(fmt.Sprint(entry.([]any)[1]), "[]"))
		}
		for _, described := range stream["groups"].([]any) {
			group := fieldsOf(described)
			add("group %s at %s", group["name"], group["last-delivered-id"])
			for _, pending := range group["pending"].([]any) {
				id, consumer, deliveries := pending.([]any)[0], pending.([]any)[1], pending.([]any)[3]
				add("group %s pending %s %s %d", group["name"], id, spelled(consumer), deliveries)
			}
		}
	}
	return lines
}

func fieldsOf(reply any) map[string]any {
	fields := map[string]any{}
	for pair := range slices.Chunk(reply.([]any), 2) {
		fields[pair[0].(string)] = pair[1]
	}
	return fields
}

func until(expiry any) string {
	if expiry.(int64) < 0 {
		return ""
	}
	return fmt.Sprint(" until ", expiry)
}

// spelled makes a value one word, or gives the length and the hash of a long one.
func spelled(reply any) string {
	value := reply.(string)
	switch {
	case value == "":
		return `""`
	case len(value) > 60:
		return fmt.Sprintf("<%d bytes, sha1 %x>", len(value), sha1.Sum([]byte(value)))
	}
	var word strings.Builder
	for _, b := range []byte(value) {
		if b <= ' ' || b > '~' {
			fmt.Fprintf(&word, `\x%02x`, b)
		} else {
			word.WriteByte(b)
		}
	}
	return word.String()
}
