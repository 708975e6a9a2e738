package transfer

import (
	"bytes"
	"errors"
	"fmt"
	"slices"

	"github.com/lockstep-db/lockstep/server/client/arg"
	"github.com/lockstep-db/lockstep/server/data/command"
	"github.com/lockstep-db/lockstep/server/data/store"
	"github.com/lockstep-db/lockstep/server/disk/aof"
	"github.com/lockstep-db/lockstep/server/net/resp"
	"github.com/lockstep-db/lockstep/server/shard/move"
)

const functionCommand = "function"

// reservePart of maxmemory stays free for the target's own clients, so that an import gets them neither OOM nor evictions.
const reservePart = 32

var errOtherLink = errors.New("the keys of this move do not come by this connection")

// receiver is the target's side of one transfer.
type receiver struct {
	source   any // the session that has sent Begin
	parser   resp.Parser
	rest     []byte // the beginning of a command
	applying bool
}

func (m *Mover) cmdMove(c *command.Call) {
	if err := m.receive(c); err != nil {
		c.Fail(command.ReplyError("ERR " + err.Error()))
		return
	}
	c.Out.Int(m.host.Core().Node().Unsent())
}

func (m *Mover) receive(c *command.Call) error {
	msg, data, err := parseMessage(c.Args)
	if err != nil {
		return err
	}
	if msg.Kind != move.Begin && c.Session != m.receiver.source {
		return errOtherLink
	}
	if err := m.Answer(msg); err != nil {
		return err
	}
	if msg.Kind == move.Begin {
		m.receiver = receiver{source: c.Session, parser: resp.Parser{Limits: resp.DefaultLimits()}}
		m.receiver.parser.Limits.MaxBulk = store.MaxLen // the source has accepted it
	}
	if msg.Kind != move.Data {
		return nil
	}
	if err := m.apply(c, data); err != nil {
		m.Spoil(err)
		return m.Answer(msg)
	}
	return nil
}

// apply executes the commands that data completes.
func (m *Mover) apply(c *command.Call, data []byte) error {
	r := &m.receiver
	r.applying = true
	defer func() { r.applying = false }()
	r.rest = append(r.rest, data...)
	for used := 0; ; {
		args, n, err := r.parser.Next(r.rest[used:])
		if err == nil {
			err = m.fits(max(n, r.parser.Need()))
		}
		if err == nil && len(args) > 0 && !m.hasLibrary(args) {
			err = m.host.Apply(c, args)
		}
		if err != nil || n == 0 {
			r.rest = slices.Delete(r.rest, 0, used)
			return err
		}
		used += n
	}
}

func (m *Mover) fits(more int) error {
	if used, limit := m.host.Memory(); limit > 0 && used+int64(more) > limit-limit/reservePart {
		return fmt.Errorf("the keys do not fit into its maxmemory of %d MiB; "+
			"unless the shard can still grow, raise the memory of the shards, or their number", limit>>20)
	}
	return nil
}

// hasLibrary reports whether a command loads a library that is here already. Another one of that name makes it fail.
func (m *Mover) hasLibrary(args [][]byte) bool {
	return arg.Is(args[0], functionCommand) &&
		slices.ContainsFunc(m.host.Libraries(), func(source []byte) bool { return bytes.Equal(source, args[len(args)-1]) })
}

// guardImport sees the effects of the target's own clients. Only those without keys can touch what has arrived.
func (m *Mover) guardImport(args [][]byte) {
	if !m.receiver.applying && (aof.Empties(args[0]) || arg.Is(args[0], functionCommand)) {
		m.Spoil(fmt.Errorf("a client has sent %s", bytes.ToUpper(args[0])))
	}
}
