package sim

import "time"

// Links and replicas that work, but at about half of the clients' write rate.

const (
	slowEvery = 100 * time.Millisecond
	slowBytes = int(slowEvery/writeEvery) * writeSize / 2
)

// slowness says until when links deliver, and replicas read, only slowBytes in each slowEvery.
type slowness struct {
	links    map[[2]string]time.Duration
	replicas map[*server]time.Duration
}

func (w *world) slowDownLink(a, b string, d time.Duration) {
	if w.slow.links == nil {
		w.slow.links = map[[2]string]time.Duration{}
	}
	w.say("the link between %s and %s is slow for %v", a, b, d.Round(time.Millisecond))
	w.slow.links[pair(a, b)] = w.now + d
}

func (w *world) slowDownReplica(s *server, d time.Duration) {
	if w.slow.replicas == nil {
		w.slow.replicas = map[*server]time.Duration{}
	}
	w.say("%s is slow for %v", s.name, d.Round(time.Millisecond))
	w.slow.replicas[s] = w.now + d
}

// trickle delivers a part of what is on its way to a replica, if the link is slow. It reports whether a rest remains.
func (k *socket) trickle() bool {
	w := k.world
	if k.dialed || len(k.out) <= slowBytes || w.slow.links[pair(k.on.name, k.peer.on.name)] <= w.now {
		return false
	}
	k.peer.in, k.out = append(k.peer.in, k.out[:slowBytes]...), k.out[slowBytes:]
	k.peer.tell()
	w.after(slowEvery, k.arrive)
	return true
}

// pause is how long a slow replica waits before it reads again; 0 for all other sockets.
func (k *socket) pause() time.Duration {
	if k.dialed && k.world.slow.replicas[k.on.server] > k.world.now {
		return max(0, k.readAt+slowEvery-k.world.now)
	}
	return 0
}

// room is the part of a buffer that a read may fill.
func (k *socket) room(p []byte) []byte {
	if !k.dialed || k.world.slow.replicas[k.on.server] <= k.world.now {
		return p
	}
	k.readAt = k.world.now
	return p[:min(len(p), slowBytes)]
}

// slowDelivery is how long the next bytes to a replica take at least.
func (k *socket) slowDelivery() time.Duration {
	if !k.dialed && k.world.slow.links[pair(k.on.name, k.peer.on.name)] > k.world.now {
		return slowEvery
	}
	return 0
}
