// Package streampoll reads the status streams of a large fleet in rounds.
//
// An idle instance sends a few bytes every 400 ms. To wake a thread for them costs several times as much as to read them.
// So a connection that has only received short messages for a while leaves the Go runtime's poller, and a Poller looks
// at all such connections together.
//
// Its promise: a read returns what the socket would have returned, at most Round later. The end of a connection is
// reported at once, and rounds are then short for a while, because a failover may follow. Small fleets, requests and
// their answers never wait. All types are safe for concurrent use.
//
//	poller_linux.go  the rounds. conn_linux.go: one connection. syscall_linux.go: their system calls
//	poller_other.go  elsewhere nothing is polled
package streampoll

import "time"

// Round is the longest that a message waits. It is far below the 100 ms that a status may take to reach the operator.
const Round = 25 * time.Millisecond
