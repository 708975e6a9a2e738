package server

import (
	"time"

	"github.com/lockstep-db/lockstep/server/process/config"
)

// A wait of the server must not fill a client's output limit. So a client's requests stop running while many of its replies are
// held, or many pushes. The requests that pile up during a wait would fill the limit all the same if they ran at once. So afterwards they run
// only as fast as the client reads, until the client has read nothing for longWait. It may be one that sends all requests first.

// mostUnsentReplies is how many bytes of replies may wait in either case. That allows 250 MB/s with a round trip of 1 ms.
const mostUnsentReplies = 256 << 10

// catchUp is the state of a client whose requests may have to wait for its earlier replies.
type catchUp struct {
	until time.Duration // on the server's clock: so long the client's reading sets the pace
	waits bool          // the client is held back until replies have left
}

func (c *conn) beginCatchUp() { c.catchUp.until = c.server.clock.Mono + longWait }

// awaitReplies holds c back if too many of its replies are unsent because of a wait of the server, and reports whether it did.
func (c *conn) awaitReplies() bool {
	s := c.server
	most := unsentWithin(s.config.OutputLimits[outputClass(c)])
	if s.clientSizes.limit > 0 && s.clientSizes.used() > s.clientSizes.limit/2 {
		most = 0
	}
	switch left := c.catchUp.until - s.clock.Mono; {
	case c.session.Held() && (c.out.Held() > most || s.effects.pushes.isFull()):
	case left > 0 && c.out.Unsent() > most:
		s.reactor.After(left, func() {
			if s.clock.Mono >= c.catchUp.until {
				c.repliesLeft(false)
			}
		})
	default:
		return false
	}
	s.holdBack(c)
	c.catchUp.waits = true
	return true
}

// unsentWithin returns how many bytes of replies may wait under an output limit.
func unsentWithin(limit config.OutputLimit) int {
	most := int64(mostUnsentReplies)
	for _, bytes := range [...]int64{limit.Hard, limit.Soft} {
		if bytes > 0 {
			most = min(most, bytes/4)
		}
	}
	return int(most)
}

// repliesLeft lets c's next request try again, if it waits for replies. progress says that c's socket has taken some.
func (c *conn) repliesLeft(progress bool) {
	if !c.catchUp.waits {
		return
	}
	if progress {
		c.beginCatchUp()
	}
	c.server.release(c)
	c.server.reactor.Again()
}
