package command

import (
	"math"
	"strings"

	"github.com/lockstep-db/lockstep/server/data/store"
	"github.com/lockstep-db/lockstep/server/disk/rdb"
	"github.com/lockstep-db/lockstep/server/net/resp"
)

// ExpiryMode says how a command treats an expired key.
type ExpiryMode uint8

const (
	// ExpireDelete removes the key and adds a DEL to the effects: a primary.
	ExpireDelete ExpiryMode = iota
	// ExpireHide treats the key as missing, but leaves its removal to the primary. It is for
	// clients of a replica, and of a primary whose writes are paused or whose data is being
	// imported.
	ExpireHide
	// ExpireIgnore treats the key as alive. It is for commands from a primary, which has already
	// decided, and for the source of an import.
	ExpireIgnore
)

// Stats are the counters that commands keep.
type Stats struct {
	Hits    int64 // keys read and found
	Misses  int64 // keys read and not found
	Expired int64 // keys removed because they had expired
	// ExpiredFields counts fields of hashes that were removed for that reason.
	ExpiredFields int64
	Dirty         int64 // changes since the owner last reset it
}

// Env is what all calls of a server share. Its owner is the reactor.
type Env struct {
	Keyspace *store.Keyspace
	Effects  Effects // nil: effects are dropped
	Stats    Stats
	// Rand is the source of all random choices.
	Rand func() uint64
	// MaxBulk bounds the length of a string in bytes (proto-max-bulk-len); 0
	// means 512 MiB.
	MaxBulk int64
	// MaxMemory returns maxmemory in bytes. nil, or 0: there is no limit.
	MaxMemory func() int64
	// AwaitMemory is called for a value of so many bytes that exceeds maxmemory. It reports whether the server has put the
	// call off until maxmemory has risen. The call must not reply then. nil: maxmemory does not rise.
	AwaitMemory func(c *Call, bytes int64) bool
	// LFU says that an LFU eviction policy is selected, so that the access
	// field of entries holds frequencies instead of times.
	LFU bool
	// LRM says that eviction removes the least recently modified keys: the access field
	// is the time of the last change, not of the last read.
	LRM bool
	// LFULogFactor and LFUDecay (minutes, 0: never) tune the frequencies
	// (lfu-log-factor, lfu-decay-time).
	LFULogFactor, LFUDecay int
	// LazyExpire and LazyServerDel choose UNLINK instead of DEL for the effect of an
	// expired key, and of one that RESTORE or SPOP removes (lazyfree-lazy-expire,
	// lazyfree-lazy-server-del).
	LazyExpire, LazyServerDel bool
	// Dumps encodes the payloads of DUMP.
	Dumps rdb.Encoder
	// UnknownFormat gets a warning for each payload of an unknown version that was restored. nil: no call.
	UnknownFormat func(warning string)
	// Touched is called for every key that is modified, removed or replaced, for WATCH.
	// nil: no client watches.
	Touched func(db int, key []byte)
	// Expiring is true while Touched is told of a change that expiry has made.
	Expiring bool
	// Dropped is called before Touched when expiry or eviction has changed the key, and not
	// the command that happens to run. nil: no client needs it.
	Dropped func(db int, key []byte)
	// Emptied is called before all keys of a database vanish at once, Swapped after two
	// databases have traded places. nil: no client watches.
	Emptied func(db int)
	Swapped func(a, b int)
	// Flushed is called once for every FLUSHDB, FLUSHALL and SWAPDB: any key may have another value
	// now. nil: no client needs it.
	Flushed func()
	// FlushingAll is called before FLUSHALL empties everything. nil: no call.
	FlushingAll func()
	// Ready is called for a key that has got elements for which a blocked call may wait
	// (Call.Block). nil: no call waits.
	Ready func(db int, key []byte)
	// ReadsAll reports whether the user of a call may read every key. nil: all may.
	ReadsAll func(*Call) bool
	// Notify receives keyspace events. nil: none are wanted.
	Notify func(class EventClass, event string, db int, key []byte)
	// NotifyFields is called after Notify for an event of some fields of a hash, which every
	// step-th of args names. nil: nobody wants the names.
	NotifyFields func(event string, db int, key []byte, args [][]byte, step int)
}

// EventClass is a class of keyspace notifications.
type EventClass uint32

// Classes by the letters of notify-keyspace-events.
const (
	EventGeneric     EventClass = 1 << iota // g
	EventString                             // $
	EventExpired                            // x
	EventEvicted                            // e
	EventNew                                // n
	EventMiss                               // m
	EventList                               // l
	EventSet                                // s
	EventHash                               // h
	EventSortedSet                          // z
	EventStream                             // t
	EventModule                             // d
	EventOverwritten                        // o
	EventTypeChanged                        // c
)

// Call is one execution of one command. A server keeps a Call and fills the
// exported fields anew for each command.
type Call struct {
	*Env

	Spec *Spec // set by Execute
	Args [][]byte
	// RequestBytes is the size of the request with the protocol around it; 0 when a
	// script has called the command.
	RequestBytes int
	Out          *resp.Writer
	DB           *store.DB
	DBIndex      int
	// Now is the time in Unix milliseconds: one value for a command, and one
	// for all commands of a transaction or script.
	Now    int64
	Expiry ExpiryMode
	// Importing says that ExpireHide is for an import of data into a primary. Then a removal
	// still produces an effect for the replicas.
	Importing bool
	// FromPrimary says that the command came down the replication link (or from
	// a log being replayed), where times in the past are not refused.
	FromPrimary bool
	// Unreplicated drops the command's effects (redis.set_repl), except the removal of what
	// has expired: replicas wait for that.
	Unreplicated bool
	// NoTouch leaves access times alone (CLIENT NO-TOUCH).
	NoTouch bool
	// Session is the connection, for commands of package server.
	Session any
	// MayWait says that Block is possible: not in a transaction or a script, nor
	// on a connection that must not block.
	MayWait bool
	// Scripted says that a script has called the command.
	Scripted bool
	// Failed is set when the reply is an error, and Counted when that error was counted
	// already, because a script returns the error of a command that it has called.
	Failed  bool
	Counted bool
	// Waiting is set by Block: the call has not replied, and will run again.
	Waiting *Wait

	wait    Wait // the target of Waiting
	left    outcome
	forced  bool
	scratch []byte      // buffer for the text of integers in the keyspace; reused
	hll     hyperLogLog // scratch of PFADD and the like
	near    geoResults  // of GEOSEARCH and the like
	scores  []float64   // of ZADD; empty
	toSort  []sortItem  // of SORT; empty, and all of its room is zero
}

// Execute runs a command on a call whose arity was checked by Lookup, and hands
// over its effects.
func (t *Table) Execute(c *Call, spec *Spec) {
	c.Spec = spec
	if spec.trueName != nil {
		c.Args = spec.withTrueName(c.Args)
	}
	c.Failed, c.Counted, c.forced, c.Waiting = false, false, false, nil
	c.left.reset()
	spec.Run(c)
	c.deliver()
	c.left.release()
}

// Fail replies with an error.
func (c *Call) Fail(err ReplyError) {
	c.Failed = true
	c.Out.Error(strings.TrimRight(string(err), "\r\n"))
}

// Touch tells watchers that a key has been modified.
func (c *Call) Touch(key []byte) { c.touchIn(c.DBIndex, key) }

func (c *Call) touchIn(db int, key []byte) {
	if c.LRM {
		if e, ok := c.Keyspace.DB(db).Find(key); ok {
			c.access(e)
		}
	}
	if c.Touched != nil {
		c.Touched(db, key)
	}
}

// TouchDropped tells watchers that expiry or eviction has removed a key, or fields of it.
func (env *Env) TouchDropped(db int, key []byte) {
	if env.Dropped != nil {
		env.Dropped(db, key)
	}
	if env.Touched != nil {
		env.Touched(db, key)
	}
}

// touchExpired is TouchDropped for expiry.
func (env *Env) touchExpired(db int, key []byte) {
	env.Expiring = true
	env.TouchDropped(db, key)
	env.Expiring = false
}

func (c *Call) notify(class EventClass, event string, key []byte) {
	c.notifyIn(c.DBIndex, class, event, key)
}

func (c *Call) notifyIn(db int, class EventClass, event string, key []byte) {
	if c.Notify != nil {
		c.Notify(class, event, db, key)
	}
}

// muteAdded suppresses events about keys that are new in the store, but not for clients, until
// the returned function is called.
func (c *Call) muteAdded() (unmute func()) {
	added := c.Keyspace.Added
	c.Keyspace.Added = nil
	return func() { c.Keyspace.Added = added }
}

// modified reports one change of a key to replicas, watchers and listeners.
func (c *Call) modified(class EventClass, event string, key []byte) {
	c.Changed(1)
	c.Touch(key)
	c.notify(class, event, key)
}

// removedFrom reports that so many elements of a collection were removed, and the key as well if
// that was all.
func (c *Call) removedFrom(class EventClass, event string, key []byte, n int, gone bool) {
	if n == 0 {
		return
	}
	c.Changed(n - 1)
	c.modified(class, event, key)
	if gone {
		c.notify(EventGeneric, "del", key)
	}
}

// modifiedFields is modified for fields of a hash, which every step-th of args names.
func (c *Call) modifiedFields(event string, key []byte, args [][]byte, step int) {
	c.Changed(len(args) / step)
	c.Touch(key)
	c.notifyFields(event, key, args, step)
}

func (c *Call) notifyFields(event string, key []byte, args [][]byte, step int) {
	c.notifyFieldsIn(c.DBIndex, event, key, args, step)
}

func (env *Env) notifyFieldsIn(db int, event string, key []byte, args [][]byte, step int) {
	if env.Notify != nil {
		env.Notify(EventHash, event, db, key)
	}
	if env.NotifyFields != nil {
		env.NotifyFields(event, db, key, args, step)
	}
}

// intArg reads an argument as an integer, or replies with an error.
func (c *Call) intArg(i int) (n int64, ok bool) {
	if n, ok = parseInt(c.Args[i]); !ok {
		c.Fail(ErrNotInteger)
	}
	return n, ok
}

// rangeArg reads an argument as an integer from low to high, or answers with the
// error.
func (c *Call) rangeArg(i int, low, high int64, err ReplyError) (n int64, ok bool) {
	if n, ok = parseInt(c.Args[i]); !ok || n < low || n > high {
		c.Fail(err)
		return 0, false
	}
	return n, true
}

// countArg reads an argument as a number of elements, or replies with an error. A negative number
// means that the same element may come more than once.
func (c *Call) countArg(i int) (n int64, ok bool) {
	if n, ok = c.intArg(i); ok && n == math.MinInt64 {
		c.Fail(errCountRange)
		return 0, false
	}
	return n, ok
}

// int32Arg reads an argument as an integer of 32 bits, or replies with an error.
func (c *Call) int32Arg(i int) (n int64, ok bool) {
	if n, ok = c.intArg(i); ok && n != int64(int32(n)) {
		c.Fail(errInt32Range)
		return 0, false
	}
	return n, ok
}
