package server

import (
	"context"
	"crypto/tls"
	"crypto/x509"
	"errors"
	"fmt"
	"time"

	"github.com/lockstep-db/lockstep/api/instance"
	"github.com/lockstep-db/lockstep/server/link"
	"github.com/lockstep-db/lockstep/server/origin"
	"github.com/lockstep-db/lockstep/server/role"
)

// While a cluster moves in, it follows a server outside, its origin. Only the primary does so
// itself: it has its role and its epoch, but its stream comes from the origin byte by byte, and
// clients still write there. The other instances follow the primary as always. At the cutover the
// primary gives up its role, and the next one accepts writes.

// originLook is how often the primary asks the origin how far its stream is.
const originLook = time.Second

// originFollowed is the origin of this primary. The reactor owns it.
type originFollowed struct {
	settings instance.Origin
	login    origin.Login
	state    instance.OriginState
	watch    context.CancelFunc // ends the questions
	cutover  context.CancelFunc // ends the cutover under way; nil: there is none
}

// originLogin reads an order's description of an origin.
func originLogin(o instance.Origin) (origin.Login, error) {
	login := origin.Login{Address: o.Address(), User: o.User, Password: o.Password}
	if o.TLS == nil {
		return login, nil
	}
	login.TLS = &tls.Config{MinVersion: tls.VersionTLS12, ServerName: o.TLS.ServerName, DynamicRecordSizingDisabled: true}
	if login.TLS.ServerName == "" {
		login.TLS.ServerName = o.Host
	}
	if o.TLS.CA != "" {
		login.TLS.RootCAs = x509.NewCertPool()
		if !login.TLS.RootCAs.AppendCertsFromPEM([]byte(o.TLS.CA)) {
			return login, errors.New("origin.tls.ca: there is no certificate in it")
		}
	}
	if o.TLS.Cert != "" {
		pair, err := tls.X509KeyPair([]byte(o.TLS.Cert), []byte(o.TLS.Key))
		if err != nil {
			return login, fmt.Errorf("origin.tls.cert and key: %w", err)
		}
		login.TLS.Certificates = []tls.Certificate{pair}
	}
	return login, nil
}

// promoteBehind makes this instance the primary of a cluster that follows an origin, or changes
// how it follows it. Its data need not be complete, because the origin has all of it.
func (s *Server) promoteBehind(r instance.PromoteRequest) *instance.Error {
	m := &s.managed
	if s.loading {
		return &instance.Error{Code: instance.CodeNotReady, Message: "the data set is being loaded"}
	}
	login, err := originLogin(*r.Origin)
	if err != nil {
		return &instance.Error{Code: instance.CodeInvalidRequest, Message: err.Error()}
	}
	lease := time.Duration(r.LeaseMillis) * time.Millisecond
	result := m.machine.Promote(r.Epoch, r.Members, lease, s.clock.Mono)
	switch {
	case !result.Accepted():
		return refusal(result)
	case result.Outcome == role.Applied:
		m.machine.FollowOrigin()
		s.endSync() // there are no writes of our own to hold back
		s.beginTerm(r, lease)
		s.log.Noticef("Primary of epoch %d, in a cluster of %d that is moving in", r.Epoch, r.Members)
	case !m.machine.FollowsOrigin():
		return &instance.Error{Code: instance.CodeConflict, Message: fmt.Sprintf("this primary takes writes in epoch %d; following another server needs a higher epoch", r.Epoch)}
	case m.origin != nil && (m.origin.settings.Revision == r.Origin.Revision || m.origin.cutover != nil || m.handover != nil):
		return nil
	}
	s.followOrigin(*r.Origin, login)
	return nil
}

// followOrigin makes this primary take its data from o, or changes how it does so.
func (s *Server) followOrigin(o instance.Origin, login origin.Login) {
	s.forgetOrigin()
	ctx, stop := context.WithCancel(s.managed.alive)
	f := &originFollowed{settings: o, login: login, watch: stop, state: instance.OriginState{Revision: o.Revision}}
	s.managed.origin = f
	s.managed.running.Go(func() {
		s.watchOrigin(ctx, f)
	})
	s.log.Noticef("Following %s, a server outside the cluster, which takes the writes until the cutover", o.Address())
	s.followTarget(link.Target{Host: o.Host, Port: o.Port, Login: &link.Login{User: o.User, Password: o.Password, TLS: login.TLS}})
}

// leaveOrigin stops asking the origin, and ends a cutover that is under way. The status keeps
// what was known.
func (s *Server) leaveOrigin() {
	f := s.managed.origin
	if f == nil {
		return
	}
	f.watch()
	if f.cutover != nil {
		f.cutover()
	}
	f.state.Offset, f.state.Obstacle = nil, ""
}

// forgetOrigin forgets the origin, because this instance gets a new role.
func (s *Server) forgetOrigin() {
	s.leaveOrigin()
	s.managed.origin = nil
}

// watchOrigin asks the origin how far its stream is, until ctx ends. If the origin does not
// answer, nothing is known of it; the link itself reports whether it is up.
func (s *Server) watchOrigin(ctx context.Context, f *originFollowed) {
	var peer *origin.Peer
	defer func() {
		if peer != nil {
			peer.Close()
		}
	}()
	tick := time.NewTicker(originLook)
	defer tick.Stop()
	obstacle := ""
	for ctx.Err() == nil {
		var at *origin.Position
		fresh := peer == nil
		if fresh {
			if p, err := origin.Dial(ctx, f.login); err == nil {
				peer = p
			}
		}
		if peer != nil {
			position, follows, err := peer.Position()
			if err != nil {
				peer.Close()
				peer, obstacle = nil, err.Error()
			} else {
				at = &position
				if fresh || obstacle != "" || follows != "" { // the user may have removed it, or the origin has changed its role
					obstacle = peer.Obstacle(follows)
				}
			}
		}
		found := obstacle // the reactor may read it during the next look
		s.reactor.Post(func() { s.originSeen(f, at, found) })
		select {
		case <-tick.C:
		case <-ctx.Done():
		}
	}
}

// originSeen records the origin's answer; at is nil when there is none.
func (s *Server) originSeen(f *originFollowed, at *origin.Position, obstacle string) {
	if s.managed.origin != f || f.state.Left || s.managed.machine.Fenced() {
		return
	}
	f.state.Offset = nil
	if at != nil && at.ID == s.repl.History().ID {
		f.state.Offset = &at.Offset
	}
	if f.state.Obstacle != obstacle {
		f.state.Obstacle = obstacle
		s.statusChanged()
	}
}

// beginCutover calls answer later, exactly once.
func (s *Server) beginCutover(r instance.CutoverRequest, answer func(*instance.Status, error)) {
	m := &s.managed
	f := m.origin
	if result := m.machine.Pause(r.Epoch, role.Basis{BootID: r.BootID, Seq: r.StatusSeq}, s.clock.Elapsed()); !result.Accepted() {
		answer(nil, refusal(result))
		return
	}
	if !m.machine.FollowsOrigin() || f == nil {
		m.machine.Resume()
		answer(nil, &instance.Error{Code: instance.CodeConflict, Message: "this primary follows no server outside the cluster"})
		return
	}
	if r.Mode == instance.CutoverLeave {
		s.originLeft(f, "it was left as it is")
		answer(s.publish(), nil)
		return
	}
	ctx, cancel := context.WithCancel(m.alive)
	f.cutover = cancel
	s.log.Noticef("Cutover: leaving %s", f.login.Address)
	m.running.Go(func() {
		remark, err := s.cutOver(ctx, f.login, r)
		if !s.reactor.Post(func() { s.endCutover(f, r, remark, err, answer) }) {
			answer(nil, &instance.Error{Code: instance.CodeShuttingDown, Message: "the server ended during the cutover"})
		}
	})
}

// cutOver returns when the cluster has everything of the origin, and nothing more will come.
func (s *Server) cutOver(ctx context.Context, login origin.Login, r instance.CutoverRequest) (remark string, err error) {
	peer, err := origin.Dial(s.managed.alive, login) // the connection outlasts the cutover, so that a failed one can be undone
	if err != nil {
		return "", err
	}
	defer peer.Close()
	c := origin.Cutover{
		Reach: s.reachPosition, Patience: time.Duration(r.TimeoutMillis) * time.Millisecond,
		Successor: [2]string{r.Successor.Host, fmt.Sprint(r.Successor.Port)},
	}
	if r.Mode == instance.CutoverStop {
		return peer.Stop(ctx, c)
	}
	at, _, err := peer.Position()
	if err != nil {
		return "", err
	}
	ctx, cancel := context.WithTimeout(ctx, c.Patience)
	defer cancel()
	return "it still takes writes, which nobody else gets", s.reachPosition(ctx, at)
}

// reachPosition waits until this instance and its replicas have applied the stream up to a position.
// It runs on its own goroutine.
func (s *Server) reachPosition(ctx context.Context, want origin.Position) error {
	var short error // at the last look
	for {
		looked := make(chan error, 1)
		if !s.reactor.Post(func() { looked <- s.shortOf(want) }) {
			return errors.New("the server ends")
		}
		select {
		case short = <-looked:
		case <-ctx.Done():
			if short == nil {
				return fmt.Errorf("the server was too busy to tell how far it is: %w", ctx.Err())
			}
		}
		if short == nil {
			return nil
		}
		select {
		case <-time.After(handoverPoll):
		case <-ctx.Done():
			return fmt.Errorf("%s is at byte %d of its stream, and %w in time", shortID(want.ID), want.Offset, short)
		}
	}
}

// shortOf returns who lacks a part of the origin's stream up to a position; nil when nobody does.
// Replicas count because this instance may die right after the cutover, and then nobody asks the
// origin again for what its successor lacks. The log counts for the same reason, as it does for a client's write.
func (s *Server) shortOf(want origin.Position) error {
	if at := s.appliedPosition(); at.ID != want.ID || at.Offset < want.Offset {
		return fmt.Errorf("only %d had arrived", at.Offset)
	}
	if a := &s.aof; a.log != nil {
		if p := s.lookAtDisk(); !p.Complete || a.safe < min(want.Offset, a.due) { // nobody syncs for heartbeats
			return fmt.Errorf("the log on disk had only %d", min(p.Written, a.safe))
		}
	}
	if f := s.repl.Lacking(want.Offset); f != nil {
		return fmt.Errorf("instance %s had acknowledged only %d", f.InstanceID(), f.Progress().Confirmed)
	}
	return nil
}

// appliedPosition is how far this instance has applied the origin's stream; empty while it has not.
func (s *Server) appliedPosition() origin.Position {
	if !s.repl.Whole() || !s.repl.Resumable() {
		return origin.Position{}
	}
	return origin.Position{ID: s.repl.History().ID, Offset: s.repl.Offset()}
}

// shortID is enough of a replication ID to recognize it.
func shortID(id string) string { return id[:min(8, len(id))] }

// endCutover handles the end of a cutover: this instance has everything, or err says why not.
func (s *Server) endCutover(f *originFollowed, r instance.CutoverRequest, remark string, err error, answer func(*instance.Status, error)) {
	m := &s.managed
	if f.cutover != nil {
		f.cutover()
		f.cutover = nil
	}
	switch {
	case m.machine.RoleEpoch() != r.Epoch || !m.machine.FollowsOrigin():
		// The next primary follows the origin as well, and the operator sends it the request
		// again.
		answer(nil, &instance.Error{Code: instance.CodeStaleEpoch, Message: "this instance has lost its role during the cutover"})
		return
	case err != nil:
		m.machine.Resume()
		s.log.Warningf("Cutover: %s was not left: %v", f.login.Address, err)
		s.publish()
		answer(nil, &instance.Error{Code: instance.CodeOrigin, Message: err.Error()})
		return
	}
	s.originLeft(f, remark)
	answer(s.publish(), nil)
}

// pauseOrigin stops the stream for a handover, because the target can catch up only while nothing
// new arrives.
func (s *Server) pauseOrigin() {
	s.leaveOrigin()
	s.repl.SetLease(0) // no heartbeats: only the origin adds to its stream
	s.repl.Resign()
}

// resumeOrigin continues the stream after a handover that has failed.
func (s *Server) resumeOrigin(lease time.Duration) {
	if f := s.managed.origin; f != nil && s.managed.machine.FollowsOrigin() {
		s.repl.SetLease(lease)
		s.followOrigin(f.settings, f.login)
	}
}

// originLeft ends the role, with the data that this instance has.
func (s *Server) originLeft(f *originFollowed, remark string) {
	s.log.Noticef("Left %s at offset %d; the next primary of the cluster takes writes", f.login.Address, s.repl.Offset())
	f.state.Left, f.state.Remark = true, remark
	s.yieldRole("the cluster has left its origin")
}

// yieldRole makes this primary accept no more writes for the rest of its epoch, and stops its
// stream.
func (s *Server) yieldRole(why string) {
	m := &s.managed
	s.leaveOrigin()
	s.repl.SetLease(0) // no heartbeats: our offset must not run ahead of the successor's
	m.machine.Yield()
	m.yieldedAt = s.clock.Elapsed()
	if s.isReplica() {
		s.repl.Resign()
	}
	s.repl.DropReplicas(why)
}
