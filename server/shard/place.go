package shard

import (
	"fmt"
	"strings"

	"github.com/lockstep-db/lockstep/internal/slots"
	"github.com/lockstep-db/lockstep/server/client/admit"
	"github.com/lockstep-db/lockstep/server/data/command"
)

const (
	errMoving   command.ReplyError = "TRYAGAIN Slots are being handed to another shard"
	errUnserved command.ReplyError = "CLUSTERDOWN Hash slot not served"
	errNoMap    command.ReplyError = "CLUSTERDOWN This server is part of a LockstepShardSet, and the operator has not told it the map of slots"
	errDatabase command.ReplyError = "ERR This server has become a shard, which has only database 0. Send SELECT 0."
)

// Place says for admission where a command's route leads; 0: any node can run it. db is the client's.
// queues says that the command is only being added to a transaction.
func (n *Node) Place(r *Route, spec *command.Spec, entry admit.Entry, db int, queues bool) admit.Class {
	switch {
	case db != 0 && r.keyed:
		r.wrong = errDatabase
		return admit.NoSlot
	case n.lenient:
		if (r.wrong != "" || r.fails != "") && entry != admit.Queued && (entry != admit.ScriptStart || r.wrong == errNoCluster) { // its request has counted
			n.crossSlot[spec.FullName()]++
		}
		return 0
	case r.wrong != "":
		return admit.NoSlot
	case r.reach != onlyNamed && n.view.Pausing:
		return admit.HeldSlot
	case r.reach == removesAll && n.keepsCopy():
		return admit.NoSlot
	case !r.keyed && queues:
		return 0
	case !r.keyed:
		return n.placeKeyless(r, spec)
	case r.fails != "" && !queues && n.serves(r.slot):
		r.wrong = r.fails
		return admit.NoSlot
	case n.serves(r.slot):
		return admit.OwnSlot
	case n.view.Pausing && n.view.Doubted.Has(r.slot):
		return admit.HeldSlot
	}
	return admit.ForeignSlot
}

// placeKeyless keeps a replica from making itself a second owner of its slots. Under an operator the commands do that.
func (n *Node) placeKeyless(r *Route, spec *command.Spec) admit.Class {
	switch spec.FullName() {
	case "replicaof", "slaveof", "failover":
		if !n.host.Config().Managed {
			r.wrong = command.ReplyError("ERR " + strings.ToUpper(spec.Name) + " not allowed in cluster mode. " + n.howToChange())
			return admit.NoSlot
		}
	}
	return 0
}

// keepsCopy reports whether the server has keys that another shard may be serving, and may yet lose.
func (n *Node) keepsCopy() bool { return n.view.Last.Step == slots.Gave || len(n.view.Doubted) > 0 }

// Refusal is the error for admit.Moved, admit.SlotHeld and admit.Unroutable. A script that has begun cannot be redirected.
// encrypted says that the client uses TLS.
func (n *Node) Refusal(r Route, entry admit.Entry, encrypted bool) command.ReplyError {
	switch {
	case r.wrong != "":
		return r.wrong
	case !r.keyed, r.reach == removesAll && n.keepsCopy(), n.view.Doubted.Has(r.slot):
		return errMoving
	case entry.Nested():
		return errScriptShard
	case n.slots == nil:
		return errNoMap
	}
	to := n.slots.Owner(r.slot).Nodes[0]
	if to == n.self {
		return errUnserved
	}
	return command.ReplyError(fmt.Sprintf("MOVED %d %s:%d", r.slot, to.Host, n.portFor(to, encrypted)))
}
