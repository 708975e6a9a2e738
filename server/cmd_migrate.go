package server

import (
	"context"
	"net"
	"time"

	"github.com/lockstep-db/lockstep/server/client/admit"
	"github.com/lockstep-db/lockstep/server/data/command"
	"github.com/lockstep-db/lockstep/server/data/dataset"
	"github.com/lockstep-db/lockstep/server/data/migrate"
)

// MIGRATE moves keys to another server. A goroutine talks to that server (package migrate). Until
// it is done, the client and all writes wait, so that the keys have not changed when this server
// removes them. Reads continue.

const (
	errMigrateKey   command.ReplyError = "ERR When using MIGRATE KEYS option, the key argument must be set to the empty string"
	errMigrateAlone command.ReplyError = "ERR MIGRATE cannot be part of a transaction or a script: all clients would wait for the other server"
	errMigrateKept  command.ReplyError = "ERR the keys were copied, and are kept here: writes are not possible any more"
)

func (s *Server) migrateSpec() *command.Spec {
	const moved = command.KeyRW | command.KeyAccess | command.KeyDelete
	return &command.Spec{Name: "migrate", Arity: -6, Flags: command.Write, Categories: command.CatKeyspace | command.CatDangerous,
		Run: s.cmdMigrate, Keys: migrateKeys,
		KeySpecs: []command.KeySpec{
			command.KeyAt(3, 0, 1, moved),
			{Flags: moved | command.KeyIncomplete, Begin: command.KeyBegin{Keyword: "KEYS", From: -2}, Find: command.KeyFind{Last: -1, Step: 1}},
		}}
}

// migrateKeys finds the one key, or those behind KEYS.
func migrateKeys(args [][]byte) []command.KeyRef {
	first, end := 3, 4
	for i := 6; i < len(args); i++ {
		switch {
		case foldIs(args[i], "auth"):
			i++
		case foldIs(args[i], "auth2"):
			i += 2
		case foldIs(args[i], "keys") && len(args[3]) == 0:
			first, end, i = i+1, len(args), len(args)
		}
	}
	refs := make([]command.KeyRef, 0, end-first)
	for i := first; i < end; i++ {
		refs = append(refs, command.KeyRef{Index: i, Flags: command.KeyRW | command.KeyAccess | command.KeyDelete})
	}
	return refs
}

type migrateOptions struct {
	copy, replace bool
	auth          [][]byte // arguments of AUTH
	keys          [][]byte
	db            int64
	timeout       time.Duration
}

func parseMigrate(call *command.Call) (o migrateOptions, ok bool) {
	args := call.Args
	for _, ref := range migrateKeys(args) { // the dispatcher has checked them
		o.keys = append(o.keys, args[ref.Index])
	}
	for i := 6; i < len(args); i++ {
		more := len(args) - 1 - i
		switch arg := args[i]; {
		case foldIs(arg, "copy"):
			o.copy = true
		case foldIs(arg, "replace"):
			o.replace = true
		case foldIs(arg, "auth") && more >= 1:
			o.auth = args[i+1 : i+2]
			i++
		case foldIs(arg, "auth2") && more >= 2:
			o.auth = args[i+1 : i+3]
			i += 2
		case foldIs(arg, "keys") && len(args[3]) > 0:
			call.Fail(errMigrateKey)
			return o, false
		case foldIs(arg, "keys"):
			i = len(args)
		default:
			call.Fail(command.ErrSyntax)
			return o, false
		}
	}
	ms, ok := parseInt(args[5])
	if ok {
		o.db, ok = parseInt(args[4])
	}
	if !ok {
		call.Fail(errNotInteger)
		return o, false
	}
	if ms <= 0 {
		ms = 1000
	}
	o.timeout = time.Duration(min(ms, int64(24*time.Hour/time.Millisecond))) * time.Millisecond
	return o, true
}

// waitsForMigration is why the client of MIGRATE is blocked.
const waitsForMigration = "migrate"

// migration is a MIGRATE under way.
type migration struct {
	c       *conn
	blocked *blocking
	db      int
	spec    *command.Spec
	args    [][]byte // copies
	keys    [][]byte // copies of those that existed and are sent
	copy    bool
}

func (s *Server) cmdMigrate(call *command.Call) {
	o, ok := parseMigrate(call)
	if !ok {
		return
	}
	if !call.MayWait {
		call.Fail(errMigrateAlone)
		return
	}
	c := session(call)
	m := &migration{c: c, db: call.DBIndex, spec: call.Spec, copy: o.copy}
	request := m.request(call, o)
	if len(m.keys) == 0 {
		call.Out.Simple("NOKEY")
		return
	}
	m.args = keepArgs(call.Args)
	ctx, cancel := context.WithCancel(s.repl.ctx)
	s.blockConn(c, waitsForMigration, nil, func(why unblockReason) {
		cancel() // the keys stay here now, so writes need not wait for the other server
		if why != unblockClosed {
			c.out.Error(unblockedByCommand)
		}
	})
	m.blocked = c.blocked
	m.blocked.bytes = keptBytes(m.args) + keptBytes(m.keys)
	s.migrating++
	target := net.JoinHostPort(string(call.Args[1]), string(call.Args[2]))
	s.repl.work.Go(func() {
		defer cancel()
		result := migrate.Send(ctx, target, o.timeout, request)
		s.reactor.Post(func() { s.migrated(m, result) })
	})
}

// request encodes the request to the other server, and records the keys.
func (m *migration) request(call *command.Call, o migrateOptions) migrate.Request {
	r := migrate.NewRequest(o.auth, o.db)
	for _, key := range o.keys {
		e, found := call.FindRead(key)
		if !found {
			continue
		}
		ttl := int64(0)
		if at, expires := e.ExpireAt(); expires {
			ttl = max(1, at-call.Now)
		}
		r.Add(key, ttl, dataset.Dump(&call.Dumps, e), o.replace)
		m.keys = append(m.keys, append([]byte(nil), key...))
	}
	return r
}

// migrated ends a MIGRATE: it removes the keys that the other server has confirmed.
func (s *Server) migrated(m *migration, r migrate.Result) {
	if s.migrating--; s.migrating == 0 && s.pause.State() == 0 {
		s.releaseHeld()
		defer s.observers.Blocked.SignalPutOff()
	}
	c := m.c
	if c.blocked == nil || c.blocked != m.blocked {
		return // the client no longer waits, so the keys stay here
	}
	inv, before := s.executing.call, len(c.out.Buf)
	if len(r.Restored) > 0 && !m.copy {
		if v := s.verdict(inv, admit.MigrateEnd, c, m.spec, m.args); v.Action == admit.Run {
			end := *m.spec
			end.Run = func(call *command.Call) { m.remove(call, r.Restored) }
			s.prepare(c, inv, m.args, m.db, 0)
			s.execute(c, inv, v, &end)
		} else {
			r.Reply = errMigrateKept
		}
	}
	s.replyOutcome(c, r.Reply)
	s.unblocked(c)
	s.sendReply(c, before)
	s.afterReply(c, m.spec)
	s.afterWait(c, m.blocked)
}

// remove removes the keys that have moved. Replicas get a DEL.
func (m *migration) remove(call *command.Call, restored []int) {
	effect := [][]byte{[]byte("DEL")}
	for _, i := range restored {
		if call.Remove(m.keys[i]) {
			effect = append(effect, m.keys[i])
		}
	}
	call.Rewrite(effect...)
}
