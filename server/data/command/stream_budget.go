package command

const (
	errMaxCount      ReplyError = "ERR MAXCOUNT must be a positive integer"
	errMaxSize       ReplyError = "ERR MAXSIZE must be a positive integer"
	errMaxCountBelow ReplyError = "ERR MAXCOUNT must be greater than or equal to COUNT"
)

var (
	maxCountArg = NewArg("maxcount", ArgInteger).After("MAXCOUNT").From("8.10.0").Opt()
	maxSizeArg  = NewArg("maxsize", ArgInteger).After("MAXSIZE").From("8.10.0").Opt()
)

// readBudget bounds the whole reply of XREAD or XREADGROUP, over all streams.
type readBudget struct {
	maxCount, maxSize int64 // entries and bytes; 0: no bound
	mark              int   // where the reply begins
	entries           int64 // in the reply so far
}

// spent reports whether the reply has no room for another entry. The first entry always fits, and the entry that
// crosses maxSize is the last.
func (b *readBudget) spent(c *Call) bool {
	isFull := b.maxCount > 0 && b.entries >= b.maxCount
	return isFull || (b.maxSize > 0 && b.entries > 0 && int64(c.Out.Since(b.mark)) >= b.maxSize)
}

// hasRoom reports whether a stream that has n entries in the reply may add one.
func (o *readOptions) hasRoom(c *Call, n int64) bool {
	return (o.limit == 0 || n < o.limit) && (n == 0 || !o.spent(c))
}

// boundArg reads the number behind MAXCOUNT or MAXSIZE.
func (c *Call) boundArg(i int, notPositive ReplyError) (n int64, ok bool) {
	if n, ok = c.intArg(i); ok && n <= 0 {
		c.Fail(notPositive)
		return 0, false
	}
	return n, ok
}
