// Package listappend checks that a store is strictly serializable, from what its clients were told.
//
// Clients append unique numbers to a few lists and read the lists' tails: in single commands, in transactions and in
// scripts. The lists live through all faults, and are read whole at the end. That last read shows the order of all
// appends, so the check needs no search and takes histories of any length.
//
//	history.go   the events of a history, and its file
//	workload.go  the clients that record one
//	client.go    how a client sends a transaction, and what it concludes from an error
//	check.go     lost, repeated and phantom elements
//	order.go     stale and reordered results
//	pops.go      a queue beside the lists, whose pops are checked at once and are not in the history
//
// The verdict depends on the file alone, so anybody can repeat it with `go run ./test/check-history FILE`. The
// package knows neither Kubernetes nor Lockstep: its clients need only RESP, and follow MOVED.
package listappend
