// Package resp reads requests and writes replies of the Redis serialization
// protocol, versions 2 and 3.
//
// The Parser is incremental and copies nothing: the caller passes all bytes of a
// connection that are not consumed yet, and the Parser returns slices of them. It
// remembers how far it came in an unfinished request, so that it reads a request
// that arrives in many pieces only once. The Writer appends to a byte slice and
// hides which version of the protocol the client speaks.
//
// Neither knows sockets, commands or clocks, and neither is safe for use from two
// goroutines.
package resp
