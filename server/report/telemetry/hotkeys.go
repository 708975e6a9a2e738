package telemetry

import (
	"cmp"
	"container/heap"
	"math/rand/v2"
	"slices"
	"syscall"
	"time"

	"github.com/lockstep-db/lockstep/server/client/arg"
	"github.com/lockstep-db/lockstep/server/client/keys"
	"github.com/lockstep-db/lockstep/server/data/command"
	"github.com/lockstep-db/lockstep/server/net/reactor"
	"github.com/lockstep-db/lockstep/server/net/resp"
)

// HOTKEYS finds out which keys use most of the server's time and network. While it collects, the
// server notes every command (see Configure); otherwise it costs nothing.

const (
	errHotkeysRunning    command.ReplyError = "ERR hotkey tracking session already in progress"
	errHotkeysReset      command.ReplyError = "ERR hotkey tracking session in progress, stop tracking first"
	errHotkeysMetrics    command.ReplyError = "ERR METRICS parameter is required"
	errHotkeysMany       command.ReplyError = "ERR METRICS count must be > 0 and <= 2"
	errHotkeysOther      command.ReplyError = "ERR METRICS count does not match number of metric types provided"
	errHotkeysNone       command.ReplyError = "ERR METRICS no valid metrics passed. Supported: CPU|NET"
	errHotkeysCPUTwice   command.ReplyError = "ERR METRICS CPU defined more than once!"
	errHotkeysNetTwice   command.ReplyError = "ERR METRICS NET defined more than once!"
	errHotkeysCount      command.ReplyError = "ERR COUNT must be between 1 and 64"
	errHotkeysSample     command.ReplyError = "ERR SAMPLE ratio must be positive"
	errHotkeysDuration   command.ReplyError = "ERR DURATION must be between 1 and 1000000"
	errHotkeysNoClusters command.ReplyError = "ERR SLOTS parameter cannot be used in non-cluster mode"
)

// hotkeys is a collection that runs or has run; nil: there is none.
type hotkeys struct {
	options hotkeysOptions
	running bool
	timer   *reactor.Timer // ends it
	beganAt int64          // Unix milliseconds
	began   time.Duration
	took    time.Duration // once the collection has ended
	rusage  syscall.Rusage
	// Of all commands, whatever their keys:
	time  time.Duration
	bytes int64

	byTime, byBytes hottest // in nanoseconds, and in thousandths of bytes: see fineParts
}

type hotkeysOptions struct {
	time, bytes bool // what is measured
	count       int  // keys that are reported
	sample      int64
	duration    time.Duration // 0: until it is stopped
}

func (r *Recorder) hotkeysSpec() *command.Spec {
	sub := func(name string, arity int, run func(*command.Call)) *command.Spec {
		return &command.Spec{Name: name, Arity: arity, Flags: command.Admin | command.NoScript, Run: run}
	}
	return &command.Spec{Name: "hotkeys", Arity: -2,
		Subcommands: []*command.Spec{
			sub("start", -2, r.cmdHotkeysStart),
			sub("stop", 2, r.cmdHotkeysStop),
			sub("get", 2, r.cmdHotkeysGet),
			sub("reset", 2, r.cmdHotkeysReset),
			arg.HelpSpec(
				"START METRICS <count> [CPU] [NET] [COUNT <k>] [DURATION <seconds>] [SAMPLE <ratio>]",
				"    Begin to measure processor time (CPU), traffic (NET) or both (count is 2).",
				"    COUNT: how many keys GET returns (default: 10).",
				"    SAMPLE: only one in so many commands counts (default: 1).",
				"STOP",
				"    End the measurement. GET still returns its results.",
				"GET",
				"    Return the keys that cost the most, with microseconds and bytes.",
				"RESET",
				"    Forget the results."),
		}}
}

func parseHotkeys(args [][]byte) (o hotkeysOptions, refusal command.ReplyError) {
	o.count, o.sample = 10, 1
	from, refusal := o.parseMetrics(args)
	if refusal != "" {
		return o, refusal
	}
	for i := from; i < len(args); i += 2 {
		if i+1 == len(args) {
			return o, command.ErrSyntax
		}
		n, isInt := resp.ParseInt(args[i+1])
		switch name := args[i]; {
		case arg.Is(name, "count"):
			if !isInt || n < 1 || n > 64 {
				return o, errHotkeysCount
			}
			o.count = int(n)
		case arg.Is(name, "sample"):
			if !isInt || n < 1 {
				return o, errHotkeysSample
			}
			o.sample = n
		case arg.Is(name, "duration"):
			if !isInt || n < 1 || n > 1_000_000 {
				return o, errHotkeysDuration
			}
			o.duration = time.Duration(n) * time.Second
		case arg.Is(name, "slots"):
			return o, errHotkeysNoClusters
		default:
			return o, command.ErrSyntax
		}
	}
	return o, ""
}

// parseMetrics reads METRICS n [CPU] [NET], which comes first, and returns where it ends. As in Redis,
// it passes over metrics that it does not know, since newer servers may have them.
func (o *hotkeysOptions) parseMetrics(args [][]byte) (end int, refusal command.ReplyError) {
	if len(args) < 2 || !arg.Is(args[0], "metrics") {
		return 0, errHotkeysMetrics
	}
	n, isInt := resp.ParseInt(args[1])
	if !isInt || n < 1 || n > 2 {
		return 0, errHotkeysMany
	}
	end = 2 + int(n)
	if end > len(args) {
		return 0, errHotkeysOther
	}
	for _, metric := range args[2:end] {
		switch {
		case arg.Is(metric, "cpu") && o.time:
			return 0, errHotkeysCPUTwice
		case arg.Is(metric, "net") && o.bytes:
			return 0, errHotkeysNetTwice
		}
		o.time = o.time || arg.Is(metric, "cpu")
		o.bytes = o.bytes || arg.Is(metric, "net")
	}
	if !o.time && !o.bytes {
		return 0, errHotkeysNone
	}
	return end, ""
}

func (r *Recorder) cmdHotkeysStart(call *command.Call) {
	if r.hot != nil && r.hot.running {
		call.Fail(errHotkeysRunning)
		return
	}
	o, refusal := parseHotkeys(call.Args[2:])
	if refusal != "" {
		call.Fail(refusal)
		return
	}
	h := &hotkeys{options: o, running: true, beganAt: r.host.Clock.UnixMilli, began: r.host.Clock.Elapsed()}
	h.byTime.most, h.byBytes.most = hotterThan*o.count, hotterThan*o.count
	_ = syscall.Getrusage(syscall.RUSAGE_SELF, &h.rusage) // cannot fail, here and below
	if o.duration > 0 {
		h.timer = r.host.After(o.duration, func() { r.endHotkeys() })
	}
	r.hot = h
	r.Configure()
	call.Out.OK()
}

// endHotkeys ends the collection that runs.
func (r *Recorder) endHotkeys() {
	h := r.hot
	h.timer.Stop()
	h.running, h.took = false, r.host.Clock.Elapsed()-h.began
	var now syscall.Rusage
	_ = syscall.Getrusage(syscall.RUSAGE_SELF, &now)
	h.rusage = usedSince(now, h.rusage)
	r.Configure()
}

func usedSince(now, before syscall.Rusage) (used syscall.Rusage) {
	used.Utime = syscall.NsecToTimeval(now.Utime.Nano() - before.Utime.Nano())
	used.Stime = syscall.NsecToTimeval(now.Stime.Nano() - before.Stime.Nano())
	return used
}

func (r *Recorder) cmdHotkeysStop(call *command.Call) {
	if r.hot == nil || !r.hot.running {
		call.Out.Null()
		return
	}
	r.endHotkeys()
	call.Out.OK()
}

func (r *Recorder) cmdHotkeysReset(call *command.Call) {
	if r.hot != nil && r.hot.running {
		call.Fail(errHotkeysReset)
		return
	}
	r.hot = nil
	call.Out.OK()
}

func (r *Recorder) cmdHotkeysGet(call *command.Call) {
	h := r.hot
	if h == nil {
		call.Out.Null()
		return
	}
	took, used := h.took, h.rusage
	if h.running {
		took = r.host.Clock.Elapsed() - h.began
		var now syscall.Rusage
		_ = syscall.Getrusage(syscall.RUSAGE_SELF, &now)
		used = usedSince(now, h.rusage)
	}
	out := call.Out
	out.Array(1)
	fields := 7
	if h.options.time {
		fields += 3
	}
	if h.options.bytes {
		fields += 2
	}
	out.Map(fields)
	number := func(name string, n int64) {
		out.BulkString(name)
		out.Int(n)
	}
	number("tracking-active", h.active())
	number("sample-ratio", h.options.sample)
	out.BulkString("selected-slots")
	out.Array(1)
	out.Array(2)
	out.Int(0)
	out.Int(16383)
	number("all-commands-all-slots-us", h.time.Microseconds())
	number("net-bytes-all-commands-all-slots", h.bytes)
	number("collection-start-time-unix-ms", h.beganAt)
	number("collection-duration-ms", took.Milliseconds())
	if h.options.time {
		number("total-cpu-time-user-ms", used.Utime.Nano()/int64(time.Millisecond))
		number("total-cpu-time-sys-ms", used.Stime.Nano()/int64(time.Millisecond))
	}
	list := func(name string, of *hottest) {
		out.BulkString(name)
		top := of.top(h.options.count)
		out.Array(2 * len(top))
		for _, k := range top {
			out.BulkString(k.key)
			out.Int(k.earned() / fineParts)
		}
	}
	if h.options.bytes {
		number("total-net-bytes", h.bytes)
	}
	if h.options.time {
		list("by-cpu-time-us", &h.byTime)
	}
	if h.options.bytes {
		list("by-net-bytes", &h.byBytes)
	}
}

// fineParts is how many parts of a microsecond or of a byte are counted, so that a key's share of a quick command is not
// rounded away.
const fineParts = 1000

// count counts a command that a client has sent and that has run. Its keys share its cost. Samples are drawn at random,
// because every n-th command may always be the same one of an application's loop.
func (h *hotkeys) count(spec *command.Spec, call *command.Call, refs *keys.Refs, took time.Duration, bytes int64) {
	h.time += took
	h.bytes += bytes
	if h.options.sample > 1 && rand.Int64N(h.options.sample) != 0 {
		return
	}
	all := refs.Of(spec, call.Args)
	for _, ref := range all {
		key := call.Args[ref.Index]
		if h.options.time {
			h.byTime.add(key, took.Nanoseconds()/int64(len(all)))
		}
		if h.options.bytes {
			h.byBytes.add(key, bytes*fineParts/int64(len(all)))
		}
	}
}

// hotterThan is how many keys are followed for each that is reported.
const hotterThan = 20

// hottest finds the keys with the greatest sums without storing all keys. When it is full, a new
// key replaces the one with the least sum, and inherits that sum, so that no hot key is missing
// (the Space-Saving algorithm). Only what a key has earned itself is reported: that may be too low,
// by at most the least sum in the table, but no cold key looks hot.
type hottest struct {
	most  int
	byKey map[string]*hotKey
	heap  hotHeap
}

type hotKey struct {
	key       string
	sum       int64 // orders the heap
	inherited int64 // the part of sum that other keys have earned
	at        int   // in the heap
}

func (k *hotKey) earned() int64 { return k.sum - k.inherited }

func (h *hottest) add(key []byte, n int64) {
	if k := h.byKey[string(key)]; k != nil {
		k.sum += n
		heap.Fix(&h.heap, k.at)
		return
	}
	if h.byKey == nil {
		h.byKey = map[string]*hotKey{}
	}
	k := &hotKey{key: string(key), sum: n}
	if len(h.heap) < h.most {
		heap.Push(&h.heap, k)
	} else {
		least := h.heap[0]
		delete(h.byKey, least.key)
		k.sum, k.inherited = k.sum+least.sum, least.sum
		h.heap[0] = k
		heap.Fix(&h.heap, 0)
	}
	h.byKey[k.key] = k
}

// top are the keys that have earned the most, the greatest first.
func (h *hottest) top(n int) []*hotKey {
	all := slices.Clone(h.heap)
	slices.SortFunc(all, func(a, b *hotKey) int { return cmp.Or(cmp.Compare(b.earned(), a.earned()), cmp.Compare(a.key, b.key)) })
	return all[:min(n, len(all))]
}

type hotHeap []*hotKey

func (h hotHeap) Len() int           { return len(h) }
func (h hotHeap) Less(i, j int) bool { return h[i].sum < h[j].sum }
func (h hotHeap) Swap(i, j int) {
	h[i], h[j] = h[j], h[i]
	h[i].at, h[j].at = i, j
}

func (h *hotHeap) Push(k any) {
	k.(*hotKey).at = len(*h)
	*h = append(*h, k.(*hotKey))
}

func (h *hotHeap) Pop() any { // never used: keys are replaced
	last := (*h)[len(*h)-1]
	*h = (*h)[:len(*h)-1]
	return last
}

// active is 1 while the collection runs, and otherwise 0.
func (h *hotkeys) active() int64 {
	if h.running {
		return 1
	}
	return 0
}
