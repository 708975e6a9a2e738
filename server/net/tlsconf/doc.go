// Package tlsconf makes TLS configurations from the tls- directives: it reads the
// certificates and keys, understands OpenSSL's names of the protocols and ciphers
// that the standard library has, refuses others by name, and notices when the files
// have changed.
//
// The package keeps no state between calls. Load reads files and may block, so the
// server does not call it on the reactor. Its result never changes, and any goroutine
// may use it.
package tlsconf
