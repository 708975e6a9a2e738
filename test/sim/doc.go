// Package sim runs the real failover driver of the operator and the real commit core of the servers in a
// single-threaded world of its own: clocks, network, disks, the API server and clients are simulated, and
// everything that happens follows from a seed. After every event it checks the guarantees as invariants. A
// seed that breaks one prints a transcript, which can be kept in testdata as a test.
//
// What is real: failover.Driver with decide.Decide, the views, the grants and the lock's arithmetic; and commit.Core
// with its role machine and its replication. So each request of an operator, each byte between two servers, each
// reply that leaves and each change of a role is the product's. What is simulated is the data, which is a list of
// writes; the disk, which delays, fails, fills and loses what was not synced; and the network, which loses, delays
// and reorders. Processes freeze and crash, and users change the cluster meanwhile.
//
//	sim_test.go        one history, and the mistakes that have to be caught
//	faults_test.go     what is done to the world. replay_test.go: transcripts as tests
//	invariants_test.go what has to hold after each event
//	clients_test.go    what has to hold of each reply
//	quorum_test.go     the same in quorum mode, and its own mistakes
//	auto_test.go       mode Auto: its promises, and a second fault at each step between "with replicas" and "alone"
//	bound_test.go      durability.maxLoss, and stale replicas. slow_test.go: links and replicas that lag
//	drains_test.go     planned moves while replicas lag. ways_out_test.go: instances stay away, and a person follows the advice
//	node_pools_test.go what clouds do to nodes. spread_test.go: replicas that a drain has left on one node
//	shortcut_test.go   a replica returns over a slow link, and takes a full resync because that is quicker
//	availability_test.go       lasting faults, against the oracle. availability_table_test.go: all of them. lasting_test.go: each one
//	kubelet_test.go    its default back-off. news_test.go: when servers report. sequels_test.go: one fault after another
//	backups_test.go    the same with a status that goes back to a backup
//	outages_test.go    all instances are killed at once, and take long to load
//	disasters_test.go  pause, hibernation, fences and lost volumes: the last copy is never lost
//	volumes_test.go    claims are rebuilt, deleted and lost
//	corruption_test.go data goes wrong silently, and is repaired. checks_test.go: a server's part in that
//	disputes_test.go   nobody answers the question which data is right. records_test.go: what a volume keeps of that
//	recreation_test.go a cluster is created again over some of its volumes
//	leaders_test.go    faults that aim at the operators' leases and lock
//	starvation_test.go the operators are short of CPU: no healthy primary is replaced
//	platform_test.go   drains, lost nodes, switchovers and rolling updates
//	restarts_test.go   a restart needs no full resync. foreign_test.go: a volume with other data keeps it
//	guarantees_test.go a planted fault for each guarantee. aimed_test.go: those that other tests have to catch
//	pods_test.go       pods and volumes. archive_test.go: the backup. standby_test.go: a second cluster
//	turns_test.go      every sequence of four events within one event-loop iteration
//	stories_test.go    short stories of replication, without an operator
//	world_test.go      time, events and messages
//	network_test.go    connections between servers
//	server_test.go     one instance. data_test.go, disk_test.go: what the core needs of it
//	operator_test.go   an operator: the driver's host. task_test.go: the coroutines in which the driver waits
//	instances_test.go  its connections to servers; kubernetes_test.go: to apiserver_test.go; lock_test.go: its lock
//	contract_test.go   holds these stand-ins to their real parts. contract_status_test.go: the same for the stored cluster
//
// The size of a cluster changes over hours, and has a simulation of its own: controllers/growth/sizingsim.
//
// A set of shards is several such clusters on one timeline, with the real shardset.Decide and move.Machine:
//
//	shards_test.go           one history, and its faults
//	shard_set_test.go        the set and its operators
//	shard_server_test.go     what the move machine needs of a server; shard_link_test.go: of the link to its target
//	shard_invariants_test.go clients, and what has to hold
//	shard_restore_test.go    the whole set at any time of its archives
//	shard_stories_test.go    incidents of other projects, and single disasters
//	shard_mistakes_test.go   mistakes that are planted in the product's source
package sim
