// Package link connects this server to the others in the one stream of writes: it keeps the
// server's log and history, feeds the replicas that follow it, and follows a primary.
//
// # One write on its way
//
//	primary   Node.Append        its effect enters the log
//	          Node.FeedReplicas  at the end of the turn: Feed.sendPiece writes it to each replica
//	replica   Uplink.readStream  it arrives; Commands.Execute applies it to the data
//	          Uplink.took        the same bytes enter the replica's log
//	          Uplink.Acknowledge tells the primary
//	primary   Feed.Acknowledge   the replica has it, which WAIT, handovers and the lease depend on
//
// # How a replica follows
//
// An Uplink dials its primary, introduces itself, and asks for the stream from the byte after
// its last (PSYNC); if its data cannot be continued, it asks for a full copy. The primary
// decides in Feed.PSync, by replication.AnswerPSYNC: either the stream continues from there, or
// the replica gets a snapshot first. The replica discards its own data only after the whole
// snapshot has arrived and been verified. Then the stream flows until the link is lost, and the
// Uplink starts again.
//
// # Who owns what
//
// A Node belongs to one thread, which is that of the server's reactor. Nothing here waits, has
// a lock or a goroutine, or sees a key, a file or a socket: the Host has the data and makes
// connections, the Role decides what an epoch and an acknowledgement are worth, and the Clock
// calls back. So a test can run several servers and the network between them on one thread,
// and the simulation does.
//
//	node.go      what a server can be told: follow, leave, promote
//	local.go     what this server has of the stream: history, offset and log
//	uplink.go    a replica's side: from dialing to the primary's answer
//	copy.go      a full copy, from its first byte to the loaded data set. futile.go: when to ask for no further one
//	stream.go    the stream: applying it, and acknowledging that
//	psync.go     a primary's side: what a replica says, and how it is answered
//	snapshot.go  which snapshot a replica gets that needs a full copy; snapshot_sockets.go
//	             sends one to several replicas while it is being made
//	dialect.go   in which format, so that Redis 8 and Valkey 9 replicas receive hash-field TTLs
//	feed.go      what one replica is sent, in which order
//	feeds.go     all of them: at the end of a turn, and once a second
//	compressed.go  both sides of a compressed link
//	slow.go      a link that is slower than the writes. shortcut.go: when a full resync is quicker over it than a partial one
//	disk.go      what is kept of the stream beyond the end of the process
//	lease.go     heartbeats, for the lease of a primary in a cluster
//	quorum.go    how much of the stream enough replicas hold. prompt.go: which of them read each write at once
//	writes.go    where the last write ends, as opposed to heartbeats
//	drain.go     before a new epoch: applying what the old primary has already sent
//	stream_clock.go  the primary's timestamps in the stream
//	freshness.go  what a primary tells its replicas about the age of their data
//	archiver.go  a follower that is no replica
//	ancestry.go  the chain of histories, and the guard against a full resync from an unrelated one
//	status.go    status reporting
//	host.go      what this package needs of the server
package link
