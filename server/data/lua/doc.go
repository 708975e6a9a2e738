// Package lua is a Lua 5.1 virtual machine made for running other people's
// scripts inside a server.
//
// To a script it looks like PUC-Rio's Lua 5.1: error texts name variables, numbers
// are formatted by %.14g, pairs walks a table in the same order, and # finds the
// same border. Scripts that were written for the C implementation depend on these
// details unknowingly, and must write the same data here.
//
// Some things differ on purpose: a table can be made read-only; the host can stop a
// script (State.Interrupt is called as instructions are executed) and limit its
// memory (State.Limit); endless recursion of any kind ends in a Lua error, never in
// the end of the process; scripts can neither make nor load bytecode.
//
// A State and all values made by it belong to one goroutine at a time. Errors of scripts travel
// as panics with an *Error inside the package and the functions that it calls, and never leave
// State.Call.
//
//	value.go, table.go     values
//	short_strings.go       strings, allocated in batches
//	table_builder.go       tables for decoders, without growing step by step
//	lexer.go, parser.go    from text to a tree (tree.go), with names resolved
//	compile*.go, code.go   from the tree to instructions for registers
//	state.go, call.go      threads, frames, calls, errors
//	execute.go, meta.go    the instruction loop and what it falls back to
//	number.go              numbers as text
//	lib_*.go, pattern.go   the standard library, without files and processes
//
// The package knows nothing of the server and imports only the standard library.
package lua
