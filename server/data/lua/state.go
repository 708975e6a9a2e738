package lua

import (
	"fmt"
	"runtime"
	"runtime/metrics"
	"strings"
)

// Limits of execution. Those on calls are 5.1's.
const (
	maxCalls   = 16384   // Lua calls within each other
	maxNested  = 200     // calls from native functions into Lua within each other
	maxStack   = 1 << 20 // values
	maxNatives = 8000    // values that one native function may push
)

// fuelPerInterrupt is how many loop turns and calls pass between two calls of
// Interrupt: some hundred microseconds.
const fuelPerInterrupt = 10000

// State is one virtual machine: global variables and everything reachable from
// there. It is not safe for use by two goroutines at a time.
type State struct {
	Globals *Table
	// Interrupt is called every now and then while code runs. When it returns an
	// error, that ends the run, past all pcalls. nil: nothing is called.
	Interrupt func() *Error
	// Limit is what a run may occupy, in bytes; 0: unlimited. It is not exact.
	Limit int64

	strings    map[string]Value // constants of the chunk being compiled
	ipairsStep *Function        // what ipairs returns
	pairsStep  *Function        // what pairs returns
	stringMeta *Table
	serial     uint32
	fuel       int
	nested     int
	main       *Thread
	running    *Thread
	mem        memory
	short      shortStrings
	layouts    [32]layout // of recent records, by the hashes of their keys
}

// memory estimates what a run occupies. It counts allocations, and now and then checks how much
// of them is still alive.
type memory struct {
	allocated int64 // by the run so far
	checkAt   int64
	others    int64 // on the heap that is not the run's, as far as known
	known     bool
	bounded   bool // a run is under way: then Limit holds
}

// memoryCheckEvery is how many bytes are allocated between two looks at the heap,
// each of which costs a collection.
const memoryCheckEvery = 128 << 20

// NewState makes a machine with an empty table of globals.
func NewState() *State {
	l := &State{fuel: fuelPerInterrupt, strings: map[string]Value{}}
	l.mem.checkAt = memoryCheckEvery
	l.Globals = l.NewTable(0, 0)
	l.main = l.newThread()
	l.running = l.main
	return l
}

// Main is the thread on which Call executes.
func (l *State) Main() *Thread { return l.main }

// intern makes equal constants of a chunk one object.
func (l *State) intern(s string) Value {
	v, ok := l.strings[s]
	if !ok {
		v = String(strings.Clone(s)) // as a key of a table it may outlive the chunk, and must not keep its text
		v.o.stringHash()
		l.strings[s] = v
	}
	return v
}

// Load compiles a chunk. Its source is "@name" to be called name in messages. The
// error is a *SyntaxError.
func (l *State) Load(source, code string) (f *Function, err error) {
	defer clear(l.strings)
	defer func() {
		switch r := recover().(type) {
		case nil:
		case *SyntaxError:
			err = r
		default:
			panic(r)
		}
	}()
	p := compile(l, parse(source, code), source)
	l.charge(p.bytes())
	return l.closure(p, l.Globals), nil
}

// Bytes is about what the code of a function occupies.
func (f *Function) Bytes() int {
	if f.proto == nil {
		return 0
	}
	return f.proto.bytes()
}

func (l *State) closure(p *proto, env *Table) *Function {
	l.serial++
	f := &Function{proto: p, env: env}
	f.obj = object{kind: KindFunction, hash: l.serial}
	f.obj.f = f
	return f
}

// NewNative makes a function of Go code. The name is for messages.
func (l *State) NewNative(name string, fn Native) *Function {
	l.serial++
	f := &Function{native: fn, name: name, env: l.Globals}
	f.obj = object{kind: KindFunction, hash: l.serial}
	f.obj.f = f
	return f
}

// Register puts native functions into a table.
func (l *State) Register(t *Table, fns map[string]Native) {
	for _, name := range sortedNames(fns) {
		t.SetString(name, l.NewNative(name, fns[name]).Value())
	}
}

// Error is what ended a run, or is caught by pcall.
type Error struct {
	Value Value
	Fatal bool // pcall does not catch it
}

func (e *Error) Error() string {
	if s, ok := e.Value.Text(); ok {
		return s
	}
	return fmt.Sprintf("(error object is a %s value)", e.Value.Kind())
}

// Call runs a function with arguments and returns its first result. handler, when
// it is not nil, sees the error while the frames in which it happened are still
// there, and returns the error to report.
func (l *State) Call(f *Function, handler func(t *Thread, e *Error) *Error, args ...Value) (Value, *Error) {
	t := l.main
	l.beginRun()
	l.fuel = fuelPerInterrupt
	at := t.top
	t.Push(f.Value())
	for _, a := range args {
		t.Push(a)
	}
	err := t.protect(len(args), 1, handler)
	l.mem.bounded = false
	var result Value
	if err == nil {
		result = t.stack[at]
	}
	t.top = at
	t.sweep()
	return result, err
}

func (l *State) beginRun() {
	m := &l.mem
	m.allocated, m.checkAt, m.known, m.bounded = 0, min(memoryCheckEvery, l.Limit/2), false, true
}

// ErrMemory has the text of Lua's own.
const ErrMemory = "not enough memory"

// BytesPerTurn is how many bytes a native function fills or looks at in the time of a loop turn.
const BytesPerTurn = 64

// charge counts an allocation that is about to be made, in bytes. Filling it counts as work.
func (l *State) charge(n int) {
	l.fuel -= int(uint(n) / BytesPerTurn)
	m := &l.mem
	m.allocated += int64(n)
	if m.allocated >= m.checkAt && m.bounded && l.Limit > 0 {
		l.checkMemory(int64(n))
	}
}

func (l *State) checkMemory(coming int64) {
	m := &l.mem
	if coming > l.Limit {
		m.allocated -= coming
		panic(&Error{Value: String(ErrMemory)})
	}
	runtime.GC()
	sample := []metrics.Sample{{Name: "/memory/classes/heap/objects:bytes"}}
	metrics.Read(sample)
	live := int64(sample[0].Value.Uint64()) + coming
	if !m.known {
		m.others, m.known = max(0, live-m.allocated), true
	}
	// The closer the run is to the limit, the sooner comes the next look, so that it exceeds the limit by an eighth at most.
	left := l.Limit - (live - m.others)
	m.checkAt = m.allocated + min(memoryCheckEvery, max(left, l.Limit/8))
	if live-m.others > l.Limit {
		m.checkAt = m.allocated // the next allocation is looked at as well
		panic(&Error{Value: String(ErrMemory)})
	}
}

// interrupt lets the host end the script.
func (t *Thread) interrupt() {
	l := t.l
	l.fuel = fuelPerInterrupt
	if l.Interrupt == nil {
		return
	}
	// The host may allocate here, and so do those that report the end. A lack of memory would take the
	// place of the fatal error, and the script could catch that.
	bounded := l.mem.bounded
	l.mem.bounded = false
	if err := l.Interrupt(); err != nil {
		err.Fatal = true
		panic(err)
	}
	l.mem.bounded = bounded
}

// Spend counts work of a native function, in units of a loop turn, so that it can
// be interrupted as well.
func (t *Thread) Spend(n int) {
	if t.l.fuel -= n; t.l.fuel <= 0 {
		t.interrupt()
	}
}

// scan counts the work of looking at all bytes of a string. Other values take none.
func (t *Thread) scan(v Value) {
	if v.o != nil && len(v.o.s) >= BytesPerTurn {
		t.Spend(len(v.o.s) / BytesPerTurn)
	}
}

// toNumber is Value.ToNumber, and counts its work.
func (t *Thread) toNumber(v Value) (n float64, ok bool) {
	t.scan(v)
	return v.ToNumber()
}

// NewUserdata makes a value of which a script knows only whether it is the same.
func (l *State) NewUserdata() Value {
	l.serial++
	return Value{o: &object{kind: KindUserdata, hash: l.serial}}
}

// Same reports whether two values are the same object, number or boolean.
func (v Value) Same(other Value) bool { return v == other }
