// Package desired builds a cluster's Kubernetes objects as they should be: one
// function for each object, from the spec and the other arguments.
//
// Every function is pure: the same arguments give the same object, byte for byte,
// so the caller can compare the existing object with the desired one, and tests can
// compare with files. Nothing here calls the API server or looks at a clock, and
// only arguments say which instance is the primary.
//
//	names.go      the names of all objects
//	metadata.go   labels, selectors and owners
//	config.go     lockstep.conf, and the config map that holds it
//	memory.go     how much of a pod's memory is for data, log and clients
//	pod.go        an instance's pod; revision.go when it has to be replaced
//	template.go   what a platform adds to a pod; resources.go: its CPU and memory, and their resize
//	live.go       the configuration of a running pod; inherit.go: the metadata of existing objects
//	network.go    the network policy
//	archiver.go   the pods that reach the object store; reader.go: those that the plugin starts
//	storage.go    an instance's volume claim; growth.go: how it grows; seed.go: the data that a cluster
//	              begins with; heal.go: the restore after a loss of all volumes
//	service.go    the services; endpoints.go the instances behind them
//	sentinel.go   what the clients of Sentinel need
//	shard.go      a cluster as the shard of a set; shardset.go: the set's own objects; shard_recovery.go: its restore
//	secret.go     the secrets that hold certificates; access.go: the one for applications
//	disruption.go how many instances a drain may take; account.go the pods' account
//	rbac.go       the permissions that the operator needs for all of these
package desired
