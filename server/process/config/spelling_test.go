package config

import (
	"fmt"
	"runtime"
	"strconv"
	"strings"
	"testing"
)

func TestFilesAreReadAsMeant(t *testing.T) {
	for file, want := range map[string]Pair{
		"# old Mac\rrequirepass x\r":              {"requirepass", "x"},
		"\ufeff# Notepad\r\nport 1\r\n":           {"port", "1"},
		"maxmemory 200Mi":                         {"maxmemory", "209715200"},
		"maxmemory 1.5gb":                         {"maxmemory", "1610612736"},
		"maxmemory 010K":                          {"maxmemory", "10000"},
		"appendonly True":                         {"appendonly", "yes"},
		"appendfsync false":                       {"appendfsync", "no"},
		"cluster-enabled false":                   {"cluster-enabled", "no"},
		"repl-diskless-load flushdb":              {"repl-diskless-load", "flush-before-load"},
		"log-format json\nlog-format legacy":      {"log-format", "text"},
		"list-max-ziplist-entries 512\ntimeout 5": {"timeout", "5"},
	} {
		c, err := Load([]string{"-"}, strings.NewReader(file))
		if err == nil {
			c, err = Load([]string{"-"}, strings.NewReader(c.rewritten(file)))
		}
		if err != nil {
			t.Errorf("%q: %v", file, err)
		} else if got := c.Get(nil, []string{want.Name}); got[0] != want {
			t.Errorf("%q gives %v, want %v", file, got, want)
		}
	}
}

func TestRefusalsNameTheCauseAndNoSecret(t *testing.T) {
	for file, want := range map[string]string{
		"maxmemory 1gb # why":        "a line of its own",
		"requirepass\thunter2 #why":  "a line of its own",
		"requirepass=hunter2":        "plain space",
		"requirepass\u00a0hunter2":   "plain space",
		"maxmemory: 1gb":             "plain space",
		"requirpass hunter2":         `did you mean "requirepass"`,
		"minReplicasToWrite 1":       `did you mean "min-replicas-to-write"`,
		"maxmemory 1,5gb":            "200Mi",
		"maxmemory 9999999999tb":     "200Mi",
		"rename-command a hunter2 c": "its new name",
		"lockstep-redis-version 8":   "three numbers",
	} {
		_, err := Load([]string{"-"}, strings.NewReader(file))
		if err == nil || !strings.Contains(err.Error(), want) || strings.Contains(err.Error(), "hunter2") {
			t.Errorf("%q: %v; want %q", file, err, want)
		}
	}
}

func TestUsersAreNotCopiedForEachLine(t *testing.T) {
	var file strings.Builder
	for i := range 5000 {
		fmt.Fprintf(&file, "user u%d on >p\n", i)
	}
	var before, after runtime.MemStats
	runtime.ReadMemStats(&before)
	_, err := Load([]string{"-"}, strings.NewReader(file.String()))
	runtime.ReadMemStats(&after)
	if took := after.TotalAlloc - before.TotalAlloc; err != nil || took > 50<<20 {
		t.Errorf("%d bytes were allocated: %v", took, err)
	}
}

func FuzzParseMemory(f *testing.F) {
	f.Add("1.5GiB")
	f.Add("9223372036854775807")
	f.Fuzz(func(t *testing.T, text string) {
		size, _ := ParseMemory(text)
		if again, err := ParseMemory(strconv.FormatInt(size, 10)); err != nil || again != size {
			t.Errorf("%q is %d, and that is %d, %v", text, size, again, err)
		}
	})
}
