package top

import (
	"net"
	"strings"
	"testing"

	"github.com/lockstep-db/lockstep/cmd/kubectl-lockstep/internal/console"
	"github.com/lockstep-db/lockstep/server/servertest"
)

func TestMain(m *testing.M) { servertest.Main(m) }

func TestOfASlowCommandOnlyTheFirstKeyIsKept(t *testing.T) {
	conn, err := net.Dial("tcp", servertest.Start(t, "--slowlog-log-slower-than", "0").Addr)
	if err != nil {
		t.Fatal(err)
	}
	defer conn.Close()
	server := console.New(conn)
	ask := func(words ...string) console.Value {
		value, err := server.Ask(words...)
		if err != nil {
			t.Fatal(words, err)
		}
		return value
	}
	for command, hasKey := range map[string]bool{
		"SET key value": true, "EVAL return(1) 1 key value": true, "BITOP AND key other": true, "ZUNION 2 key other": true,
		"XREAD COUNT 1 STREAMS key 0": true, "MEMORY USAGE key": true,
		"EVAL return(1) 0 value": false, "ECHO value": false, "KEYS pattern": false, "MEMORY DOCTOR": false, "PING": false,
	} {
		ask("FLUSHALL")
		ask(strings.Fields(command)...)
		args := ask("SLOWLOG", "GET", "1").At(0).At(3)
		key := firstKey(ask("COMMAND", "INFO", args.At(0).Text()).At(0), args)
		if (key != nil) != hasKey || (hasKey && *key != "key") {
			t.Errorf("%s: got %v", command, key)
		}
	}
}
