package replcheck

import (
	"fmt"
	"math/rand/v2"
	"strings"

	"github.com/lockstep-db/lockstep/api/instance"
	"github.com/lockstep-db/lockstep/server/client/arg"
	"github.com/lockstep-db/lockstep/server/data/command"
)

// Spec returns the command REPLCHECK, with the subcommands that read what a repair has replaced and what a failover has lost.
func (c *Checker) Spec(setAside, lostWrites *command.Spec) *command.Spec {
	const flags = command.Admin | command.NoScript
	return &command.Spec{Name: "replcheck", Arity: -2, Subcommands: []*command.Spec{
		// Inside a transaction the data is ahead of the stream.
		{Name: "start", Arity: -2, Flags: flags | command.NoMulti, Run: c.cmdStart},
		{Name: "status", Arity: 2, Flags: flags | command.Loading | command.Stale, Run: c.cmdStatus},
		setAside, lostWrites,
		arg.HelpSpec(
			"LOSTWRITES [<file> <offset>]", "    List the files with writes that a failover has lost, or return up to 1 MiB of one.",
			"SETASIDE <offset>", "    Return up to 1 MiB of the RDB file with the data that the last repair has replaced.",
			"START [FIND <key-id> ...]", "    On a primary: have all servers that follow it compare their data with it.",
			"    FIND has them note the names of suspects of an earlier check.",
			"STATUS", "    Show the running check, or the result of the last one."),
	}}
}

func (c *Checker) cmdStart(call *command.Call) {
	request := instance.CheckRequest{ID: formatID(rand.Uint64())}
	if options := call.Args[2:]; len(options) > 0 {
		if len(options) == 1 || !strings.EqualFold(string(options[0]), "find") {
			call.Fail(command.ErrSyntax)
			return
		}
		for _, id := range options[1:] {
			request.Find = append(request.Find, string(id))
		}
	}
	if _, ok := parseKeyIDs(request.Find); !ok {
		call.Fail(command.ReplyError(fmt.Sprintf("ERR FIND takes up to %d key IDs of %d hex digits; copy them from the suspects in a replica's REPLCHECK STATUS",
			instance.MaxSuspects, instance.CheckIDLength)))
		return
	}
	if refusal := c.Start(request); refusal != nil {
		call.Fail(command.ReplyError("ERR " + refusal.Message))
		return
	}
	call.Out.BulkString(request.ID)
}

var stateWords = map[instance.CheckOutcome]string{
	instance.CheckReference: "reference", instance.CheckSame: "same", instance.CheckDifferent: "different", instance.CheckGivenUp: "given-up",
}

func (c *Checker) cmdStatus(call *command.Call) {
	var result instance.CheckResult
	state, found := "none", c.found
	totalKeys := int64(0)
	switch running := c.State().Running; {
	case running != nil:
		result = instance.CheckResult{ID: running.ID, Offset: running.Offset, Keys: running.Keys}
		state, totalKeys, found = "running", running.TotalKeys, nil
	case c.last != nil:
		result = *c.last
		state, totalKeys = stateWords[result.Outcome], result.Keys
	}

	out := call.Out
	text := func(name, value string) {
		out.BulkString(name)
		out.BulkString(value)
	}
	number := func(name string, value int64) {
		out.BulkString(name)
		out.Int(value)
	}
	out.Map(10)
	text("id", result.ID)
	text("state", state)
	number("offset", result.Offset)
	number("keys", result.Keys)
	number("total-keys", totalKeys)
	text("sum", result.Sum)
	text("reason", result.Reason)
	number("differences", int64(c.differences.count))
	out.BulkString("suspects")
	out.Array(len(result.Suspects))
	for _, id := range result.Suspects {
		out.BulkString(id)
	}
	out.BulkString("found")
	out.Array(len(found))
	for _, key := range found {
		out.Array(2)
		out.Int(int64(key.DB))
		out.BulkString(key.Name)
	}
}
