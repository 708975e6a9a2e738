package persistence_test

import (
	"bytes"
	"os"
	"path/filepath"
	"strconv"
	"strings"
	"testing"

	"github.com/lockstep-db/lockstep/server/servertest"
)

// tornLog leaves a log that ends within the frame of two writes, behind the first bytes of text.
func tornLog(t *testing.T, text string) (options []string, file string) {
	t.Helper()
	dir := t.TempDir()
	options = []string{"--dir", dir, "--appendonly", "yes", "--enable-debug-command", "yes"}
	i := servertest.Start(t, options...)
	c := i.Client(t)
	c.Write(append(servertest.Request("SET", "whole", "v"), servertest.Request("SET", "half", strings.Repeat("x", 500))...))
	c.Receive()
	c.Receive()
	i.Stop(t)
	file = filepath.Join(dir, "appendonlydir", "appendonly.aof.1.incr.aof")
	content, err := os.ReadFile(file)
	if err == nil {
		err = os.Truncate(file, int64(bytes.Index(content, []byte(text))+len(text)))
	}
	if err != nil {
		t.Fatal(err)
	}
	return options, file
}

// TestWhatRedisWritesBehindATornEndStays: the next start here cut all of it, as the rest of that write.
func TestWhatRedisWritesBehindATornEndStays(t *testing.T) {
	for _, tt := range []struct {
		name, endsWith string
		writes         int
	}{
		{"more than the frame lacks", "xxx", 5000},
		{"less than the frame lacks", "xxx", 2},
		{"behind half a line", "#LOG:F ", 2},
	} {
		t.Run(tt.name, func(t *testing.T) {
			options, _ := tornLog(t, tt.endsWith)
			real := servertest.StartRedis(t, options...)
			r := real.Client(t)
			for n := range tt.writes {
				r.Must("OK", "SET", strconv.Itoa(n), "v")
			}
			want := r.Text("DEBUG", "DIGEST")
			real.Stop(t)
			for range 2 { // the second time another file follows
				i := servertest.Start(t, options...)
				i.Client(t).Must(want, "DEBUG", "DIGEST")
				i.Stop(t)
			}
		})
	}
}

func TestATornEndThatMayHaveWritesOfRedisIsKept(t *testing.T) {
	options, file := tornLog(t, "xxx")
	before, err := os.ReadFile(file)
	if err != nil {
		t.Fatal(err)
	}
	i := servertest.Start(t, options...)
	at := bytes.Index(before, []byte("#LOG:F "))
	path := file + ".cut-at-" + strconv.Itoa(at)
	if kept, err := os.ReadFile(path); err != nil || !bytes.Equal(kept, before[at:]) || !strings.Contains(i.Log(), path) {
		t.Errorf("kept %q, %v\n%s", kept, err, i.Log())
	}
}
