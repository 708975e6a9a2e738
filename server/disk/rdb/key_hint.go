package rdb

import "fmt"

// hintBytes tell the kind of a key, as "session:" does, and too little of a token or an address to be of use.
const hintBytes = 8

// KeyHint spells a key for an error. Errors reach logs and a cluster's status, whose readers need not be allowed to read keys.
func KeyHint(key []byte) string {
	if len(key) <= hintBytes {
		return fmt.Sprintf("%q", key)
	}
	return fmt.Sprintf("%q... (%d bytes)", key[:hintBytes], len(key))
}
