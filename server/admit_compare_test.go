package server

import (
	"bytes"
	"cmp"
	"fmt"
	"io"
	"maps"
	"math/rand/v2"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/lockstep-db/lockstep/api/instance"
	"github.com/lockstep-db/lockstep/server/acl"
	"github.com/lockstep-db/lockstep/server/command"
	"github.com/lockstep-db/lockstep/server/internal/admit"
	"github.com/lockstep-db/lockstep/server/replication"
	"github.com/lockstep-db/lockstep/server/script"
)

// fake answers what the gates ask of the server's parts.
type fake struct {
	is       admit.State
	mayReply bool
	client   admit.Session
	failover struct{ state replication.FailoverState }
}

func (f *fake) HasYielded() bool            { return f.HandedOver() }
func (f *fake) HandedOver() bool            { return f.is.Any(admit.HandedOver) }
func (f *fake) AwaitsLease() bool           { return f.is.Any(admit.LeasePending) }
func (f *fake) Quorum() bool                { return f.is.Any(admit.Quorum) }
func (f *fake) Surging() bool               { return f.is.Any(admit.Throttled) }
func (f *fake) Crowded() bool               { return f.is.Any(admit.Congested) }
func (f *fake) Stuck() bool                 { return f.is.Any(admit.QuorumLost) }
func (f *fake) Refuses() bool               { return f.is.Any(admit.QuorumLost | admit.AOFFailed) }
func (f *fake) Follows() bool               { return f.is.Any(admit.Following) }
func (f *fake) Leads() bool                 { return !f.is.Any(admit.Passive) }
func (f *fake) Stale() bool                 { return f.is.Any(admit.Stale) }
func (f *fake) MayReply(time.Duration) bool { return f.mayReply }
func (f *fake) CanWrite(time.Duration) bool { return f.Verdict(0) == instance.WritesAllowed }
func (f *fake) ActingPrimary() bool {
	return !f.is.Any(admit.Unassigned | admit.Fenced | admit.Replica)
}
func (*fake) Throttle()              {}
func (*fake) ReclaimFresh()          {}
func (*fake) HoldsWrites() bool      { return false }
func (*fake) Good() int              { return 0 }
func (*fake) RoleEpoch() int         { return 0 }
func (*fake) Seen() int              { return 0 }
func (*fake) Elapsed() time.Duration { return 0 }
func (f *fake) Role() instance.Role {
	if f.is.Any(admit.Unassigned) {
		return instance.RoleUnassigned
	}
	return instance.RolePrimary
}
func (f *fake) Verdict(time.Duration) instance.WriteVerdict {
	for i, v := range []instance.WriteVerdict{instance.WritesUnassigned, instance.WritesFenced, instance.WritesReplica, instance.WritesOrigin, instance.WritesPaused, instance.WritesLeaseExpired} {
		if f.is.Any(admit.Unassigned << i) {
			return v
		}
	}
	return instance.WritesAllowed
}
func (f *fake) Check(*acl.User, *command.Spec, [][]byte, int) acl.Denial {
	return acl.Denial{Reason: acl.DeniedKey}
}

type oldScripts struct {
	server *oldServer
	run    *scriptRun
	conn   *conn
}

type oldServer struct {
	*Server
	core, repl, aof, users, keyspace *fake
	clock                            struct {
		*fake
		Mono time.Duration
	}
	managed struct {
		machine, ledger *fake
		origin          *struct{ settings struct{ Standby *int } }
		users           struct{ awaited bool }
	}
	frees bool
	did   string
}

const denied = "NOPERM No permissions to access a key"

func (s *oldServer) holdBack(*conn)                              { s.did = "wait" }
func (s *oldServer) holdForPrimary(*conn)                        { s.did = "wait" }
func (s *oldServer) passOn(*conn, [][]byte)                      { s.did = "proxy" }
func (s *oldServer) enqueue(*conn, *command.Spec, [][]byte, int) { s.did = "queue" }
func (s *oldServer) run(c *conn, _ *command.Call, spec *command.Spec, _ [][]byte, _ int) {
	s.did = fmt.Sprint("run ", s.expiryFor(c, spec.Flags))
}
func (s *oldServer) reject(_ *conn, _ *command.Spec, why command.ReplyError)     { s.did += string(why) }
func (s *oldServer) closeAfterReply(*conn)                                       { s.did = "close " + s.did }
func (s *oldServer) unblock(*conn, unblockReason)                                { s.did = "dismiss" }
func (*oldServer) served(*keyWait)                                               {}
func (*oldServer) awaitsFiles(*conn, *command.Spec, [][]byte) bool               { return false }
func (*oldServer) introducesReplica(*conn, *command.Spec, [][]byte) bool         { return false }
func (*oldServer) noteDenial(*conn, acl.Denial, string, *command.Spec, [][]byte) {}
func (*oldServer) redirectReply() command.ReplyError                             { return "REDIRECT" }
func (*oldServer) aofRefusal(error) command.ReplyError                           { return errMisconf }
func (s *oldServer) isReplica() bool                                             { return s.repl.Follows() }
func (s *oldServer) outOfMemory() bool                                           { return s.core.is.Any(admit.OutOfMemory) }
func (s *oldServer) passable(*conn) bool                                         { return s.core.client&admit.Portable != 0 }
func (s *oldServer) debugAllowed(*conn) bool                                     { return s.core.client&admit.MayDebug != 0 }
func (s *oldServer) makesRoom(*conn, *command.Spec, command.Flags) bool          { return s.frees }
func (s *oldServer) aclCheckScript(**conn, *command.Spec, [][]byte) command.ReplyError {
	return only(s.core.client&admit.Forbidden != 0, command.ReplyError(denied))
}
func (s *oldServer) aofFailure() error {
	return only[error](s.core.is.Any(admit.AOFFailed|admit.VolumeFull), io.EOF)
}

func only[T any](condition bool, v T) (none T) {
	if condition {
		return v
	}
	return none
}

// subsets returns all unions of at most n of some bits.
func subsets[T ~uint16 | ~uint64](n int, of ...T) []T {
	all := []T{0}
	for i := 0; n > 0 && i < len(of); i++ {
		for _, rest := range subsets(n-1, of[i+1:]...) {
			all = append(all, of[i]|rest)
		}
	}
	return all
}

// states are all roles, each with every pair of troubles: a difference in order shows in a pair.
func states() (all []admit.State) {
	const follows, m, q = admit.Following | admit.Passive, admit.Managed, admit.Quorum
	roles := []admit.State{0, admit.Importing, follows, follows | admit.ReadOnlyReplica, follows | admit.ReadOnlyReplica | admit.FailingOver,
		m | admit.Unassigned | admit.Passive, m | admit.Replica | follows, m | admit.Replica | follows | admit.Proxying, m | admit.Fenced | admit.Passive,
		m | admit.Relay | follows, m | admit.Relay | admit.Passive, m | q, m | q | admit.QuorumLost, m, m | q | admit.HandingOver}
	for _, r := range []admit.State{admit.LeaseExpired, admit.LeaseExpired | admit.LeasePending, admit.HandingOver, admit.Fenced | admit.Passive | admit.HandedOver} {
		roles = append(roles, m|r, m|r|q|admit.Unconfirmed)
	}
	for _, role := range roles {
		for _, s := range subsets(2, admit.AOFFailed, admit.Congested, admit.Throttled, admit.Stale, admit.Loading, admit.Busy, admit.OutOfMemory,
			admit.VolumeFull, admit.SaveFailed, admit.FewReplicas, admit.WritesPaused, admit.WritesPaused|admit.AllPaused, admit.UsersUnknown) {
			if s |= role; (!s.Any(admit.Stale) || s.Any(admit.Following)) && !(s.Any(admit.Busy) && s.Any(admit.OutOfMemory)) {
				all = append(all, s)
			}
		}
	}
	return all
}

func oldIn(real *Server, is admit.State) *oldServer {
	f := &fake{is: is, mayReply: !is.Any(admit.Unconfirmed)}
	s := &oldServer{Server: real, core: f, repl: f, aof: f, users: f, keyspace: f}
	f.failover.state = only(is.Any(admit.FailingOver), replication.FailoverInProgress)
	s.managed.machine, s.managed.users.awaited = only(is.Any(admit.Managed), f), is.Any(admit.UsersUnknown)
	c := s.config
	c.Managed, c.ReplicaReadOnly, c.ImportMode, c.ReplicaServeStaleData = is.Any(admit.Managed), is.Any(admit.ReadOnlyReplica), is.Any(admit.Importing), false
	c.Maxmemory, c.MinReplicasToWrite = 1, only(is.Any(admit.FewReplicas), 1)
	s.authRequired, s.loading, s.saving.failed = true, is.Any(admit.Loading), is.Any(admit.SaveFailed)
	s.pause.active, s.pause.all = is.Any(admit.WritesPaused), is.Any(admit.AllPaused)
	s.passing.until = only(is.Any(admit.Proxying), time.Hour)
	s.scripts.run = only(is.Any(admit.Busy), &scriptRun{slow: true, c: &conn{}})
	return s
}

func connIn(by admit.Session) *conn {
	c := &conn{flags: only(by&admit.Anonymous == 0, flagAuthenticated), subs: only(by&admit.Subscribed != 0, &subscriptions{}), tx: only(by&admit.InMulti != 0, &transaction{})}
	for bit, flag := range map[admit.Session]connFlags{admit.FromStream: flagPrimary, admit.FromReplica: flagReplica, admit.Monitoring: flagMonitor, admit.InMulti: flagMulti,
		admit.OverLimit: flagStranger, admit.Forbidden: flagRestricted, admit.FollowsRedirects: flagRedirect, admit.ReadsReplicas: flagReadonly, admit.ImportSource: flagImporting} {
		c.set(flag, by&bit != 0)
	}
	return c
}

func spelled(cmd admit.Command, spec *command.Spec, is admit.State) string {
	v := admit.Decide(cmd, is)
	switch {
	case cmd.Entry == admit.MigrateEnd:
		return only(v.Action != admit.Run, "kept")
	case v.Action == admit.Run:
		return only(cmd.Entry != admit.ScriptStart, fmt.Sprint("run ", v.Expiry))
	case cmd.Entry == admit.Unblocked && (v.Action == admit.Proxy || v.Action == admit.Disconnect):
		return "dismiss"
	case v.Action == admit.Wait, v.Action == admit.Queue, v.Action == admit.Proxy:
		return [...]string{admit.Wait: "wait", admit.Queue: "queue", admit.Proxy: "proxy"}[v.Action]
	case cmd.Entry >= admit.ScriptCall && admit.LuaError(v.Reason) != "":
		return admit.LuaError(v.Reason)
	case v.Reason == admit.SubscriberMode:
		return string(errSubscriberMode(spec))
	}
	return only(v.Action == admit.Disconnect, "close ") + string(cmp.Or(admit.Text(cmd, v.Reason), named[v.Reason]))
}

var named = map[admit.Reason]command.ReplyError{admit.NoPermission: denied, admit.AtPrimary: "REDIRECT", admit.NoDisk: errMisconf, admit.ScriptBusy: errBusyFunction, admit.WritesOutside: errOriginWrites,
	admit.RoleEnded: "READONLY This instance is not the primary any more: its role of epoch 0 has ended (epoch 0). Connect again to reach the primary."}

func TestAdmitAgreesWithTheGates(t *testing.T) {
	real, random := stillServer(t), rand.New(rand.NewPCG(1, 2))
	type sample struct {
		spec  *command.Spec
		args  [][]byte
		class admit.Class
	}
	classes := map[string]sample{}
	for id := range real.commands.Len() {
		spec := real.commands.ByID(id)
		if len(spec.Subcommands) > 0 {
			continue
		}
		args := bytes.Split([]byte(spec.FullName()), []byte("|"))
		for len(args) < max(spec.Arity, -spec.Arity) {
			args = append(args, []byte("x"))
		}
		const idle = command.Fast | command.SkipMonitor | command.SkipSlowlog | command.MovableKeys | command.NoAsyncLoading | command.Admin | command.Asking
		classes[fmt.Sprint(spec.Flags&^idle, admit.Classify(spec), queues(spec), inSubscriberMode(spec), mayNeedPrimary(spec), spec.Name == "migrate")] = sample{spec, args, admit.Classify(spec)}
		if showsLibraries(spec) != (admit.Classify(spec)&admit.ShowsLibraries != 0) {
			t.Error(spec.FullName())
		}
	}
	sessions := append(subsets(2, admit.FromReplica, admit.Monitoring, admit.InMulti, admit.Subscribed, admit.OverLimit, admit.Anonymous, admit.Forbidden, admit.MayDebug,
		admit.FollowsRedirects, admit.ReadsReplicas, admit.ImportSource), admit.FromStream, admit.FromStream|admit.InMulti, admit.Portable, admit.Portable|admit.Forbidden)
	scripts := []admit.Script{{Plain: true}, {Plain: true, ReadOnly: true}}
	for _, f := range subsets(3, uint16(script.NoWrites), uint16(script.AllowOOM), uint16(script.AllowStale)) {
		scripts = append(scripts, admit.Script{Flags: script.Flags(f)}, admit.Script{Flags: script.Flags(f), ReadOnly: true})
	}
	differences, compared := map[string]string{}, 0
	for _, is := range states() {
		s := oldIn(real, is)
		if s.expiresItself() != is.Expires() || s.mayOriginate() != is.Originates() || s.writesHeld() != is.HoldsWrites() ||
			(s.loading || s.keepsStill() || !s.isReplica() && !s.mayOriginate()) == is.Evicts() {
			t.Fatalf("state %b", is)
		}
		for _, by := range sessions {
			c := connIn(by)
			s.core.client = by
			compare := func(cmd admit.Command, entry admit.Entry, spec *command.Spec, gates func()) {
				cmd.Entry, s.did, s.executing.outOfMemory = entry, "", is.Any(admit.OutOfMemory)
				gates()
				if compared++; s.did != spelled(cmd, spec, is) {
					kind := fmt.Sprintf("entry %d: %.14q becomes %.14q", entry, s.did, spelled(cmd, spec, is))
					differences[kind] = cmp.Or(differences[kind], fmt.Sprintf("%s, session %#x, state %#x", spec.FullName(), by, is))
				}
			}
			for _, sc := range scripts {
				compare(sc.Start(by), admit.ScriptStart, s.execCommand, func() { s.reject(c, nil, s.mayRun(c, sc.Flags, sc.Plain, sc.ReadOnly)) })
			}
			for _, x := range classes {
				s.frees = is.Any(admit.AOFFailed|admit.VolumeFull) && random.IntN(2) == 0
				cmd := admit.Command{Class: x.class | only(s.frees, admit.FreesDisk), Session: by, Flags: x.spec.Flags}
				whole := cmd
				if c.tx != nil && x.spec == s.execCommand {
					c.tx.flags, c.tx.lacks = command.Flags(random.Uint32())&queuedFlags, command.Flags(random.Uint32())&queuedExemptions
					whole.Flags = cmd.Flags&^c.tx.lacks | c.tx.flags
				}
				compare(whole, admit.Request, x.spec, func() { s.request(c, x.args, 0) })
				mayBlock := by&(admit.InMulti|admit.FromStream|admit.FromReplica|admit.OverLimit|admit.Monitoring|admit.Subscribed) == 0 && !is.Any(admit.Busy|admit.Loading)
				if mayBlock && x.spec.Has(command.Blocking) && x.spec.HasKeys() {
					compare(cmd, admit.Unblocked, x.spec, func() {
						if !s.tryAgain(&keyWait{c: c, spec: x.spec, args: x.args}) {
							s.did = "wait"
						}
					})
				}
				if mayBlock && x.spec.Name == "migrate" {
					compare(cmd, admit.MigrateEnd, x.spec, func() { s.did = only(s.pause.active || s.gate(c, x.spec, x.args) != "", "kept") })
				}
				compare(cmd, admit.Queued, x.spec, func() {
					if s.did = only(c.has(flagRestricted), denied); s.did == "" {
						s.run(c, nil, x.spec, nil, 0)
					}
				})
				for _, entry := range []admit.Entry{admit.ScriptCall, admit.ScriptRest} {
					sc := scripts[random.IntN(len(scripts))]
					compare(sc.Calls(cmd), entry, x.spec, func() {
						run := &scriptRun{c: c, readOnly: sc.ReadOnly || sc.Flags&script.NoWrites != 0, allowOOM: sc.Flags&script.AllowOOM != 0, overOOM: s.executing.outOfMemory, wrote: entry == admit.ScriptRest}
						why := (&oldScripts{server: s, run: run}).refusal(x.spec, x.args)
						if s.did = only(run.misplaced, "close ") + strings.TrimPrefix(why, "-"); why == "" {
							s.run(c, nil, x.spec, nil, 0)
						}
					})
				}
			}
		}
	}
	t.Log(compared, "verdicts for", len(classes), "classes of commands,", len(sessions), "of clients and", len(states()), "states")
	for _, kind := range slices.Sorted(maps.Keys(differences)) {
		t.Log(kind, "for", differences[kind])
	}
}
