package process

import (
	"bufio"
	"bytes"
	"encoding/json"
	"os"
	"strings"
	"testing"
	"time"
)

// TestALogThatNobodyReadsHoldsUpNobody: the server hung as soon as the pipe to its log collector was
// full.
func TestALogThatNobodyReadsHoldsUpNobody(t *testing.T) {
	for _, format := range []string{"text", "json"} {
		t.Run(format, func(t *testing.T) {
			collector, out, err := os.Pipe()
			if err != nil {
				t.Fatal(err)
			}
			l, err := NewLogger(out, "", format, "notice")
			if err != nil {
				t.Fatal(err)
			}
			logged := make(chan struct{})
			go func() {
				defer close(logged)
				for range 2 * logBacklog / 100 {
					l.Noticef("%s", strings.Repeat(".", 100))
				}
			}()
			select {
			case <-logged:
			case <-time.After(20 * time.Second):
				t.Fatal("whoever logs waits for the collector")
			}

			told := make(chan int)
			go func() {
				missing := 0
				for lines := bufio.NewScanner(collector); lines.Scan(); {
					if strings.Contains(lines.Text(), " lines of this log are missing here") {
						missing++
					}
				}
				told <- missing
			}()
			l.Finish()
			l.Noticef("the collector reads again")
			l.Finish()
			_ = out.Close() // ends the collector
			if n := <-told; n != 1 {
				t.Errorf("the log tells %d times that lines are missing, want once", n)
			}
		})
	}
}

func TestLogLines(t *testing.T) {
	at := func() time.Time { return time.Date(2026, 3, 4, 5, 6, 7, 8e6, time.UTC) }
	var out bytes.Buffer
	l, err := NewLogger(&out, "", "text", "notice")
	if err != nil {
		t.Fatal(err)
	}
	l.clock, l.pid = at, 42
	l.Verbosef("not shown")
	l.Noticef("hello %d", 1)
	l.SetRole('S')
	l.Warningf("careful")
	want := "42:M 04 Mar 2026 05:06:07.008 * hello 1\n42:S 04 Mar 2026 05:06:07.008 # careful\n"
	if out.String() != want {
		t.Errorf("got %q, want %q", out.String(), want)
	}

	out.Reset()
	if l, err = NewLogger(&out, "", "json", "debug"); err != nil {
		t.Fatal(err)
	}
	l.Debugf("a \"quoted\" word")
	var line struct{ TS, Level, Msg, Role string }
	if err := json.Unmarshal(out.Bytes(), &line); err != nil {
		t.Fatalf("%v: %s", err, out.String())
	}
	if line.Level != "debug" || line.Msg != `a "quoted" word` || line.Role != "primary" || line.TS == "" {
		t.Errorf("got %+v", line)
	}
}
