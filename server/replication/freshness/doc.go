// Package freshness knows until when a server may answer reads: for as long as the server can show that
// its data was current at most instance.StaleAfter ago. The evidence depends on the role:
//
//	primary     its lease, during which no other primary accepts writes. A standalone primary needs none
//	replica     it has reached the offset that its primary named when the replica asked, and the stream's timestamps have
//	            advanced since. A replica is never fresh for longer than its primary says to be
//	relay       it has reached the offset that the server outside named when the relay asked
//	any role    the operator's word that no primary accepts writes, and that the instance has all known ones
//
// Every time is a reading of this server's monotonic clock. Of another machine's clock only the pace counts, so clocks need
// not agree. The event loop owns a Keeper. The package does not know clients or commands.
//
//	tracker.go   what follows from the evidence
//	keeper.go    which evidence counts in which role, and when a replica asks for more
package freshness
