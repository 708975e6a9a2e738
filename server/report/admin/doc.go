// Package admin serves everyone but clients: the operator, through the instance API
// (HTTPS with mutual TLS), and health checks and metrics (plain HTTP).
//
// It owns no state. It reads the newest status that the reactor has published,
// which never blocks, and hands requests to the reactor with a deadline. It does
// only one thing without the reactor: it records an epoch. So an instance can be
// fenced even while the reactor is busy, because the reactor checks the epoch
// before it writes, replies or acknowledges.
//
// It must not know about keyspaces, logs or connections: everything comes through
// Backend.
package admin
