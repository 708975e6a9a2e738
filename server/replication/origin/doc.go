// Package origin talks to the server outside the cluster whose data is moved in, beside
// the link that replicates: it asks how far that server is, and has it refuse writes at the
// cutover.
//
// The replication itself is package link's. Everything here waits for the network, so the
// server calls it from goroutines of its own, never from the reactor.
//
//	peer.go     a connection: commands and their replies
//	look.go     how far the origin is, and whether its writers could be stopped
//	size.go     how much memory its data takes
//	cutover.go  stops them, once and for all
package origin
