// Package pods translates what Kubernetes reports of a cluster's pods for package decide, and carries out the
// decisions about them.
//
//	facts.go     a pod and its node as decide.Pod; failures.go: why a container does not run, in its server's words
//	sidecars.go  what others add to pods, such as the proxies of service meshes
//	wanted.go    the pods that the spec asks for, to compare with
//	create.go    creates pods, finds and adopts lost ones; delete.go: deletes one, after a dry run of its successor
//	update.go    changes that replace no pod: metadata, resources and configuration
//	drains.go    the disruption budget, and the one pod that it leaves out
//	cordons.go   which nodes announce a drain; vacancies.go: which would take a replica that is to move
//
// Whether a pod may be deleted now is decided by package failover.
package pods
