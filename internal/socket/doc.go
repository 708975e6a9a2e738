// Package socket has timeouts that measure the peer's silence, and not this process's lateness.
//
// A Go deadline expires without looking at the socket. A process that is throttled or paused would therefore report a peer
// as silent while the peer's answer waits in the receive buffer. It would also close the connection, and the next TLS
// handshake would cost more CPU. Here an expired timer only causes one more non-blocking look at the socket, and the peer
// is silent only if that look finds nothing.
//
//	timeout.go  the timeout of one request, carried by its context
//	conn.go     reads
//	dial.go     TCP connects
//	kernel_*.go the non-blocking system calls
//
// All types are safe for concurrent use.
package socket
