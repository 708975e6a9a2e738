package store

import (
	"bytes"
	"testing"
)

func TestASmallHashWithALongValueTakesLittleMoreThanItsBytes(t *testing.T) {
	long := bytes.Repeat([]byte("v"), 100)
	for story, outgrow := range map[string]func(w *HashEdit){
		"more fields": func(w *HashEdit) {
			for i := range wideFields {
				w.Set(key(100+i), key(i))
			}
		},
		"a longer value": func(w *HashEdit) { w.Set(key(2), make([]byte, wideBytes-50)) },
		"a large value":  func(w *HashEdit) { w.Set(key(2), make([]byte, 1<<20)) },
	} {
		for _, at := range []int64{0, 12345} {
			w := filled(t, 0).DB(0).EditHash(key(0))
			check := func(large bool) {
				t.Helper()
				value, _ := w.Hash().Get(key(1), nil)
				time, _ := w.Time(key(1))
				if name := w.Entry().Encoding().String(); name != "hashtable" || w.isLarge() != large || !bytes.Equal(value, long) || time != at {
					t.Errorf("%s: a %s (a dict: %v) has %q until %d, want until %d", story, name, w.isLarge(), value, time, at)
				}
			}
			w.Set(key(1), long)
			w.SetTime(key(1), at)
			w.Set(key(2), key(2))
			check(false)
			if size := w.Entry().Size(); size > len(long)+dictOverhead {
				t.Errorf("the hash takes %d bytes", size)
			}
			outgrow(&w)
			check(true)
		}
	}
}

// TestAHashTableNeverBecomesAListpackAgain, as in Redis.
func TestAHashTableNeverBecomesAListpackAgain(t *testing.T) {
	w := filled(t, 0).DB(0).EditHash(key(0))
	w.Set(key(1), make([]byte, 100))
	w.Set(key(1), key(1))
	if got := w.Entry().Encoding(); got != EncodingHashtable {
		t.Errorf("the encoding is %v", got)
	}
}
