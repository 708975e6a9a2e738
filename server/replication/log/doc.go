// Package log keeps the newest bytes of the replication stream in memory.
//
// The log is a chain of blocks. Bytes are numbered from 1, as PSYNC numbers
// them: after N bytes were appended the log ends at N, and byte N+1 is the next.
// Readers are cursors; a cursor pins the bytes from its position on, so one copy
// of the stream serves the window for partial resynchronization and the pending
// output of every replica.
//
// While no cursor pins older bytes, the window is exactly as large as the capacity.
// The log keeps older bytes that a cursor still needs, as part of the window, until
// the cursor has passed them or is closed.
//
// A Log has one owner, the reactor: it has no lock. It knows nothing about
// commands, replicas or sockets.
package log
