package accounts

import (
	"crypto/rand"
	"encoding/hex"
	"fmt"
	"slices"

	"github.com/lockstep-db/lockstep/server/client/acl"
	"github.com/lockstep-db/lockstep/server/client/arg"
	"github.com/lockstep-db/lockstep/server/data/command"
	"github.com/lockstep-db/lockstep/server/net/resp"
)

const (
	errDeleteDefault command.ReplyError = "ERR The 'default' user cannot be removed"
	errGenpassBits   command.ReplyError = "ERR ACL GENPASS argument must be the number of bits for the output password, a positive number up to 4096"
)

// genpassBits bounds ACL GENPASS.
const genpassBits = 4096

// Spec is the command ACL. load and save wait for a file, which only the server can.
func (a *Accounts) Spec(load, save func(*command.Call)) *command.Spec {
	open := command.NoScript | command.Loading | command.Stale
	sub := func(name string, arity int, flags command.Flags, run func(*command.Call)) *command.Spec {
		return &command.Spec{Name: name, Arity: arity, Flags: flags, Run: run}
	}
	admin := open | command.Admin
	return &command.Spec{Name: "acl", Arity: -2,
		Subcommands: []*command.Spec{
			sub("cat", -2, open, a.cmdACLCat),
			sub("deluser", -3, admin, a.cmdACLDelUser),
			sub("dryrun", -4, admin, a.cmdACLDryRun),
			sub("genpass", -2, open, cmdACLGenPass),
			sub("getuser", 3, admin, a.cmdACLGetUser),
			sub("list", 2, admin, a.cmdACLList),
			sub("load", 2, admin, load),
			sub("log", -2, admin, a.cmdACLLog),
			sub("save", 2, admin, save),
			sub("setuser", -3, admin, a.cmdACLSetUser),
			sub("users", 2, admin, a.cmdACLUsers),
			sub("whoami", 2, open, func(c *command.Call) { c.Out.BulkString(c.Session.(Client).User().Name()) }),
			aclHelp(),
		}}
}

func aclHelp() *command.Spec {
	return arg.HelpSpec(
		"CAT [<category>]", "    List all commands that belong to <category>, or all command categories", "    when no category is specified.",
		"DELUSER <username> [<username> ...]", "    Delete a list of users.",
		"DRYRUN <username> <command> [<arg> ...]", "    Returns whether the user can execute the given command without executing the command.",
		"GETUSER <username>", "    Get the user's details.",
		"GENPASS [<bits>]", "    Generate a secure 256-bit user password. The optional `bits` argument can", "    be used to specify a different size.",
		"LIST", "    Show users details in config file format.",
		"LOAD", "    Reload users from the ACL file.",
		"LOG [<count> | RESET]", "    Show the ACL log entries.",
		"SAVE", "    Save the current config to the ACL file.",
		"SETUSER <username> <attribute> [<attribute> ...]", "    Create or modify a user with the specified attributes.",
		"USERS", "    List all the registered usernames.",
		"WHOAMI", "    Return the current connection username.")
}

func (a *Accounts) cmdACLCat(call *command.Call) {
	switch len(call.Args) {
	case 2:
		names := command.CategoryNames()
		call.Out.Array(len(names))
		for _, name := range names {
			call.Out.BulkString(name)
		}
	case 3:
		category, ok := command.CategoryByName(string(call.Args[2]))
		if !ok {
			call.Fail(command.ReplyError(fmt.Sprintf("ERR Unknown category '%.128s'", call.Args[2])))
			return
		}
		mark, n := call.Out.Mark(), 0
		for id := range a.commands.Len() {
			if spec := a.commands.ByID(id); spec.Categories&category != 0 {
				call.Out.BulkString(spec.FullName())
				n++
			}
		}
		call.Out.InsertArray(mark, n)
	default:
		call.FailSubcommand()
	}
}

func (a *Accounts) cmdACLDelUser(call *command.Call) {
	if why := a.host.UsersFixed(); why != "" {
		call.Fail(why)
		return
	}
	for _, name := range call.Args[2:] {
		if string(name) == acl.DefaultName {
			call.Fail(errDeleteDefault)
			return
		}
	}
	deleted := map[*acl.User]bool{}
	for _, name := range call.Args[2:] {
		if u := a.Delete(string(name)); u != nil {
			deleted[u] = true
		}
	}
	if len(deleted) > 0 {
		a.host.UsersDeleted(deleted)
	}
	call.Out.Int(int64(len(deleted)))
}

func (a *Accounts) cmdACLDryRun(call *command.Call) {
	name, args := string(call.Args[2]), call.Args[3:]
	u := a.Find(name)
	if u == nil {
		call.Fail(command.ReplyError(fmt.Sprintf("ERR User '%s' not found", name)))
		return
	}
	spec, err := a.commands.Resolve(args, true)
	if spec == nil {
		call.Fail(command.ReplyError(fmt.Sprintf("ERR Command '%s' not found", args[0])))
		return
	}
	if err != nil {
		call.Fail(arg.Reply(err))
		return
	}
	if d := a.Check(u, spec, args, call.DBIndex); d.Reason != acl.Allowed {
		call.Out.BulkString(d.Text(u, spec, args, true))
		return
	}
	call.Out.OK()
}

func cmdACLGenPass(call *command.Call) {
	bits := int64(256)
	switch len(call.Args) {
	case 2:
	case 3:
		n, ok := resp.ParseInt(call.Args[2])
		if !ok {
			call.Fail(command.ErrNotInteger)
			return
		}
		bits = n
	default:
		call.FailSubcommand()
		return
	}
	if bits <= 0 || bits > genpassBits {
		call.Fail(errGenpassBits)
		return
	}
	var raw [genpassBits / 8]byte
	rand.Read(raw[:])
	digits := (bits + 3) / 4 // four bits each
	call.Out.BulkString(hex.EncodeToString(raw[:])[:digits])
}

func (a *Accounts) cmdACLGetUser(call *command.Call) {
	u := a.Find(string(call.Args[2]))
	if u == nil {
		call.Out.Null()
		return
	}
	out := call.Out
	all := u.Permissions()
	limited := slices.ContainsFunc(all, func(p acl.Permissions) bool { return p.Databases != allDatabases })
	fields := 3
	if limited {
		fields++
	}
	out.Map(3 + fields)
	out.BulkString("flags")
	flags := u.Flags()
	out.Set(len(flags))
	for _, f := range flags {
		out.BulkString(f)
	}
	out.BulkString("passwords")
	passwords := u.Passwords()
	out.Array(len(passwords))
	for _, p := range passwords {
		out.BulkString(p)
	}
	replyPermissions(call, all[0], limited)
	out.BulkString("selectors")
	out.Array(len(all) - 1)
	for _, p := range all[1:] {
		out.Map(fields)
		replyPermissions(call, p, limited)
	}
}

// allDatabases is what acl.Permissions say of a selector that is not limited to some.
const allDatabases = "alldbs"

// replyPermissions writes the fields of a selector. It adds the databases only for users who are
// limited to some, since most programs do not expect that field.
func replyPermissions(call *command.Call, p acl.Permissions, databases bool) {
	call.Out.BulkString("commands")
	call.Out.BulkString(p.Commands)
	call.Out.BulkString("keys")
	call.Out.BulkString(p.Keys)
	call.Out.BulkString("channels")
	call.Out.BulkString(p.Channels)
	if databases {
		call.Out.BulkString("databases")
		call.Out.BulkString(p.Databases)
	}
}

func (a *Accounts) cmdACLList(call *command.Call) {
	all := a.Sorted()
	call.Out.Array(len(all))
	for _, u := range all {
		call.Out.BulkString(u.Line())
	}
}

func (a *Accounts) cmdACLUsers(call *command.Call) {
	all := a.Sorted()
	call.Out.Array(len(all))
	for _, u := range all {
		call.Out.BulkString(u.Name())
	}
}

func (a *Accounts) cmdACLSetUser(call *command.Call) {
	if why := a.host.UsersFixed(); why != "" {
		call.Fail(why)
		return
	}
	rules := make([]string, 0, len(call.Args)-3)
	for _, rule := range call.Args[3:] {
		rules = append(rules, string(rule))
	}
	staged, err := a.Stage(string(call.Args[2]), rules)
	if err != nil {
		call.Fail(command.ReplyError("ERR " + err.Error()))
		return
	}
	a.host.PutUser(staged)
	call.Out.OK()
}

func (a *Accounts) cmdACLLog(call *command.Call) {
	count := int64(10)
	switch {
	case len(call.Args) == 2:
	case len(call.Args) == 3 && arg.Is(call.Args[2], "reset"):
		a.Denials.Reset()
		call.Out.OK()
		return
	case len(call.Args) == 3:
		n, ok := resp.ParseInt(call.Args[2])
		if !ok {
			call.Fail(command.ErrNotInteger)
			return
		}
		count = n
	default:
		call.FailSubcommand()
		return
	}
	entries := a.Denials.Newest(int(min(count, 1<<31-1)))
	call.Out.Array(len(entries))
	for _, e := range entries {
		replyDenial(call, e)
	}
}

func replyDenial(call *command.Call, e *acl.Entry) {
	out := call.Out
	out.Map(10)
	out.BulkString("count")
	out.Int(e.Count)
	for _, field := range [][2]string{
		{"reason", e.Reason.String()}, {"context", e.Context}, {"object", e.Object}, {"username", e.UserName},
	} {
		out.BulkString(field[0])
		out.BulkString(field[1])
	}
	out.BulkString("age-seconds")
	out.Double(float64(call.Now-e.Updated) / 1000)
	out.BulkString("client-info")
	out.BulkString(e.Client)
	out.BulkString("entry-id")
	out.Int(e.ID)
	out.BulkString("timestamp-created")
	out.Int(e.Created)
	out.BulkString("timestamp-last-updated")
	out.Int(e.Updated)
}
