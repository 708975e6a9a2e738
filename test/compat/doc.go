// Package compat holds the present code to what was released: flags, directives, commands, fields of
// the CRD, chart values, metrics, conditions, routes, data directories, backup archives, moves of slots and compressed
// links. Each release is built from the history, and asked itself, so no list has to be kept up to date.
// `make test-compat` runs it.
package compat
