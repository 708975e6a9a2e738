// Package shard makes a server one node of what clients see as a Redis Cluster. The map of slots is
// given, so there is no gossip, and no node elects or moves anything. The reactor owns a Node. An
// unsharded server has none, and computes no slot.
//
//	node.go      which node of the map this server is
//	route.go     where a command's keys are, which package admit turns into a verdict
//	cluster.go   the command CLUSTER
//	publish.go   messages on their way to the other shards
package shard
