package keyrestore

import (
	"bytes"
	"fmt"
	"strings"

	"github.com/lockstep-db/lockstep/internal/archive/control"
)

// nameOf is the name under which a key is restored.
func (j Job) nameOf(key []byte) []byte {
	if j.As == "" {
		return key
	}
	return bytes.Replace([]byte(j.As), []byte("*"), key, 1)
}

// checkNames refuses a job in which two keys of a database could get the same name.
func (j Job) checkNames() error {
	if j.As == "" || strings.Contains(j.As, "*") || (len(j.Keys.Patterns) == 1 && isLiteral(j.Keys.Patterns[0])) {
		return nil
	}
	return fmt.Errorf("--%s gives one name, but --%s may match several keys: "+
		"name a single key, or put a * for each key's name, as in --%[1]s 'old:*'",
		control.FlagAs, control.FlagMatch)
}

// isLiteral reports whether a pattern matches only one name.
func isLiteral(pattern string) bool {
	for i := 0; i < len(pattern); i++ {
		switch pattern[i] {
		case '\\':
			i++
		case '*', '?', '[':
			return false
		}
	}
	return true
}
