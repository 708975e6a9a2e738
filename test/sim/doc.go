// Package sim runs the real decisions of the operator and the real replication and role
// machines of the servers in a single-threaded world of its own: clocks, network, disks,
// the API server and clients are simulated, and everything that happens follows from a
// seed. After every event it checks the guarantees as invariants. A seed that
// breaks one prints a transcript of what happened.
//
// What is real: decide.Decide with what it stores (Elected, Committed, Completed),
// role.Machine with its ledger, and link.Node, so that each byte between two servers is one
// that the product would send. What is simulated is the data, which is a list of writes, and
// what carries messages; it may lose, delay and reorder them, stop processes for a while, end
// them, and cut the network. Users change the number of instances meanwhile.
//
//	sim_test.go        the faults, and the mistakes that have to be caught
//	invariants_test.go what has to hold after each event
//	quorum_test.go     the same in quorum mode, and its own mistakes
//	backups_test.go    the same with a status that goes back to a backup
//	outages_test.go    all instances are killed at once, and take long to load
//	stories_test.go    short stories of replication, without an operator
//	world_test.go      time, events and messages
//	network_test.go    connections between servers
//	server_test.go     one instance, and the requests of the operator
//	data_test.go       its data, and what replication needs of it
//	operator_test.go   an operator; apiserver_test.go: what it stores
package sim
