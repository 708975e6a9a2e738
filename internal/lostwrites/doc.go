// Package lostwrites reads the writes that a failover has lost. A former primary that had more of the stream
// than its successor saves that tail in a file before its full resync; docs/internals/aof.md has the format.
//
// The package merges the files of all instances, selects writes as the search of an archive does, and prints them for
// people or as commands. It only reads, knows nothing of Kubernetes, and holds one command in memory at a time.
package lostwrites
