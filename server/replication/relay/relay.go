// Package relay is the primary's part in a migration or a standby.
//
// During a migration a cluster follows a server outside, its origin. Only the primary does so itself: it has its role and
// its epoch, but its stream comes from the origin byte by byte, and clients still write there. The other instances follow
// the primary as always. At the cutover the primary gives up its role, and the next one accepts writes.
//
// A Relay belongs to the event loop, and talks to the origin on goroutines of its own. It does not know clients or files.
package relay

import (
	"cmp"
	"context"
	"crypto/tls"
	"crypto/x509"
	"errors"
	"fmt"
	"strings"
	"sync"
	"time"

	"github.com/lockstep-db/lockstep/api/instance"
	"github.com/lockstep-db/lockstep/internal/lineage"
	"github.com/lockstep-db/lockstep/internal/needs"
	"github.com/lockstep-db/lockstep/server/process/config"
	"github.com/lockstep-db/lockstep/server/replication/commit"
	"github.com/lockstep-db/lockstep/server/replication/link"
	"github.com/lockstep-db/lockstep/server/replication/origin"
	"github.com/lockstep-db/lockstep/server/replication/resync"
	"github.com/lockstep-db/lockstep/server/replication/standby"
)

// Host is the server around a Relay.
type Host interface {
	// Elapsed reads the clock, and Post runs f on the event loop. Any goroutine may call them.
	Elapsed() time.Duration
	Post(f func()) bool

	Config() *config.Config
	DataIsEmpty() bool
	// CompareUser is needs.Cluster.User.
	CompareUser(name, rules string) (exists, sameRules bool, hashes []string)
	// Changed is called when State has news.
	Changed()
}

// Relay watches the origin while this instance follows one, and carries out the cutover.
type Relay struct {
	host Host
	core *commit.Core
	node *link.Node
	log  link.Logger
	work *sync.WaitGroup

	followed *followed // nil: this instance has no origin
}

// New returns a Relay without an origin. work counts its goroutines.
func New(host Host, core *commit.Core, log link.Logger, work *sync.WaitGroup) *Relay {
	return &Relay{host: host, core: core, node: core.Node(), log: log, work: work}
}

// IsStandby reports whether the origin is the source of a standby cluster.
func (r *Relay) IsStandby() bool { return r.followed != nil && r.followed.settings.Standby != nil }

// State returns what the operator is told about the origin, or nil if there is none.
func (r *Relay) State() *instance.OriginState {
	f := r.followed
	if f == nil {
		return nil
	}
	state := f.state
	state.Refusal = f.guard.Refusal()
	state.SourceBytes, state.SourceTooLarge = f.guard.Room.SourceBytes(), f.guard.Room.Lack() != nil
	if f.settings.Standby != nil {
		state.Standby = r.standbyState(f)
	}
	return &state
}

// originLook is how often the primary asks the origin how far its stream is.
const originLook = time.Second

// needsLooks is after how many looks the primary asks for the origin's settings and users again. That takes
// many commands, and each refusal shows in the origin's ACL LOG.
const needsLooks = 5

// followed is the origin of this primary. The reactor owns it.
type followed struct {
	settings instance.Origin
	login    origin.Login
	state    instance.OriginState
	source   standby.Tracker
	guard    resync.Guard
	watch    context.CancelFunc // ends the questions
	cutover  context.CancelFunc // ends the cutover under way; nil: there is none
}

// note records the origin's reply to a question that was sent at asked, or its failure.
func (f *followed) note(source standby.Source, failure error, asked time.Duration) {
	f.source.Note(source, failure, asked)
	f.state.LoginRefused = errors.Is(failure, origin.ErrPassword)
	if failure == nil {
		f.guard.Note(f.source.History())
		f.state.SourceFull = ""
	}
	if source.Full != nil && !f.settings.AllowFull {
		f.state.SourceFull = source.Full.Error()
	}
	f.guard.SparesSource = f.state.SourceFull != "" // the link may try an origin that does not answer, and then reports why
}

// Login reads an order's description of an origin.
func Login(o instance.Origin) (origin.Login, error) {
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

// RoleChanged has the questions to the origin follow a change of the role. alive ends with the server.
func (r *Relay) RoleChanged(alive context.Context, change commit.RoleChange) {
	r.leaveOrigin()
	if change.To == commit.Primary || change.To == commit.Replica {
		r.followed = nil
	}
	if change.To != commit.Relay {
		return
	}
	o := *change.Origin
	ctx, stop := context.WithCancel(alive)
	f := &followed{settings: o, watch: stop, state: instance.OriginState{Revision: o.Revision},
		login: origin.Login{Address: o.Address(), User: o.User, Password: o.Password, TLS: change.Target.Login.TLS}}
	f.guard = resync.Guard{Discard: o.Discard, Own: func() lineage.Copy {
		return r.node.AsCopy(r.host.DataIsEmpty())
	}}
	f.guard.SparesSource = !o.AllowFull && r.node.Offset() == 0 // until the origin has answered; one that was followed has a backlog
	r.followed, r.node.Guard = f, &f.guard
	if o.WithinMaxmemory {
		r.boundOrigin(ctx, f)
	}
	if o.Standby != nil {
		f.guard.Discard = o.Standby.Discard
		r.log.Noticef("Standby of %s", o.Address())
		r.work.Go(func() { r.watchSource(ctx, f) })
		return
	}
	r.work.Go(func() {
		r.watchOrigin(ctx, f)
	})
	r.log.Noticef("Following %s, a server outside the cluster, which takes the writes until the cutover", o.Address())
}

// leaveOrigin stops asking the origin, and ends a cutover that is under way. The status keeps
// what was known.
func (r *Relay) leaveOrigin() {
	f := r.followed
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
func (r *Relay) watchOrigin(ctx context.Context, f *followed) {
	var peer *origin.Peer
	defer func() {
		if peer != nil {
			peer.Close()
		}
	}()
	tick := time.NewTicker(originLook)
	defer tick.Stop()
	obstacle := ""
	var needed needs.Needs
	for look := 0; ctx.Err() == nil; look++ {
		var at *origin.Position
		fresh := peer == nil
		if fresh {
			var err error
			if peer, err = origin.Dial(ctx, f.login); err != nil {
				r.host.Post(func() { f.note(standby.Source{}, err, 0) })
			}
		}
		if peer != nil {
			position, follows, err := peer.Position()
			if err == nil {
				err = r.askOrigin(f, peer)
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
		if peer != nil && (fresh || look%needsLooks == 0) {
			seen, err := peer.Needs()
			if err == nil {
				needed = seen
			} else { // the last answer stands
				peer.Close()
				peer, needed.Unseen = nil, []string{err.Error()}
			}
		}
		found, wanted := obstacle, needed // the reactor may read them during the next look
		r.host.Post(func() { r.originSeen(f, at, found, wanted) })
		select {
		case <-tick.C:
		case <-ctx.Done():
		}
	}
}

// askOrigin has the origin describe its history to the guard.
func (r *Relay) askOrigin(f *followed, peer *origin.Peer) error {
	asked := time.Now()
	source, err := standby.Ask(peer)
	r.host.Post(func() { f.note(source, err, r.host.Elapsed()-time.Since(asked)) })
	return err
}

// originSeen records the origin's answer; at is nil when there is none.
func (r *Relay) originSeen(f *followed, at *origin.Position, obstacle string, needed needs.Needs) {
	if r.followed != f || f.state.Left || r.core.Machine().Fenced() {
		return
	}
	f.state.Offset = nil
	if at != nil && at.ID == r.node.History().ID {
		f.state.Offset = &at.Offset
	}
	differences := strings.Join(needed.Differences(needs.Cluster{Directives: r.host.Config().Values(), User: r.host.CompareUser}), "; ")
	uncompared := strings.Join(needed.Unseen, "; ")
	if f.state.Obstacle != obstacle || f.state.Differences != differences || f.state.Uncompared != uncompared {
		f.state.Obstacle, f.state.Differences, f.state.Uncompared = obstacle, differences, uncompared
		r.host.Changed()
	}
}

// watchSource is watchOrigin for a standby. It lets a held link begin when that loses nothing.
func (r *Relay) watchSource(ctx context.Context, f *followed) {
	standby.Watch(ctx, f.login, func(source standby.Source, failure error, asked time.Time) {
		r.host.Post(func() {
			if ctx.Err() != nil {
				return
			}
			f.note(source, failure, r.host.Elapsed()-time.Since(asked))
			if r.standbyState(f).Waits == "" {
				r.core.ReleaseRelay()
			}
			r.host.Changed()
		})
	})
}

// Lag implements freshness.Origin.
func (r *Relay) Lag() (lag time.Duration, known bool) {
	if r.followed == nil {
		return 0, false
	}
	own := standby.Own{ID: r.node.History().ID, Offset: r.node.Offset()}
	return r.followed.source.Lag(own, r.host.Elapsed())
}

// StaleAfter implements freshness.Origin. A standby has a limit of its own, because its source is far away.
func (r *Relay) StaleAfter() time.Duration {
	if r.IsStandby() {
		return time.Duration(r.host.Config().StandbyStaleAfter) * time.Second
	}
	return instance.StaleAfter
}

func (r *Relay) standbyState(f *followed) instance.StandbyState {
	own := standby.Own{Empty: true}
	if r.node.Whole() {
		own = standby.Own{ID: r.node.History().ID, Offset: r.node.Offset(), Empty: f.guard.Own().Empty}
	}
	state := f.source.State(own, r.host.Elapsed())
	state.TooSlow = cmp.Or(r.node.Uplink().Deferral(), state.TooSlow)
	state.Drained = f.state.Standby.Drained
	if r.core.Held() {
		state.Waits, state.Diverged = f.source.Obstacle(own, f.settings.Standby.Discard)
	}
	return state
}
