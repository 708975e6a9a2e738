// Package sizingsim has nothing but tests. They run the operator's packages sizing, growth, headroom, inplace, volumes
// and pods on real pod and claim objects, in a simulated Kubernetes that refuses what real ones refuse. A history covers
// hours and follows from a seed. After every step it checks the invariants in the documentation of package sizing.
//
// Elections, the order of a rolling update and the servers are only sketched here: test/sim runs the real ones.
//
//	world_test.go       what a seed draws, and the passage of time
//	apiserver_test.go   the API server: quotas, LimitRanges, and admission that raises limits
//	nodes_test.go       the scheduler, the kubelets, and neighbours that take freed room
//	storage_test.go     minimum and static sizes, storage that comes late, and five kinds of expansion
//	servers_test.go     the data, and the clients that write it
//	archive_test.go     the base backups that a lower limit waits for
//	operator_test.go    one reconcile, in the order of package controllers
//	invariants_test.go  what has to hold
//	history_test.go     what users and disasters do
//	set_test.go         the shards of a set under one quota
//	contract_test.go    holds the API server, the scheduler and the kubelets to the real ones
//	planted_test.go     faults that are planted in the operator's source
package sizingsim
