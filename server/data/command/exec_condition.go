package command

import (
	"bytes"

	"github.com/lockstep-db/lockstep/server/data/store"
)

// The conditions of EXEC, as in Valkey 9.2: any number of IFEQ key value, IFNE key value, NX key and XX key.

const errExecCondition ReplyError = "ERR invalid check condition syntax"

// ExecKeys finds the keys of the conditions; nil if there are none, or if they are malformed.
func ExecKeys(args [][]byte) (refs []KeyRef) {
	for i := 1; i < len(args); {
		words := 0
		switch arg := args[i]; {
		case equalFold(arg, "IFEQ"), equalFold(arg, "IFNE"):
			words = 3
		case equalFold(arg, "NX"), equalFold(arg, "XX"):
			words = 2
		}
		if words == 0 || i+words > len(args) {
			return nil
		}
		refs = append(refs, KeyRef{i + 1, KeyRO | KeyAccess})
		i += words
	}
	return refs
}

// MeetsExecConditions reports whether all conditions of an EXEC hold, or why they cannot be tested. It does not reply.
func (c *Call) MeetsExecConditions() (met bool, refusal ReplyError) {
	refs := ExecKeys(c.Args)
	if refs == nil {
		return false, errExecCondition
	}
	for _, ref := range refs {
		// An expired key stays: its DEL would reach replicas behind the transaction, which may write that key.
		e, found := c.DB.Find(c.Args[ref.Index])
		found = found && !c.expired(e)
		switch word := c.Args[ref.Index-1]; {
		case equalFold(word, "NX"):
			met = !found
		case equalFold(word, "XX"):
			met = found
		case found && e.Type() != store.TypeString:
			return false, ErrWrongType
		default:
			isEqual := found && bytes.Equal(c.value(e), c.Args[ref.Index+1])
			met = isEqual == equalFold(word, "IFEQ")
		}
		if !met {
			return false, ""
		}
	}
	return true, ""
}
