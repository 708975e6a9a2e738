package command

import (
	"slices"
	"testing"
)

// OnServers compares a server of ours that runs at an address with the real one.
// start returns how to stop it, too.
func OnServers(t *testing.T, d Differential, start func(*testing.T) (addr string, stop func())) {
	d.Whole = true
	d.Start = func(t *testing.T) (side, side) {
		redis := startRedis(t)
		addr, stop := start(t)
		return onServer(t, addr, stop), redis
	}
	RunDifferential(t, d)
}

// RandomCommands returns a source of commands on a few keys, from all groups.
func RandomCommands(seed uint64) func() [][]byte {
	return randomSource(newGenerator(seed))
}

// RandomRequests is RandomCommands with transactions, scripts and functions. Each call returns requests that belong together.
func RandomRequests(seed uint64) func() [][][]byte {
	g := newGenerator(seed)
	g.whole = true
	next := randomSource(g)
	return func() (requests [][][]byte) {
		for len(requests) == 0 || g.busy() {
			if args := next(); string(args[0]) != elsewhere {
				requests = append(requests, args)
			}
		}
		return requests
	}
}

func randomSource(g *generator) func() [][]byte {
	g.groups = slices.Concat(commandGroups, redis86Groups, redis88Groups, valkey91Groups)
	g.groups = append(g.groups, commandGroup{"one stream", 1, []string{
		"XADD produced 1-1 f v", "XADD produced IDMP p v * f v", "XCFGSET produced IDMP-MAXSIZE s", "XIDMPRECORD produced p v 1-1",
		"XGROUP [CREATE|CREATE|SETID] produced all 0", "XGROUP DELCONSUMER produced all me", "XGROUP DESTROY produced all", "DEL produced",
		"XREADGROUP GROUP all me STREAMS produced >", "XCLAIM produced all me 0 1-1 FORCE", "XNACK produced all FAIL IDS 1 1-1",
		"XACK produced all 1-1", "XACKDEL produced all IDS 1 1-1", "XADD produced 1-1 f v", "XGROUP CREATE produced all 0 MKSTREAM",
	}, nil}, commandGroup{"moves of many", 1, []string{
		"RPUSH [from|to] v v v", "ZADD [ranks|ranked] s v s v", "PEXPIRE [from|ranks] 100000000", "DEL to ranked",
		"LMOVEM [from|to] [from|to] [LEFT|RIGHT] [LEFT|RIGHT] [COUNT|EXACTLY] [1|2|9] [OBO|BULK]", "BLMOVEM from to LEFT RIGHT 0.001",
		"ZMOVE [ranks|ranked] [ranks|ranked] [MIN|MAX|BYSCORE 0 9] [|COUNT 2]", "BZMOVE ranks ranked MIN 0.001",
		"ZADD ranks 1 named", "ZMOVEMEMBER ranks ranked [|NX|XX] MEMBERS 2 named v",
	}, nil})
	g.payloads = [][]byte{[]byte("\x00\xc0\x0c\x0a\x00<*\xf8Q\\\x04\xbc\xd5")}
	drawn := 0
	return func() [][]byte {
		g.only = g.groups[drawn/1000%len(g.groups)].name // most commands change only what their own group has made
		drawn++
		return g.command()
	}
}
