package scripting_test

import (
	"fmt"
	"slices"
	"strings"
	"testing"

	"github.com/lockstep-db/lockstep/server/servertest"
	"github.com/lockstep-db/lockstep/test/rig"
)

// listNames returns all globals and the fields of all libraries, each with its type. The error handlers, whose names
// begin with two underscores, are no part of the API.
const listNames = `local names = {}
	for name, value in pairs(_G) do
		if name:sub(1, 2) ~= '__' then
			names[#names+1] = name .. ' ' .. type(value)
		end
		if type(value) == 'table' and name ~= '_G' then
			for field, member in pairs(value) do names[#names+1] = name .. '.' .. field .. ' ' .. type(member) end
		end
	end
	return names`

func TestScriptsHaveEveryNameThatThePeersHave(t *testing.T) {
	for _, peer := range []string{"valkey91", "redis86"} {
		t.Run(peer, func(t *testing.T) {
			theirs, ours := servertest.StartBinary(t, rig.Peer(t, peer)).Client(t), servertest.Start(t).Client(t)
			ourNames := ours.Do("EVAL", listNames, "0").([]any)
			for _, typed := range theirs.Do("EVAL", listNames, "0").([]any) {
				if !slices.Contains(ourNames, typed) {
					t.Errorf("scripts lack %s", typed)
				}
				// While a library loads, it sees only some of the names.
				name, _, _ := strings.Cut(typed.(string), " ")
				library := fmt.Sprintf("#!lua name=l\nlocal v = %s\nredis.register_function('f', function() end)", name)
				if theirs.Do("FUNCTION", "LOAD", "REPLACE", library) != "l" {
					continue
				}
				if got := ours.Do("FUNCTION", "LOAD", "REPLACE", library); got != "l" {
					t.Errorf("a library that uses %s gives %v", name, got)
				}
			}
		})
	}
}

func TestALibraryCanAskForValkeysVersion(t *testing.T) {
	c := servertest.Start(t).Client(t)
	c.Must("l", "FUNCTION", "LOAD", `#!lua name=l
		local v = server.VALKEY_VERSION_NUM + 0
		server.register_function('f', function() return {v, server.VALKEY_VERSION} end)`)
	if got := fmt.Sprint(c.Do("FCALL", "f", "0")); got != fmt.Sprint([]any{0x090100, "9.1.0"}) {
		t.Errorf("got %s", got)
	}
}
