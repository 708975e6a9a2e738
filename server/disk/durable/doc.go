// Package durable replaces files. A name always leads to the whole old file or the
// whole new one, even after a power loss, and two servers that want to write the
// same file notice each other.
//
// A File is written beside the file that it replaces, under a name that only this
// package uses. So the package recognizes what a dead process has left there, and
// never removes anything else.
//
// The functions block as long as the disk does, so the reactor must not call them
// for a file that it can do without.
//
// Why not google/renameio: it does not sync the directory, without which a power
// loss can bring the old file back, and it knows neither leftovers nor locks.
package durable
