// Package scripts keeps the scripts that EVALSHA finds and the libraries of functions, with the
// commands that load, list and remove them. The reactor owns a Cache and the Functions. Running them
// is the server's work, since each call of a script is a command.
package scripts

import (
	"cmp"
	"container/list"
	"crypto/sha1" //nolint:gosec // a fingerprint that has to equal Redis', not a protection
	"encoding/hex"
	"strings"

	"github.com/lockstep-db/lockstep/server/data/command"
	"github.com/lockstep-db/lockstep/server/data/script"
	"github.com/lockstep-db/lockstep/server/net/resp"
)

// ErrNoScript is the answer for a fingerprint that the cache does not have.
const ErrNoScript command.ReplyError = "NOSCRIPT No matching script. Please use EVAL."

// Cache has the scripts of EVAL and SCRIPT LOAD.
type Cache struct {
	// Evicted counts the scripts that were dropped for newer ones.
	Evicted int64

	// Limit returns how many bytes the scripts may take; 0, or nil: any number. They count towards maxmemory, so without
	// a limit they could evict all keys.
	Limit func() int64

	newEngine   func() *script.Engine
	engine      *script.Engine // nil until it is needed
	bySHA       map[string]*Cached
	byBody      map[string]*Cached
	recent      *list.List // scripts that only EVAL has sent, the least recently used first
	cachedBytes int64
}

// NewCache returns an empty cache.
func NewCache(newEngine func() *script.Engine) *Cache {
	sc := &Cache{newEngine: newEngine}
	sc.Flush()
	return sc
}

// Engine is the machine in which the scripts run.
func (sc *Cache) Engine() *script.Engine {
	if sc.engine == nil {
		sc.engine = sc.newEngine()
	}
	return sc.engine
}

// Len is the number of scripts.
func (sc *Cache) Len() int { return len(sc.bySHA) }

// Buffers is how many bytes the machine keeps for the next run.
func (sc *Cache) Buffers() int64 {
	if sc.engine == nil {
		return 0
	}
	return int64(sc.engine.BufferBytes())
}

// Cached is a script that EVALSHA finds.
type Cached struct {
	SHA, body string
	Code      *script.Script
	Flags     script.Flags
	Plain     bool          // without a shebang line, so only its commands show whether it writes
	place     *list.Element // in recent; nil: SCRIPT LOAD has sent it, and it stays
}

// Known returns the cached script with a body or a fingerprint, or nil.
func (sc *Cache) Known(text []byte) *Cached { return cmp.Or(sc.byBody[string(text)], sc.Find(text)) }

// maxEvalScripts is how many scripts the server keeps that only EVAL has sent.
const maxEvalScripts = 500

// Flush forgets all scripts, and the machine that they ran in.
func (sc *Cache) Flush() {
	sc.engine = nil
	sc.bySHA, sc.byBody = map[string]*Cached{}, map[string]*Cached{}
	sc.recent = list.New()
	sc.cachedBytes = 0
}

// Memory estimates how many bytes scripts occupy: the machine, and the cached scripts.
func (sc *Cache) Memory() (machine, cached int64) {
	if sc.engine == nil {
		return 0, sc.cachedBytes
	}
	return int64(sc.engine.MemoryBytes()), sc.cachedBytes
}

// Find returns a cached script by its fingerprint, in upper or lower case.
func (sc *Cache) Find(sha []byte) *Cached {
	if len(sha) != 2*sha1.Size {
		return nil
	}
	if s := sc.bySHA[string(sha)]; s != nil {
		return s
	}
	return sc.bySHA[strings.ToLower(string(sha))]
}

// Get returns the script with a body, and compiles it if it is new. With keep, it stays until
// SCRIPT FLUSH.
func (sc *Cache) Get(body []byte, keep bool) (*Cached, command.ReplyError) {
	cs := sc.byBody[string(body)]
	if cs == nil {
		var why command.ReplyError
		if cs, why = sc.compile(string(body)); why != "" {
			return nil, why
		}
		sc.bySHA[cs.SHA], sc.byBody[cs.body] = cs, cs
		sc.cachedBytes += cs.bytes()
		if !keep {
			cs.place = sc.recent.PushBack(cs)
			sc.evict()
		}
		return cs, ""
	}
	sc.Used(cs)
	if keep && cs.place != nil {
		sc.recent.Remove(cs.place)
		cs.place = nil
	}
	return cs, ""
}

// Used keeps a script from being the next one to be dropped.
func (sc *Cache) Used(cs *Cached) {
	if cs.place != nil {
		sc.recent.MoveToBack(cs.place)
	}
}

// bytes leaves out the compiled code, which counts for the machine.
func (cs *Cached) bytes() int64 { return int64(len(cs.body)+len(cs.SHA)) + 200 }

// full reports whether the scripts have reached their limit.
func (sc *Cache) full() bool {
	if sc.Limit == nil || sc.Limit() == 0 {
		return false
	}
	machine, cached := sc.Memory()
	return machine+cached >= sc.Limit()
}

// roomToKeep reports whether SCRIPT LOAD may add a script. It drops scripts that only EVAL has sent, if that helps.
func (sc *Cache) roomToKeep(body []byte) bool {
	if cs := sc.byBody[string(body)]; cs != nil && cs.place == nil {
		return true
	}
	for sc.recent.Len() > 0 && sc.full() {
		sc.dropOldest()
	}
	return !sc.full()
}

// evict bounds the scripts that clients generate for a single call. The newest is about to run, and stays.
func (sc *Cache) evict() {
	for sc.recent.Len() > maxEvalScripts || (sc.recent.Len() > 1 && sc.full()) {
		sc.dropOldest()
	}
}

func (sc *Cache) dropOldest() {
	cs := sc.recent.Remove(sc.recent.Front()).(*Cached)
	delete(sc.bySHA, cs.SHA)
	delete(sc.byBody, cs.body)
	sc.cachedBytes -= cs.bytes()
	sc.engine.Forget(cs.Code)
	sc.Evicted++
}

func (sc *Cache) compile(body string) (*Cached, command.ReplyError) {
	flags, plain, code, why := shebang(body)
	if why != "" {
		return nil, why
	}
	compiled, err := sc.Engine().Compile(code)
	if err != nil {
		return nil, command.ReplyError("ERR Error compiling script (new function): " + script.CompileError(err))
	}
	sum := sha1.Sum([]byte(body)) //nolint:gosec // see the import
	return &Cached{SHA: hex.EncodeToString(sum[:]), body: body, Code: compiled, Flags: flags, Plain: plain}, ""
}

// shebang parses and removes the first line of a script that begins with #!. The end of
// the line stays, so that error messages count lines from it.
func shebang(body string) (flags script.Flags, plain bool, code string, why command.ReplyError) {
	if !strings.HasPrefix(body, "#!") {
		return 0, true, body, ""
	}
	words, end, ok := shebangWords(body)
	switch {
	case end < 0:
		return 0, false, "", "ERR Invalid script shebang"
	case !ok:
		return 0, false, "", "ERR Invalid engine in script shebang"
	case words[0] != "#!lua":
		return 0, false, "", command.ReplyError("ERR Unexpected engine in script shebang: " + words[0])
	}
	for _, word := range words[1:] {
		list, ok := strings.CutPrefix(word, "flags=")
		if !ok {
			return 0, false, "", command.ReplyError("ERR Unknown lua shebang option: " + word)
		}
		for _, name := range strings.Split(list, ",") {
			flag := script.FlagByName(name)
			if flag == 0 && list != "" {
				return 0, false, "", command.ReplyError("ERR Unexpected flag in script shebang: " + name)
			}
			flags |= flag
		}
	}
	return flags, false, body[end:], ""
}

// shebangWords splits the first line of a script or library that begins with #! into words, which
// may be quoted, like a line of arguments. A carriage return counts as a blank. end is where the
// line ends, -1 when it does not.
func shebangWords(code string) (words []string, end int, ok bool) {
	end = strings.IndexAny(code, "\n\x00")
	if end < 0 || code[end] == 0 {
		return nil, -1, false
	}
	args, err := resp.SplitArgs([]byte(code[:end]))
	if err != nil {
		return nil, end, false
	}
	for _, a := range args {
		words = append(words, string(a))
	}
	return words, end, true
}
