package command_test

import (
	"bytes"
	"errors"
	"math/rand/v2"
	"slices"
	"testing"

	"github.com/lockstep-db/lockstep/server/data/command"
	"github.com/lockstep-db/lockstep/server/shard/export"
	"github.com/lockstep-db/lockstep/server/shard/export/exporttest"
)

// A move takes the stream apart by slot, effect by effect.
func TestEveryEffectStaysInItsCommandsSlotOrIsKeyless(t *testing.T) {
	keyless := []string{"flushall", "flushdb", "swapdb"}
	// A shard refuses MOVE. The other is RESTORE by another name.
	tried := map[string]bool{"move": true, "restore-asking": true}
	m := exporttest.New(t)
	next, r := command.RandomCommands(1), rand.New(rand.NewPCG(1, 1))
	for round := range 400 {
		if round%10 == 0 { // values grow, and comparing them would take most of the time
			m.Source.Env.Keyspace.DB(0).Clear()
		}
		m.Begin()
		for range 200 {
			args := next()
			spec, err := m.Source.Commands.Lookup(args)
			if err != nil || spec.Name == "move" || spec.Name == "copy" && len(args) > 4 || !spec.HasKeys() {
				continue
			}
			if m.Run(tagged(spec, args, []string{exporttest.Moves, exporttest.Stays}[r.IntN(5)/4])) {
				tried[spec.FullName()] = true
			}
			if r.IntN(20) == 0 {
				m.Step(1)
			}
		}
		m.Finish()
	}
	for _, spec := range m.Source.Commands.Sorted() {
		if spec.Has(command.Write) && !tried[spec.FullName()] && !slices.Contains(keyless, spec.Name) {
			t.Errorf("%s never had an effect: add it to the generator's templates", spec.FullName())
		}
	}
	for _, line := range []string{"FLUSHALL", "FLUSHDB", "SWAPDB 0 1"} {
		m.Begin()
		if m.Source.Do(nil, line); !errors.Is(m.Err, export.ErrKeyless) {
			t.Errorf("%s: %v", line, m.Err)
		}
		m.Export.Abort()
	}
}

// tagged puts all keys of a command into one slot, as routing demands.
func tagged(spec *command.Spec, args [][]byte, tag string) [][]byte {
	refs := spec.KeyRefs(args)
	for i, arg := range args {
		pattern := (spec.Name == "sort" || spec.Name == "sort_ro") && bytes.ContainsRune(arg, '*')
		if pattern || slices.ContainsFunc(refs, func(ref command.KeyRef) bool { return ref.Index == i }) {
			args[i] = append([]byte(tag), arg...)
		}
	}
	return args
}
