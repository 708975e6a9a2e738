// Package admit decides whether a command may run here and now, and what its reply must wait for.
//
// Decide is a pure function of the command, its client and the server's state. Every way into a
// command (Entry) asks it, so a new Reason holds for all of them unless an entry waives it by name.
// The package has no state, and knows neither connections nor data. Package commit decides when a
// reply may leave.
//
//	command.go   what is asked: the entry, the command's class, its client
//	script.go    the same for a script and its calls
//	state.go     what the server is, and what it may change by itself
//	reason.go    why a command may not run, and which reason the client is told
//	decide.go    the verdict
//	text.go      the errors that clients get
package admit
