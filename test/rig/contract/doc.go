// Package contract has the tests that a stand-in of a simulation and its real part must both pass, where the two live in
// different packages. Each test takes a small interface, which both sides implement in their own test files. A clause
// states only what the simulated code relies on. test/rig/contract/README.md lists all stand-ins.
//
//	lock.go      the Lease in the API server
//	election.go  client-go's leader election
//	pods.go      the life of a pod and of its claim
//	nodes.go     the answers of the scheduler, and of the kubelet to a resize
//	restore.go   the outcome of a restore from the archive
package contract

import "testing"

func must(t *testing.T, err error) {
	t.Helper()
	if err != nil {
		t.Fatal(err)
	}
}
