// Package store is the keyspace: numbered databases of keys, each with a value and
// optionally an expiry time.
//
// It promises that data is invisible to the garbage collector and costs little more
// than its own bytes; that the time of a call does not grow with the number of keys,
// unless its comment says so; that SCAN's guarantees hold while a table grows and
// shrinks; and that a Cut emits the whole keyspace as it was at one moment while
// writes go on, without a fork or a copy.
//
// One goroutine owns a Keyspace and everything reached from it. There are no locks,
// no clock and no goroutines in here: times are arguments, and the package only
// records expiry. The caller decides whether an expired key still counts, because
// that differs between a primary and a replica.
//
// A good order to read the files in: layout.go is what an entry looks like; arena.go,
// slab.go, runs.go, large.go and idle.go are where it lives; bucket.go, tail.go, segment.go
// and table.go are how it is found; write.go and strings.go how it changes; cut.go and
// freeze.go how a snapshot emits it; lend.go and draft.go how it is sent and received
// without a copy; keyspace.go, compact.go and compact_parts.go the work put off until Step. Collections are in
// packed.go, edit.go, object.go, members.go and dict.go, and in files named after their types. slots.go is what a shard adds.
//
// It must not know commands, connections, replication or files. It imports the
// standard library and package slots only.
package store
