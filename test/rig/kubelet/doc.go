// Package kubelet stands in for the nodes of a Kubernetes that has only an API server. A pod is a process
// on this machine with an address of its own, and a volume is a directory, so faults are signals. The demo,
// the tests and the benchmarks all use it; it needs neither root nor containers.
//
// It runs a pod's init containers and its first container. It enforces no limits and no liveness probes, and
// serves no names. Each pod belongs to one goroutine, which Run awaits.
//
//	kubelet.go      which pods run
//	pod.go          a pod's life and status
//	command.go      a container as a command line
//	volumes.go      its files
//	deployments.go  pods for Deployments
//	network.go      addresses, and where a Service leads
//	loopback.go     the same without a network namespace
//	forward.go      port forwarding
//	logs.go         a pod's log
package kubelet
