package telemetry

import (
	"fmt"
	"math"
	"time"

	"github.com/lockstep-db/lockstep/server/client/acl"
	"github.com/lockstep-db/lockstep/server/client/arg"
	"github.com/lockstep-db/lockstep/server/client/keys"
	"github.com/lockstep-db/lockstep/server/data/command"
	"github.com/lockstep-db/lockstep/server/net/resp"
	"github.com/lockstep-db/lockstep/server/process/config"
)

// logKind is the reason to log a command.
type logKind int

const (
	logSlow         logKind = iota // microseconds that it took
	logLargeRequest                // bytes of its request, as they came
	logLargeReply                  // bytes of its reply
	logKinds
)

var logNames = [logKinds]string{"slow", "large-request", "large-reply"}

// commandLog keeps the last commands that stood out in one way.
type commandLog struct {
	least   int64      // from which on a command is logged; math.MaxInt64: never
	most    int64      // entries kept
	entries []logEntry // newest last
	nextID  int64
}

type logEntry struct {
	id    int64
	at    int64 // unix seconds
	value int64 // in the unit of its log
	args  []string
	peer  string
	name  string
}

// Configure makes the directives about the logs effective. It combines their thresholds,
// so that the server finds out with one comparison of times and one of sizes whether a command
// belongs into any log.
func (r *Recorder) Configure() {
	cfg := r.host.Config()
	r.logs[logSlow].configure(cfg.SlowlogLogSlowerThan, cfg.SlowlogMaxLen)
	r.logs[logLargeRequest].configure(cfg.CommandlogRequestLargerThan, cfg.CommandlogLargeRequestMaxLen)
	r.logs[logLargeReply].configure(cfg.CommandlogReplyLargerThan, cfg.CommandlogLargeReplyMaxLen)
	r.notable = time.Duration(min(r.logs[logSlow].least, math.MaxInt64/int64(time.Microsecond))) * time.Microsecond
	if ms := cfg.LatencyMonitorThreshold; ms > 0 {
		r.notable = min(r.notable, time.Duration(min(ms, math.MaxInt64/int64(time.Millisecond)))*time.Millisecond)
	}
	r.notable = min(r.notable, stallTime)
	if r.hot != nil && r.hot.running {
		r.notable = 0
	}
	r.sizeable = int(min(r.logs[logLargeRequest].least, r.logs[logLargeReply].least))
}

func (l *commandLog) configure(least, most int64) {
	if least < 0 || most == 0 {
		least = math.MaxInt64
	}
	l.least, l.most = least, most
	l.trim()
}

func (l *commandLog) add(e logEntry) {
	e.id = l.nextID
	l.nextID++
	l.entries = append(l.entries, e)
	l.trim()
}

func (l *commandLog) trim() {
	if over := int64(len(l.entries)) - l.most; over > 0 {
		clear(l.entries[:over]) // a copy, so that they do not keep the whole buffer alive
		l.entries = l.entries[over:]
	}
}

// Execution is a command that has run.
type Execution struct {
	Call       *command.Call
	Spec       *command.Spec
	Keys       *keys.Refs
	Took       time.Duration
	ReplyBytes int
	Muted      bool      // the reply does not reach the client
	Peer, Name string    // of the client; for a script's command, of the script's
	User       *acl.User // nil for the replication stream
	// Duplicate says that others account for its cost: a script counts as a whole, and a transaction by its
	// commands, which have the keys.
	Duplicate bool
}

// Notable reports whether a command has to be passed to Note. Call it once for each command. The bitwise OR is never
// less than the larger size, so one comparison rules out both.
func (r *Recorder) Notable(took time.Duration, requestBytes, replyBytes int) bool {
	return r.profile.Spend(took) || took >= r.notable || requestBytes|replyBytes >= r.sizeable
}

// Note logs a command if its time or a size exceeds a threshold.
func (r *Recorder) Note(e Execution) {
	call, spec, took := e.Call, e.Spec, e.Took
	if r.profile.Due() {
		r.profile.Observe(e.sample())
	}
	if took >= stallTime {
		r.logStall(e)
	}
	event := "command"
	if spec.Has(command.Fast) {
		event = "fast-command"
	}
	r.Spike(event, took)
	if r.hot != nil && r.hot.running && !e.Duplicate {
		r.hot.count(spec, call, e.Keys, took, int64(call.RequestBytes)+int64(e.ReplyBytes))
	}
	if spec.Has(command.SkipSlowlog) {
		return
	}
	values := [logKinds]int64{took.Microseconds(), int64(call.RequestBytes), int64(e.ReplyBytes)}
	if e.Muted {
		values[logLargeReply] = 0
	}
	var args []string
	for kind := range r.logs {
		if values[kind] < r.logs[kind].least {
			continue
		}
		if args == nil {
			args = abridge(spec, call.Args, r.host.Config().SlowlogEntryMaxArgc, r.host.Config().SlowlogEntryMaxStringLen)
		}
		endedAt := r.host.Clock.Unix
		if took >= time.Second { // the clock was last read before the command
			endedAt = time.Now().Unix()
		}
		r.logs[kind].add(logEntry{at: endedAt, value: values[kind], args: args, peer: e.Peer, name: e.Name})
	}
}

// abridge copies up to most arguments, with up to longest bytes each, for a log, and hides
// passwords.
func abridge(spec *command.Spec, args [][]byte, most int, longest int64) []string {
	n := min(len(args), most)
	out := make([]string, n)
	for i, a := range args[:n] {
		switch {
		case i == most-1 && len(args) > most:
			out[i] = fmt.Sprintf("... (%d more arguments)", len(args)-most+1)
		case i > 0 && SecretArg(spec, args, i):
			out[i] = "(redacted)"
		case int64(len(a)) > longest:
			out[i] = fmt.Sprintf("%s... (%d more bytes)", a[:longest], int64(len(a))-longest)
		default:
			out[i] = string(a)
		}
	}
	return out
}

// SecretArg reports whether an argument is, or may be, a password.
func SecretArg(spec *command.Spec, args [][]byte, i int) bool {
	switch spec.FullName() {
	case "auth":
		return true
	case "hello":
		return i >= 3 && arg.Is(args[i-1], "auth") || i >= 4 && arg.Is(args[i-2], "auth")
	case "acl|setuser", "acl|getuser", "acl|deluser":
		return i >= 2
	case "migrate":
		return i > 6 && (arg.Is(args[i-1], "auth") || arg.Is(args[i-1], "auth2") || arg.Is(args[i-2], "auth2"))
	case "config|set":
		return i >= 3 && i%2 == 1 && config.Secret(string(args[i-1]))
	}
	return false
}

// slowlogSpec is the older command for the first of the logs.
func (r *Recorder) slowlogSpec() *command.Spec {
	flags := command.Admin | command.Loading | command.Stale
	slow := &r.logs[logSlow]
	sub := func(name string, arity int, run func(*command.Call)) *command.Spec {
		return &command.Spec{Name: name, Arity: arity, Flags: flags, Run: run}
	}
	return &command.Spec{Name: "slowlog", Arity: -2,
		Subcommands: []*command.Spec{
			sub("get", -2, r.cmdSlowlogGet),
			sub("len", 2, func(c *command.Call) { c.Out.Int(int64(len(slow.entries))) }),
			sub("reset", 2,
				func(c *command.Call) { slow.entries = nil; c.Out.OK() }),
			arg.HelpSpec(
				"GET [<count>]",
				"    Return top <count> entries from the slowlog (default: 10, -1 mean all).",
				"    Entries are made of:",
				"    id, timestamp, time in microseconds, arguments array, client IP and port,",
				"    client name",
				"LEN",
				"    Return the length of the slowlog.",
				"RESET",
				"    Reset the slowlog."),
		}}
}

func (r *Recorder) commandlogSpec() *command.Spec {
	flags := command.Admin | command.Loading | command.Stale
	sub := func(name string, arity int, run func(*command.Call)) *command.Spec {
		return &command.Spec{Name: name, Arity: arity, Flags: flags, Run: run}
	}
	return &command.Spec{Name: "commandlog", Arity: -2,
		Subcommands: []*command.Spec{
			sub("get", 4, r.cmdCommandlogGet),
			sub("len", 3, r.cmdCommandlogLen),
			sub("reset", 3, r.cmdCommandlogReset),
			arg.HelpSpec(
				"GET <count> <type>",
				"    Return top <count> entries of the specified <type> from the commandlog (-1 mean all).",
				"    Entries are made of:",
				"    id, timestamp,",
				"        time in microseconds for type of slow,",
				"        or size in bytes for type of large-request,",
				"        or size in bytes for type of large-reply",
				"    arguments array, client IP and port,",
				"    client name",
				"LEN <type>",
				"    Return the length of the specified type of commandlog.",
				"RESET <type>",
				"    Reset the specified type of commandlog."),
		}}
}

func (r *Recorder) cmdSlowlogGet(call *command.Call) {
	if len(call.Args) > 3 {
		call.FailSubcommand()
		return
	}
	count, ok := int64(10), true
	if len(call.Args) == 3 {
		count, ok = logCount(call)
	}
	if ok {
		r.logs[logSlow].reply(call, count)
	}
}

func (r *Recorder) cmdCommandlogGet(call *command.Call) {
	count, ok := logCount(call)
	if !ok {
		return
	}
	if l := r.namedLog(call, call.Args[3]); l != nil {
		l.reply(call, count)
	}
}

func (r *Recorder) cmdCommandlogLen(call *command.Call) {
	if l := r.namedLog(call, call.Args[2]); l != nil {
		call.Out.Int(int64(len(l.entries)))
	}
}

func (r *Recorder) cmdCommandlogReset(call *command.Call) {
	if l := r.namedLog(call, call.Args[2]); l != nil {
		l.entries = nil
		call.Out.OK()
	}
}

// logCount reads how many entries the client asks for; -1 is all of them.
func logCount(call *command.Call) (count int64, ok bool) {
	count, ok = resp.ParseInt(call.Args[2])
	if !ok || count < -1 {
		call.Fail("ERR count should be greater than or equal to -1")
		return 0, false
	}
	return count, true
}

// namedLog finds a log by its name. It has replied with an error when it returns none.
func (r *Recorder) namedLog(call *command.Call, name []byte) *commandLog {
	for kind := range r.logs {
		if arg.Is(name, logNames[kind]) {
			return &r.logs[kind]
		}
	}
	call.Fail("ERR type should be one of the following: slow, large-request, large-reply")
	return nil
}

// reply writes the newest entries, the newest first.
func (l *commandLog) reply(call *command.Call, count int64) {
	if n := int64(len(l.entries)); count == -1 || count > n {
		count = n
	}
	call.Out.Array(int(count))
	for i := range int(count) {
		e := &l.entries[len(l.entries)-1-i]
		call.Out.Array(6)
		call.Out.Int(e.id)
		call.Out.Int(e.at)
		call.Out.Int(e.value)
		call.Out.Array(len(e.args))
		for _, a := range e.args {
			call.Out.BulkString(a)
		}
		call.Out.BulkString(e.peer)
		call.Out.BulkString(e.name)
	}
}
