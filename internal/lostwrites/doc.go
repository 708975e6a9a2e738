// Package lostwrites reads the writes that a failover has lost. An instance that had more of the old primary's stream
// than the new primary saves that tail in a file before its full resync; docs/internals/aof.md has the format.
//
// The package merges the files of all instances, selects writes as the search of an archive does, and prints them for
// people or as commands. It only reads, knows nothing of Kubernetes, and holds one command in memory at a time.
package lostwrites
