// Package shard makes a server one node of what clients see as a Redis Cluster. It is told the map of slots and which
// of them to serve, and it elects and moves nothing. The reactor owns a Node. An
// unsharded server does not ask it, and computes no slot.
//
//	node.go      which slots this server serves
//	fixed.go     its place in the map of lockstep-slots
//	managed.go   its place in the operator's map
//	route.go     in which slot a command's keys are
//	place.go     where that leads, which package admit turns into a verdict
//	cluster.go   the command CLUSTER
//	probe.go     what the other nodes of a fixed map say of themselves
//	publish.go   messages on their way to the other shards
//	directives.go  what CONFIG GET says of cluster mode
package shard
