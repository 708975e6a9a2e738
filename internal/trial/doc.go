// Package trial finds out whether Lockstep would have had the same data as a running Redis or Valkey.
//
// It takes a snapshot of the source, records the replication stream, and takes a second snapshot, which has an exact
// offset. The server's own code applies the stream up to that offset to the first snapshot, and the result is compared
// with the second. So the comparison is exact while clients write.
//
// A trial never writes to the source, asks it for two snapshots at most, holds one data set, and leaves no file.
// Its verdict is Same only if every key was compared. Run's goroutine owns the report; while it records, one
// goroutine receives the stream and one watches the source's INFO.
//
//	trial.go     the steps, and what Ctrl-C means in each
//	source.go    what INFO says about the source, and whether it is fit
//	space.go     whether memory and disk suffice; scratch.go: files without names
//	record.go    takes the two snapshots; follow.go: the stream between them; recording.go: what they leave
//	watch.go     protects the source and this machine meanwhile
//	replay.go    applies the stream; compare.go: compares the result with the second snapshot
//	stream_needs.go  the databases and moves of slots that only the stream shows
//	keep.go      the recording as an archive
//	cause.go     why a trial is incomplete, and what to change
//	progress.go  what the user sees meanwhile
//	report.go    the result; report_text.go: the same for people
//	manifest.go  the objects that migrate the source, with its users' passwords
package trial
