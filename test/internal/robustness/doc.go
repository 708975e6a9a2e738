// Package robustness plans, records and judges the episodes of make test-robustness.
//
// An episode puts a real cluster into a condition, strikes it with an event, and heals everything. Clients run
// throughout. One judge then applies the same six rules to every episode. It reads only the Record: what the clients
// saw, what the status said, and what the test has done to which instance. It knows no condition or event by name.
//
//	plan.go      which conditions, events and clusters meet, and which episodes run side by side
//	record.go    what is known of an episode; status.go: of its status; recorder.go: how that is collected
//	clients.go   the writers, the reader and the lock; application.go: a test's own writer; read_back.go: what became of their writes
//	judge.go     the rules about safety; judge_outages.go: the rules about time
//	truth.go     the record's faults as package oracle takes them, which then says what the cluster owes
//	results.go   the files of a run, and the timeline of a failure; page.go: the page of the manual
//
// The package does not talk to Kubernetes. test/e2e carries the conditions and events out, and test/control applies the rules
// about safety to its own tests.
package robustness
