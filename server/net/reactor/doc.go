// Package reactor lets one thread serve many sockets without waiting for any of them: it
// watches descriptors, runs timers and functions that other goroutines post, keeps a
// clock, and makes system calls that bypass the Go scheduler. It knows nothing about
// clients.
//
// The caller writes the loop, so that the order of its steps stands in one place:
//
//	for !done {
//		for _, event := range r.Wait() {
//			r.Call(event) // or the caller handles a descriptor of its own
//		}
//		for r.RunTimer() {
//		}
//	}
//
// A Reactor belongs to the goroutine that runs this loop, which should call
// LockThread. Other goroutines may call Post, and Elapsed of the clock; nothing else.
//
//	reactor.go   watching descriptors, and waiting for them
//	rest.go      sleeping while there is nothing to do
//	thread.go    which thread it has, and how much time that has used
//	post.go      functions from other goroutines
//	giveway.go   how those that work for long leave the processor to it
//	timer.go     functions for later
//	share.go     how much of a turn those get that work a slice at a time
//	clock.go     the time of this turn
//	socket.go    listening, connecting, addresses
//	syscall_linux.go   reading, writing and waiting by raw system calls
package reactor
