// Package diskio is what the server needs of the kernel beyond reads and writes, to live with slow and failing disks.
//
// Its promise: only work that has reached the device counts as progress, and a cause is named only if the file system has
// shown it. A Meter is safe for concurrent use. The package knows neither what files hold nor what follows from a failure.
//
//	meter.go      Meter: what waits for the disk, and when the disk has last completed something
//	device.go     the kernel's counters, which show progress within one long call
//	writeout.go   WriteOut: hands a large file to the disk without filling the device's queue
//	read.go       reads past the kernel's cache
//	examine.go    why a file system refuses writes
package diskio
