package server

import (
	"github.com/lockstep-db/lockstep/server/client/acl"
	"github.com/lockstep-db/lockstep/server/client/admit"
	"github.com/lockstep-db/lockstep/server/data/command"
)

// Contexts of a denial, as ACL LOG calls them.
const (
	deniedToplevel = "toplevel"
	deniedInMulti  = "multi"
	deniedInScript = "lua"
)

// replaceUsers makes the users of a file effective. It disconnects clients whose user no longer
// exists, and subscribers that may no longer listen to one of their channels.
func (s *Server) replaceUsers(loaded *acl.Users) {
	otherChannels := map[string]*acl.User{} // once for each user: thousands of connections may share one with long rules
	for _, u := range s.users.Sorted() {
		if next := loaded.Find(u.Name()); next == nil || channelRules(next) != channelRules(u) {
			otherChannels[u.Name()] = next
		}
	}
	s.observers.Tracking.Broadcast()
	s.users.Replace(loaded)
	for _, c := range s.conns { // without the primary's stream, which has no user
		u := s.users.Find(c.user.Name())
		if u == nil || !c.mayListen(otherChannels) {
			s.expel(c)
			continue
		}
		c.user = u
	}
	s.usersChanged()
}

// channelRules spells the user's permissions for channels.
func channelRules(u *acl.User) string {
	all := ""
	for _, p := range u.Permissions() {
		all += "(" + p.Channels + ")"
	}
	return all
}

// mayListen reports whether c's subscriptions outlast a change of the users who made them. changed has the new users by
// name, and nil for deleted ones.
func (c *conn) mayListen(changed map[string]*acl.User) bool {
	return len(changed) == 0 || c.subs.Within(c.user.Name(), func(user string, channel []byte, isPattern bool) bool {
		next, isChanged := changed[user]
		return !isChanged || (next != nil && next.Reaches(channel, isPattern))
	})
}

// UsersFixed implements accounts.Host.
func (h partsHost) UsersFixed() command.ReplyError {
	if h.s.managed.users.known {
		return errUsersTold
	}
	return ""
}

// UsersDeleted implements accounts.Host.
func (h partsHost) UsersDeleted(deleted map[*acl.User]bool) {
	gone := map[string]*acl.User{}
	for u := range deleted {
		gone[u.Name()] = nil
	}
	for _, c := range h.s.connsWhere(func(c *conn) bool { return deleted[c.user] || !c.mayListen(gone) }) {
		h.s.expel(c)
	}
}

// PutUser implements accounts.Host.
func (h partsHost) PutUser(staged *acl.User) {
	s := h.s
	u := s.users.Find(staged.Name())
	if u == nil {
		s.users.Put(staged) // nobody is logged in as a new user
		return
	}
	if channelRules(u) != channelRules(staged) {
		changed := map[string]*acl.User{u.Name(): staged}
		for _, c := range s.connsWhere(func(c *conn) bool { return !c.mayListen(changed) }) {
			s.expel(c)
		}
	}
	// Connections point to their user, so they see its new rules. Only what login derives can get stale.
	stale := u == s.users.Default() || u.Unrestricted() != staged.Unrestricted()
	s.observers.Tracking.Broadcast()
	s.users.Put(staged)
	if stale {
		s.usersChanged()
	}
}

// expel disconnects a client whose user has changed. If a command of the client is running, such as
// the ACL LOAD that has changed the user, it still gets the reply.
func (s *Server) expel(c *conn) {
	c.login(s, s.users.Default(), false)
	if c == s.executing.client || c.blockedOnFile() {
		s.closeAfterReply(c)
		return
	}
	s.closeConn(c)
}

// usersChanged updates everything that is derived from the users.
func (s *Server) usersChanged() {
	d := s.users.Default()
	s.authRequired = !d.NoPass() || !d.Enabled()
	for _, c := range s.conns {
		c.login(s, c.user, c.has(flagAuthenticated))
	}
}

// loginDefault gives c the user and the rights of a new connection.
func (c *conn) loginDefault(s *Server) { c.login(s, s.users.Default(), !s.authRequired) }

// login sets the user that c acts as. A client that has authenticated stays so, even if
// the default user gets a password later.
func (c *conn) login(s *Server, u *acl.User, authenticated bool) {
	if c.user != nil && c.user != u {
		c.leaveUser(s)
	}
	c.user = u
	c.set(flagAuthenticated, authenticated)
	c.set(flagRestricted, !u.Unrestricted())
	c.parser.Unauthenticated = !authenticated && s.authRequired
}

// leaveUser settles what c has begun as its present user.
func (c *conn) leaveUser(s *Server) {
	c.subs.LeaveUser(c.user.Name())
	if c.tracker().Broadcasts() {
		s.observers.Tracking.Broadcast()
	}
}

// awaitsLogin reports whether a connection needs a password that it has not given.
func (s *Server) awaitsLogin(c *conn) bool { return !c.has(flagAuthenticated) && s.authRequired }

// denial is what the ACL says of a command. One that is to be queued will find the database that the
// transaction has selected by then.
func (s *Server) denial(inv *invocation, entry admit.Entry, c *conn, spec *command.Spec, args [][]byte) acl.Denial {
	db := c.db
	testsConditions := spec == s.execCommand && len(args) > 1 // before any queued SELECT has run
	if c.tx != nil && entry == admit.Request && !testsConditions {
		db = c.tx.db
	}
	return s.users.CheckKeys(c.user, spec, args, db, &inv.keys)
}

// denied counts and logs a denial, and returns its error.
func (s *Server) denied(d acl.Denial, entry admit.Entry, c *conn, spec *command.Spec, args [][]byte) command.ReplyError {
	context, object, text := deniedToplevel, spec.FullName(), d.Text(c.user, spec, args, false)
	switch {
	case entry >= admit.ScriptCall:
		context, text = deniedInScript, "ACL failure in script: "+text
	case entry == admit.Queued:
		context, text = deniedInMulti, "ACLs rules changed between the moment the transaction was accumulated and the EXEC call. "+
			"This command is no longer allowed for the following reason: "+deniedSinceQueued[d.Reason]
	case c.tx != nil:
		context = deniedInMulti
	}
	if d.Arg > 0 && d.Reason != acl.DeniedCommand {
		object = string(args[d.Arg])
	}
	s.logDenial(c, acl.Entry{Reason: d.Reason, Context: context, Object: object, UserName: c.user.Name()})
	return command.ReplyError("NOPERM " + text)
}

var deniedSinceQueued = [acl.Reasons]string{
	acl.DeniedCommand:  "no permission to execute the command or subcommand",
	acl.DeniedKey:      "no permission to touch the specified keys",
	acl.DeniedDatabase: "no permission",
	acl.DeniedChannel:  "no permission to access one of the channels used as arguments",
}

// aclCheck returns the NOPERM error when a connection's user may not run a command; "" when it
// may. It neither counts nor logs the denial.
func (s *Server) aclCheck(c *conn, spec *command.Spec, args [][]byte) command.ReplyError {
	if !c.has(flagRestricted) {
		return ""
	}
	if d := s.users.Check(c.user, spec, args, c.db); d.Reason != acl.Allowed {
		return command.ReplyError("NOPERM " + d.Text(c.user, spec, args, false))
	}
	return ""
}

// readsAll reports whether the user of a call may read every key, which is what BY and
// GET of SORT need.
func (s *Server) readsAll(call *command.Call) bool {
	c, ok := call.Session.(*conn)
	return !ok || c == nil || !c.has(flagRestricted) || s.users.ReadsEverything(c.user, call.Spec, call.Args, call.DBIndex)
}

func (s *Server) logDenial(c *conn, e acl.Entry) {
	s.stats.Denied[e.Reason]++
	client := c
	if s.executing.client != nil {
		client = s.executing.client
	}
	e.Client, e.Object, e.UserName = clipped(s.clientLine(client)), clipped(e.Object), clipped(e.UserName)
	s.users.Denials.Add(s.clock.UnixMilli, e, s.config.ACLLogMaxLen)
}

// clipped is at most the first 4 KiB of a text that a client has chosen. The log outlives that client, and no
// limit of memory counts it.
func clipped(text string) string {
	const most = 4 << 10
	if len(text) <= most {
		return text
	}
	return text[:most] + "..."
}
