package server

import (
	"errors"
	"fmt"
	"os"
	"path/filepath"
	"strings"

	"github.com/lockstep-db/lockstep/server/acl"
	"github.com/lockstep-db/lockstep/server/command"
	"github.com/lockstep-db/lockstep/server/config"
	"github.com/lockstep-db/lockstep/server/internal/admit"
)

// Contexts of a denial, as ACL LOG calls them.
const (
	deniedToplevel = "toplevel"
	deniedInMulti  = "multi"
	deniedInScript = "lua"
)

var (
	errUsersTwice = errors.New("Configuring Redis with users defined in redis.conf and at the same setting an ACL file path is invalid. " + //nolint:staticcheck // Redis' text
		"This setup is very likely to lead to configuration errors and security holes, please define either an ACL file or declare users directly in your redis.conf, but not both.")
	errDuplicateUser = errors.New("Duplicate user found. A user can only be defined once in config files") //nolint:staticcheck // Redis' text
)

// userElsewhere is a user that is declared outside the file that CONFIG REWRITE changes.
type userElsewhere struct {
	from  config.Origin
	rules string // as that declaration has made them
}

// initUsers creates the users that the configuration names, or those of its ACL file.
func (s *Server) initUsers() error {
	cfg := s.config
	if err := s.renameCommands(); err != nil {
		return err
	}
	s.users = acl.New(s.commands, cfg.Databases, cfg.ACLPubSubDefault == "allchannels")
	if err := s.setDefaultPassword(cfg.Requirepass); err != nil {
		return err
	}
	if cfg.ACLFile != "" && len(cfg.Users) > 0 {
		return errUsersTwice
	}
	seen := map[string]string{}
	s.usersElsewhere = map[string]userElsewhere{}
	for i := range cfg.Users {
		u := &cfg.Users[i]
		if err := s.declareUser(u, seen); err != nil {
			return u.Wrong(fmt.Errorf("Error in user declaration '%s': %w", u.Name, err)) //nolint:staticcheck // Redis' text
		}
		if u.From != config.InFile {
			s.usersElsewhere[u.Name] = userElsewhere{u.From, s.users.Find(u.Name).Describe()}
		}
	}
	if cfg.ACLFile != "" {
		file := aclFileOf(cfg)
		var loaded *acl.Users
		content, err := file.read()
		if err == nil {
			loaded, err = s.users.LoadWithPassword(file.name, string(content), cfg.Requirepass) // the users in force stay as they are
		}
		if err != nil {
			return fmt.Errorf("Aborting startup because of ACL errors: %w", err) //nolint:staticcheck // follows Redis' text
		}
		s.users.Replace(loaded)
	}
	if cfg.Requirepass != "" && s.users.Default().Enabled() && s.users.Default().NoPass() {
		s.log.Warningf("requirepass has no effect, and anybody can log in: the user default is declared with nopass")
	}
	s.usersChanged()
	return nil
}

// renameCommands applies rename-command, which is the older way to keep commands from clients.
func (s *Server) renameCommands() error {
	for _, r := range s.config.Renames {
		err := s.commands.Rename(r.From, r.To)
		if err != nil && !(errors.Is(err, command.ErrNoSuchCommand) && acl.Foreign(r.From)) {
			return fmt.Errorf("rename-command %.64q: %w; correct or remove the line", r.From, err)
		}
	}
	return nil
}

// declareUser creates the user of one line of the configuration. Only the default user
// exists already. seen has the sources of the earlier lines. Only a line of the main file replaces a user, and only
// if it begins with reset: CONFIG REWRITE would drop a line that another source has replaced. Without the reset,
// a line that CONFIG REWRITE once wrote, for the default user without a password for example, would win over
// one that somebody has added to an included file since.
func (s *Server) declareUser(u *config.User, seen map[string]string) error {
	earlier, again := seen[u.Name]
	replaces := u.From == config.InFile && earlier != u.Source() && len(u.Rules) > 0 && strings.EqualFold(u.Rules[0], "reset")
	if again && !replaces {
		return errDuplicateUser
	}
	if again {
		s.log.Warningf("The user '%s' is declared twice: the configuration %s replaces the configuration %s", u.Name, u.Source(), earlier)
	}
	seen[u.Name] = u.Source()
	rules := u.Rules
	if u.Name == acl.DefaultName {
		rules = append([]string{"reset"}, rules...)
	}
	if err := s.users.Set(u.Name, rules...); err != nil {
		var wrong *acl.RuleError
		if errors.As(err, &wrong) {
			return wrong.Err // the rule itself may be a password
		}
		return err
	}
	if !s.users.Find(u.Name).Enabled() {
		s.log.Noticef("The user '%s' is disabled (there is no 'on' modifier in the user description). Make sure this is not a configuration error.", u.Name)
	}
	return nil
}

// setDefaultPassword sets the password of requirepass.
func (s *Server) setDefaultPassword(password string) error {
	rule := "nopass"
	if password != "" {
		rule = ">" + password
	}
	return s.users.Set(acl.DefaultName, "resetpass", rule)
}

// aclFile is the file with the users.
type aclFile struct {
	name string // as configured
	path string
}

func aclFileOf(c *config.Config) aclFile {
	f := aclFile{name: c.ACLFile, path: c.ACLFile}
	if !filepath.IsAbs(f.path) {
		f.path = filepath.Join(c.Dir, f.path)
	}
	return f
}

// read returns the content. Any goroutine may call it.
func (f aclFile) read() ([]byte, error) {
	content, err := os.ReadFile(f.path)
	if err != nil {
		text := err.Error()
		var why *os.PathError
		if errors.As(err, &why) {
			text = why.Err.Error()
			text = strings.ToUpper(text[:1]) + text[1:] // as Redis spells it
		}
		return nil, fmt.Errorf("Error loading ACLs, opening file '%s': %s", f.name, text) //nolint:staticcheck // Redis' text
	}
	return content, nil
}

// replaceUsers makes the users of a file effective. It disconnects clients whose user no longer
// exists, and subscribers that may no longer listen to one of their channels.
func (s *Server) replaceUsers(loaded *acl.Users) {
	otherChannels := map[*acl.User]bool{} // once for each user: thousands of connections may share one with long rules
	for _, u := range s.users.Sorted() {
		next := loaded.Find(u.Name())
		otherChannels[u] = next != nil && channelRules(next) != channelRules(u)
	}
	s.users.Replace(loaded)
	for _, c := range s.conns { // without the primary's stream, which has no user
		u := s.users.Find(c.user.Name())
		if u == nil || otherChannels[c.user] && !c.mayListen(u) {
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

// mayListen reports whether a user may listen to everything that c listens to.
func (c *conn) mayListen(u *acl.User) bool { return c.subs.Within(u.Reaches) }

// putUser makes a staged user effective.
func (s *Server) putUser(staged *acl.User) {
	u := s.users.Find(staged.Name())
	if u == nil {
		s.users.Put(staged) // nobody is logged in as a new user
		return
	}
	if channelRules(u) != channelRules(staged) {
		for _, c := range s.connsWhere(func(c *conn) bool { return c.user == u && !c.mayListen(staged) }) {
			s.expel(c)
		}
	}
	// Connections point to their user, so they see its new rules. Only what login derives can get stale.
	stale := u == s.users.Default() || u.Unrestricted() != staged.Unrestricted()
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
	c.user = u
	c.set(flagAuthenticated, authenticated)
	c.set(flagRestricted, !u.Unrestricted())
	c.parser.Unauthenticated = !authenticated && s.authRequired
}

// awaitsLogin reports whether a connection needs a password that it has not given.
func (s *Server) awaitsLogin(c *conn) bool { return !c.has(flagAuthenticated) && s.authRequired }

// denial is what the ACL says of a command. One that is to be queued will find the database that the
// transaction has selected by then.
func (s *Server) denial(inv *invocation, entry admit.Entry, c *conn, spec *command.Spec, args [][]byte) acl.Denial {
	db := c.db
	if c.tx != nil && entry == admit.Request {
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
	s.aclLog.Add(s.clock.UnixMilli, e, s.config.ACLLogMaxLen)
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
