package keystats

import (
	"slices"
	"time"

	"github.com/lockstep-db/lockstep/internal/keymetrics"
	"github.com/lockstep-db/lockstep/server/process/repeated"
	"github.com/lockstep-db/lockstep/server/replication/link"
)

const (
	// walkPeriod is the time between the beginnings of two periodic walks, unless one takes longer.
	walkPeriod = 5 * time.Minute
	// retryPause follows a walk that could not begin or was interrupted.
	retryPause = 10 * time.Second
)

// periodic is the state of the walks for the metrics of groups. Without globs it is zero. With globs, exactly one of
// walk and timer is set.
type periodic struct {
	globs []string
	walk  *walk
	timer link.Timer
	last  *keymetrics.Groups // of the last complete walk; nil: there is none

	failures repeated.Line
}

func (s *Stats) setGroups(globs []string) {
	if slices.Equal(globs, s.periodic.globs) {
		return
	}
	s.periodic.stop()
	s.periodic = periodic{globs: globs}
	if len(globs) > 0 {
		s.walkAfter(0)
	}
}

func (p *periodic) stop() {
	if p.walk != nil {
		p.walk.stop()
	}
	if p.timer != nil {
		p.timer.Stop()
	}
	p.walk, p.timer = nil, nil
}

// walkAfter ends the periodic walk, if one runs, and plans the next.
func (s *Stats) walkAfter(pause time.Duration) {
	s.periodic.stop()
	s.periodic.timer = s.host.After(pause, s.walkPeriodically)
}

// leavesGroupsToReplicas reports whether the server neither counts nor reports groups. It drops the last result then:
// beside the replicas' newer ones, that would be taken for the maximum.
func (s *Stats) leavesGroupsToReplicas() bool {
	leaves := s.host.Leads() && s.host.HasClusterReplica()
	if leaves {
		s.periodic.last = nil
	}
	return leaves
}

func (s *Stats) walkPeriodically() {
	if s.leavesGroupsToReplicas() || s.host.Loading() || s.running() != nil {
		s.walkAfter(retryPause)
		return
	}
	p, began := &s.periodic, s.host.Elapsed()
	p.timer = nil
	p.walk = s.beginWalk(question{globs: p.globs}, true, func(err error) {
		if err != nil {
			if text, due := p.failures.Tell(err.Error(), s.host.Elapsed()); due && !s.host.Loading() {
				s.host.Warningf("The keys could not be counted for %s, which is tried again: %s", keymetrics.GroupsDirective, text)
			}
			s.walkAfter(retryPause)
			return
		}
		p.last = groupMetrics(p.walk.census, time.UnixMilli(s.host.UnixMilli()))
		s.walkAfter(max(0, began+walkPeriod-s.host.Elapsed()))
	})
}

// groupMetrics reports each glob in database 0 even if no key matches it, so that a group that has emptied reads 0.
func groupMetrics(c *census, completed time.Time) *keymetrics.Groups {
	databases := c.databases
	if len(databases) == 0 || databases[0].index != 0 {
		databases = slices.Insert(databases, 0, databaseTallies{groups: make([]tally, len(c.globs)+1)})
	}
	patterns := append(slices.Clone(c.globs), keymetrics.Other)
	result := &keymetrics.Groups{Completed: completed}
	for _, db := range databases {
		for i, t := range db.groups {
			if t.keys > 0 || db.index == 0 {
				result.Groups = append(result.Groups, keymetrics.Group{
					Database: db.index, Pattern: patterns[i], Keys: t.keys, Bytes: t.bytes, PersistentBytes: t.persistentBytes,
				})
			}
		}
	}
	return result
}
