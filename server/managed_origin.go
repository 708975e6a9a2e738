package server

import (
	"cmp"
	"context"
	"crypto/tls"
	"crypto/x509"
	"errors"
	"fmt"
	"time"

	"github.com/lockstep-db/lockstep/api/instance"
	"github.com/lockstep-db/lockstep/internal/lineage"
	"github.com/lockstep-db/lockstep/internal/resync"
	"github.com/lockstep-db/lockstep/server/internal/commit"
	"github.com/lockstep-db/lockstep/server/internal/standby"
	"github.com/lockstep-db/lockstep/server/origin"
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
	source   standby.Tracker
	guard    resync.Guard
	watch    context.CancelFunc // ends the questions
	cutover  context.CancelFunc // ends the cutover under way; nil: there is none
}

// note records the origin's reply to a question that was sent at asked, or its failure.
func (f *originFollowed) note(source standby.Source, failure error, asked time.Duration) {
	f.source.Note(source, failure, asked)
	f.state.LoginRefused = errors.Is(failure, origin.ErrPassword)
	if failure == nil {
		f.guard.Note(f.source.History())
	}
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

// originFollows has the questions to the origin follow a change of the role.
func (s *Server) originFollows(change commit.RoleChange) {
	s.leaveOrigin()
	if change.To == commit.Primary || change.To == commit.Replica {
		s.managed.origin = nil
	}
	if change.To != commit.Relay {
		return
	}
	o := *change.Origin
	ctx, stop := context.WithCancel(s.managed.alive)
	f := &originFollowed{settings: o, watch: stop, state: instance.OriginState{Revision: o.Revision},
		login: origin.Login{Address: o.Address(), User: o.User, Password: o.Password, TLS: change.Target.Login.TLS}}
	f.guard = resync.Guard{Discard: o.Discard, Own: func() lineage.Copy {
		return s.repl.AsCopy(s.keyspace.Len() == 0 && s.functions.Libraries() == 0)
	}}
	s.managed.origin, s.repl.Guard = f, &f.guard
	if o.WithinMaxmemory {
		s.boundOrigin(ctx, f)
	}
	if o.Standby != nil {
		f.guard.Discard = o.Standby.Discard
		s.log.Noticef("Standby of %s", o.Address())
		s.managed.running.Go(func() { s.watchSource(ctx, f) })
		return
	}
	s.managed.running.Go(func() {
		s.watchOrigin(ctx, f)
	})
	s.log.Noticef("Following %s, a server outside the cluster, which takes the writes until the cutover", o.Address())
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
			var err error
			if peer, err = origin.Dial(ctx, f.login); err != nil {
				s.reactor.Post(func() { f.note(standby.Source{}, err, 0) })
			}
		}
		if peer != nil {
			position, follows, err := peer.Position()
			if err == nil {
				err = s.askOrigin(f, peer)
			}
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

// askOrigin has the origin describe its history to the guard.
func (s *Server) askOrigin(f *originFollowed, peer *origin.Peer) error {
	asked := time.Now()
	source, err := standby.Ask(peer)
	s.reactor.Post(func() { f.note(source, err, s.clock.Elapsed()-time.Since(asked)) })
	return err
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

// watchSource is watchOrigin for a standby. It lets a held link begin when that loses nothing.
func (s *Server) watchSource(ctx context.Context, f *originFollowed) {
	standby.Watch(ctx, f.login, func(source standby.Source, failure error, asked time.Time) {
		s.reactor.Post(func() {
			if ctx.Err() != nil {
				return
			}
			f.note(source, failure, s.clock.Elapsed()-time.Since(asked))
			if s.standbyState(f).Waits == "" {
				s.core.ReleaseRelay()
			}
			s.statusChanged()
		})
	})
}

func (s *Server) standbyState(f *originFollowed) instance.StandbyState {
	own := standby.Own{Empty: true}
	if s.repl.Whole() {
		own = standby.Own{ID: s.repl.History().ID, Offset: s.repl.Offset(), Empty: f.guard.Own().Empty}
	}
	state := f.source.State(own, s.clock.Elapsed())
	state.TooSlow = cmp.Or(s.repl.Uplink().Deferral(), state.TooSlow)
	state.Drained = f.state.Standby.Drained
	if s.core.Held() {
		state.Waits, state.Diverged = f.source.Obstacle(own, f.settings.Standby.Discard)
	}
	return state
}

// drainSource is cutOver for a standby, which changes nothing at its source.
func (s *Server) drainSource(ctx context.Context, login origin.Login, r instance.CutoverRequest) (remark string, err error) {
	peer, err := origin.Dial(ctx, login)
	if err != nil {
		return "", err
	}
	defer peer.Close()
	source, err := standby.Ask(peer)
	if err != nil {
		return "", err
	}
	if !source.Demoted {
		return "", errors.New("the source has not stopped its writes")
	}
	ctx, cancel := context.WithTimeout(ctx, time.Duration(r.TimeoutMillis)*time.Millisecond)
	defer cancel()
	return "it is a standby", s.reachPosition(ctx, origin.Position{ID: source.Stream.ID, Offset: source.Offset})
}

// beginCutover calls answer once, unless the server exits first.
func (s *Server) beginCutover(r instance.CutoverRequest, answer func(*instance.Error)) {
	m := &s.managed
	f := m.origin
	if err := s.core.BeginCutover(r); err != nil {
		answer(err)
		return
	}
	if r.Mode == instance.CutoverLeave {
		answer(s.endCutover(f, r, "it was left as it is", nil))
		return
	}
	ctx, cancel := context.WithCancel(m.alive)
	f.cutover = cancel
	s.log.Noticef("Cutover: leaving %s", f.login.Address)
	leave := s.cutOver
	if f.settings.Standby != nil {
		leave = s.drainSource
	}
	m.running.Go(func() {
		remark, err := leave(ctx, f.login, r)
		s.reactor.Post(func() { answer(s.endCutover(f, r, remark, err)) })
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
		if !s.reactor.Post(func() { looked <- s.core.ShortOf(want.ID, want.Offset) }) {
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
		case <-time.After(commit.HandoverPoll):
		case <-ctx.Done():
			return fmt.Errorf("%s is at byte %d of its stream, and %w in time", shortID(want.ID), want.Offset, short)
		}
	}
}

// shortID is enough of a replication ID to recognize it.
func shortID(id string) string { return id[:min(8, len(id))] }

// endCutover handles the end of a cutover: this instance has everything, or failure says why not.
func (s *Server) endCutover(f *originFollowed, r instance.CutoverRequest, remark string, failure error) *instance.Error {
	if f.cutover != nil {
		f.cutover()
		f.cutover = nil
	}
	err := s.core.EndCutover(r.Epoch, failure)
	if err == nil {
		f.state.Left, f.state.Remark = true, remark
		f.state.Standby.Drained = f.settings.Standby != nil && r.Mode != instance.CutoverLeave
	}
	return err
}
