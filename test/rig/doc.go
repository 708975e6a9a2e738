// Package rig starts what tests run against, and ends it with them. It imports nothing of the product, so
// that the tests of every package can use it; package servertest adds servers within the test's process.
//
//	process.go   any process, with its output; signal.go: signals to one
//	server.go    a server that is configured like redis-server, on a free port
//	programs.go  this module's programs, and Redis and Valkey by version
//	wait.go      polling
//	usage.go     the CPU time and the memory of a process; quota.go: a CPU limit for one
//
// Below it, respclient talks to servers, proxy is a network that can fail, apiserver a real Kubernetes API, and kubelet runs its pods.
// costcheck bounds the memory and time of decoders, and realdisk has file systems on devices that fail.
// contract holds the stand-ins of the simulations to their real parts.
package rig
