package docs

import (
	"bytes"
	"io/fs"
	"path"
	"testing"
)

// mostWords keeps the manual short enough to read. Rare cases and figures belong in docs/reference.
const mostWords = 35_000

func TestTheManualStaysShort(t *testing.T) {
	names, err := fs.Glob(repository, "docs/*.md")
	if err != nil || len(names) == 0 {
		t.Fatalf("find the pages: %v, %d files", err, len(names))
	}
	total, words := 0, map[string]int{}
	for _, name := range names {
		count := len(bytes.Fields(read(t, repository, name))) // as wc -w counts
		words[path.Base(name)] = count
		total += count
	}
	if total > mostWords {
		t.Errorf("docs/*.md have %d words, and may have %d: tell each thing once, or move rare cases to the reference\n%v",
			total, mostWords, words)
	}
}
