// Package aof keeps the replication log on disk: the bytes of the stream, one after the
// other, under the offsets and the history that they have in memory.
//
// The files are a multi-part append-only file as Redis 7 and Valkey know it, so that a
// real server starts from the directory as it is, and this one from theirs:
//
//	appendonly.aof.manifest      which files there are, and in which order
//	appendonly.aof.5.base.rdb    a snapshot
//	appendonly.aof.5.incr.aof    the stream from the snapshot's offset on
//
// What those servers do not need is in lines that begin with '#', which they skip. There
// are two main kinds. A heading begins a file: it has the history, the offset and the database
// of what follows. A frame's line stands before some whole commands of the stream, and has
// their length, a checksum, the time, and how much had reached the disk by then. So startup
// can tell a torn end, which it truncates, from corruption of synced data, which is an error.
//
// The newest commands may be in shared memory, and not in the file yet (buffer.go). The next start puts
// them back.
//
// A Log is written by a goroutine of its own: its owner, the reactor, hands bytes over and
// never waits, and learns from Progress how far they have come. Files are reached through
// an FS, so that a test can lose what was not synced and make any operation fail.
package aof
