package export

import (
	"errors"
	"fmt"

	"github.com/lockstep-db/lockstep/server/data/command"
	"github.com/lockstep-db/lockstep/server/data/dataset"
	"github.com/lockstep-db/lockstep/server/data/store"
	"github.com/lockstep-db/lockstep/server/disk/rdb"
)

const errInternal command.ReplyError = "ERR only shards send this command, while slots move. Use RESTORE to create a key"

var errRecord = errors.New("want a key with a value, or a note about one")

// Specs returns the commands that an Export uses beside ordinary ones, for one server's table.
func Specs() []*command.Spec {
	reader := rdb.NewReader(nil)
	spec := func(name, summary string, extends bool) *command.Spec {
		return &command.Spec{Name: name, Arity: -2, Flags: command.Write | command.Admin | command.NoScript | command.SkipSlowlog,
			Run: func(c *command.Call) { (&arrival{db: c.DB, reader: reader, extends: extends}).run(c) },
			Doc: command.Doc{Group: "cluster", Since: "7.0.0", SysCmd: true, Summary: summary, Complexity: "O(N) for N bytes",
				Args: []command.Arg{{Name: "data", Type: command.ArgString, Multiple: true}}}}
	}
	return []*command.Spec{
		spec(rdb.KeysCommand, "Creates keys that arrive from another shard", false),
		spec(rdb.ExtendCommand, "Extends a stream that arrives from another shard", true),
	}
}

// An arrival is one call of such a command.
type arrival struct {
	db      *store.DB
	reader  *rdb.Reader
	extends bool
	loader  dataset.Loader
	access  uint32 // of the last entry
	records int
}

func (a *arrival) run(c *command.Call) {
	if !c.FromPrimary {
		c.Fail(errInternal)
		return
	}
	if err := a.load(c.Args); err != nil {
		a.loader.Abandon()
		c.Fail(command.ReplyError("ERR the keys from the other shard are damaged: " + err.Error()))
		return
	}
	c.Changed(a.records)
	c.Out.OK()
}

func (a *arrival) load(args [][]byte) error {
	file, err := rdb.Embedded(args)
	if err != nil {
		return err
	}
	a.reader.Reset(file)
	defer a.reader.Reset(nil)
	var rec rdb.Record // it escapes, and would be allocated for each key
	for ; ; a.records++ {
		if rec, err = a.reader.Next(); err != nil || rec.Kind == rdb.KindEnd {
			return err
		}
		if err := a.apply(&rec); err != nil {
			return fmt.Errorf("byte %d, key %s: %w", rec.Pos, rdb.KeyHint(rec.Key), err)
		}
	}
}

func (a *arrival) apply(rec *rdb.Record) (err error) {
	if rec.Kind == rdb.KindEntry {
		a.access = uint32(max(0, rec.IdleSeconds))
	}
	switch {
	case rec.Kind == rdb.KindAux && dataset.IsNote(rec.Key):
		return dataset.LoadNote(a.db, rec.Key, rec.Value.Data)
	case rec.Kind == rdb.KindMore:
		err = a.loader.More(&rec.Value)
	case rec.Kind != rdb.KindEntry || rec.Value.Empty():
		return errRecord
	case a.extends:
		err = a.loader.Extend(a.db, rec.Key, &rec.Value, rec.ExpireAt)
	case rec.Value.Type == rdb.TypeString: // most are, and need only this one look-up
		a.db.SetString(rec.Key, rec.Value.Data, rec.ExpireAt).SetAccess(a.access)
		return nil
	default:
		a.db.Delete(rec.Key)
		err = a.loader.Load(a.db, rec.Key, &rec.Value, rec.ExpireAt)
	}
	if e, found := a.db.Find(rec.Key); found && err == nil {
		e.SetAccess(a.access)
	}
	return err
}
