// Package display spells values for a terminal: names that clients have chosen, sizes and tables. It has no state.
//
// Whoever can write a key can choose its bytes. Nothing that has passed through this package can control a terminal.
package display

import (
	"encoding/json"
	"fmt"
	"strconv"
	"strings"
	"unicode/utf16"
	"unicode/utf8"
)

// Name is any bytes, such as a key's name. In JSON it is a string, or {"base64": ...} if it is not UTF-8.
type Name string

// String returns the name as it is if all of it is visible, and otherwise in Go's quotes.
func (n Name) String() string {
	text := string(n)
	if text == "" || text != strings.TrimSpace(text) || text[0] == '"' || Escape(text) != text {
		return strconv.Quote(text)
	}
	return text
}

// Escape spells the characters of a sentence that are not printable, and its invalid bytes, as Go does.
func Escape(text string) string {
	var out strings.Builder
	for len(text) > 0 {
		r, size := utf8.DecodeRuneInString(text)
		if r != utf8.RuneError && strconv.IsPrint(r) {
			out.WriteRune(r)
		} else {
			quoted := strconv.Quote(text[:size])
			out.WriteString(quoted[1 : len(quoted)-1])
		}
		text = text[size:]
	}
	return out.String()
}

type binaryName struct {
	Base64 []byte `json:"base64"`
}

// MarshalJSON keeps the exact bytes.
func (n Name) MarshalJSON() ([]byte, error) {
	if !utf8.ValidString(string(n)) {
		return json.Marshal(binaryName{[]byte(n)})
	}
	return json.Marshal(string(n))
}

// UnmarshalJSON reads both forms.
func (n *Name) UnmarshalJSON(data []byte) error {
	if len(data) > 0 && data[0] == '{' {
		var binary binaryName
		err := json.Unmarshal(data, &binary)
		*n = Name(binary.Base64)
		return err
	}
	return json.Unmarshal(data, (*string)(n))
}

// JSON encodes a value with indentation. Unlike package json, it also escapes DEL and the C1 controls, which terminals obey.
func JSON(value any) (string, error) {
	encoded, err := json.MarshalIndent(value, "", "  ")
	var out strings.Builder
	for _, r := range string(encoded) {
		if r == '\n' || strconv.IsPrint(r) {
			out.WriteRune(r)
			continue
		}
		for _, unit := range utf16.AppendRune(nil, r) {
			fmt.Fprintf(&out, `\u%04x`, unit)
		}
	}
	return out.String() + "\n", err
}
