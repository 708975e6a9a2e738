package keymetrics

import (
	"fmt"
	"slices"
	"strings"
	"testing"
)

func FuzzAnyNameSurvivesItsSpelling(f *testing.F) {
	for _, name := range []string{"celery", "a b", "line\nbreak", `"quoted" 'twice' \`, "100%", "%41", "a+b", "#", "队列", "\xff\x00"} {
		f.Add(name, uint16(3))
	}
	f.Fuzz(func(t *testing.T, name string, database uint16) {
		_, _ = ParseKeys(strings.Fields(name)) // any text is read without a panic
		if CheckName(name) != nil {
			return
		}
		key := Key{Database: int(database), Name: name}
		keys, err := ParseKeys(strings.Fields(key.Word()))
		if err != nil || !slices.Equal(keys, []Key{key}) {
			t.Errorf("%q is read as %v, %v", key.Word(), keys, err)
		}
		globs, err := ParseGroups(strings.Fields(Encode(name)))
		if err != nil || !slices.Equal(globs, []string{name}) {
			t.Errorf("%q is read as %q, %v", Encode(name), globs, err)
		}
	})
}

func TestBadWordsAreRefused(t *testing.T) {
	numbered := func(n int) (words string) {
		for i := range n {
			words += fmt.Sprintf("0:%d ", i)
		}
		return words
	}
	for words, want := range map[string]string{
		"celery":                        "write it as in 0:celery",
		"-1:celery":                     "number of a database",
		"0:":                            "key 1 has 0 bytes",
		"0:a 0:%61":                     "given twice",
		"0:100%":                        "write %25",
		"0:" + strings.Repeat("x", 257): "has 257 bytes",
		numbered(MaxKeys + 1):           "at most 100",
	} {
		if _, err := ParseKeys(strings.Fields(words)); err == nil || !strings.Contains(err.Error(), want) {
			t.Errorf("keys %.20q: got %v, want %q", words, err, want)
		}
	}
	for words, want := range map[string]string{"a* a*": "given twice", "%": "write %25", numbered(MaxGroups + 1): "at most 64"} {
		if _, err := ParseGroups(strings.Fields(words)); err == nil || !strings.Contains(err.Error(), want) {
			t.Errorf("groups %.20q: got %v, want %q", words, err, want)
		}
	}
}
