//go:build disks

package disks

import (
	"errors"
	"net"
	"os"
	"strconv"
	"strings"
	"sync"
	"time"

	"github.com/lockstep-db/lockstep/test/rig/respclient"
)

// span is a time since the load began.
type span struct{ from, to time.Duration }

// phase is a part of the load. BGREWRITEAOF is sent between the two.
type phase struct {
	name string
	span
}

var (
	steady  = phase{"steady", span{0, 25 * time.Second}}
	rewrite = phase{"rewrite", span{steady.to, 55 * time.Second}}
	phases  = []phase{steady, rewrite}
)

// write is a request, up to its reply or the end of the load.
type write struct {
	span
	acknowledged bool
}

type writes []write

// longest counts a write for each phase in which it has waited, up to the end of that phase.
func (all writes) longest(p phase) (longest time.Duration) {
	for _, w := range all {
		if w.to > p.from && w.from < p.to {
			longest = max(longest, min(w.to, p.to)-w.from)
		}
	}
	return longest
}

func (all writes) shareOfWaits(p phase) float64 {
	var waited time.Duration
	for _, w := range all {
		if w.to-w.from > time.Second/2 {
			waited += max(0, min(w.to, p.to)-max(w.from, p.from))
		}
	}
	return float64(waited) / float64(p.to-p.from)
}

func (all writes) perSecond(p phase) (rate float64) {
	for _, w := range all {
		if w.acknowledged && w.to > p.from && w.to <= p.to {
			rate += 1 / (p.to - p.from).Seconds()
		}
	}
	return rate
}

// record is what the clients of one server have seen.
type record struct {
	addr       string
	began      time.Time
	valueBytes int
	// One client sends INCR ten times a second, and another one offers the load.
	small, bulk writes

	mu        sync.Mutex
	unsynced  []span        // from the acknowledgement of a write until WAITAOF has confirmed it
	refusedAt time.Duration // 0: never
	refusal   string
	failure   error
}

// runLoad runs both phases against a server, and probes it each second on a new connection.
func runLoad(addr string, bytesPerSecond int, awaitsSyncs bool) *record {
	const valuesPerSecond, keys = 10, 50
	r := &record{addr: addr, began: time.Now(), valueBytes: bytesPerSecond / valuesPerSecond}
	value := strings.Repeat("v", r.valueBytes)
	var clients sync.WaitGroup
	clients.Go(func() { r.small = r.repeat(func(int) []string { return []string{"INCR", "n"} }) })
	clients.Go(func() {
		r.bulk = r.repeat(func(n int) []string { return []string{"SET", strconv.Itoa(n % keys), value} })
	})
	clients.Go(func() {
		time.Sleep(steady.to)
		r.connect(func(c *respclient.Client) { r.ask(c, "BGREWRITEAOF") })
	})
	for ; r.now() < rewrite.to-time.Second; time.Sleep(time.Second) {
		clients.Go(func() { r.connect(func(c *respclient.Client) { r.probe(c, awaitsSyncs) }) })
	}
	clients.Wait()
	return r
}

func (r *record) now() time.Duration { return min(time.Since(r.began), rewrite.to) }

func (r *record) connect(use func(*respclient.Client)) {
	conn, err := net.Dial("tcp", r.addr)
	if err != nil {
		r.note(err)
		return
	}
	defer conn.Close()
	r.note(conn.SetDeadline(r.began.Add(rewrite.to)))
	use(respclient.New(conn, 4096))
}

// repeat sends a request every 100 ms, or as soon as the one before has its reply.
func (r *record) repeat(request func(n int) []string) (all writes) {
	r.connect(func(c *respclient.Client) {
		for n := 0; r.now() < rewrite.to; n++ {
			from := r.now()
			acknowledged := r.ask(c, request(n)...)
			all = append(all, write{span{from, r.now()}, acknowledged})
			time.Sleep(from + 100*time.Millisecond - r.now())
		}
	})
	return all
}

// probe finds out when writes are refused, although the other clients may wait for ever, and when its write is synced.
func (r *record) probe(c *respclient.Client, awaitsSync bool) {
	if !r.ask(c, "INCR", "probe") || !awaitsSync {
		return
	}
	from := r.now()
	r.ask(c, "WAITAOF", "1", "0", "0")
	r.mu.Lock()
	defer r.mu.Unlock()
	r.unsynced = append(r.unsynced, span{from, r.now()})
}

func (r *record) ask(c *respclient.Client, args ...string) (acknowledged bool) {
	_, err := c.Ask(args...)
	r.note(err)
	return err == nil
}

func (r *record) note(err error) {
	r.mu.Lock()
	defer r.mu.Unlock()
	switch {
	case err == nil, errors.Is(err, os.ErrDeadlineExceeded):
	case !strings.Contains(err.Error(), "MISCONF"):
		r.failure = err
	case r.refusedAt == 0:
		r.refusedAt, r.refusal = r.now(), err.Error()
	}
}

// oldestUnsynced is the most that a power loss could have cost: the longest time from an unsynced write to a later
// acknowledgement.
func (r *record) oldestUnsynced() (age time.Duration) {
	for _, unsynced := range r.unsynced {
		for _, w := range r.small {
			if w.acknowledged && w.to <= unsynced.to {
				age = max(age, w.to-unsynced.from)
			}
		}
	}
	return age
}
