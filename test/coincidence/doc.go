// Package coincidence has rare events meet in one turn of a server: promotions, full copies, the ends of
// snapshots, changes of the configuration, and stops. Whatever happens, replicas must end up with their
// primary's data, a restart must find what the server had, and a replication ID with an offset must stand
// for the same data everywhere.
package coincidence
