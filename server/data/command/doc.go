// Package command holds the command table and the commands that work on data.
//
// The table is the only place that describes a command: its name, arity, flags, key
// positions, ACL categories, documentation and function. COMMAND, arity errors, the
// refusal of writes, key extraction and propagation all read it. Package server
// adds the commands that concern connections and the process to the same table.
//
// A command runs on a Call. The reactor owns it and the keyspace that it points to,
// so nothing here is safe for use from two goroutines. A command sees one instant
// (Call.Now), writes one reply, and leaves its effects: deterministic commands that
// make the same change on a replica. Execute hands them over in order.
//
// The package knows neither sockets nor clocks nor replication, and does not know
// whether it runs on a primary: the caller says how to treat expired keys
// (ExpiryMode) and what happens with the effects.
//
// table.go and spec.go are the table, call.go and effects.go what a command works
// with, and keyspec.go finds keys in arguments. Every other file is a group of
// commands: the specs first, then a function for each, which parses its options
// into a local struct and then runs.
package command
