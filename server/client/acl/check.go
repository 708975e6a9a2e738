package acl

import (
	"slices"

	"github.com/lockstep-db/lockstep/server/data/command"
)

// Reason is why something was denied. If there are several reasons, the last one in this
// order is reported, as in Redis.
type Reason uint8

// The reasons.
const (
	Allowed Reason = iota
	DeniedDatabase
	DeniedCommand
	DeniedKey
	DeniedAuth
	DeniedChannel
	Reasons // how many there are
)

var reasonNames = [Reasons]string{"", "database", "command", "key", "auth", "channel"}

// String is the word for a reason in ACL LOG.
func (r Reason) String() string { return reasonNames[r] }

// Denial is the answer to a check. Arg is the position of the argument that is not permitted, for
// a key, a channel or a database; 0 means the selected database.
type Denial struct {
	Reason Reason
	Arg    int
}

// Text tells the user why, without the error's code. verbose names the key or channel
// as well, which an ordinary reply does not.
func (d Denial) Text(u *User, spec *command.Spec, args [][]byte, verbose bool) string {
	kind := "key"
	switch d.Reason {
	case DeniedCommand:
		return "User " + u.name + " has no permissions to run the '" + spec.FullName() + "' command"
	case DeniedChannel:
		kind = "channel"
	case DeniedDatabase:
		if verbose {
			return "User " + u.name + " has no permissions to access database " + string(args[d.Arg])
		}
		return "No permissions to access database"
	}
	if !verbose {
		return "No permissions to access a " + kind
	}
	return "User " + u.name + " has no permissions to access the '" + string(args[d.Arg]) + "' " + kind
}

// channelUse says which arguments of a command are channels: from the first to the
// last, or all that follow when last is negative. Leaving a channel needs no
// permission, so the commands for that are not among them.
type channelUse struct {
	first, last int
	patterns    bool
}

func channelUses(t *command.Table) []channelUse {
	uses := make([]channelUse, t.Len())
	for name, use := range map[string]channelUse{
		"subscribe": {1, -1, false}, "psubscribe": {1, -1, true}, "ssubscribe": {1, -1, false},
		"publish": {1, 1, false}, "spublish": {1, 1, false},
	} {
		if spec, ok := t.Find([]byte(name)); ok {
			uses[spec.ID()] = use
		}
	}
	return uses
}

// request is a command that is being checked. Its keys are found once, and then checked
// against each selector.
type request struct {
	spec *command.Spec
	args [][]byte
	use  channelUse
	keys KeyFinder

	databases databaseUse
	database  int // the selected one
	count     int // of databases
}

func (r *request) keyRefs() []command.KeyRef { return r.keys.Of(r.spec, r.args) }

func (all *Users) request(spec *command.Spec, args [][]byte, database int, finder KeyFinder) request {
	return request{spec: spec, args: args, use: all.uses[spec.ID()], keys: finder,
		databases: all.databaseUses[spec.ID()], database: database, count: all.databases}
}

// Check reports whether a user may run a command with these arguments, whose number
// was checked before, while a database is selected. A nil user may do anything.
func (all *Users) Check(u *User, spec *command.Spec, args [][]byte, database int) Denial {
	all.keys.Reset()
	return all.CheckKeys(u, spec, args, database, &all.keys)
}

// KeyFinder finds the keys of one command, however often it is asked.
type KeyFinder interface {
	Of(spec *command.Spec, args [][]byte) []command.KeyRef
}

// CheckKeys is Check for a caller that needs the command's keys as well.
func (all *Users) CheckKeys(u *User, spec *command.Spec, args [][]byte, database int, finder KeyFinder) Denial {
	if u == nil {
		return Denial{}
	}
	r := all.request(spec, args, database, finder)
	worst := Denial{Reason: DeniedDatabase}
	for _, s := range u.selectors {
		d := s.check(&r)
		if d.Reason == Allowed {
			return d
		}
		if d.Reason > worst.Reason || d.Reason == worst.Reason && d.Arg > worst.Arg {
			worst = d
		}
	}
	return worst
}

// ReadsEverything reports whether a user may run a command and read every key, both by the same
// selector. SORT needs that, because BY and GET build names of keys.
func (all *Users) ReadsEverything(u *User, spec *command.Spec, args [][]byte, database int) bool {
	if u == nil {
		return true
	}
	all.keys.Reset()
	r := all.request(spec, args, database, &all.keys)
	for _, s := range u.selectors {
		if s.check(&r).Reason == Allowed && s.readsEverything() {
			return true
		}
	}
	return false
}

func (s *selector) readsEverything() bool {
	if s.allKeys {
		return true
	}
	for _, k := range s.keys {
		if k.pattern == "*" && k.access&accessRead != 0 {
			return true
		}
	}
	return false
}

func (s *selector) check(r *request) Denial {
	if !s.allDatabases {
		if arg, ok := s.checkDatabases(r); !ok {
			return Denial{DeniedDatabase, arg}
		}
	}
	if !s.runs(r) {
		return Denial{Reason: DeniedCommand}
	}
	if !s.allKeys && r.spec.HasKeys() {
		for _, ref := range r.keyRefs() {
			if !s.touches(r.args[ref.Index], ref.Flags) {
				return Denial{DeniedKey, ref.Index}
			}
		}
	}
	if !s.allChannels && r.use.first != 0 {
		last := r.use.last
		if last < 0 {
			last += len(r.args)
		}
		for i := r.use.first; i <= last; i++ {
			if !s.reaches(r.args[i], r.use.patterns) {
				return Denial{DeniedChannel, i}
			}
		}
	}
	return Denial{}
}

// runs reports whether the selector allows the command, whatever its arguments.
func (s *selector) runs(r *request) bool {
	if s.allCommands || r.spec.Has(command.NoAuth) || s.allows(r.spec.ID()) {
		return true
	}
	if len(r.args) < 2 {
		return false
	}
	args := s.firstArgs[r.spec.ID()]
	return len(args) > 0 && slices.Contains(args, lower(string(r.args[1])))
}

// touches reports whether a key may be used in this way.
func (s *selector) touches(key []byte, flags command.KeyFlags) bool {
	var need access
	if flags&command.KeyAccess != 0 {
		need |= accessRead
	}
	if flags&(command.KeyInsert|command.KeyDelete|command.KeyUpdate) != 0 {
		need |= accessWrite
	}
	for _, k := range s.keys {
		if k.access&need == need && command.Match([]byte(k.pattern), key) {
			return true
		}
	}
	return false
}

// reaches reports whether a channel may be used. A pattern must be permitted literally,
// because the channels that it matches are unknown.
func (s *selector) reaches(channel []byte, isPattern bool) bool {
	for _, pattern := range s.channels {
		if isPattern && pattern == string(channel) || !isPattern && command.Match([]byte(pattern), channel) {
			return true
		}
	}
	return false
}

// Reads reports whether the user may read a key, with whichever command.
func (u *User) Reads(database int, key []byte) bool {
	return u == nil || slices.ContainsFunc(u.selectors, func(s *selector) bool {
		return s.opens(database) && (s.allKeys || s.touches(key, command.KeyAccess))
	})
}

// Reaches reports whether the user may use a channel, or subscribe to a pattern.
func (u *User) Reaches(channel []byte, isPattern bool) bool {
	if u == nil {
		return true
	}
	for _, s := range u.selectors {
		if s.allChannels || s.reaches(channel, isPattern) {
			return true
		}
	}
	return false
}
