// Package failover carries out the operator's decisions about a cluster's primary. Package decide says what is to be
// done. This package supplies what a decision may rely on, and does each step in the order that keeps one primary.
//
//	contact.go   what was heard of an instance; news.go: which changes call for a decision
//	observe.go   the views of all instances and the verdicts of package liveness, as one decision sees them
//	lock.go      what the leader's lock says about the leases of other operators
//	grants.go    the leases that this operator has granted
//	driver.go    observe, decide, act, until no step is left; host.go: what that needs of the world
//	steps.go     the steps of a change of primary; planned.go: handover and cutover
//	orders.go    whom replicas follow, and who votes; deletion.go: when a pod or a volume may go
//	checks.go    consistency checks, as package consistency decides them
//
// The package has no goroutine, lock, client or clock. Package controllers hosts it on sockets and the API server,
// and test/sim in a simulated world, so the simulation checks the code that ships. The host guards each value that
// it shares between goroutines.
package failover
