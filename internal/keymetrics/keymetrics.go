// Package keymetrics is what operator, server and plugin agree on about statistics of keys: the limits, and the
// spelling of the two directives that ask a server for metrics of keys.
//
// A key's name may hold any byte, and a directive's value is a list of words. So each name is percent-encoded, and
// reads the same in a configuration file, in CONFIG SET and in CONFIG GET.
package keymetrics

import (
	"fmt"
	"net/url"
	"slices"
	"strconv"
	"strings"
)

// The directives.
const (
	GroupsDirective = "lockstep-key-groups"
	KeysDirective   = "lockstep-watched-keys"
)

// The limits bound the time that a key or a scrape takes, and the number of series.
const (
	MaxGroups    = 64
	MaxKeys      = 100
	MaxNameBytes = 256 // of a glob or a watched key; longer names in a report are cut to this length
)

// Other stands for the keys that match no glob, in reports and in the label "pattern".
const Other = "(other)"

// Key is a watched key.
type Key struct {
	Database int
	Name     string
}

// Word spells the key for KeysDirective, as in "0:celery".
func (k Key) Word() string { return strconv.Itoa(k.Database) + ":" + Encode(k.Name) }

// Encode spells a glob or a name as one word that needs no quotes in a configuration file, and no escapes in JSON.
func Encode(text string) string {
	var word strings.Builder
	for _, b := range []byte(text) {
		if b <= ' ' || b >= 0x7f || strings.IndexByte(`%"'\#<>&`, b) >= 0 {
			fmt.Fprintf(&word, "%%%02X", b)
		} else {
			word.WriteByte(b)
		}
	}
	return word.String()
}

func decode(word string) (string, error) {
	text, err := url.PathUnescape(word)
	if err != nil {
		return "", fmt.Errorf("%.40q has a %% that two hex digits do not follow: write %%25 for the character itself", word)
	}
	return text, nil
}

// ParseGroups reads the words of GroupsDirective.
func ParseGroups(words []string) ([]string, error) {
	globs := make([]string, len(words))
	for i, word := range words {
		var err error
		if globs[i], err = decode(word); err != nil {
			return nil, err
		}
	}
	return globs, CheckGroups(globs)
}

// CheckGroups says why a list of globs cannot be counted by; nil if it can.
func CheckGroups(globs []string) error {
	if len(globs) > MaxGroups {
		return fmt.Errorf("there are %d patterns, and at most %d are allowed", len(globs), MaxGroups)
	}
	for i, glob := range globs {
		if err := CheckName(glob); err != nil {
			return fmt.Errorf("pattern %d %w", i+1, err)
		}
		if slices.Contains(globs[:i], glob) {
			return fmt.Errorf("pattern %q is given twice", glob)
		}
	}
	return nil
}

// CheckName says what is wrong with the length of a glob or a name. The error's text lacks its subject.
func CheckName(name string) error {
	if name == "" || len(name) > MaxNameBytes {
		return fmt.Errorf("has %d bytes, and must have 1 to %d", len(name), MaxNameBytes)
	}
	return nil
}

// ParseKeys reads the words of KeysDirective.
func ParseKeys(words []string) ([]Key, error) {
	if len(words) > MaxKeys {
		return nil, fmt.Errorf("there are %d keys, and at most %d are allowed", len(words), MaxKeys)
	}
	var keys []Key
	for i, word := range words {
		number, encoded, found := strings.Cut(word, ":")
		database, err := strconv.ParseUint(number, 10, 31)
		if !found || err != nil {
			return nil, fmt.Errorf("%.40q does not begin with the number of a database: write it as in 0:celery", word)
		}
		name, err := decode(encoded)
		if err != nil {
			return nil, err
		}
		if err := CheckName(name); err != nil {
			return nil, fmt.Errorf("key %d %w", i+1, err)
		}
		key := Key{Database: int(database), Name: name}
		if slices.Contains(keys, key) {
			return nil, fmt.Errorf("key %q is given twice", word)
		}
		keys = append(keys, key)
	}
	return keys, nil
}
