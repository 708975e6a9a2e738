package server

import (
	"container/list"
	"crypto/sha1" //nolint:gosec // a fingerprint that has to equal Redis', not a protection
	"encoding/hex"
	"strings"

	"github.com/lockstep-db/lockstep/server/command"
	"github.com/lockstep-db/lockstep/server/resp"
	"github.com/lockstep-db/lockstep/server/script"
)

// cachedScript is a script that EVALSHA finds.
type cachedScript struct {
	sha, body string
	code      *script.Script
	flags     script.Flags
	plain     bool          // without a shebang line, so only its commands show whether it writes
	place     *list.Element // in recent; nil: SCRIPT LOAD has sent it, and it stays
}

// maxEvalScripts is how many scripts the server keeps that only EVAL has sent.
const maxEvalScripts = 500

// flush forgets all scripts, and the machine that they ran in.
func (sc *scripting) flush() {
	sc.engine = nil
	sc.bySHA, sc.byBody = map[string]*cachedScript{}, map[string]*cachedScript{}
	sc.recent = list.New()
	sc.cachedBytes = 0
}

// memory estimates how many bytes scripts occupy: the machine, and the cached scripts.
func (sc *scripting) memory() (machine, cached int64) {
	if sc.engine == nil {
		return 0, sc.cachedBytes
	}
	return int64(sc.engine.MemoryBytes()), sc.cachedBytes
}

// buffers is how many bytes are kept for the next run. Functions share the buffer for replies.
func (sc *scripting) buffers() int64 {
	n := cap(sc.conn.out.Buf)
	if sc.engine != nil {
		n += sc.engine.BufferBytes()
	}
	return int64(n)
}

// find returns a cached script by its fingerprint, in upper or lower case.
func (sc *scripting) find(sha []byte) *cachedScript {
	if len(sha) != 2*sha1.Size {
		return nil
	}
	if s := sc.bySHA[string(sha)]; s != nil {
		return s
	}
	return sc.bySHA[strings.ToLower(string(sha))]
}

// get returns the script with a body, and compiles it if it is new. With keep, it stays until
// SCRIPT FLUSH.
func (sc *scripting) get(body []byte, keep bool) (*cachedScript, command.ReplyError) {
	cs := sc.byBody[string(body)]
	if cs == nil {
		var why command.ReplyError
		if cs, why = sc.compile(string(body)); why != "" {
			return nil, why
		}
		sc.bySHA[cs.sha], sc.byBody[cs.body] = cs, cs
		sc.cachedBytes += cs.bytes()
		if !keep {
			cs.place = sc.recent.PushBack(cs)
			sc.evict()
		}
		return cs, ""
	}
	sc.used(cs)
	if keep && cs.place != nil {
		sc.recent.Remove(cs.place)
		cs.place = nil
	}
	return cs, ""
}

func (sc *scripting) used(cs *cachedScript) {
	if cs.place != nil {
		sc.recent.MoveToBack(cs.place)
	}
}

// bytes leaves out the compiled code, which counts for the machine.
func (cs *cachedScript) bytes() int64 { return int64(len(cs.body)+len(cs.sha)) + 200 }

// evict bounds the number of scripts that clients generate for a single call.
func (sc *scripting) evict() {
	for sc.recent.Len() > maxEvalScripts {
		cs := sc.recent.Remove(sc.recent.Front()).(*cachedScript)
		delete(sc.bySHA, cs.sha)
		delete(sc.byBody, cs.body)
		sc.cachedBytes -= cs.bytes()
		sc.engine.Forget(cs.code)
		sc.evicted++
	}
}

func (sc *scripting) compile(body string) (*cachedScript, command.ReplyError) {
	flags, plain, code, why := shebang(body)
	if why != "" {
		return nil, why
	}
	compiled, err := sc.machine().Compile(code)
	if err != nil {
		return nil, command.ReplyError("ERR Error compiling script (new function): " + script.CompileError(err))
	}
	sum := sha1.Sum([]byte(body)) //nolint:gosec // see the import
	return &cachedScript{sha: hex.EncodeToString(sum[:]), body: body, code: compiled, flags: flags, plain: plain}, ""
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
