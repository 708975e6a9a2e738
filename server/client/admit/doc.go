// Package admit decides whether a command may run here and now, and what its reply must wait for.
//
// Decide is a pure function of the command, its client and the server's state. The server calls Decide on every
// way into a command (Entry), so a new Reason applies to all entries unless an entry waives the reason by name.
// The package has no state, and knows neither connections nor data. Package commit decides when a reply may leave.
//
// # Terms
//
//   - Class, Session, State and Reason are bit sets. The helper when(condition, bits) builds them.
//   - The stream is the replication stream, which goes to the replicas and into the AOF.
//   - A managed server gets its role from the operator, and as a primary takes writes only under a lease. In quorum
//     mode, a reply also waits until enough replicas have the writes that the reply shows.
//   - The lease is a primary's time-limited permission to take writes, which its replicas and the operator extend. The
//     epoch is a number that each election raises. An instance is fenced once it knows of an epoch newer than its role's.
//   - A Relay is the primary of a standby or of a migrating cluster. It replicates from a server outside the cluster.
//   - The successor is the next primary after a switchover. The former primary proxies its clients to the successor.
//   - A nested command runs inside EXEC or a script. A plain script has no shebang, and so declares no flags.
//   - A shard is a cluster that serves some of the hash slots of a Redis Cluster.
//
// # Files
//
//	command.go   the input of Decide: the entry, the command's class and its client
//	script.go    that input for a script and its calls
//	state.go     the server's state, and what the server may change on its own initiative
//	reason.go    why a command may not run, and which reason the client is told
//	decide.go    the verdict
//	text.go      the errors that clients get
package admit
