// Package shards starts sets of shards without Kubernetes. In a managed set the test plays the operator: nothing
// happens unless it asks, except that leases are renewed. Only the test's goroutine may use a set.
//
//	shards.go   servers with a fixed map
//	managed.go  a managed set, and its map
//	shard.go    one of its shards: elections, orders and the floor
//	member.go   one instance of a shard, and its faults
//	access.go   certificates and users
//	move.go     the steps of a move
//	peer.go     a cluster of Redis or Valkey
package shards
