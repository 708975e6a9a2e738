package scripts

import (
	"context"

	"github.com/lockstep-db/lockstep/server/data/script"
)

// Trial loads function libraries apart from the server, to see whether they
// can be loaded. It belongs to the goroutine that made it.
type Trial struct {
	ctx       context.Context // of the one check that it serves
	functions Functions
}

// NewTrial returns a trial without libraries.
func NewTrial(ctx context.Context, versions script.Versions) *Trial {
	t := &Trial{ctx: ctx}
	t.functions.engine = script.NewLibraries(t, versions)
	return t
}

// Load tries one more library.
func (t *Trial) Load(code string) error {
	name, err := libraryName(code)
	if err != nil {
		return err
	}
	lib, err := t.functions.engine.LoadLibrary(name, code)
	if err != nil {
		return err
	}
	return t.functions.admit([]*script.Library{lib}, false)
}

// A library that is being loaded calls no commands.

// Call is part of script.Host.
func (t *Trial) Call([][]byte, int) (reply []byte, refused string) { return nil, "not now" }

// Allowed is part of script.Host.
func (t *Trial) Allowed([][]byte) (allowed bool, invalid string) {
	return false, script.UnknownToACL
}

// SetReplication is part of script.Host.
func (t *Trial) SetReplication(int) {}

// CountError is part of script.Host.
func (t *Trial) CountError(string) {}

// ReplyBound is part of script.Host.
func (t *Trial) ReplyBound() int { return 0 }

// Log is part of script.Host. The trial logs nothing, because the library logs when it is really
// loaded.
func (t *Trial) Log(int, string) {}

// Interrupt is part of script.Host. The trial gives a library as much time as the real load does.
func (t *Trial) Interrupt() string {
	if t.ctx.Err() != nil {
		return "the check was cancelled"
	}
	return ""
}
