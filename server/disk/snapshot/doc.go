// Package snapshot writes the data set as it is at one moment to a Sink, and loads it
// from a file.
//
// A snapshot begins with a cut. From then on the reactor walks the keyspace a slice at a
// time, between its events, and hands the encoded entries to the sink. Another goroutine
// compresses them on their way. When the sink is full the walk pauses, not the clients, and nothing
// here waits for a disk or a socket.
// Loading goes the other way: a goroutine parses the file, and the reactor applies one
// batch at a time.
//
// The package knows neither clients nor commands, and of replication only the Position that a
// snapshot records. Package server decides when a snapshot is due, who gets it, and what a
// failure means.
//
//	snapshot.go  out: the cut, the walk, and how entries are encoded
//	compress.go  compresses strings beside the reactor
//	buffers.go   memory that the sink has finished with
//	sink.go      who receives the bytes
//	file.go      the Sink that is a file; also for a snapshot that arrives; file_yield.go: when it waits for the AOF
//	header.go    what a snapshot begins with, and its position in the replication stream
//	load.go      in: from a file into the keyspace; batch.go: what one turn applies
//	check.go     whether a snapshot can be loaded, before the present data is discarded for it
//	rehearsal.go the part of that check which needs the keyspace: a load in bounded memory
//	salvage.go   a good snapshot from the undamaged part of another one
//	peek.go   what the beginning of a file tells
//	sift.go      what of a damaged file can be read, but not loaded
package snapshot
