// Package liveness is the operator's failure detector. It gives each instance one Verdict: heard, silent, ended or unknown.
//
// Each instance streams statuses to the operator, and the statuses serve as heartbeats. The detection timeout is the
// cluster's spec.failover.detectionTimeout. The operator is "late" when it was too short of CPU to use a socket in time.
// "Status" here always means an instance's report about itself. A lease is a primary's time-limited permission to accept
// writes.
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
