package server

import (
	"crypto/sha256"
	"encoding/hex"
	"errors"
	"fmt"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"sync"

	"github.com/lockstep-db/lockstep/api/instance"
	"github.com/lockstep-db/lockstep/server/client/acl"
	"github.com/lockstep-db/lockstep/server/data/command"
	"github.com/lockstep-db/lockstep/server/disk/durable"
)

// The users of an instance in a cluster. The operator always sends the whole list. Until it has
// done so for the first time, nobody can log in; after that, a restarted instance begins with the
// users that it had.

// usersFile is where an instance keeps its users, in the data directory. It holds hashes of
// passwords, and is an ACL file.
const usersFile = "lockstep-users.acl"

const (
	errUsersTold  command.ReplyError = "ERR The operator of this cluster says who may log in. Change spec.users of the LockstepCluster, or the password in the user's Secret."
	errNoInstance command.ReplyError = "NOPERM Only instances of this cluster can introduce themselves as such; they log in as user " + instance.ReplicationUser
	errNoNewEpoch command.ReplyError = "STALEEPOCH A newer epoch is believed only from an instance that has logged in as user " + instance.ReplicationUser
)

// replicationRules are what an instance may do at another one.
var replicationRules = []string{"+ping", "+replconf", "+psync", "+sync"}

// toldUsers is what the operator has said about the users. The reactor owns it.
type toldUsers struct {
	known      bool // from the operator, or from the file; false also without an operator
	awaited    bool // nobody can log in until the operator has sent the users
	version    string
	mistakes   []instance.UserMistake
	told       uint64   // the number of the first status since the last request was accepted
	optional   []string // hashes of passwords that the default user has, and does not need while the cluster is open
	password   string   // the password of instance.ReplicationUser, for logging in at other instances; empty until the operator has sent it
	replicator []string // hashes of the passwords with which that user may log in here, newest first
	file       usersWriter
	doubted    doubtedLogins

	shardPassword string // that of instance.ShardUser; empty: the cluster is in no set
}

// usersWriter writes the users to disk outside the reactor, always the newest version.
type usersWriter struct {
	path string // fixed

	mu     sync.Mutex // guards what follows
	stored uint64     // the version that is in the file
}

func (w *usersWriter) write(told uint64, content string) error {
	w.mu.Lock()
	defer w.mu.Unlock()
	if told < w.stored {
		return nil
	}
	if err := durable.Replace(w.path, []byte(content), 0o600); err != nil {
		return fmt.Errorf("store users: %w", err)
	}
	w.stored = told
	return nil
}

// restoreUsers begins with the users that the last process had.
func (s *Server) restoreUsers() {
	u := &s.managed.users
	u.file.path = filepath.Join(s.config.Dir, usersFile)
	content, err := os.ReadFile(u.file.path)
	if err != nil && !errors.Is(err, os.ErrNotExist) {
		s.log.Warningf("Nobody can log in until the operator has told the users again: %v", err)
	}
	lines := slices.DeleteFunc(strings.Split(string(content), "\n"), func(l string) bool { return l == "" })
	restored, wrong := s.users.Restore(lines)
	if wrong > 0 {
		s.log.Warningf("%d of %d users in %s cannot be used by this version, and cannot log in until the operator has told them again", wrong, len(lines), u.file.path)
	}
	u.known, u.awaited = len(lines) > 0, len(lines) == 0
	if r := restored.Find(instance.ReplicationUser); r != nil {
		u.replicator = r.Passwords()
	}
	s.replaceUsers(restored)
}

// setUsers replaces all users with the operator's, and answers when they are on disk.
func (s *Server) setUsers(r instance.UsersRequest, answer func(*instance.Status, error)) {
	u := &s.managed.users
	if r.BootID != s.runID || r.StatusSeq < u.told {
		answer(nil, &instance.Error{Code: instance.CodeOutdated, Message: fmt.Sprintf("this was decided on status %d of process %s; this is process %s, whose users changed before status %d", r.StatusSeq, r.BootID, s.runID, u.told)})
		return
	}
	all := append(declarations(r.Users), u.replication(r.ReplicationPassword))
	if u.shardPassword = r.ShardPassword; r.ShardPassword != "" {
		all = append(all, acl.Declaration{Name: instance.ShardUser, Passwords: []string{hashOf([]byte(r.ShardPassword))}, Rules: shardRules})
	}
	next, mistakes := s.users.Declare(all)
	u.known, u.awaited, u.version, u.mistakes = true, false, "", nil
	for _, m := range mistakes {
		u.mistakes = append(u.mistakes, instance.UserMistake{User: m.User, Message: m.Err.Error()})
	}
	wasOpen := !s.authRequired
	s.replaceUsers(next)
	u.optional = optionalPasswords(r.Users)
	if wasOpen && s.authRequired {
		s.expelUnauthenticated()
	}
	s.passwordsTold()
	u.password = r.ReplicationPassword
	s.core.SetLogin(instance.ReplicationUser, u.password)
	u.told = s.publish().Seq
	s.storeUsers(r.Version, answer)
}

// declarations returns the users of a request in the form that package acl reads.
func declarations(users []instance.User) []acl.Declaration {
	all := make([]acl.Declaration, 0, len(users)+1)
	for _, u := range users {
		all = append(all, acl.Declaration{Name: u.Name, Passwords: u.Passwords, NoPass: u.NoPassword, Rules: u.Rules})
	}
	return all
}

// optionalPasswords are those of the default user if it needs none. So programs can log in
// before the owner of the cluster closes it, and stay connected then.
func optionalPasswords(users []instance.User) []string {
	for _, u := range users {
		if u.Name == instance.DefaultUser && u.NoPassword {
			return u.Passwords
		}
	}
	return nil
}

// isOptional reports whether a password is one of them.
func (u *toldUsers) isOptional(password []byte) bool {
	return len(u.optional) > 0 && slices.Contains(u.optional, hashOf(password))
}

func hashOf(password []byte) string {
	sum := sha256.Sum256(password)
	return hex.EncodeToString(sum[:])
}

// replication declares the user that the other instances log in as. They do not all learn of a
// new password at the same moment, so the previous one stays valid.
func (u *toldUsers) replication(password string) acl.Declaration {
	if hash := hashOf([]byte(password)); !slices.Contains(u.replicator, hash) {
		u.replicator = append([]string{hash}, u.replicator[:min(len(u.replicator), 1)]...)
	}
	return acl.Declaration{Name: instance.ReplicationUser, Passwords: u.replicator, Rules: replicationRules}
}

// storeUsers writes the users in force to the file. The status names their version only when a
// restart can no longer bring back older ones.
func (s *Server) storeUsers(version string, answer func(*instance.Status, error)) {
	m := &s.managed
	told, content := m.users.told, s.users.Save()
	m.running.Go(func() {
		err := s.aof.Meter().Buffer(func() error { return m.users.file.write(told, content) })
		s.reactor.Post(func() { // if the reactor has ended, nobody waits for the answer
			if err != nil {
				answer(nil, &instance.Error{Code: instance.CodeStorage, Message: err.Error() + "; they are in force, but a restart would bring the old ones back"})
				return
			}
			if m.users.told == told {
				m.users.version = version
			}
			answer(s.publish(), nil)
		})
	})
}

// expelUnauthenticated disconnects clients that came in without a password.
func (s *Server) expelUnauthenticated() {
	for _, c := range s.byID() {
		if c.user == s.users.Default() && !c.has(flagPassword) {
			s.expel(c)
		}
	}
}

// usersState describes the users for the status.
func (s *Server) usersState() *instance.UsersState {
	u := &s.managed.users
	return &instance.UsersState{
		Version: u.version, Awaited: u.awaited, Open: !s.authRequired, Mistakes: u.mistakes, Lookups: u.doubted.lookups,
	}
}

// mayIntroduce returns why a connection may not speak for another instance that obeys an epoch;
// "" when it may. Otherwise any client could fence a primary, or extend its lease.
//
// An instance that has not been told the password yet cannot log in. A cluster that anybody may use accepts
// its introduction, but not an epoch that this instance has not heard of.
func (s *Server) mayIntroduce(c *conn, epoch []byte) command.ReplyError {
	if !s.managed.users.known || c.user.Name() == instance.ReplicationUser {
		return ""
	}
	if s.authRequired {
		return errNoInstance
	}
	if claimed, ok := parseInt(epoch); !ok || uint64(claimed) > s.managed.ledger.Seen() {
		return errNoNewEpoch
	}
	return ""
}
