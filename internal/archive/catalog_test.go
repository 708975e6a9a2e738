package archive

import (
	"bytes"
	"fmt"
	"strings"
	"testing"
)

func timeline(generation int64, id string, start int64, parent string) *Timeline {
	return &Timeline{Generation: generation, ID: strings.Repeat(id, 40), Start: start, Parent: strings.Repeat(parent, 40)}
}

func TestRanges(t *testing.T) {
	a, b, sibling, stray := timeline(1, "a", 0, ""), timeline(2, "b", 15, "a"), timeline(3, "c", 10, "a"), timeline(4, "d", 10, "")
	segment := func(t *Timeline, from, to int64) Segment { return Segment{Timeline: t, From: from, To: to} }
	first := Base{Timeline: a}
	for _, c := range []struct {
		name  string
		bases []Base
		log   []Segment
		want  string
	}{
		{"overlapping writers", []Base{first}, []Segment{segment(a, 0, 10), segment(a, 5, 20)}, "[a0 a0-10 a10-20] current"},
		{"writes behind a fork are left out", []Base{first}, []Segment{segment(a, 0, 40), segment(b, 15, 30)}, "[a0 a0-15 b15-30] current"},
		{"a base behind a fork is not used", []Base{first, {Timeline: a, Offset: 20}}, []Segment{segment(a, 0, 40), segment(b, 15, 30)}, "[a0 a0-15 b15-30] current"},
		{"the only base is behind a fork", []Base{{Timeline: a, Offset: 20}}, []Segment{segment(a, 20, 40), segment(b, 15, 30)}, "[a20 a20-40]"},
		{"an abandoned promotion is left out", []Base{first}, []Segment{segment(a, 0, 15), segment(b, 15, 50), segment(sibling, 10, 30)}, "[a0 a0-10 c10-30] current"},
		{"a stray timeline is not joined by its offsets", []Base{first}, []Segment{segment(a, 0, 10), segment(stray, 10, 20)}, "[a0 a0-10]"},
		{"half a command is left out", []Base{first}, []Segment{segment(a, 0, 10), {Timeline: a, From: 10, To: 20, Open: true}}, "[a0 a0-10] current"},
		{"a hole", []Base{first}, []Segment{segment(a, 0, 10), segment(a, 20, 30)}, "[a0 a0-10 missing]"},
		{"a hole at a failover", []Base{first}, []Segment{segment(a, 0, 10), segment(b, 15, 30)}, "[a0 a0-10 missing]"},
	} {
		t.Run(c.name, func(t *testing.T) {
			var catalog Catalog
			for _, b := range c.bases {
				catalog.AddBase(b)
			}
			for _, s := range c.log {
				parsed, _ := parseSegment(s.Key()) // the key alone has the lineage
				catalog.AddSegment(parsed)
			}
			if got := describe(&catalog); got != c.want {
				t.Errorf("got %s, want %s", got, c.want)
			}
		})
	}
}

func describe(c *Catalog) (text string) {
	for _, r := range c.Ranges() {
		var words []string
		for _, b := range r.Bases {
			words = append(words, fmt.Sprintf("%.1s%d", b.Timeline.ID, b.Offset))
		}
		for _, s := range r.Log {
			words = append(words, fmt.Sprintf("%.1s%d-%d", s.Segment.Timeline.ID, s.From, s.To))
		}
		if (Archive{}).Missing(r) != nil {
			words = append(words, "missing")
		}
		text += fmt.Sprint(words)
	}
	if _, current := c.Current(); current {
		text += " current"
	}
	return text
}

func TestASummaryDoesNotGrowWithTheLog(t *testing.T) {
	c, a := &Catalog{summary: true}, timeline(1, "a", 0, "")
	c.AddBase(Base{Timeline: a})
	for i := range int64(1000) {
		c.AddSegment(Segment{Timeline: a, From: i, To: i + 1, Open: i%3 == 1})
	}
	if got := describe(c); got != "[a0 a0-1000] current" {
		t.Error(got)
	}
}

func FuzzObject(f *testing.F) {
	f.Add(Segment{Timeline: timeline(1, "a", 0, "b"), To: 7}.Key(), []byte("payload"), uint(4))
	f.Fuzz(func(t *testing.T, key string, payload []byte, at uint) {
		parseSegment(key)
		parseBase(key)
		object, err := encodeObject(key, Index{}, payload)
		if err != nil {
			t.Fatal(err)
		}
		if _, got, err := decodeObject(key, object); err != nil || !bytes.Equal(got, payload) {
			t.Fatalf("got %q, %v", got, err)
		}
		object[at%uint(len(object))]++
		if _, _, err := decodeObject(key, object); err == nil {
			t.Fatal("damage went unnoticed")
		}
	})
}
