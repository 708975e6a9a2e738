// Package role decides whether an instance of a cluster may take writes: it keeps
// the epoch, the role that the operator has assigned, and the lease.
//
// It keeps three promises, in whatever order events arrive:
//
//   - An instance starts unassigned, and the epoch never decreases.
//   - Writes are allowed only to a primary whose role was assigned in the highest
//     epoch this instance has heard of, and only while its lease runs.
//   - An epoch is durable before the instance acts on it.
//
// The goroutine that executes commands owns the Machine. A Machine reads no clock,
// disk or network: the time is an argument, and it stores epochs through the
// Ledger. Only the Ledger may be shared between goroutines, so that an instance can
// be fenced while its reactor is busy.
//
// Times are time.Durations on one monotonic clock. So a process that was stopped
// notices by itself: when it looks at that clock again, its lease has run out.
package role
