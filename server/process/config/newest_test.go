package config

import (
	"strings"
	"testing"
)

func TestDirectivesOfRedis812AndValkey92AreTaken(t *testing.T) {
	lines := []string{
		`backupdirname "backupdir"`, "backup-sealed-ttl 0", "off-cpu-tracking yes", "hash-min-template-entries 4",
		"hash-rdb-load-template-disassembly-threshold 0", "repl-compression no", "repl-compression 3", "repl-throttling-enabled no",
		"rdbcompression no", "rdbcompression lz4", "cluster-slot-stats-enabled cpu net", "cluster-replica-no-failover if-empty",
		"commandlog-request-larger-than 2mb", "commandlog-reply-larger-than -1",
	}
	for _, end := range []string{"\n", "\r\n"} {
		c, err := Load([]string{write(t, "redis.conf", "\ufeff"+strings.Join(lines, end))}, nil)
		if err != nil || !c.RDBCompression || c.CommandlogRequestLargerThan != 2<<20 || c.CommandlogReplyLargerThan != -1 {
			t.Errorf("with %q: %v", end, err)
		}
	}
}

func TestAllWrongLinesAreReportedAtOnce(t *testing.T) {
	included := write(t, "included.conf", "hz x\nmaxmemory-scripts 1mb\n")
	file := write(t, "redis.conf", "foo 1\nport 1\ninclude "+included+"\nrole reader +get\ntls-alt-key-file-pass s3cret\n")
	_, err := Load([]string{file, "--timeout", "never"}, nil)
	if err == nil || strings.Count(err.Error(), ">>> ") != 6 || strings.Contains(err.Error(), "s3cret") {
		t.Fatalf("got %v", err)
	}
	for _, want := range []string{"'foo 1'", "included.conf, at line 1", "maxmemory-scripts is not supported", "no ACL roles", "never"} {
		if !strings.Contains(err.Error(), want) {
			t.Errorf("%q is not in %v", want, err)
		}
	}
	_, err = Load([]string{write(t, "novel.txt", strings.Repeat("once upon a time\n", 1000))}, nil)
	if err == nil || strings.Count(err.Error(), ">>> ") != maxMistakes {
		t.Errorf("a file that is no configuration: %.200v", err)
	}
}

func TestACommentIsNotTakenForAList(t *testing.T) {
	for line, refused := range map[string]bool{
		"lockstep-key-groups sess:* # the sessions": true, "lockstep-key-groups a:* #queue": true, "bind 127.0.0.1 # local": true,
		`lockstep-key-groups a:* "#queue"`: false, "lockstep-key-groups a#* b:*": false, "requirepass #word": false,
	} {
		_, err := Load([]string{write(t, "redis.conf", line)}, nil)
		if (err != nil) != refused || (refused && !strings.Contains(err.Error(), "a comment needs a line of its own")) {
			t.Errorf("%s: %v", line, err)
		}
	}
}
