package loadprofile

import (
	"cmp"
	"slices"
	"time"
)

const (
	longestName = 128 // bytes of a key's or a client's name that are kept
	topEntries  = 20
	topClients  = 500
	// leastShare of the time makes an entry worth listing. Below it, chance decides which keys are sampled.
	leastShare = 0.01
	// A key that was sampled once is listed only if that call took loneCall, the default threshold of the slow log.
	// Durations are wall time, so a shorter call has more likely waited for a processor than worked.
	loneCall = 10 * time.Millisecond
)

// cost is the estimated cost of some commands.
type cost struct {
	time    time.Duration
	calls   float64
	samples int
}

func (c cost) plus(other cost) cost {
	return cost{time: c.time + other.time, calls: c.calls + other.calls, samples: c.samples + other.samples}
}

type key struct {
	database int
	name     string
}

// window collects samples.
type window struct {
	began   time.Duration
	samples int           // including duplicates
	line    time.Duration // the estimated time of all commands, including duplicates

	total     cost
	byClient  map[Client]cost
	byKey     map[key]cost
	byCommand map[string]cost
}

func newWindow(now time.Duration) *window {
	return &window{began: now, byClient: map[Client]cost{}, byKey: map[key]cost{}, byCommand: map[string]cost{}}
}

// add takes a sample that stands for so many calls.
func (w *window) add(s Sample, calls float64) {
	c := cost{time: time.Duration(calls * float64(s.Took)), calls: calls, samples: 1}
	w.samples++
	w.line += c.time
	if !s.isLoad() {
		return
	}
	w.total = w.total.plus(c)
	s.Client.Name, s.Client.User = cut(s.Client.Name), cut(s.Client.User)
	w.byClient[s.Client] = w.byClient[s.Client].plus(c)
	w.byCommand[s.Command] = w.byCommand[s.Command].plus(c)
	if s.Key != nil {
		k := key{database: s.Database, name: string(cut(s.Key))}
		w.byKey[k] = w.byKey[k].plus(c)
	}
}

func cut[T string | []byte](name T) T { return name[:min(len(name), longestName)] }

// profile is what remains of a complete window.
type profile struct {
	began, ended time.Duration
	total        cost
	clients      []entry[Client]
	keys         []entry[key]
	commands     []entry[string]
}

type entry[T any] struct {
	of T
	cost
}

func (w *window) profile(now time.Duration) *profile {
	least := time.Duration(leastShare * float64(w.total.time))
	keys := heaviest(w.byKey, topEntries, func(c cost) bool { return c.time >= least && (c.samples > 1 || c.time >= loneCall) })
	return &profile{
		began: w.began, ended: now, total: w.total, keys: keys,
		// A Deployment may have a hundred pods with less than leastShare each, and only the viewer can add them up.
		clients:  heaviest(w.byClient, topClients, func(cost) bool { return true }),
		commands: heaviest(w.byCommand, topEntries, func(c cost) bool { return c.time >= least }),
	}
}

// heaviest returns up to most entries, the one with the most time first.
func heaviest[T comparable](costs map[T]cost, most int, listed func(cost) bool) (entries []entry[T]) {
	for of, c := range costs {
		if listed(c) {
			entries = append(entries, entry[T]{of, c})
		}
	}
	slices.SortFunc(entries, func(a, b entry[T]) int { return cmp.Compare(b.time, a.time) })
	return entries[:min(len(entries), most)]
}
