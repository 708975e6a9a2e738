// Package server is the replication server: it serves clients, feeds replicas
// and follows a primary.
//
// # Who owns what
//
// One goroutine, the reactor, locked to a thread while it works, owns everything: the
// keyspace, the replication log, the connections, the configuration, the timers,
// the statistics. It waits in epoll, reads what has arrived, executes, appends the
// effects to the log, and writes the replies of the whole batch before it waits
// again. No data has a lock. A method without a comment that says otherwise runs
// on the reactor.
//
// Other goroutines (the instance API, the writers of files, signals) reach the reactor
// through Post, which runs a function on it. The reactor never waits for them: work that
// may block runs in a goroutine that belongs to Run and posts its result.
//
//	server.go    making and running a server. shutdown*.go, signals.go: ending it in order
//	loop.go      one turn: read, execute, and do what package commit allows. Package
//	             reactor waits for descriptors and timers
//	cron.go      periodic work; idle.go: less of it while nobody uses the server
//	process.go   what package process has to know to fit the server to its container
//
//	listen.go, accept*.go   listening sockets, and which connections become clients
//	conn*.go, arrivals.go   one client: reading, parsing, writing, closing
//	conn_share.go   how long one client's pipeline may keep the others waiting
//	conn_hold.go   clients whose next request may not run yet
//	conn_line.go   in which order they go on
//	conn_leave.go   what becomes of their requests when they leave
//	conn_catch_up.go   requests that wait for earlier replies. conn_reads.go: reads that cannot be answered
//	conn_nagle.go   clients that wait for an acknowledgement in the middle of a request
//	conn_buffers.go   what package wire, which has sockets, TLS and reply buffers, sees of the server
//	conn_draft.go   large values, received into the keyspace
//	client_*.go, output_limit.go   a line of CLIENT LIST; clients that need too much memory
//	users.go     the user that a connection acts as, and what that user may do
//
//	dispatch.go  from a request to its command, and on to its reply
//	admission.go what package admit is asked before any command. rejection.go: what a client is told then
//	execution.go the one place where commands run
//	effects.go   from a command's effects to the log
//	multi.go     MULTI, EXEC, DISCARD, WATCH
//	blocking.go  commands that wait for keys
//	scripting*.go   running a script, and what other clients may do meanwhile
//	push.go      messages to clients that no request asked for
//	push_held.go those that wait until their writes are safe
//	parts_keystats.go    the server as package keystats sees it
//	parts_download.go    how the next two send files to a tool
//	parts_lost_writes.go REPLCHECK LOSTWRITES
//	parts_set_aside.go   the server as package setaside sees it, and REPLCHECK SETASIDE
//	parts_host.go, parts_client.go   the server and a connection as the packages see them that have
//	             subscriptions, tracking, expiry, eviction, pauses and the proxy. parts_shard.go, parts_check.go:
//	             the same for slots, and for consistency checks. parts_backpressure.go: for writes that wait for growth
//
//	cmd_*.go, args.go   the commands about the server, not about keys
//	audit.go     the log of who has flushed, or changed settings, users or functions
//	file_needs.go, file_work.go   what commands need from files, and do with them, outside the reactor
//	info*.go, version.go, monitor.go   what the
//	             server reports. census.go: what all connections occupy
//
//	replication.go  who follows us, and whom we follow. Package link does the work; linkHost, most
//	             of it in link_host.go, is what link sees of the server
//	feed_conn.go on a primary: the connection of a replica
//	peer_socket.go   a connection that this server makes to another one
//	uplink_*.go  on a replica: the socket and the commands of its primary, and when they wait for a batch
//	stream_client.go   who executes these commands, and those of the log on disk
//	aof*.go      the AOF: replaying it, and what package live, which writes it, sees of the server
//	wait.go, failover.go   WAIT; FAILOVER
//	refusal.go   why a primary refuses writes: disk, memory, too few replicas
//	parts_persist.go   the server as package persist sees it, which saves and loads the data
//	trial_load.go   a load without a server, for package check
//	trial_stream.go the same for a recorded snapshot and stream, for the trial beside another server
//	accept_reserve.go  connections that only replicas get
//	managed_*.go    the role under an operator: its requests, status, users, and clients
//	             that are passed on to the next primary
//
// The package must not know about Kubernetes. Commands about keys are in
// server/data/command; they see the keyspace and a reply writer, and nothing of this
// package.
package server
