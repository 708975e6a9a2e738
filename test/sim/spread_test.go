package sim

import (
	"slices"
	"testing"
	"time"

	"github.com/lockstep-db/lockstep/controllers/decide"
)

// Two instances share a node, twice in a row. One replica moves if that helps, and while the cluster can spare it (G9).

// vacancy is what a replica on a shared node finds at its own, which is empty.
type vacancy int

const (
	noVacancy vacancy = iota
	hasRoom
	isFull // only the scheduler knows that
	beyondVolume
)

func (w *world) vacancies() map[string][]decide.Vacancy {
	if w.vacancy == noVacancy {
		return nil
	}
	all := map[string][]decide.Vacancy{}
	for s := range w.nodeOf {
		all[s.name] = []decide.Vacancy{{Node: s.name, BeyondVolume: w.vacancy == beyondVolume}}
	}
	return all
}

// schedule gives a new pod a node to itself if it can.
func (w *world) schedule(s *server) {
	if w.vacancy == hasRoom {
		delete(w.nodeOf, s)
	}
}

// forgetMove writes the part of the report on which the next move depends.
func (o *operator) forgetMove() {
	if o.Cluster.Status.Spreading != nil && decide.Reported(o.Cluster, o.Obs, o.Decision, nil, o.Now()).Status.Spreading == nil {
		next := o.Cluster.DeepCopy()
		next.Status.Spreading = nil
		_ = o.Store(next) // the next reconcile tries again
	}
}

func (w *world) replicasMoved() int {
	return w.occurred[occurrence{"deletion", string(decide.DeleteCrowded)}]
}

func spreadAgain(seed uint64) *world {
	w := newPoolWorld(seed)
	defer w.end()
	w.api.scale(3)
	w.mustSoon("scale", w.isWhole)
	for round := 0; round < 2 && w.broken == ""; round++ {
		before, crowded := w.replicasMoved(), w.someReplica()
		others := slices.DeleteFunc(slices.Clone(w.wanted()), func(s *server) bool { return s == crowded })
		other := others[w.rng.IntN(2)]
		losesNode := w.chance(40)
		if losesNode {
			w.loseNode(others[w.rng.IntN(2)], 15*time.Second)
			w.run(w.now + 3*time.Second)
		} else if w.chance(50) {
			leader := w.leader()
			w.after(w.upTo(time.Second), func() { w.killOperator(leader, time.Second) })
		}
		epoch := w.clients.epoch
		w.nodeOf, w.vacancy = map[*server]string{crowded: "shared", other: "shared"}, hasRoom+vacancy((seed+uint64(round))%3)
		w.run(w.now + 50*time.Second)
		if w.vacancy == isFull {
			w.killOperator(w.leader(), time.Second) // the next one must not try again
			w.run(w.now + spreadRetry)
		}
		want := map[vacancy]int{hasRoom: 1, isFull: 1}[w.vacancy]
		if moved := w.replicasMoved() - before; moved != want {
			w.fail("G9: %d replicas were moved, want %d", moved, want)
		}
		clear(w.nodeOf)
		w.mustSoon("be whole", w.isWhole)
		w.mustSoon("forget the move", func() bool { return w.api.cluster.Status.Spreading == nil })
		if !losesNode {
			w.mustMoveWithoutLoss(epoch, 1)
		}
	}
	return w
}

// spreadRetry is longer than the operator's first rest.
const spreadRetry = 70 * time.Second

func TestAClusterSpreadsItselfAgain(t *testing.T) { playSeeds(t, max(3, *drainSeeds/3), spreadAgain) }
