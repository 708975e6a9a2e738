// Package wire moves the bytes of connections, and sends no reply beyond the released mark.
//
// It has descriptors, TLS and the memory of replies. It knows neither commands nor sessions: what may be
// released is decided by package commit. Everything belongs to the event loop's thread, except handshakes
// and the reading of certificates, which run in goroutines and post their results.
//
//	socket.go, socket_options.go   one connection, encrypted or not
//	output.go      a client's unsent replies. loans.go: those that lie in the keyspace
//	withdraw.go    replacing replies that were not released
//	retained.go    values that only unsent replies keep in memory
//	pool.go        the large buffers that all clients share. mappings.go: those outside the heap
//	tls*.go        certificates, and the clients of the TLS port until they are connections
package wire
