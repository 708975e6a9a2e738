package main

import (
	"context"
	"fmt"
	"os"
	"sync"
	"time"

	"github.com/lockstep-db/lockstep/api/instance"
)

// group is the stand-ins of one cluster. Replication between them is instantaneous. It implements victim.
type group struct {
	name     string
	neighbor func(ip string) *group

	mu                   sync.Mutex // guards what follows, and the stand-ins
	members              []*standIn
	killedAt, promotedAt time.Time
}

func (g *group) add(name, ip string, files mounts) error {
	config, err := os.ReadFile(files.config())
	if err != nil {
		return err
	}
	tls, err := instance.ServerTLS(files.certificates(), nil)
	if err != nil {
		return err
	}
	g.mu.Lock()
	defer g.mu.Unlock()
	s, err := boot(g, pod{
		name: name, ip: ip, tls: tls, id: randomID(), config: instance.ConfigVersion(string(config)),
		history: instance.History{ReplicationID: randomID(), SecondValidThrough: -1},
	})
	if err == nil {
		g.members = append(g.members, s)
	}
	return err
}

// primary is the one that takes writes, or nil. The caller holds the mutex.
func (g *group) primary() *standIn {
	for _, s := range g.members {
		if s.writes() == instance.WritesAllowed && !s.dead() {
			return s
		}
	}
	return nil
}

// replicate brings linked replicas up to date. The caller holds the mutex.
func (g *group) replicate() {
	for _, s := range g.members {
		if s.linked() {
			p := g.primary()
			s.history, s.offset, s.ledger, s.ackedAt = p.history, p.offset, p.ledger, time.Now()
		}
	}
}

// changed has all stand-ins send a status. The caller holds the mutex.
func (g *group) changed() {
	g.replicate()
	for _, s := range g.members {
		s.announce()
	}
}

func (g *group) change(f func()) {
	g.mu.Lock()
	defer g.mu.Unlock()
	f()
	g.changed()
}

func (g *group) killPrimary(context.Context) error {
	g.mu.Lock()
	defer g.mu.Unlock()
	g.killedAt = time.Now()
	p := g.primary()
	if p == nil {
		return fmt.Errorf("%s has no primary to kill", g.name)
	}
	p.sockets.kill()
	g.changed()
	return nil
}

// restart boots the killed stand-ins again, with their data.
func (g *group) restart() error {
	g.mu.Lock()
	defer g.mu.Unlock()
	for i, s := range g.members {
		if !s.dead() {
			continue
		}
		next, err := boot(g, s.pod)
		if err != nil {
			return err
		}
		g.members[i] = next
	}
	return nil
}

func (g *group) outage(context.Context) (time.Duration, error) {
	g.mu.Lock()
	defer g.mu.Unlock()
	if g.primary() == nil {
		return 0, fmt.Errorf("%s has no primary", g.name)
	}
	return g.promotedAt.Sub(g.killedAt), nil
}

func (g *group) recovered(context.Context) error {
	return g.all("does not replicate", func(s *standIn) bool { return s == g.primary() || s.linked() })
}

func (g *group) watchedSince(t time.Time) error {
	// A stream of an operator that has exited may write one more line before it notices.
	t = t.Add(100 * time.Millisecond)
	return g.all("is not watched", func(s *standIn) bool { return s.watchedAt.After(t) })
}

func (g *group) all(otherwise string, holds func(*standIn) bool) error {
	g.mu.Lock()
	defer g.mu.Unlock()
	for _, s := range g.members {
		if !holds(s) {
			return fmt.Errorf("%s %s", s.name, otherwise)
		}
	}
	return nil
}
