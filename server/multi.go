package server

import (
	"slices"
	"time"
	"unsafe"

	"github.com/lockstep-db/lockstep/server/client/admit"
	"github.com/lockstep-db/lockstep/server/data/command"
	"github.com/lockstep-db/lockstep/server/data/store"
	"github.com/lockstep-db/lockstep/server/shard"
)

const (
	errNestedMulti    command.ReplyError = "ERR MULTI calls can not be nested"
	errExecAbort      command.ReplyError = "EXECABORT Transaction discarded because of previous errors."
	errExecNoMulti    command.ReplyError = "ERR EXEC without MULTI"
	errDiscardNoMulti command.ReplyError = "ERR DISCARD without MULTI"
	errWatchInMulti   command.ReplyError = "ERR WATCH inside MULTI is not allowed"
)

// queuedOverhead is what a queued command costs beside its arguments, in bytes.
const queuedOverhead = int(unsafe.Sizeof(queued{}))

// queuedFlags are flags that EXEC takes over from the queued commands, so that it has to pass the
// same gates.
const queuedFlags = command.Write | command.ReadOnly | command.DenyOOM | command.PubSub | command.MayReplicate

// queuedExemptions are flags that EXEC has only if all queued commands have them.
const queuedExemptions = command.Loading | command.Stale

// transaction is what a connection has queued since MULTI.
type transaction struct {
	queue []queued
	db    int           // the one that the next queued command will find selected
	flags command.Flags // queuedFlags of all queued commands together
	lacks command.Flags // queuedExemptions that at least one queued command lacks
	route shard.Route   // of all queued commands together
	bytes int
	began time.Duration // when EXEC began, on clock.Elapsed
	gated time.Duration // clock.Mono when EXEC passed the gates; 0: it has not
	files bool          // a queued command works on files
	late  []*lateReply  // of the commands that EXEC has run, in order
	// changeRole is the rest of a REPLICAOF or FAILOVER. It waits until the stream has the writes of
	// the transaction, because a replica records none, and its offset would not describe its data.
	changeRole func()

	// The arguments of the queued commands lie in these, or in earlier ones that were full.
	words  [][]byte
	text   []byte
	drafts []store.Draft
}

// A transaction takes memory for so many arguments, and so many bytes of them, at a time. That is all that most need.
const (
	transactionWords = 32
	transactionText  = 1 << 10
	// A transaction that needs more takes twice as much each time, up to this multiple. The next one finds that memory.
	transactionGrowth = 16
)

// withFree returns chunk if it has room for n more elements, and otherwise an empty one that has.
func withFree[T any](chunk []T, n, least int) []T {
	if cap(chunk)-len(chunk) >= n {
		return chunk
	}
	return make([]T, 0, max(n, least, min(2*cap(chunk), transactionGrowth*least)))
}

// keepQueued copies the arguments of c's request, which alias the read buffer. Large values get
// drafts, unless they have arrived in one, so that EXEC need not copy them again.
func (s *Server) keepQueued(c *conn, args [][]byte) [][]byte {
	tx, size := c.tx, argumentBytes(args)
	tx.bytes += size + len(args)*int(unsafe.Sizeof(args[0]))
	tx.drafts, c.arriving.drafts = append(tx.drafts, c.arriving.drafts...), nil
	tx.words = append(withFree(tx.words, len(args), transactionWords), args...)
	kept := slices.Clip(tx.words[len(tx.words)-len(args):])
	for i := 0; i < len(args) && size >= store.LeastDraft; i++ {
		if s.keyspace.IsDraft(args[i]) {
			size -= len(args[i])
		} else if draft := s.draftFor(i, len(args[i]), func(i int) []byte { return args[i] }); draft != nil {
			size -= copy(draft, args[i])
			kept[i], tx.drafts = draft, append(tx.drafts, draft)
		}
	}
	tx.text = withFree(tx.text, size, transactionText)
	for i, arg := range kept {
		if !s.keyspace.IsDraft(arg) {
			tx.text = append(tx.text, arg...)
			kept[i] = slices.Clip(tx.text[len(tx.text)-len(arg):])
		}
	}
	return kept
}

// recycle keeps the memory of a small transaction that has been executed for the next one.
func (s *Server) recycle(tx *transaction) {
	const mostWords, mostText = transactionGrowth * transactionWords, transactionGrowth * transactionText
	if cap(tx.queue) <= mostWords && cap(tx.words) <= mostWords && cap(tx.text) <= mostText {
		clear(tx.queue)
		clear(tx.words)
		*tx = transaction{queue: tx.queue[:0], words: tx.words[:0], text: tx.text[:0]}
		s.spareTx = tx
	}
}

type queued struct {
	spec *command.Spec
	args [][]byte
	sent int // bytes of the request
}

func (s *Server) transactionSpecs() []*command.Spec {
	open := command.NoScript | command.Loading | command.Stale | command.Fast | command.AllowBusy
	specs := []*command.Spec{
		{Name: "multi", Arity: 1, Flags: open, Categories: command.CatTransaction, Run: s.cmdMulti},
		{Name: "exec", Arity: -1, Flags: command.NoScript | command.Loading | command.Stale | command.SkipSlowlog,
			Categories: command.CatTransaction, Run: s.cmdExec, Keys: command.ExecKeys, KeySpecs: []command.KeySpec{
				{Flags: command.KeyRO | command.KeyAccess, Find: command.KeyFind{How: command.FindUnknown}}}},
		{Name: "discard", Arity: 1, Flags: open, Categories: command.CatTransaction, Run: s.cmdDiscard},
		{Name: "watch", Arity: -2, Flags: open, Categories: command.CatTransaction, Run: s.cmdWatch,
			KeySpecs: []command.KeySpec{{Flags: command.KeyRO, Begin: command.KeyBegin{Index: 1}, Find: command.KeyFind{Last: -1, Step: 1}}}},
		{Name: "unwatch", Arity: 1, Flags: open, Categories: command.CatTransaction, Run: s.cmdUnwatch},
	}
	s.execCommand = specs[1]
	return specs
}

func (s *Server) enqueue(c *conn, spec *command.Spec, args [][]byte, sent int) {
	c.tx.queue = append(c.tx.queue, queued{spec, s.keepQueued(c, args), sent})
	if spec == s.selectCommand {
		if n, ok := parseInt(args[1]); ok && n >= 0 && n < int64(s.keyspace.Databases()) {
			c.tx.db = int(n)
		}
	}
	c.tx.route.Join(s.executing.call.route)
	flags := s.flagsOf(spec, args)
	c.tx.flags |= flags & queuedFlags
	c.tx.lacks |= ^flags & queuedExemptions
	c.tx.files = c.tx.files || worksOnFiles(spec)
	c.tx.bytes += queuedOverhead
	before := len(c.out.Buf)
	c.out.Simple("QUEUED")
	s.sendReply(c, before)
}

func (s *Server) cmdMulti(call *command.Call) {
	c := call.Session.(*conn)
	if c.has(flagMulti) {
		call.Fail(errNestedMulti)
		return
	}
	c.flags |= flagMulti
	if c.tx, s.spareTx = s.spareTx, nil; c.tx == nil {
		c.tx = &transaction{}
	}
	c.tx.db = c.db
	call.Out.OK()
}

func (s *Server) cmdDiscard(call *command.Call) {
	c := call.Session.(*conn)
	if !c.has(flagMulti) {
		call.Fail(errDiscardNoMulti)
		return
	}
	s.endTransaction(c)
	call.Out.OK()
}

func (s *Server) cmdWatch(call *command.Call) {
	c := session(call)
	if c.has(flagMulti) {
		call.Fail(errWatchInMulti)
		return
	}
	for _, key := range call.Args[1:] {
		s.observers.Watches.Add(&c.watches, c.db, key)
	}
	call.Out.OK()
}

func (s *Server) cmdUnwatch(call *command.Call) {
	s.observers.Watches.Clear(&session(call).watches)
	call.Out.OK()
}

// endTransaction forgets the queue and the watched keys.
func (s *Server) endTransaction(c *conn) {
	if c.tx != nil {
		s.dropDrafts(c.tx.drafts)
	}
	c.tx = nil
	c.flags &^= flagMulti | flagDirtyExec
	s.observers.Watches.Clear(&c.watches)
}

// meetsConditions tests those of an EXEC, and replies unless they hold.
func (s *Server) meetsConditions(c *conn, call *command.Call) bool {
	c.session.Seen = max(c.session.Seen, s.observers.Revealed.Newest()) // either outcome tells of the keys
	met, refusal := call.MeetsExecConditions()
	switch {
	case refusal != "":
		call.Fail(execAborted(refusal))
	case !met:
		call.Out.NullArray()
	}
	return met
}

func execAborted(why command.ReplyError) command.ReplyError {
	return command.ReplyError("EXECABORT Transaction discarded because of: " + trimCode(why))
}

func (s *Server) cmdExec(call *command.Call) {
	c := call.Session.(*conn)
	switch {
	case !c.has(flagMulti):
		call.Fail(errExecNoMulti)
		return
	case c.has(flagDirtyExec):
		s.endTransaction(c)
		call.Fail(errExecAbort)
		return
	case s.observers.Watches.Spoiled(&c.watches):
		s.endTransaction(c)
		c.see(s.observers.Revealed.Newest())
		call.Out.NullArray()
		return
	case len(call.Args) > 1 && !s.meetsConditions(c, call):
		s.endTransaction(c)
		return
	}
	queue := c.tx.queue
	// The transaction's own writes must not invalidate its watches.
	s.observers.Watches.Clear(&c.watches)
	reply, borrows := call.Out.Mark(), call.Out.Borrows
	call.Out.Borrows = borrows && !c.tx.files // answerLate may have to copy the reply
	call.Out.Array(len(queue))
	// Commands check flagMulti, because none may block inside a transaction.
	s.effects.Begin()
	c.tx.began, c.tx.gated = s.beginNow(), s.clock.Mono
	for _, q := range queue {
		v := s.verdict(s.executing.queued, admit.Queued, c, q.spec, q.args)
		if v.Action != admit.Run {
			before := len(c.out.Buf)
			c.out.Error(string(s.refused(s.executing.queued, admit.Queued, c, q.spec, q.args, v.Reason)))
			s.stats.CountError(c.out.Buf[before:], false)
			// As in Redis, EXEC has failed when the last command is denied.
			call.Failed, call.Counted = true, true
			continue
		}
		s.run(c, s.executing.queued, v, q.spec, q.args, q.sent)
		call.Failed, call.Counted = false, false
	}
	s.executing.queued.Args = nil // they may be large, and the next transaction far away
	s.effects.End()
	tx := c.tx
	s.endTransaction(c)
	call.Out.Borrows = borrows
	if tx.changeRole != nil {
		tx.changeRole()
	}
	switch {
	case len(tx.late) == 0:
		s.recycle(tx)
	case !c.has(flagCloseNow): // otherwise its replies are gone
		s.answerLate(c, reply, tx.late)
	}
}
