package command

import (
	"bytes"
	"encoding/binary"
	"errors"
	"math"
	"slices"

	"github.com/lockstep-db/lockstep/server/data/dataset"
	"github.com/lockstep-db/lockstep/server/data/store"
	"github.com/lockstep-db/lockstep/server/disk/rdb"
)

func dumpSpec() *Spec {
	return &Spec{Name: "dump", Arity: 2, Flags: ReadOnly, FirstKey: 1, LastKey: 1, Run: runDump, Doc: Doc{
		Since: "2.6.0", Complexity: "O(N) for N bytes",
		Summary: "Returns the value at a key in a form that RESTORE takes",
		Tips:    unstable, Args: []Arg{Key()},
	}}
}

func restoreSpec() *Spec {
	return &Spec{Name: "restore", Arity: -4, Flags: Write | DenyOOM, Categories: CatDangerous, Run: runRestore,
		KeySpecs: []KeySpec{KeyAt(1, 0, 1, KeyOW|KeyUpdate)}, Doc: Doc{
			Since: "2.6.0", Complexity: "O(N) for N bytes",
			Summary: "Creates a key from what DUMP returned",
			History: []Change{
				{"3.0.0", "Option `REPLACE`."},
				{"5.0.0", "Option `ABSTTL`."},
				{"5.0.0", "Options `IDLETIME` and `FREQ`."},
			},
			Args: []Arg{
				Key(), NewArg("ttl", ArgInteger), NewArg("serialized-value", ArgString),
				Token("REPLACE").From("3.0.0").Opt(), Token("ABSTTL").From("5.0.0").Opt(),
				NewArg("seconds", ArgInteger).After("IDLETIME").From("5.0.0").Opt(),
				NewArg("frequency", ArgInteger).After("FREQ").From("5.0.0").Opt(),
			},
		}}
}

// restoreAskingSpec is RESTORE as a server of a cluster sends it to another one.
func restoreAskingSpec() *Spec {
	s := restoreSpec()
	s.Name = "restore-asking"
	s.Flags |= Asking
	s.Group, s.Since, s.SysCmd = "server", "3.0.0", true
	s.Summary = "Is RESTORE between servers of a cluster"
	return s
}

func runDump(c *Call) {
	e, ok := c.FindRead(c.Args[1])
	if !ok {
		c.Out.Null()
		return
	}
	c.Out.Bulk(dataset.Dump(&c.Dumps, e))
}

type restoreOptions struct {
	replace, absolute bool
	idle, freq        int64 // -1: not given
}

func parseRestore(c *Call) (o restoreOptions, ok bool) {
	o.idle, o.freq = -1, -1
	for i := 4; i < len(c.Args); i++ {
		more := i+1 < len(c.Args)
		switch arg := c.Args[i]; {
		case equalFold(arg, "REPLACE"):
			o.replace = true
		case equalFold(arg, "ABSTTL"):
			o.absolute = true
		case equalFold(arg, "IDLETIME") && more && o.freq == -1:
			i++
			if o.idle, ok = c.intArg(i); !ok {
				return o, false
			}
			if o.idle < 0 {
				c.Fail(errBadIdle)
				return o, false
			}
		case equalFold(arg, "FREQ") && more && o.idle == -1:
			i++
			if o.freq, ok = c.intArg(i); !ok {
				return o, false
			}
			if o.freq < 0 || o.freq > 255 {
				c.Fail(errBadFreq)
				return o, false
			}
		default:
			c.Fail(ErrSyntax)
			return o, false
		}
	}
	return o, true
}

func runRestore(c *Call) {
	opts, ok := parseRestore(c)
	if !ok {
		return
	}
	key, payload := c.Args[1], c.Args[3]
	if !opts.replace {
		if _, taken := c.findWrite(key); taken {
			c.Fail(errBusyKey)
			return
		}
	}
	at, ok := restoreExpiry(c, opts)
	if !ok {
		return
	}
	value, ok := parsePayload(c, payload)
	if !ok {
		return
	}
	existed, was := false, store.Type(0)
	if opts.replace {
		var old store.Entry
		if old, existed = c.DB.Find(key); existed {
			was = old.Type()
		}
	}
	if at != 0 && c.past(at) {
		// The new value has already expired, but it still replaces the old one.
		c.Out.OK()
		if existed {
			c.Remove(key)
			c.Rewrite(RemovalWord(c.LazyServerDel), key)
		}
		return
	}
	if !c.restore(key, &value, at, existed) {
		c.Fail(errBadFormat)
		return
	}
	e, _ := c.DB.Find(key)
	c.Out.OK()
	c.restored(e, at, opts)
	c.ready(key)
	c.modified(EventGeneric, "restore", key)
	e.SetAccess(c.LoadedAccess(opts.idle, int(opts.freq), c.Now)) // even if a change counts as use
	if existed {
		c.notifyOverwritten(c.DBIndex, key, was, e.Type())
	}
}

// restored makes a RESTORE the effect, with the same expiry time, and with a payload that every
// replica can read.
func (c *Call) restored(e store.Entry, at int64, opts restoreOptions) {
	effect := slices.Clone(c.Args)
	if at != 0 && !opts.absolute {
		effect[2] = c.spell(at)
		effect = append(effect, absTTLOption)
	}
	if rdb.ReadByAll(c.Args[3]) {
		c.Rewrite(effect...)
		return
	}
	plain := dataset.DumpPlain(&c.Dumps, e)
	if len(plain) > store.MaxLen { // it came compressed. Nobody could read this, while Lockstep can read the original
		c.Rewrite(effect...)
		return
	}
	effect[3] = bytes.Clone(plain)
	key := c.Args[1]
	if e.Type() == store.TypeStream {
		c.suppress()
		c.Also(effect...)
		c.alsoProducers(key, e.Stream())
		c.alsoReleased(key, e.Stream())
		return
	}
	times := c.effectWithTimes(effect)
	if e.Type() == store.TypeHash {
		e.Hash().EachTime(func(field []byte, at int64) bool {
			times.add(bytes.Clone(field), at)
			return true
		})
	}
	times.end()
}

// restore stores a new value at a key. If it cannot load the new value, the old one stays.
func (c *Call) restore(key []byte, value *rdb.Value, at int64, existed bool) bool {
	if !existed {
		return dataset.Load(c.DB, key, value, at) == nil
	}
	aside := append(bytes.Clone(key), 0)
	for _, taken := c.DB.Find(aside); taken; _, taken = c.DB.Find(aside) {
		aside = append(aside, 0)
	}
	unmute := c.muteAdded()
	err := dataset.Load(c.DB, aside, value, at)
	unmute()
	return err == nil && c.DB.Rename(aside, key)
}

// restoreExpiry is the expiry time in Unix milliseconds, 0 for none.
func restoreExpiry(c *Call, o restoreOptions) (at int64, ok bool) {
	if at, ok = c.intArg(2); !ok {
		return 0, false
	}
	if at < 0 {
		c.Fail(errBadTTL)
		return 0, false
	}
	if at != 0 && !o.absolute {
		if at > math.MaxInt64-c.Now {
			c.Fail(errRestoreExpiry)
			return 0, false
		}
		at += c.Now
	}
	return at, true
}

const errRestoreExpiry ReplyError = "ERR invalid expire time in 'restore' command"

// parsePayload reads what DUMP wrote, here or on another server, or answers with
// an error.
func parsePayload(c *Call, payload []byte) (value rdb.Value, ok bool) {
	if c.FromPrimary {
		payload = withChecksum(payload)
	}
	v, err := rdb.ParseDumpWithin(payload, c.ExpansionLimit(payload))
	var unsupported *rdb.UnsupportedTypeError
	switch {
	case errors.Is(err, rdb.ErrExpansion):
		if !c.awaitsMemoryFor(payload) {
			c.Fail(errExpansion)
		}
	case err == nil:
		if warning := rdb.PayloadWarning(payload); warning != "" && c.UnknownFormat != nil {
			c.UnknownFormat(warning)
		}
		return v, true
	case errors.Is(err, rdb.ErrPayload):
		c.Fail(errBadPayload)
	case errors.As(err, &unsupported):
		c.Fail(errUnsupportedValue(unsupported.What))
	default:
		c.Fail(errBadFormat)
	}
	return v, false
}

const errExpansion ReplyError = "ERR the payload would expand to a value that is longer than proto-max-bulk-len or maxmemory allow"

// ExpansionLimit is how many bytes the compressed parts of a payload may stand for. A payload of the primary or the AOF
// has no limit, because it was accepted when it was written.
func (c *Call) ExpansionLimit(payload []byte) int64 {
	if c.FromPrimary {
		return math.MaxInt64
	}
	limit := c.bulkExpansionLimit(payload)
	if c.MaxMemory != nil && c.MaxMemory() > 0 {
		limit = min(limit, max(c.MaxMemory(), int64(len(payload))))
	}
	return limit
}

// bulkExpansionLimit is ExpansionLimit without regard to maxmemory.
func (c *Call) bulkExpansionLimit(payload []byte) int64 {
	if c.MaxBulk <= 0 {
		return math.MaxInt64
	}
	// A collection may be larger than any argument, so this limit only stops what expands further than LZF can.
	const beyondLZF = 100
	return max(c.MaxBulk, beyondLZF*int64(len(payload)))
}

// awaitsMemoryFor reports whether the call is put off, because only the present maxmemory is too low for a payload.
func (c *Call) awaitsMemoryFor(payload []byte) bool {
	if c.AwaitMemory == nil {
		return false
	}
	bytes, err := rdb.MeasureDump(payload, c.bulkExpansionLimit(payload))
	return err == nil && c.AwaitMemory(c, bytes)
}

// withChecksum returns a payload with a checksum, if it has none. Redis leaves the checksum out of payloads that it makes
// only for its replicas, and a stream is trusted with these as with any other command.
func withChecksum(payload []byte) []byte {
	end := len(payload) - 8
	if end < 0 || binary.LittleEndian.Uint64(payload[end:]) != 0 {
		return payload
	}
	return binary.LittleEndian.AppendUint64(payload[:end:end], rdb.Checksum(0, payload[:end]))
}
