// Package contenthash hashes what a data set contains, however it is encoded, so that two servers can compare
// their data and name keys that differ.
//
// The sums cover each key's database, name, type, TTL and value; field TTLs; a stream's entries, counters, groups,
// consumers and pending entries; and function libraries. They leave out what replication does not keep equal:
//
//   - encodings, and how recently or often a key was used;
//   - keys and fields that have expired, whether or not they are deleted yet;
//   - of a HyperLogLog, everything but its registers, and a cached estimate that contradicts them;
//   - of a stream, the times of deliveries and of consumers' activity, and the IDs that producers have used;
//   - whether an entry is released or pending at a consumer without a name, and whether that consumer exists.
//
// The hash is part of the replication protocol, and of archives: a change needs a new version of the markers
// in package replcheck, unless it concerns only data that the hash has judged wrongly. The hash
// finds accidents, and is no protection against a forger.
//
// Only the goroutine that owns the keyspace may use a Hasher. It knows neither replication nor time.
//
//	hasher.go   keys and libraries
//	values.go   the values of each type, whole or in parts; stream.go: the same for streams
//	sums.go     the sums, and how two of them point to a key
//	single.go   one value by itself, for a comparison that has both data sets at hand
package contenthash
