package shard

import (
	"cmp"
	"slices"

	"github.com/lockstep-db/lockstep/internal/slots"
	"github.com/lockstep-db/lockstep/server/client/admit"
	"github.com/lockstep-db/lockstep/server/client/arg"
	"github.com/lockstep-db/lockstep/server/client/keys"
	"github.com/lockstep-db/lockstep/server/data/command"
	"github.com/lockstep-db/lockstep/server/data/script"
)

// Refusals, as Valkey spells them.
const (
	errCrossSlot   command.ReplyError = "CROSSSLOT Keys in request don't hash to the same slot"
	errSortBy      command.ReplyError = "ERR BY option of SORT denied in Cluster mode when keys formed by the pattern may be in different slots."
	errSortGet     command.ReplyError = "ERR GET option of SORT denied in Cluster mode when keys formed by the pattern may be in different slots."
	errScriptSlots command.ReplyError = "ERR Script attempted to access keys that do not hash to the same slot"
	errScriptShard command.ReplyError = "ERR Script attempted to access a non local key in a cluster node"
	errNoCluster   command.ReplyError = "ERR Can not run script on cluster, 'no-cluster' flag is set."
)

// Route is the slot of a command, a transaction or a script. The zero value has no keys.
type Route struct {
	slot  slots.Slot
	keyed bool
	wrong command.ReplyError // why no node can run it; "": one can
	// fails is an error of the command itself. In a transaction it is a part of EXEC's reply, so Join leaves it out.
	fails command.ReplyError
	reach reach
}

// reach is what a command may do to keys that it does not name.
type reach uint8

const (
	onlyNamed reach = iota
	touchesAny
	removesAll
)

// Join adds the keys of another command.
func (r *Route) Join(o Route) {
	if r.keyed && o.keyed && r.slot != o.slot {
		o.wrong = errCrossSlot
	}
	r.reach = max(r.reach, o.reach)
	if r.wrong = cmp.Or(r.wrong, o.wrong); !r.keyed {
		r.slot, r.keyed = o.slot, o.keyed
	}
}

func (r *Route) add(key []byte) { r.Join(Route{slot: slots.Of(key), keyed: true}) }

// Find returns the route of one command.
func Find(spec *command.Spec, args [][]byte, refs *keys.Refs) (r Route) {
	for _, ref := range refs.Of(spec, args) {
		r.add(args[ref.Index])
	}
	switch spec.Name {
	case "spublish":
		r.add(args[1])
	case "clusterscan":
		if string(args[1]) != "0" { // any node answers the first call
			r.add(args[1])
			r.reach = touchesAny
		}
	case "ssubscribe", "sunsubscribe":
		for _, channel := range args[1:] {
			r.add(channel)
		}
	case "sort", "sort_ro":
		r.fails = sortLeaves(r.slot, args)
	case "eval", "evalsha", "eval_ro", "evalsha_ro", "fcall", "fcall_ro", "scan", "keys", "dbsize", "randomkey":
		r.reach = touchesAny
	case "flushall", "flushdb":
		r.reach = removesAll
	}
	return r
}

// sortLeaves refuses the patterns of SORT that may name keys outside a slot.
func sortLeaves(slot slots.Slot, args [][]byte) command.ReplyError {
	for i := 2; i+1 < len(args); i++ {
		option, pattern := args[i], args[i+1]
		in, one := slots.OfPattern(pattern)
		switch leaves := !one || in != slot; {
		case arg.Is(option, "by") && leaves && slices.Contains(pattern, '*'):
			return errSortBy
		case arg.Is(option, "get") && leaves && string(pattern) != "#":
			return errSortGet
		case arg.Is(option, "by"), arg.Is(option, "get"), arg.Is(option, "store"):
			i++
		}
	}
	return ""
}

// ForScript returns the route with which a script begins, from that of its declared keys.
func (r Route) ForScript(s admit.Script) Route {
	if s.Flags&script.NoCluster != 0 {
		r.wrong = errNoCluster
	}
	return r
}

// InScript returns the route of a script's call. A script with a shebang stays in the slot in which it
// has begun, or which it has used first, unless it declares otherwise.
func (n *Node) InScript(s admit.Script, whole *Route, spec *command.Spec, call Route) Route {
	if call.wrong == errCrossSlot {
		call.wrong = command.ReplyError("ERR Command '" + spec.FullName() + "' in script attempted to access keys that don't hash to the same slot")
	}
	roams := (s.Plain || s.Flags&script.AllowCrossSlotKeys != 0) && !n.lenient // which counts what a second shard would break
	if roams || call.wrong != "" || !call.keyed || !n.serves(call.slot) {
		return call
	}
	if !whole.keyed {
		*whole = call
	} else if whole.slot != call.slot {
		call.wrong = errScriptSlots
	}
	return call
}
