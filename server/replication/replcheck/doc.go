// Package replcheck checks that servers at the same replication offset have the same data.
//
// The primary logs a marker, takes a cut of its keyspace, hashes that a slice at a time, and logs the sums. Each
// server that applies the marker does the same with its own data, and compares. Nothing travels back, so a replica's
// replica, a standby and a restore drill compare just as a replica does.
//
// A check changes no data, holds up no write, and gives way to whatever else needs the cut and cannot wait. It reports,
// and leaves it to the operator or to a person what follows from a difference.
//
// The reactor owns a Checker, which knows neither clients nor Kubernetes.
//
//	message.go   what a check puts into the replication stream
//	checker.go   a server's part in a check, and what it remembers of the last one
//	walk.go      how much time and memory the hashing gets
//	command.go   REPLCHECK. info.go: the last result in INFO
//	replay.go    the checks in a stored stream, for restore drills
package replcheck
