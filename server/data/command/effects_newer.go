package command

import (
	"iter"
	"strconv"
)

// A few effects can be told only in commands that Redis 7 does not know. A replica that may not
// know them gets them within a script that does what the replica can do: a plain command would
// make it refuse the whole transaction that contains it, and log an error for each one outside a
// transaction.

// Newer reports whether an effect is such a command. No command leaves HPERSIST, but stored AOFs and archives have it.
func Newer(effect [][]byte) bool {
	switch string(effect[0]) { // it runs for every write, and only constants are compared without a copy
	case "HPEXPIREAT", "HPERSIST", "XCFGSET", "XIDMPRECORD", "XNACK":
		return true
	}
	return false
}

const (
	// tolerant runs a command, and does nothing if the server does not know it: expiry times of
	// fields, and what a stream remembers of its producers.
	tolerant = "redis.pcall(ARGV[1],KEYS[1],unpack(ARGV,2))"

	// releasing runs the XNACK of releases. A server that does not know it makes the entries
	// pending at a consumer without a name, and there other consumers can claim them at once.
	// An entry that is gone from the stream stays where it is: after XCLAIM it would not be pending at all.
	releasing = "if type(redis.pcall(ARGV[1],KEYS[1],unpack(ARGV,2)))=='table' then for i=6,#ARGV-3 do " +
		"if #redis.call('XRANGE',KEYS[1],ARGV[i],ARGV[i])==1 then " +
		"redis.call('XCLAIM',KEYS[1],ARGV[2],'',0,ARGV[i],'TIME',0,'RETRYCOUNT',ARGV[#ARGV-1],'FORCE','JUSTID') end end end"
)

// Tolerated returns the calls of EVAL that take the place of a Newer effect.
func Tolerated(effect [][]byte) iter.Seq[[][]byte] {
	script := tolerant
	if string(effect[0]) == string(xnackCommand) {
		script = releasing
	}
	return func(yield func([][]byte) bool) {
		for call := range split(effect) {
			if !yield(append([][]byte{[]byte("EVAL"), []byte(script), []byte("1"), call[1], call[0]}, call[2:]...)) {
				return
			}
		}
	}
}

// Untolerated undoes Tolerated for the TTLs of fields, which spares a replica a script for each such write. It reorders the
// arguments of such a call, and returns any other command as it is.
func Untolerated(args [][]byte) [][]byte {
	isCall := len(args) > 5 && string(args[0]) == "EVAL" && string(args[1]) == tolerant && string(args[2]) == "1"
	if !isCall || string(args[4]) != string(hpexpireatCommand) {
		return args
	}
	args[3], args[4] = args[4], args[3]
	return args[3:]
}

// perScript is how many fields or IDs are safe to hand to a command from a script: Lua has room
// for some 8000 arguments.
const perScript = 1000

// split divides an effect into several that together do the same, each with a bounded number of
// arguments.
func split(effect [][]byte) iter.Seq[[][]byte] {
	return func(yield func([][]byte) bool) {
		from, behind := 4, 0 // HPERSIST key FIELDS n field ...
		switch string(effect[0]) {
		case string(hpexpireatCommand):
			from = 5 // HPEXPIREAT key time FIELDS n field ...
		case string(xnackCommand):
			from, behind = 6, 3 // XNACK key group FAIL IDS n id ... RETRYCOUNT count FORCE
		case string(hpersistCommand):
		default:
			yield(effect)
			return
		}
		end := len(effect) - behind
		for names := effect[from:end]; len(names) > 0; {
			n := min(len(names), perScript)
			part := append(append([][]byte(nil), effect[:from-1]...), strconv.AppendInt(nil, int64(n), 10))
			if !yield(append(append(part, names[:n]...), effect[end:]...)) {
				return
			}
			names = names[n:]
		}
	}
}
