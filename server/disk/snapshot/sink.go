package snapshot

// Sink takes the bytes of a snapshot. Only the reactor calls it, and it must not wait.
type Sink interface {
	// ReturnTo is called before Take. The sink may then give each p that it has taken to back, on any
	// goroutine, when it has finished with it.
	ReturnTo(back func(p []byte))
	// Take gets the next bytes, which belong to the sink from now on. It is also called
	// from within a command that is about to change an entry, so all it may do is to keep
	// them.
	Take(p []byte)
	// Full reports whether the walk has to pause. The sink then calls resume on the
	// reactor, once, when it has room again. In a pause the sink still gets the old
	// values of changed entries.
	Full(resume func()) bool
	// Finish follows the last entry. The sink itself adds RDB's end mark and checksum, so
	// that it can choose where to compute that. It calls done on the reactor, once,
	// unless Abandon is called first.
	Finish(done func(error))
	// Abandon says that nothing follows and that the taken bytes are useless.
	Abandon()
}
