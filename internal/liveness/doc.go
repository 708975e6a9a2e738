// Package liveness is the operator's failure detector. It gives each instance one Verdict: heard, silent, ended or unknown.
//
// A timeout alone cannot tell a silent instance from an operator that had no CPU to read what the instance sent. So time
// can only turn Heard into Unknown. Silent and Ended need evidence from a socket: a reset, a refused connection, or a read
// after the deadline that finds nothing. Unknown starts no election.
//
//	verdict.go  the verdict about any instance
//	confirm.go  the second check before a primary is replaced: a direct request that also failed
//	socket/     reads and dials whose timeouts ask the kernel before they blame the peer
//
// The functions of this package are pure. failover.Contact collects the Evidence, and package decide acts on the verdicts.
package liveness
