package admin

import (
	"strconv"
	"unicode/utf8"

	"github.com/lockstep-db/lockstep/internal/keymetrics"
)

var (
	descKeyLength    = desc("key_length", "Items of a key in monitoring.keys, or bytes of a string; 0 if it is missing.", "db", "key")
	descKeyMemory    = desc("key_memory_bytes", "Memory of a key in monitoring.keys.", "db", "key")
	descGroupLag     = desc("stream_group_lag", "Entries that a consumer group has yet to read; absent if unknown.", "db", "key", "group")
	descGroupPending = desc("stream_group_pending", "Entries that a consumer group has read and not acknowledged.", "db", "key", "group")
	descGroupKeys    = desc("key_group_keys", "Keys by the first pattern of monitoring.keyGroups that matches.", "db", "pattern")
	descGroupBytes   = desc("key_group_memory_bytes", "Memory of the keys of a pattern.", "db", "pattern")
	descGroupNoTTL   = desc("key_group_persistent_bytes", "Memory of the keys of a pattern that have no TTL.", "db", "pattern")
	descGroupTime    = desc("key_group_timestamp_seconds", "When the last complete count of keyGroups ended, in seconds since 1970.")
)

func collectKeys(out sink, u keymetrics.Usage) {
	// Names that differ can have equal labels, such as two that were cut. A duplicate would make the whole scrape invalid.
	seen := map[[4]string]bool{}
	first := func(series ...string) bool {
		var id [4]string
		copy(id[:], series)
		isNew := !seen[id]
		seen[id] = true
		return isNew
	}
	for _, key := range u.Watched {
		db, name := databaseLabel(key.Database), textLabel(key.Name)
		if !first("key", db, name) {
			continue
		}
		out.gauge(descKeyLength, float64(key.Length), db, name)
		out.gauge(descKeyMemory, float64(key.Bytes), db, name)
		for _, g := range key.Groups {
			group := textLabel(g.Name)
			if !first("consumers", db, name, group) {
				continue
			}
			out.gauge(descGroupPending, float64(g.Pending), db, name, group)
			if g.Lag != nil {
				out.gauge(descGroupLag, float64(*g.Lag), db, name, group)
			}
		}
	}
	if u.Groups == nil {
		return
	}
	out.gauge(descGroupTime, seconds(u.Groups.Completed.UnixMilli()))
	for _, g := range u.Groups.Groups {
		if db, pattern := databaseLabel(g.Database), textLabel(g.Pattern); first("pattern", db, pattern) {
			out.gauge(descGroupKeys, float64(g.Keys), db, pattern)
			out.gauge(descGroupBytes, float64(g.Bytes), db, pattern)
			out.gauge(descGroupNoTTL, float64(g.PersistentBytes), db, pattern)
		}
	}
}

func databaseLabel(index int) string { return "db" + strconv.Itoa(index) }

// textLabel quotes a name that is not UTF-8, which a label cannot hold.
func textLabel(name string) string {
	if utf8.ValidString(name) {
		return name
	}
	return strconv.Quote(name)
}
