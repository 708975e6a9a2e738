// Package cmdline takes passwords out of the arguments that ps and /proc show to every user of the machine.
package cmdline

import (
	"os"
	"strings"
	"unsafe"
)

// Secret returns the bytes of args[i] that nobody may see, as a half-open range; an empty one if there are none.
type Secret func(args []string, i int) (from, to int)

// Conceal overwrites the secrets in the process's own arguments with asterisks, and leaves a whole copy in os.Args.
// It has to be the first call in main: the original strings change, and so would every substring that was taken of them.
func Conceal(secret Secret) {
	shown := os.Args[1:] // the runtime does not copy them, so these are the bytes that the kernel shows
	args := make([]string, len(shown))
	for i, arg := range shown {
		args[i] = strings.Clone(arg)
	}
	os.Args = append(os.Args[:1:1], args...)
	for i, arg := range shown {
		from, to := secret(args, i)
		if from < to {
			copy(unsafe.Slice(unsafe.StringData(arg), len(arg))[from:], strings.Repeat("*", to-from))
		}
	}
}

// Passwords is the Secret of a tool: the password in a server's address, with or without a scheme, and the values of
// kubectl's --token and --password.
func Passwords(args []string, i int) (from, to int) {
	arg := args[i]
	for _, flag := range []string{"--token", "--password"} {
		if strings.HasPrefix(arg, flag+"=") {
			return len(flag + "="), len(arg)
		}
		if i > 0 && args[i-1] == flag {
			return 0, len(arg)
		}
	}
	end := strings.LastIndexByte(arg, '@') // a password may contain @, as in package redisurl
	colon := strings.IndexByte(arg[:max(end, 0)], ':')
	if colon < 0 {
		return 0, 0
	}
	if strings.HasPrefix(arg[colon:], "://") { // the user goes too: redis-cli takes a lone word before the @ for the password
		return colon + len("://"), end
	}
	return colon + 1, end
}
