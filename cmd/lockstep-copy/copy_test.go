package main

import (
	"context"
	"fmt"
	"strings"
	"testing"

	"github.com/lockstep-db/lockstep/server/servertest"
)

func TestMain(m *testing.M) { servertest.Main(m) }

func TestCopiesEverythingAndPrunesTheRest(t *testing.T) {
	from, to := servertest.Start(t), servertest.Start(t)
	source, target := from.Client(t), to.Client(t)
	for i := range 1000 {
		source.Do("SET", fmt.Sprint("key", i), fmt.Sprint(i))
	}
	source.Do("SET", "until", "v", "PXAT", "4102444800000")
	source.Do("FUNCTION", "LOAD", "#!lua name=work\nredis.register_function('f', function() return 1 end)")
	source.Do("SELECT", "3")
	source.Do("RPUSH", "list", "a", "b")
	target.Do("SET", "key1", "old")
	target.Do("SET", "gone", "v")
	url := func(i *servertest.Instance) string { return fmt.Sprintf("redis://127.0.0.1:%d", i.Port) }
	done, err := copyAll(context.Background(), url(from), url(to), true)
	if err != nil || done != (result{copied: 1002, deleted: 1}) {
		t.Fatalf("%+v, %v", done, err)
	}
	for _, row := range [][2]string{
		{"DBSIZE", "1001"}, {"GET key1", "1"}, {"EXISTS gone", "0"}, {"FCALL f 0", "1"}, {"SELECT 3", "OK"}, {"LRANGE list 0 -1", "[a b]"},
	} {
		if got := fmt.Sprint(target.Do(strings.Fields(row[0])...)); got != row[1] {
			t.Errorf("%s: %s; want %s", row[0], got, row[1])
		}
	}
	target.Do("SELECT", "0")
	if at := target.Do("PEXPIRETIME", "until").(int64); at < 4102444795000 || at > 4102444805000 {
		t.Errorf("the key expires at %d", at)
	}
}

func TestNamesWhatTheTargetRefuses(t *testing.T) {
	from, to := servertest.Start(t), servertest.Start(t)
	from.Client(t).Do("SET", "k", "v")
	to.Client(t).Do("CONFIG", "SET", "maxmemory", "1")
	_, err := copyAll(context.Background(), fmt.Sprintf("redis://127.0.0.1:%d", from.Port), fmt.Sprintf("redis://127.0.0.1:%d", to.Port), false)
	if err == nil || !strings.Contains(err.Error(), `refused 1 keys, the first of them "k": OOM`) {
		t.Errorf("the error is %v", err)
	}
}

func TestCopiesWhatTheSourceDoesNotRefuse(t *testing.T) {
	from, to := servertest.Start(t), servertest.Start(t)
	source := from.Client(t)
	for _, key := range []string{"open1", "secret", "open2"} {
		source.Do("SET", key, "v")
	}
	source.Do("ACL", "SETUSER", "reader", "on", ">password", "+@all", "~open*")
	done, err := copyAll(context.Background(), fmt.Sprintf("redis://reader:password@127.0.0.1:%d", from.Port), fmt.Sprintf("redis://127.0.0.1:%d", to.Port), false)
	if err == nil || !strings.Contains(err.Error(), `the source refused 1 keys, the first of them "secret": NOPERM`) {
		t.Errorf("the error is %v", err)
	}
	if done.copied != 2 {
		t.Errorf("%d keys were copied; want 2", done.copied)
	}
}

// TestATargetThatRefusesTheConnectionHasCopiedNothing: every key counted as written.
func TestATargetThatRefusesTheConnectionHasCopiedNothing(t *testing.T) {
	from := servertest.Start(t)
	source := from.Client(t)
	source.Do("SELECT", "3")
	source.Do("SET", "k", "v")
	for want, directives := range map[string][]string{
		"WRONGPASS":    {"--requirepass", "another"},
		"out of range": {"--requirepass", "password", "--databases", "2"},
	} {
		to := servertest.Start(t, directives...)
		done, err := copyAll(context.Background(), fmt.Sprintf("redis://127.0.0.1:%d", from.Port), fmt.Sprintf("redis://:password@127.0.0.1:%d", to.Port), false)
		if done.copied != 0 || err == nil || !strings.Contains(err.Error(), want) {
			t.Errorf("%d keys were copied, and the error is %v; want none, and %s", done.copied, err, want)
		}
	}
}

// TestADatabaseInTheURLIsRefused: it was ignored, and -prune emptied the other databases of the target.
func TestADatabaseInTheURLIsRefused(t *testing.T) {
	for address, refused := range map[string]bool{
		"redis://old/3": true, "redis://old/0": true, "rediss://old?db=3": true, "unix:///run/redis.sock?db=3": true,
		"redis://old": false, "redis://old/": false, "unix:///run/redis.sock": false,
	} {
		if _, err := newEnd("source", address); (err != nil) != refused {
			t.Errorf("%s: the error is %v", address, err)
		}
	}
}
