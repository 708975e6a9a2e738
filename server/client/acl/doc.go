// Package acl decides which user may run what: it keeps users, their passwords, and
// their rules about commands, keys and channels, in the language of Redis 7.2's ACL
// commands and files.
//
// A Users is a plain value without locks: the server's reactor owns its own. The
// package uses the flags, categories and key specs of the command table, and
// nothing else: no connections, no files, no clock. Callers pass the contents of
// files, and the time of a denial.
//
//	users.go     the set of users, and changing it as a whole or not at all
//	user.go      one user: switches and passwords
//	selector.go  one set of permissions; each user has a root selector and may have more
//	rule.go      from the words of SETUSER to changes
//	check.go     may this user run this command with these arguments?
//	database.go  which databases a command uses
//	file.go      users in a file, one per line
//	declare.go   all users at once, as the operator of a cluster tells them
//	compare.go   whether other rules permit the same as a user's
//	foreign.go   names that only Redis or Valkey have
//	log.go       the recent denials
package acl
