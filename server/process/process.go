// Package process fits the process to its container and its supervisor: limits, the garbage collector, the pidfile,
// systemd, and a log that never blocks its writers. It knows neither data nor clients, only their sizes.
//
// The reactor owns a Process. Any goroutine may use a Logger, and call Heap.Discarded.
package process

import "runtime"

// Process is what a server does to the process that it runs in.
type Process struct {
	Log *Logger
	// Embedded says that the process is not the server's own: pidfile, supervisor and scheduler are left alone.
	Embedded  bool
	Heap      Heap
	ClientFDs int // how many descriptors clients may have; 0: unknown

	supervisor supervisor
	shortSlice bool // the reactor's thread has a short time slice
}

// TuneRuntime sets up Go's scheduler and garbage collector.
func (p *Process) TuneRuntime() {
	// The reactor keeps one of Go's processors as long as there is work, and the log another while it syncs.
	// Unless a third is idle, the runtime takes the log's away in each sync, and checks for that every 20 µs.
	const leastProcessors = 3
	if runtime.GOMAXPROCS(0) < leastProcessors {
		runtime.GOMAXPROCS(leastProcessors)
	}
	p.Heap.tune()
}
