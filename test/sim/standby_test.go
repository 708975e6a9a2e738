package sim

import (
	"cmp"
	"math/rand/v2"
	"slices"
	"testing"
	"time"

	"github.com/lockstep-db/lockstep/api/instance"
	"github.com/lockstep-db/lockstep/api/v1alpha1"
	"github.com/lockstep-db/lockstep/controllers/decide"
	"github.com/lockstep-db/lockstep/internal/lineage"
	"github.com/lockstep-db/lockstep/server/replication/resync"
)

// A standby is a world of its own on the same timeline, with its own operators and faults. It begins empty,
// and may be promoted by force at the end.

var sourceService = instance.Endpoint{Host: "demo-rw", Port: 6379}

func (w *world) addStandby() {
	west := &world{timeline: w.timeline, source: w, cut: map[[2]string]time.Duration{}, settings: w.settings, calm: 95,
		mutation: mutation{disasters: true}, faultDice: rand.New(rand.NewPCG(w.rng.Uint64(), 8))}
	west.clients = clients{committed: map[uint64]string{}, promoted: map[uint64]string{}, lost: map[uint64]int64{}}
	instances := 1 + w.rng.IntN(3)
	west.api = newAPIServer(west, int32(instances))
	c := west.api.cluster
	c.Name, c.UID = "west", "west"
	c.Spec.Standby = &v1alpha1.StandbySpec{OriginSpec: v1alpha1.OriginSpec{Host: sourceService.Host, Port: int32(sourceService.Port)}}
	w.standby = west
	west.populate(instances, 2)
}

func (w *world) name() string {
	if w.api == nil {
		return "demo"
	}
	return w.api.cluster.Name
}

// allServers are those of both regions.
func (w *world) allServers() []*server {
	if other := cmp.Or(w.source, w.standby); other != nil {
		return slices.Concat(w.servers, other.servers)
	}
	return w.servers
}

// routedTo is where the writers' Service leads.
func (w *world) routedTo() *server { return cmp.Or(w.clients.primary, w.servers[0]) }

// Origin implements failover.Kubernetes. It is nil unless the operator's cluster is a standby.
func (o *operator) Origin() (*instance.Origin, error) {
	if followed, _ := decide.Followed(o.Cluster); followed == nil {
		return nil, nil
	}
	discard := o.Cluster.Spec.Standby.DiscardHistory
	return &instance.Origin{Endpoint: sourceService, Revision: discard, Standby: &instance.StandbyTerms{Discard: discard}}, nil
}

// promoteStandby has a standby leave its source, and go on with what it has.
func (w *world) promoteStandby() {
	had := slices.Clone(w.server(w.api.cluster.Status.Primary).writes)
	w.say("%s is to be promoted", w.name())
	w.api.change(func(c *v1alpha1.LockstepCluster) { c.Spec.Standby.Promote = v1alpha1.PromoteForced })
	w.mustSoon("take writes", w.isWhole)
	if s := w.routedTo(); commonPrefix(had, s.writes) < len(had) {
		w.fail("G9: the standby had %d writes before its promotion, and %s has %d", len(had), s.name, len(s.writes))
	}
}

// cutOver leaves the source at once, which is all that a forced promotion asks for.
func (s *server) cutOver(r instance.CutoverRequest) *instance.Error {
	if err := s.core.BeginCutover(r); err != nil {
		return err
	}
	err := s.core.EndCutover(r.Epoch, nil)
	s.leftOrigin = err == nil
	return err
}

// relay is what the primary of a standby knows of its source.
type relay struct {
	resync.Guard
	revision string
}

// followOrigin begins to ask the source for its history, or ends that if o is nil.
func (h host) followOrigin(o *instance.Origin) {
	h.relay, h.leftOrigin = nil, false
	if o == nil {
		return
	}
	w := h.world
	r := &relay{resync.Guard{Discard: o.Standby.Discard, Own: func() lineage.Copy { return h.node.AsCopy(len(h.writes) == 0) }}, o.Revision}
	if h.relay = r; !w.source.mutation.unguarded {
		h.node.Guard = r
	}
	var ask func()
	ask = func() {
		if source := w.source.routedTo(); source.alive && !source.stopped() && w.reachable(h.name, source.name) {
			history := source.node.AsCopy(false).History
			h.After(w.travel(), func() { r.Note(history) })
		}
		if h.relay == r {
			h.After(250*time.Millisecond, ask)
		}
	}
	ask()
}

func (s *server) describeOrigin(st *instance.Status) {
	if r := s.relay; r != nil {
		st.Origin = &instance.OriginState{Revision: r.revision, Refusal: r.Refusal()}
	}
	if s.leftOrigin {
		st.Origin = &instance.OriginState{Left: true}
	}
}

// cutRegions keeps the standby from its source, so that it may be behind the archive.
func (w *world) cutRegions(d time.Duration) {
	for _, near := range w.standby.servers {
		for _, far := range w.servers {
			near.resetLinks(far)
			w.standby.cutPair(near.name, far.name, d)
		}
	}
}

// inStep reports whether all instances of a standby have the history of their source.
func (w *world) inStep() bool {
	return !slices.ContainsFunc(w.servers, func(s *server) bool {
		return !s.linked() || s.node.History().ID != w.source.routedTo().node.History().ID
	})
}

// standbyWithoutSource updates a standby twice while its source is down, and keeps that down for longer than repl-timeout.
func standbyWithoutSource(seed uint64) *world {
	w := newDisasterWorld(seed, mutation{disasters: true, appendOnly: true})
	defer w.end()
	w.addStandby()
	west := w.standby
	w.smooth, west.smooth = true, true
	west.api.scale(int32(len(west.servers)))
	west.mustSoon("follow its source", west.inStep)
	w.run(w.now + 3*time.Second)
	w.cutRegions(time.Hour)
	w.run(w.now + 2*time.Second)
	had := slices.Clone(west.server(west.api.cluster.Status.Primary).writes)
	isWhole := func() bool {
		return !slices.ContainsFunc(west.wanted(), func(s *server) bool {
			hasRole := s.linked() || (s.alive && s.name == west.api.cluster.Status.Primary)
			return !hasRole || s.deleting || s.image != west.api.cluster.Spec.Image || !slices.Equal(s.writes, had)
		})
	}
	for range 2 {
		west.update(nil, 0)
		if !w.comesWithin(time.Minute, isWhole) {
			w.fail("G10: the standby's update does not end without its source; the step is %+v", west.leadersStep())
		}
	}
	if w.comesWithin(70*time.Second, func() bool { return !isWhole() }) {
		w.fail("G10: the standby falls apart without its source")
	}
	return w
}

func TestAStandbyStaysWholeWithoutItsSource(t *testing.T) { playSeeds(t, 3, standbyWithoutSource) }
