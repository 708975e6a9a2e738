// Package datadir is the one judge of what a data directory holds: which of its files are the data, whether
// they are whole, and what would be lost by loading one of them and passing over another. A server's start,
// "lockstep-server check" and "lockstep-server --seed" all ask it, so none accepts what another refuses.
//
// It has no state, and knows neither a server nor commands. Its functions wait for the disk. An error means that
// the data must not be used as it is; a warning is for the caller to show. Both name the files and a way out.
package datadir
