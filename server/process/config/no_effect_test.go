package config

import (
	"io/fs"
	"os"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
	"testing"
	"unicode"
)

// withoutEffect are the directives that are accepted and change nothing, and why
// nobody misses the effect. docs/reference/configuration.md lists their names.
var withoutEffect = []struct{ directives, reason string }{
	{"activedefrag active-defrag-cycle-max active-defrag-cycle-min active-defrag-cycle-us active-defrag-ignore-bytes active-defrag-max-scan-fields " +
		"active-defrag-threshold-lower active-defrag-threshold-upper activerehashing jemalloc-bg-thread",
		"the server always compacts and releases memory, and resizes tables, in small slices"},
	{"lazyfree-lazy-user-del lazyfree-lazy-user-flush replica-lazy-flush", "the server always releases deleted data in small slices"},
	{"list-max-ziplist-entries list-max-ziplist-value lua-replicate-commands", "Redis has retired them"},
	{"list-compress-depth", "lists are not compressed"},
	{"aof-disable-auto-gc aof-rewrite-incremental-fsync aof-timestamp-enabled aof-use-rdb-preamble",
		"files of the log that are not needed any more are always removed, it always begins with a snapshot and always has the time, and `rdb-save-incremental-fsync` is for all snapshots"},
	{"no-appendfsync-on-rewrite", "a rewrite does not keep the log from the disk"},
	{"rdb-version-check", "a file is judged by its content, not by its version"},
	{"rdbchecksum", "the server always writes and checks checksums"},
	{"dual-channel-replication-enabled repl-rdb-channel replica-full-sync-buffer-limit", "one connection carries the snapshot and then the stream, which the primary keeps meanwhile"},
	{"replica-ignore-disk-write-errors", "a replica whose disk fails continues, and its log says so"},
	{"sanitize-dump-payload", "the server always checks payloads and snapshots in full"},
	{"cluster-allow-pubsubshard-when-down cluster-allow-reads-when-down cluster-allow-replica-migration cluster-announce-bus-port " +
		"cluster-announce-hostname cluster-announce-human-nodename cluster-announce-ip cluster-announce-port cluster-announce-tls-port " +
		"cluster-blacklist-ttl cluster-config-file cluster-link-sendbuf-limit cluster-manual-failover-timeout cluster-migration-barrier " +
		"cluster-node-timeout cluster-port cluster-preferred-endpoint-type cluster-replica-no-failover cluster-replica-validity-factor " +
		"cluster-require-full-coverage cluster-slot-stats-enabled cluster-announce-client-ipv4 cluster-announce-client-ipv6 cluster-announce-client-port " +
		"cluster-announce-client-tls-port cluster-compatibility-sample-ratio cluster-config-save-behavior cluster-databases " +
		"cluster-slot-migration-handoff-max-lag-bytes cluster-slot-migration-log-max-len cluster-slot-migration-write-pause-timeout " +
		"slot-migration-max-failover-repl-bytes cluster-message-gossip-perc cluster-ping-interval cluster-slot-migration-max-archived-tasks " +
		"cluster-slot-migration-sync-buffer-drain-timeout", "shards have no cluster bus"},
	{"aof_rewrite_cpulist bgsave_cpulist bio_cpulist disable-thp oom-score-adj oom-score-adj-values server_cpulist",
		"these settings belong to whatever starts the process: a systemd unit, a pod"},
	{"events-per-io-thread io-threads-do-reads max-new-connections-per-cycle max-new-tls-connections-per-cycle prefetch-batch-max-size lookahead io-threads-always-active",
		"one thread reads from all clients that have sent something, and new connections do not delay it"},
	{"min-io-threads-avoid-copy-reply min-string-size-avoid-copy-reply min-string-size-avoid-copy-reply-threaded", "the server always sends large strings without a copy"},
	{"lazyexpire-nested-arbitrary-keys", "whatever meets a key whose time is over treats it as gone"},
	{"dynamic-hz", "the number of clients does not affect how long a round of periodic work takes"},
	{"loading-process-events-interval-bytes", "the server answers clients all the time while it loads data"},
	{"tls-prefer-server-ciphers tls-session-cache-size tls-session-cache-timeout tls-auto-reload-interval",
		"the server chooses the cipher, resumes sessions by tickets, and reads certificates again when their files change"},
	{"vset-force-single-threaded-execution", "there are no vector sets"},
	{"array-slice-size array-sparse-kmax array-sparse-kmin", "there are no arrays"},
	{"rdma-completion-vector rdma-rx-size", "there is no RDMA"},
	{"enable-module-command", "there are no modules"},
	{"locale-collate", "`SORT … ALPHA` compares bytes"},
	{"crash-log-enabled crash-memcheck-enabled proc-title-template set-proc-title syslog-facility syslog-ident",
		"after a crash, the log ends with the stacks of all goroutines; the process keeps its title"},
	{"extended-redis-compatibility ignore-warnings", "there is nothing to choose"},
	{"close-on-replica-write enable-debug-assert key-load-delay rdb-key-save-delay use-exit-on-panic", "they are for the tests of Redis and Valkey"},
	{"backupdirname backup-sealed-ttl",
		"there is no `BACKUP` command"},
	{"hash-min-template-entries hash-max-template-entries hash-rdb-load-min-template-entries hash-rdb-load-max-template-entries " +
		"hash-rdb-load-template-disassembly-threshold",
		"hashes do not share the names of their fields"},
	{"forkless-infrastructure-enabled forkless-policy",
		"the server never forks"},
	{"repl-compression repl-compression-max-latency repl-throttling-enabled",
		"links to Redis and Valkey are neither compressed nor throttled"},
	{"hotkeys-sampling-percentage hotkeys-window-seconds off-cpu-tracking",
		"they tune statistics that the server does not keep"},
	{"cluster-bus-port-protected-mode cluster-replica-priority",
		"there is no cluster bus"},
	{"io-threads-client-types priority-preemptive-poll-interval-us",
		"one thread serves all clients in turn"},
	{"config-rewrite-source-aware debug-context",
		"they are internal to Redis and Valkey"},
}

// TestEveryDirectiveWorksOrIsSaidNotTo: some were accepted, shown by CONFIG GET, and
// read by nobody.
func TestEveryDirectiveWorksOrIsSaidNotTo(t *testing.T) {
	var said []string
	for _, row := range withoutEffect {
		said = append(said, strings.Fields(row.directives)...)
	}
	found := append(unread(t), "list-compress-depth") // is read, and handed to who ignores it
	slices.Sort(said)
	slices.Sort(found)
	for _, name := range found {
		if !slices.Contains(said, name) {
			t.Errorf("nobody reads %s: have it work, refuse it by name, or say here why it has no effect", name)
		}
	}
	for _, name := range said {
		if !slices.Contains(found, name) {
			t.Errorf("%s is said to have no effect, and something reads it", name)
		}
	}
}

// unread are the directives whose value no code but that of this table looks at.
func unread(t *testing.T) []string {
	t.Helper()
	table, code := "", ""
	err := filepath.WalkDir("../..", func(path string, e fs.DirEntry, err error) error {
		if err != nil || e.IsDir() || !strings.HasSuffix(path, ".go") || strings.HasSuffix(path, "_test.go") {
			return err
		}
		text, err := os.ReadFile(path)
		if filepath.Dir(path) == "../../process/config" {
			table += string(text)
		}
		if base := filepath.Base(path); base != "config.go" && base != "load.go" {
			code += string(text)
		}
		return err
	})
	if err != nil {
		t.Fatal(err)
	}
	var names []string
	for _, m := range regexp.MustCompile(`\("([a-z_-]+)".*return &c\.(\w+) }`).FindAllStringSubmatch(table, -1) {
		if !reads(code, m[2]) {
			names = append(names, m[1])
		}
	}
	if len(names) == 0 {
		t.Fatal("the table has another form now")
	}
	for i := range directives {
		d, c := &directives[i], Default()
		if value := strings.Fields(d.get(c)); d.set(c, value) == nil && len(c.inert) > 0 {
			names = append(names, d.name)
		}
	}
	return names
}

// reads says whether code has the field of a value, other than by its address, which
// only the table takes. It is a search by hand, because a regular expression for each
// of 300 fields takes half a minute.
func reads(code, field string) bool {
	for rest := code; ; {
		at := strings.Index(rest, "."+field)
		if at < 0 {
			return false
		}
		before, after := rest[:at], rest[at+1+len(field):]
		value := strings.TrimRightFunc(before, inWord)
		if (value != before || strings.HasSuffix(before, "()")) && !strings.HasSuffix(value, "&") && (after == "" || !inWord(rune(after[0]))) {
			return true
		}
		rest = after
	}
}

func inWord(r rune) bool { return r == '_' || unicode.IsLetter(r) || unicode.IsDigit(r) }
