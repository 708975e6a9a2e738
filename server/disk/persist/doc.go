// Package persist saves and loads the data set of a running server.
//
// Its promise: there is one snapshot and one load at a time, and the data in memory and the data file are each replaced
// only by something whole. Everything here belongs to the event loop, and touches files outside of it. The package knows
// no clients: commands stay in package server, and so does the replay of the AOF, which needs a client.
//
//	host.go        what the package sees of the server
//	data_file.go   DataFile: the right to write dir/dbfilename
//	saver.go       Saver: the snapshot under way. schedule.go: when the data file is saved. final.go: before the exit
//	replicas.go    snapshots for replicas. backlog.go: writes wait while too much of a snapshot waits for the disk
//	loader.go      Loader: the load under way, and a start from the data file
//	load_aof.go    a start from the AOF. reload.go: DEBUG RELOAD
//	intake.go      Receiver: a primary's snapshot on its way into the data set. intake_beside.go: loaded while it arrives
package persist
