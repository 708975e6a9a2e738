// Package tlslink runs TLS over a socket that must not block, without a goroutine per
// connection.
//
// The caller does the handshake in a goroutine, with a deadline, on a copy of the
// descriptor that Go's poller waits for. After that the connection belongs to the
// goroutine that polls the descriptor, in the server the reactor: Read decrypts what
// the socket has, Write takes as much as fits, and neither ever waits.
//
// This relies on a property of crypto/tls: a temporary error of the underlying
// connection does not spoil the tls.Conn, and the next Read continues where the last
// one stopped. Writing cannot be interrupted in that way, so the underlying
// connection accepts everything; Write limits how much that is.
package tlslink
