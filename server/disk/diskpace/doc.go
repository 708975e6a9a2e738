// Package diskpace decides how fast clients may write while the AOF is ahead of its disk.
//
// The kernel takes writes much faster than a slow disk does. Without a brake each sync would find more to do than the one
// before, and a power loss would cost ever more. The package's promise: writers are slowed only where fewer bytes would
// help, and then by many short waits instead of a few long ones. It has neither a clock nor files, and no locks.
//
//	speed.go  Speed: the disk's bandwidth and latency, as its syncs show them
//	limit.go  Limit: the rate that a backlog allows
//	gate.go   Gate: holds writers to that rate
package diskpace
