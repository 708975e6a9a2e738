package server

import (
	"github.com/lockstep-db/lockstep/server/client/accounts"
	"github.com/lockstep-db/lockstep/server/client/acl"
	"github.com/lockstep-db/lockstep/server/data/command"
	"github.com/lockstep-db/lockstep/server/disk/durable"
)

// The subcommands of ACL that work on a file. Package accounts has the others.

const (
	errNoACLFile command.ReplyError = "ERR This Redis instance is not configured to use an ACL file. " +
		"You may want to specify users via the ACL SETUSER command and then issue a CONFIG REWRITE " +
		"(assuming you have a Redis configuration file set) in order to store users in the Redis configuration."
	errACLSave command.ReplyError = "ERR There was an error trying to save the ACLs. Please check the server logs for more information"
)

func (s *Server) cmdACLLoad(call *command.Call) {
	if s.config.ACLFile == "" {
		call.Fail(errNoACLFile)
		return
	}
	file := accounts.FileOf(s.config)
	found, err := session(call).file(usersNeeded(file))
	var loaded *acl.Users
	if err == nil {
		loaded, err = s.users.LoadWithPassword(file.Name, string(found.(usersFound).content), s.config.Requirepass)
	}
	if err != nil {
		call.Fail(command.ReplyError("ERR " + err.Error()))
		return
	}
	s.replaceUsers(loaded)
	call.Out.OK()
}

func (s *Server) cmdACLSave(call *command.Call) {
	if s.config.ACLFile == "" {
		call.Fail(errNoACLFile)
		return
	}
	file, content := accounts.FileOf(s.config), []byte(s.users.Save())
	s.withFiles(call, func() error { return durable.Replace(file.Path, content, durable.FileMode) }, func(err error) command.ReplyError {
		if err != nil {
			s.log.Warningf("Saving ACL file: %v", err)
			return errACLSave
		}
		return ""
	})
}
