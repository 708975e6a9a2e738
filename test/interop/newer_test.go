package interop

// newerTemplates are commands that change data and came after Redis 7.0, by group; see
// templates.
var newerTemplates = map[string][]string{
	// Only count loses its time by PERSIST, and it never has a short one: a replica of Redis 8 drops
	// a field when HPERSIST reaches it after the old time.
	"times of fields": {
		"HEXPIRE {hash} {seconds} FIELDS 2 {member} {member}", "HEXPIRE {hash} {seconds} GT FIELDS 1 {member}",
		"HPERSIST {hash} FIELDS 1 count", "HSETEX {hash} EX {seconds} FIELDS 2 {member} {n} {member} {value}", "HSETEX {hash} KEEPTTL FIELDS 1 {member} {n}",
		"HGETEX {hash} EX {seconds} FIELDS 1 {member}", "HGETEX {hash} PERSIST FIELDS 1 count",
		"HSET {hash} {member} {n}", "HINCRBY {hash} count {n}", "HSETEX {hash} EX {seconds} FIELDS 1 count 1",
		"HSETEX {uncopied} PX {ms} FNX FIELDS 1 {member} {n}", "HSET {uncopied} {member} {n}",
		"HPEXPIRE {uncopied} {ms} FIELDS 1 {member}", "HEXPIRE {uncopied} {seconds} FIELDS 2 {member} {member}",
	},
	// COPY at a Valkey 9.1 drops a field that has just expired, and even Valkey's own replicas keep it. So only the other
	// primaries give short times to hashes that get copied.
	"short times in copies": {"HPEXPIRE {hash} {ms} FIELDS 1 {member}", "HSETEX {hash} PX {ms} FNX FIELDS 1 {member} {n}"},
	// Redis 8.0.2 tells its replicas of HINCRBYFLOAT as an HSET, which takes the time away.
	"times of sums": {"HSETEX {hash} EX {seconds} FIELDS 1 sum 2", "HINCRBYFLOAT {hash} sum {float}"},
	"taken fields":  {"HGETDEL {hash} FIELDS 2 {member} {member}", "HSET {hash} {member} {value}"},
	"conditions":    {"SET {flag} on", "SET {flag} off IFEQ on", "SET {flag} on IFEQ off EX {seconds}"},
	"many keys":     {"MSETEX 2 {string} {value} {flag} on EX {seconds}", "MSETEX 1 {flag} off XX KEEPTTL"},
	"comparisons": {
		"SET {flag} off IFNE off", "DELEX {flag} IFEQ on", "DELEX {string}", "BITOP DIFF {bits} {bits} {bits}", "BITOP ONE {bits} {bits} {bits}",
	},
	"references": {
		"XADD {stream} ACKED MAXLEN ~ 900 * job {n}", "XTRIM {stream} DELREF MAXLEN 800", "EVAL {unreference} 1 {stream} {group}",
		"XREADGROUP GROUP {group} {consumer} COUNT 5 CLAIM 10 STREAMS {stream} >", "XGROUP CREATE {stream} {group} 0 MKSTREAM",
	},
	"idempotence": {"XADD {stream} IDMP {consumer} {n} * job {n}", "XADD {stream} IDMPAUTO {consumer} * job {n}", "XCFGSET {stream} IDMP-MAXSIZE {seconds}"},
	"bounds": {
		"INCREX {number} BYINT {n} UBOUND 90000", "INCREX {number} BYINT {n} UBOUND 50 SATURATE EX {seconds}", "INCREX {number} BYFLOAT {float} PERSIST",
		"ZUNIONSTORE {zset} 2 {zset} {set} AGGREGATE COUNT",
	},
	"released entries": {
		"XADD {stream} * job {n}", "XGROUP CREATE {stream} {group} 0 MKSTREAM", "XREADGROUP GROUP {group} {consumer} COUNT 5 STREAMS {stream} >",
		"EVAL {release} 1 {stream} {group}", "XREADGROUP GROUP {group} {consumer} COUNT 2 CLAIM 100000 STREAMS {stream} >", "XAUTOCLAIM {stream} {group} {consumer} 100000 0 COUNT 2",
	},
	"list moves": {
		"RPUSH {list} {n} {value} {member}", "LMOVEM {list} {list} LEFT LEFT COUNT 3 OBO",
		"LMOVEM {list} {list} RIGHT LEFT EXACTLY 2 BULK", "BLMOVEM {list} {list} RIGHT RIGHT 0.01 COUNT 2 BULK",
	},
	"conditional counters": {"INCREX {number} NX BYINT {n}", "INCREX {number} XX"},
	"sorted set moves": {
		"ZADD {zset} {float} {member}", "ZMOVE {zset} {zset} MAX COUNT 2", "ZMOVE {zset} {zset} BYSCORE 0 {n}",
		"BZMOVE {zset} {zset} MIN 0.01", "ZMOVEMEMBER {zset} {zset} NX MEMBERS 2 {member} {member}",
	},
	"polygons": {"DELIFEQ {flag} on", "GEOSEARCHSTORE {any} {geo} BYPOLYGON 3 0 0 70 0 35 60", "GEOADD {geo} {float} {float} {member}"},
}

// templatesOf returns the templates of a group, whenever its commands came.
func templatesOf(group string) []string {
	if old, ok := templates[group]; ok {
		return old
	}
	return newerTemplates[group]
}
