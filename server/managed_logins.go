package server

import (
	"time"

	"github.com/lockstep-db/lockstep/server/client/acl"
	"github.com/lockstep-db/lockstep/server/data/command"
)

// A password that an instance of a cluster does not know may be new: the operator reads the
// Secrets only now and then. So the instance asks the operator to read them at once, and the
// login waits for a moment.
//
// Anybody can give wrong passwords, and this must not keep the operator busy, which may have a
// primary to replace. So each time that it has looked in vain it is left alone for twice as long,
// and meanwhile logins with unknown passwords are refused at once. One that waits occupies no
// more than a connection that says nothing; see holdBack.

const (
	// loginPatience is how long a login waits. Some clients give up after two seconds.
	loginPatience = 1500 * time.Millisecond
	// loginRetry is how often it is tried again meanwhile.
	loginRetry = 500 * time.Millisecond
	// The time between two requests to look grows from firstRest to longestRest, which is
	// about how often the operator looks anyway.
	firstRest   = 500 * time.Millisecond
	longestRest = 32 * time.Second
)

// doubtedLogins are those with passwords that this instance does not know. The reactor owns it.
type doubtedLogins struct {
	until   map[*conn]time.Duration // when each that waits is refused, on clock.Elapsed
	lookups uint64                  // how often the operator was asked to look
	asked   time.Duration           // when it was last asked, on clock.Elapsed
	rest    time.Duration           // how long it is left alone after that; 0: it was not asked in vain
}

// awaitsPassword reports whether a request is a login that has to wait.
func (s *Server) awaitsPassword(c *conn, spec *command.Spec, args [][]byte) bool {
	if !s.managed.users.known {
		return false // nobody would tell a new password
	}
	name, password, ok := givenLogin(spec, args)
	if !ok {
		return false
	}
	d, now := &s.managed.users.doubted, s.clock.Elapsed()
	until, waits := d.until[c]
	user := s.users.Find(name)
	if user != nil && user.Accepts(password) || waits && now >= until {
		delete(d.until, c)
		return false
	}
	if now-d.asked >= d.rest {
		s.askForPasswords(now)
	}
	if !waits {
		if now-d.asked >= loginPatience {
			return false // the operator's answer would have come by now
		}
		if d.until == nil {
			d.until = map[*conn]time.Duration{}
		}
		d.until[c] = now + loginPatience
	}
	s.reactor.After(loginRetry, func() { s.release(c) })
	return true
}

// askForPasswords has the operator read the Secrets.
func (s *Server) askForPasswords(now time.Duration) {
	d := &s.managed.users.doubted
	if now-d.asked >= 2*longestRest {
		d.rest = 0 // whoever gave wrong passwords has stopped
	}
	d.rest = min(max(2*d.rest, firstRest), longestRest)
	d.asked = now
	d.lookups++
	s.statusChanged()
}

// passwordsTold tries the logins that wait once more. The operator has not looked in vain.
func (s *Server) passwordsTold() {
	d := &s.managed.users.doubted
	d.rest = 0
	for c := range d.until {
		s.release(c)
	}
}

// givenLogin returns the user and the password that a request logs in with; ok is false when
// it does not log in.
func givenLogin(spec *command.Spec, args [][]byte) (user string, password []byte, ok bool) {
	switch {
	case spec.Name == "auth" && len(args) == 2:
		return acl.DefaultName, args[1], true
	case spec.Name == "auth" && len(args) == 3:
		return string(args[1]), args[2], true
	case spec.Name == "hello":
		h, refusal := parseHello(args, 2)
		return string(h.user), h.password, refusal == "" && h.auth
	}
	return "", nil, false
}
