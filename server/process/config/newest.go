package config

import "math"

// Directives that came with Redis 8.10, Redis 8.12 and Valkey 9.2.

func newestInertDirectives() []directive {
	all := []directive{
		inert("backupdirname", "", "backupdir", nil),
		inert("io-threads-client-types", "", "all", nil),
		inert("forkless-policy", "", "require-fork", isOneOf("require-fork", "prefer-forkless")),
		inert("repl-compression", "", "no", isCompression),
		inert("cluster-bus-port-protected-mode", "", "yes", isBool),
		inert("off-cpu-tracking", "", "yes", isBool),
		inert("repl-compression-max-latency", "", "100", isInt),
		inert("priority-preemptive-poll-interval-us", "", "2000", isInt),
		inert("hotkeys-sampling-percentage", "", "1", isInt),
		inert("hotkeys-window-seconds", "", "1", isInt),
	}
	for _, name := range []string{"forkless-infrastructure-enabled", "repl-throttling-enabled"} {
		all = append(all, inert(name, "", "no", isBool))
	}
	for _, name := range []string{
		"backup-sealed-ttl", "cluster-replica-priority", "hash-min-template-entries", "hash-max-template-entries",
		"hash-rdb-load-min-template-entries", "hash-rdb-load-max-template-entries", "hash-rdb-load-template-disassembly-threshold",
	} {
		all = append(all, inert(name, "", "0", isInt))
	}
	return append(all,
		unlisted(inert("config-rewrite-source-aware", "", "no", isBool)), unlisted(inert("debug-context", "", "", nil)))
}

func newestUnsupportedDirectives() []directive {
	const oneCertificate = "the server has one certificate, that of tls-cert-file"
	const equalClients = "all clients share maxclients, and are served in turn"
	passphrase := unsupported("tls-alt-key-file-pass", "", oneCertificate)
	passphrase.flags = secret
	return []directive{
		unsupported("bitmap-default-roaring", "no", "bitmaps are strings"),
		unsupported("hotkeys-top-k", "0", "HOTKEYS START finds the busiest keys"),
		unsupported("maxclients-reserved", "0", equalClients),
		unsupported("priority-subnets", "", equalClients),
		unsupported("maxmemory-scripts", "0", "scripts may take an eighth of maxmemory"),
		unsupported("preload-file", "", "the start loads dbfilename or the AOF in dir"),
		unsupported("stream-stats", "no", "INFO has no histograms of streams"),
		unsupported("tls-alt-cert-file", "", oneCertificate),
		unsupported("tls-alt-key-file", "", oneCertificate),
		passphrase,
		unsupported("tls-expected-peer-name", "", "a peer's certificate is checked against the CA"),
		unsupported("tls-groups", "", "the library chooses how keys are exchanged"),
		unlisted(unsupported("client-default-resp", "2", "clients choose RESP3 with HELLO")),
		unlisted(unsupported("req-res-logfile", "", "MONITOR shows requests")),
	}
}

// unlisted keeps a directive from the patterns of CONFIG GET, as its server does.
func unlisted(d directive) directive {
	d.flags |= startOnly
	return d
}

// isCompression takes Redis' levels and Valkey's codecs.
func isCompression(value string) error {
	if _, err := parseInt(value, 0, 22); err == nil {
		return nil
	}
	return isOneOf("no", "yes", "lz4", "zstd")(value)
}

// rdbCompressionDirective takes Valkey's codecs for yes. This server reads all of them, and writes LZF, which every server reads.
func rdbCompressionDirective() directive {
	d := boolean("rdbcompression", "", func(c *Config) *bool { return &c.RDBCompression }, 0)
	plain := d.set
	d.set = func(c *Config, words []string) error {
		if len(words) == 1 && isOneOf("lzf", "lz4", "zstd")(words[0]) == nil {
			words = []string{"yes"}
		}
		return plain(c, words)
	}
	return d
}

// isSlotStats takes yes or no, or Redis' list of what to measure.
func isSlotStats(value string) error {
	for _, word := range splitWords([]string{value}) {
		if err := isOneOf("no", "yes", "cpu", "net", "mem")(word); err != nil {
			return err
		}
	}
	return nil
}

// sizeOrOff is a number of bytes, or -1. CONFIG REWRITE of Valkey 9.2 writes such a number with a unit.
func sizeOrOff(name string, field func(*Config) *int64) directive {
	d, withUnit := integer(name, "", field, -1, math.MaxInt64, 0), memory(name, "", field, 0, math.MaxInt64, 0)
	plain := d.set
	d.set = func(c *Config, words []string) error {
		if withUnit.set(c, words) == nil {
			return nil
		}
		return plain(c, words)
	}
	return d
}
