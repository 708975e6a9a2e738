package aof

import (
	"bytes"
	"errors"
	"os"
	"strings"
	"testing"
	"time"
)

// rotated makes an AOF with one write in each of three tails, and returns the paths of the tails.
func rotated(t *testing.T) (Where, []string) {
	t.Helper()
	w := Where{FS: Disk{}, Dir: t.TempDir() + "/appendonlydir", Name: "appendonly.aof"}
	l, at := New(Options{Where: w, Policy: Always, Retry: time.Millisecond, MaxWaiting: 64 << 20}, nil), origin()
	l.Restart("", at, func(err error) {
		if err != nil {
			t.Errorf("restart: %v", err)
		}
	})
	for n, key := range []string{"a", "b", "c"} {
		if n > 0 {
			l.Rotate(at)
		}
		l.Append(set(key, "1"))
		l.Commit()
		at.Offset += int64(len(set(key, "1")))
		<-l.Verify()
	}
	if err := l.Close(); err != nil {
		t.Fatal(err)
	}
	found, err := w.Find()
	if err != nil || len(found.Files()) != 3 {
		t.Fatalf("find three tails: %+v, %v", found, err)
	}
	return w, found.Files()
}

// Only the last tail can be torn by a crash. If an earlier one lacks writes, the later writes would run on the wrong data.
func TestWritesThatAreMissingBeforeTheLastTailAreDamage(t *testing.T) {
	for name, tt := range map[string]struct {
		cut    func(tail []byte) int
		blamed int // which of the tails
	}{
		"a frame is cut short": {func(tail []byte) int { return bytes.Index(tail, set("b", "1")) + 3 }, 1},
		"a frame is gone":      {func(tail []byte) int { return bytes.Index(tail, []byte(frameMark)) }, 2},
		"the tail is empty":    {func([]byte) int { return 0 }, 2},
	} {
		t.Run(name, func(t *testing.T) {
			w, tails := rotated(t)
			edit(t, tails[1], func(p []byte) []byte { return p[:tt.cut(p)] })
			got, _, err := replayed(t, w)
			damage, isDamage := errors.AsType[*DamageError](err)
			if !isDamage || damage.File != tails[tt.blamed] || strings.Contains(got, string(set("c", "1"))) {
				t.Errorf("replayed %q: %v", got, err)
			}
		})
	}
}

// The rest of a damaged file is searched in windows. The only line that shows the damaged bytes to have been
// synced may lie across the edge of a window.
func TestProofOfASyncIsFoundAcrossTheEdgeOfAWindow(t *testing.T) {
	w := written(t, set("a", "needle"))
	path := w.path(w.tailName(1))
	whole, err := os.ReadFile(path)
	if err != nil {
		t.Fatal(err)
	}
	frame, seal := bytes.Index(whole, []byte(frameMark)), bytes.Index(whole, []byte(sealMark))
	for _, beforeEdge := range []int{0, 1, len(sealMark), len(whole) - seal - 1} {
		edit(t, path, func([]byte) []byte {
			damaged := make([]byte, frame+restWindow-beforeEdge)
			copy(damaged, whole[:frame])
			return append(damaged, whole[seal:]...)
		})
		if _, end, err := replayed(t, w); !errors.As(err, new(*DamageError)) {
			t.Errorf("with %d bytes of the seal before the edge, synced writes are cut as %v: %v", beforeEdge, end.Torn, err)
		}
	}
}
