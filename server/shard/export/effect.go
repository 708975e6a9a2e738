package export

import (
	"bytes"
	"errors"
	"fmt"
	"math"
	"slices"

	"github.com/lockstep-db/lockstep/internal/slots"
	"github.com/lockstep-db/lockstep/server/data/command"
	"github.com/lockstep-db/lockstep/server/net/resp"
)

// Why an effect ends a move.
var (
	ErrKeyless   = errors.New("it changes the whole shard")
	ErrCrossSlot = errors.New("its keys are in several slots")
)

// staysBehind reports whether an effect without keys is of no concern to the target. Any other ends the move, so
// that a new kind of effect cannot get lost.
func staysBehind(name []byte) bool {
	return bytes.EqualFold(name, []byte("publish")) || bytes.EqualFold(name, []byte("spublish")) || string(name) == slots.LedgerCommand
}

// Effect takes each effect of the source from Begin on, just before or after its change of the keyspace. After an
// error the target's copy is of no use.
func (e *Export) Effect(args [][]byte) error {
	if staysBehind(args[0]) {
		return nil
	}
	spec, err := e.table.Lookup(args)
	if err == nil {
		err = e.effect(spec, args)
	}
	if err != nil {
		return fmt.Errorf("%.32s was executed during the move: %w", bytes.ToUpper(args[0]), err)
	}
	return nil
}

func (e *Export) effect(spec *command.Spec, args [][]byte) error {
	if e.refs = spec.AppendKeyRefs(e.refs[:0], args); len(e.refs) == 0 {
		return ErrKeyless
	}
	slot := slots.Of(args[e.refs[0].Index])
	if slices.ContainsFunc(e.refs[1:], func(ref command.KeyRef) bool {
		other := slots.Of(args[ref.Index])
		return other != slot && (e.moving[slot] || e.moving[other])
	}) {
		return ErrCrossSlot
	}
	if !e.moving[slot] {
		return nil
	}
	if spec.Name == "sort" {
		e.sorted(slot, args[e.refs[len(e.refs)-1].Index])
		return nil
	}
	if e.cut != nil {
		for _, ref := range e.refs { // the cut has only seen those that have changed
			e.cut.Advance(e.db, args[ref.Index])
		}
	}
	e.queue(slot, func(dst []byte) []byte { return resp.AppendCommand(dst, args...) })
	return nil
}

// sorted sends what SORT has stored. BY and GET read keys that the effect does not name, and that the target may lack.
func (e *Export) sorted(slot slots.Slot, key []byte) {
	e.queue(slot, func(dst []byte) []byte {
		dst = resp.AppendCommand(dst, []byte("DEL"), key)
		if result, found := e.db.Find(key); found {
			x := &extension{key: key, out: &dst, held: new(int)}
			x.list(result.List())(math.MaxInt)
			x.flush()
		}
		return dst
	})
}

// queue has effects appended behind all that they depend on.
func (e *Export) queue(slot slots.Slot, appendTo func(dst []byte) []byte) {
	switch busy := e.busy[slot]; {
	case busy != nil:
		e.held -= len(busy.effects)
		busy.effects = appendTo(busy.effects)
		e.held += len(busy.effects)
	case e.batched > 0: // to seal it now would make a command of each key that is written to
		if e.behind = appendTo(e.behind); len(e.behind) >= commandBytes {
			e.seal()
		}
	default:
		e.out = appendTo(e.out)
	}
}
