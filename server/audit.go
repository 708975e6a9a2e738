package server

import (
	"fmt"
	"strings"

	"github.com/lockstep-db/lockstep/api/instance"
	"github.com/lockstep-db/lockstep/server/data/command"
	"github.com/lockstep-db/lockstep/server/process/config"
)

// auditedCategories has one category of each command that auditText knows, so that other commands pay for one test only.
const auditedCategories = command.CatDangerous | command.CatScripting

// audit logs who has flushed data, or changed the configuration, users or functions, or shut the server down.
func (s *Server) audit(c *conn, call *command.Call) {
	if call.Failed || call.FromPrimary || c.user == nil {
		return
	}
	text := auditText(call)
	if text == "" {
		return
	}
	text += fmt.Sprintf(" by user %.100q, client name %.100q, address %s", c.user.Name(), c.name, c.peer)
	s.log.Noticef("%s", text)
	isFlush := call.Spec.Name == "flushall" || call.Spec.Name == "flushdb"
	if isFlush && call.Now-s.lastFlush.UnixMillis >= flushNewsMillis {
		s.lastFlush = instance.Flush{UnixMillis: call.Now, What: text}
		s.statusChanged()
	}
}

// flushNewsMillis keeps an application that flushes all the time from occupying the operator, which reports each new Flush.
const flushNewsMillis = 1000

// auditText describes a command without its secrets; it is empty for one that is not logged.
func auditText(call *command.Call) string {
	name, args := call.Spec.FullName(), call.Args
	details := ""
	switch name {
	case "flushall", "shutdown", "config|rewrite", "acl|load", "function|load", "function|flush", "function|restore":
	case "flushdb":
		details = fmt.Sprint(" of database ", call.DBIndex)
	case "swapdb":
		details = fmt.Sprintf(" %s %s", args[1], args[2])
	case "acl|setuser", "function|delete": // the rules of a user may have passwords
		details = fmt.Sprintf(" %.100q", args[2])
	case "acl|deluser":
		details = fmt.Sprintf(" %.100q", args[2:min(len(args), 20)])
	case "config|set":
		for i := 2; i+1 < len(args); i += 2 {
			value := fmt.Sprintf("%.200q", args[i+1])
			if config.Secret(string(args[i])) {
				value = "(hidden)"
			}
			details += fmt.Sprintf(" %s %s", args[i], value)
		}
	default:
		return ""
	}
	return strings.ToUpper(strings.ReplaceAll(name, "|", " ")) + details
}
