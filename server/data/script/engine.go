package script

import (
	"errors"
	"fmt"
	"strings"

	"github.com/lockstep-db/lockstep/server/data/lua"
	"github.com/lockstep-db/lockstep/server/net/resp"
)

// Host is the server, as its scripts see it. An Engine calls it while a script runs.
type Host interface {
	// Call runs a command and returns its reply in the given version of the
	// protocol, valid until the next call. refused, unless empty, says why it was
	// not run, without an error code if that is ERR.
	Call(args [][]byte, proto int) (reply []byte, refused string)
	// Allowed reports whether the user who runs the script may run a command; invalid,
	// unless empty, says why nobody could.
	Allowed(args [][]byte) (allowed bool, invalid string)
	// SetReplication chooses where effects go from now on: a bit for the log on
	// disk and one for replicas.
	SetReplication(flags int)
	// CountError counts an error in what a script returns; the text begins with the
	// error's code.
	CountError(text string)
	// ReplyBound is resp.Writer.Most for the reply of the script that has just returned.
	ReplyBound() int
	// Log writes to the server's log; level counts from 0, debug, to 3, warning.
	Log(level int, text string)
	// Interrupt is called every now and then while a script runs, and after each refused
	// Call. What it returns, unless empty, is the error that ends the script.
	Interrupt() string
}

// Versions that scripts are told.
type Versions struct {
	Redis  string // of the Redis that the server is compatible with, e.g. "7.2.4"
	Server string // of the server itself, e.g. "1.2.3"
	Name   string // of the server itself
}

// memoryLimit is what one script may occupy: enough for every reply that a client
// can be sent, and too little to bring the process down.
const memoryLimit = 1 << 30

// RoomAdvice ends the error of a script that needs more memory than SetRoom allows.
const RoomAdvice = " for the free memory of the container. Work in smaller batches, or raise the memory limit"

// Engine is a sandbox with the scripts, or the libraries, that were loaded into it.
type Engine struct {
	host    Host
	l       *lua.State
	globals *lua.Table // what code finds as its global variables

	running   bool
	proto     int // of replies of commands: 2, or 3 after setresp
	random    uint64
	args      [][]byte // of the command being called; reused
	argBytes  []byte
	encoded   []byte // empty: room for the output of cjson and cmsgpack
	codeBytes int
	calls     callKeys

	// KEYS and ARGV serve every run, because a script has no place to keep them for a later one.
	// A function has, and gets new ones.
	keys, argv *lua.Table

	loading *loading // FUNCTION LOAD is under way
	library *libraryGlobals
}

// callKeys are strings that conversions need again and again.
type callKeys struct{ err, ok, ignore, source, line lua.Value }

// New makes an engine for EVAL.
func New(host Host, v Versions) *Engine {
	e := newEngine(host, v)
	e.register(e.redisTable(), evalAPI(e))
	e.seal()
	// These two come after the seal, since scripts may change them.
	e.keys, e.argv = e.l.NewTable(0, 0), e.l.NewTable(0, 0)
	e.globals.SetString("KEYS", e.keys.Value())
	e.globals.SetString("ARGV", e.argv.Value())
	return e
}

func newEngine(host Host, v Versions) *Engine {
	e := &Engine{host: host, l: lua.NewState()}
	e.calls = callKeys{lua.String("err"), lua.String("ok"), lua.String("ignore_error_stats_update"), lua.String("source"), lua.String("line")}
	e.globals = e.l.Globals
	e.random = randomStart
	e.l.Limit = memoryLimit
	e.l.Interrupt = func() *lua.Error {
		if why := host.Interrupt(); why != "" {
			return &lua.Error{Value: e.errorTable(why)}
		}
		return nil
	}
	lua.OpenLibraries(e.l)
	e.openRedis(v)
	e.openJSON()
	e.openMsgpack()
	e.openStruct()
	e.openBit()
	return e
}

// SetRoom bounds the memory of the running script, or of the next one, to so many bytes: half for its values, and a quarter
// for its reply. The rest is for garbage. With 0 only the engine's own limit of 1 GiB holds.
func (e *Engine) SetRoom(bytes int64) {
	e.l.Limit = memoryLimit
	if bytes > 0 {
		e.l.Limit = min(bytes/2, memoryLimit)
	}
}

// cramped reports whether SetRoom has lowered the limit.
func (e *Engine) cramped() bool { return e.l.Limit < memoryLimit }

// seal makes the globals, and everything that can be reached from them, read-only.
func (e *Engine) seal() {
	meta := e.l.NewTable(0, 1)
	meta.SetString("__index", e.l.NewNative("", missingGlobal).Value())
	e.globals.SetMetatable(meta)
	protect(e.globals)
	protect(e.l.StringMetatable())
}

func protect(t *lua.Table) {
	if t == nil || t.Readonly() {
		return
	}
	t.SetReadonly(true)
	for key := lua.Nil; ; {
		k, v, _ := t.Next(key)
		if k.IsNil() {
			break
		}
		protect(v.Table())
		key = k
	}
	protect(t.Metatable())
}

func missingGlobal(t *lua.Thread) int {
	name, ok := t.Arg(2).Text()
	if !ok {
		t.Errorf("Second argument to luaProtectedTableError must be a string or number")
	}
	t.Errorf("Script attempted to access nonexistent global variable '%s'", name)
	return 0
}

// Script is a compiled script.
type Script struct {
	fn    *lua.Function
	bytes int
}

// Compile compiles the source of a script, without its shebang line. CompileError spells the
// error for clients.
func (e *Engine) Compile(body string) (*Script, error) {
	fn, err := e.l.Load("@user_script", body)
	if err != nil {
		return nil, fmt.Errorf("compile script: %w", err)
	}
	s := &Script{fn, fn.Bytes()}
	e.codeBytes += s.bytes
	return s, nil
}

// Forget counts the code of a script as gone.
func (e *Engine) Forget(s *Script) { e.codeBytes -= s.bytes }

// CompileError spells an error of Compile for a client, without an error code.
func CompileError(err error) string {
	var syntax *lua.SyntaxError
	if errors.As(err, &syntax) {
		return syntax.Text
	}
	return err.Error()
}

// MemoryBytes estimates the memory that the engine occupies between runs, without its buffers.
func (e *Engine) MemoryBytes() int { return baseBytes + e.codeBytes }

// BufferBytes is the size of the buffers that the engine keeps for the next run.
func (e *Engine) BufferBytes() int {
	const sliceBytes = 24
	return cap(e.args)*sliceBytes + cap(e.argBytes) + cap(e.encoded)
}

// baseBytes estimates the memory of an engine's libraries.
const baseBytes = 48 << 10

// Run executes a script for a client and writes its reply. Error messages call the script by
// name. failed reports whether the reply is or has an error, and counted whether that was
// counted in the statistics already.
func (e *Engine) Run(s *Script, name string, keys, args [][]byte, out *resp.Writer) (failed, counted bool) {
	e.begin()
	e.keys.SetStrings(keys)
	e.argv.SetStrings(args)
	result, err := e.l.Call(s.fn, e.handle)
	failed, counted = e.finish(name, result, err, out)
	e.keys.Reset()
	e.argv.Reset()
	return failed, counted
}

func (e *Engine) begin() { e.running, e.proto = true, 2 }

// finish converts what a script has left.
func (e *Engine) finish(name string, result lua.Value, err *lua.Error, out *resp.Writer) (failed, counted bool) {
	e.running = false
	if cap(e.argBytes) > KeepBuffer {
		e.args, e.argBytes = nil, nil
	}
	if err == nil {
		out.Most = e.host.ReplyBound()
		w := replyWriter{e: e, out: out}
		w.reply(result)
		for _, message := range w.errors {
			e.host.CountError(message)
		}
		return w.failed, true
	}
	table := err.Value.Table()
	if table == nil {
		text, ok := err.Value.Text()
		if !ok {
			text = "execution failure"
		}
		message := fmt.Sprintf("ERR Error running script %s, %.100s", name, text)
		if text == lua.ErrMemory && e.cramped() {
			message += ": its values are too large" + RoomAdvice
		}
		out.Error(message)
		return true, false
	}
	info := e.errorInfo(table)
	if info.source != "" && info.line != "" {
		info.message += fmt.Sprintf(" script: %s, on %s:%s.", name, info.source, info.line)
	}
	out.Error(strings.TrimRight(info.message, "\r\n"))
	return true, info.counted
}

// KeepBuffer is the size in bytes up to which a buffer for arguments, replies or encoded values is
// kept between runs. To allocate one costs more than to fill it, and unlike those of connections
// there are only a few in a server.
const KeepBuffer = 1 << 20

type errorInfo struct {
	message, source, line string
	counted               bool
}

func (e *Engine) errorInfo(t *lua.Table) errorInfo {
	info := errorInfo{message: "ERR unknown error"}
	if s, ok := t.Get(e.calls.err).Text(); ok {
		info.message = s
	}
	info.source, _ = t.Get(e.calls.source).Text()
	info.line, _ = t.Get(e.calls.line).Text()
	ignore := t.Get(e.calls.ignore)
	info.counted = ignore.Kind() == lua.KindBool && ignore.Truth()
	return info
}

// handle adds the source and the line to an error that the script has not caught. For an error
// in a native function, that is the line of the call.
func (e *Engine) handle(t *lua.Thread, err *lua.Error) *lua.Error {
	if s, ok := err.Value.Text(); ok && s == lua.ErrMemory {
		return err
	}
	table := err.Value.Table()
	if table == nil {
		table = e.l.NewTable(0, 1)
		table.Set(e.calls.err, lua.String("ERR "+t.ToString(err.Value).Str()))
	}
	level := 0
	if t.Native(0) {
		level = 1
	}
	if source, line, ok := t.Position(level); ok && !table.Readonly() {
		table.Set(e.calls.source, lua.String(source))
		table.Set(e.calls.line, lua.Number(float64(line)))
	}
	return &lua.Error{Value: table.Value(), Fatal: err.Fatal}
}

// errorTable is an error as scripts see it. A text that begins with - brings its own
// code, any other one gets ERR.
func (e *Engine) errorTable(text string) lua.Value {
	code := "ERR"
	if strings.HasPrefix(text, "-") {
		if word, rest, ok := strings.Cut(text[1:], " "); ok {
			code, text = word, rest
		} else {
			text = text[1:]
		}
	}
	t := e.l.NewTable(0, 0)
	t.Set(e.calls.err, lua.String(code+" "+strings.Trim(text, "\r\n")))
	return t.Value()
}
