// Package live does the disk's work for the AOF of a running server.
//
// Its promise: what commit.Core queues is carried out in that order, off the event loop, and each job is
// answered once. It decides what depends on files and free space: when to rotate, when a rewrite is due,
// what must go on a full volume. Whether a write is safe is not decided here.
//
// A Log belongs to the event loop's thread. It sees the data only through Host.
//
//	log.go, queue.go   opening and closing the files; the queue that the Core fills
//	rewrite.go         new bases. rewrite_check.go: when they give way to a consistency check
//	volume.go          how much space there is. volume_guard.go: keeping enough for the next base
//	volume_full.go     the ways out of a full volume. volume_set_aside.go: the space for replaced data
//	health.go          the verdict on the disk, and what to do about its failure
//	pacing.go          writers that wait for a slow disk
//	last_run.go        what the next process may expect of the AOF. replay_memory.go: and how much memory it needs for that
//	past.go, piece_reader.go   what replicas get from the disk
//	tail.go, tail_marks.go     what a replaced primary saves before a full resync
//	tail_files.go              lists and reads those files for clients
package live
