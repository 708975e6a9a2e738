package config

import "strings"

// SecretArgument returns the bytes of args[i] that belong to the value of a secret directive. args are those of Load.
func SecretArgument(args []string, i int) (from, to int) {
	lines := argumentLines(args[:i+1])
	name := firstWord(lines[len(lines)-1])
	if !Secret(name) {
		return 0, 0
	}
	if beginsLine := len(argumentLines(args[:i])) < len(lines); beginsLine { // as in "--requirepass secret" with its quotes
		from = min(strings.Index(args[i], name)+len(name)+1, len(args[i]))
	}
	return from, len(args[i])
}
