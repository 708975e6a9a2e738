// Package credentials decides which passwords of a cluster's users are valid: the present
// one of each, and those before it for as long as programs may take to learn the new one.
//
// It keeps hashes only, and knows neither Kubernetes' API nor a clock.
package credentials

import (
	"crypto/rand"
	"crypto/sha256"
	"encoding/hex"
	"encoding/json"
	"fmt"
	"slices"
	"strings"
	"time"
)

// mostPasswords bounds how many passwords of one user are valid at the same time, in case a
// program changes the password again and again.
const mostPasswords = 32

// Password is one that a user may log in with.
type Password struct {
	Hash string `json:"hash"` // SHA-256, in hexadecimal
	// Until is when it ends because there is a newer one; nil for the present one.
	Until *time.Time `json:"until,omitempty"`
}

// Book has the passwords of each user, the present one first. It is stored between
// reconciles, since nobody else knows what a password was before.
type Book map[string][]Password

// ReadBook reads what Text has made; nothing is an empty book.
func ReadBook(text []byte) (Book, error) {
	b := Book{}
	if len(text) == 0 {
		return b, nil
	}
	if err := json.Unmarshal(text, &b); err != nil {
		return nil, fmt.Errorf("read the passwords that were valid: %w", err)
	}
	return b, nil
}

// Text spells the book: equal books are equal texts.
func (b Book) Text() []byte {
	text, err := json.Marshal(b)
	if err != nil {
		panic(fmt.Sprintf("encode passwords: %v", err)) // they are texts and times
	}
	return text
}

// Set makes a password the present one of its user. The others end after overlap, or
// earlier if that was said before.
func (b Book) Set(user, password string, overlap time.Duration, now time.Time) {
	b.SetHashes(user, []string{Hash(password)}, overlap, now)
}

// SetHashes is Set for several passwords, by their hashes.
func (b Book) SetHashes(user string, present []string, overlap time.Duration, now time.Time) {
	// Whole seconds, so that the stored text does not depend on who has read it.
	end := now.Add(overlap).Truncate(time.Second).UTC()
	var all []Password
	for _, hash := range present {
		all = append(all, Password{Hash: hash})
	}
	for _, old := range b[user] {
		if slices.Contains(present, old.Hash) {
			continue
		}
		if old.Until == nil || end.Before(*old.Until) {
			old.Until = &end
		}
		if now.Before(*old.Until) && len(all) < mostPasswords {
			all = append(all, old)
		}
	}
	b[user] = all
}

// Retain forgets every user that is not among these.
func (b Book) Retain(users []string) {
	for user := range b {
		if !slices.Contains(users, user) {
			delete(b, user)
		}
	}
}

// Valid returns the hashes of a user's passwords.
func (b Book) Valid(user string, now time.Time) []string {
	var valid []string
	for _, p := range b[user] {
		if p.Until == nil || now.Before(*p.Until) {
			valid = append(valid, p.Hash)
		}
	}
	return valid
}

// NextEnd is when the next password ends; zero when none does.
func (b Book) NextEnd() time.Time {
	var next time.Time
	for _, all := range b {
		for _, p := range all {
			if p.Until != nil && (next.IsZero() || p.Until.Before(next)) {
				next = *p.Until
			}
		}
	}
	return next
}

// Hash is a password as instances are told it.
func Hash(password string) string {
	sum := sha256.Sum256([]byte(password))
	return hex.EncodeToString(sum[:])
}

// ParseHashes reads hashes with white space between them, each of which may begin with #. The error does not quote the
// text, which may be a password.
func ParseHashes(text string) ([]string, error) {
	words := strings.Fields(strings.ToLower(text))
	if len(words) == 0 || len(words) >= mostPasswords {
		return nil, fmt.Errorf("it has %d words, and needs 1 to %d", len(words), mostPasswords-1)
	}
	for i, word := range words {
		words[i] = strings.TrimPrefix(word, "#")
		if raw, err := hex.DecodeString(words[i]); err != nil || len(raw) != sha256.Size {
			return nil, fmt.Errorf("word %d is not 64 hexadecimal digits", i+1)
		}
	}
	return words, nil
}

// New draws a password of letters and digits, which need no quotes anywhere.
func New() string { return rand.Text() }
