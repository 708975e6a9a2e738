package link_test

import (
	"fmt"
	"math/rand/v2"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/lockstep-db/lockstep/server/process/config"
	"github.com/lockstep-db/lockstep/server/replication/compression"
	"github.com/lockstep-db/lockstep/server/replication/link"
)

// compressedPair returns a primary, and a replica that has asked it for a compressed full resync. feed and
// uplink are the two ends of the link.
func compressedPair(t *testing.T) (leader, follower *server, feed *replica, uplink *primary) {
	leader, follower = newServer(t, true), newServer(t, false)
	offer := compression.Offer{Mode: compression.Yes, Setting: compression.Yes}
	uplink, feed = follower.follow(), leader.replica("capa", offer.Capability(), "capa", offer.FormatCapability())
	uplink.greets()
	feed.asks("?", -1)
	leader.pass(0)
	return leader, follower, feed, uplink
}

func streamingPair(t *testing.T) (leader, follower *server, feed *replica, uplink *primary) {
	leader, follower, feed, uplink = compressedPair(t)
	leader.endSnapshot(nil)
	uplink.sends(feed.got())
	feed.acknowledges(leader.Offset())
	if u := follower.Uplink(); !u.Connected() || !u.Compressed() {
		t.Fatalf("no compressed link: %s", u.LastError())
	}
	return leader, follower, feed, uplink
}

var halfAMegabyte = "SET x " + strings.Repeat("value", 100_000)

// One read from the socket has many frames, and no further event comes for them.
func TestAllThatOneReadBringsIsApplied(t *testing.T) {
	leader, follower, feed, uplink := streamingPair(t)
	for range 10 {
		leader.write(halfAMegabyte)
	}
	sent := feed.got()
	if uplink.sends(sent); follower.Offset() != leader.Offset() || len(sent) > link.ReadSize {
		t.Errorf("%d bytes have brought the replica to %d of %d", len(sent), follower.Offset(), leader.Offset())
	}
}

func TestAHugeWriteIsCompressedWholeOverSeveralIterations(t *testing.T) {
	leader, follower, feed, uplink := streamingPair(t)
	leader.write(slices.Repeat([]string{halfAMegabyte}, 10)...)
	iterations := 1
	for ; feed.waits; iterations++ {
		feed.feed.Send()
	}
	sent := feed.got()
	uplink.sends(sent)
	if follower.Offset() != leader.Offset() || len(sent) > 50_000 {
		t.Errorf("%d bytes have brought the replica to %d of %d", len(sent), follower.Offset(), leader.Offset())
	}
	if iterations != 5 {
		t.Errorf("5 MB have taken %d iterations, and should take one for each MiB", iterations)
	}
}

func TestADamagedFrameEndsTheLinkAndCostsNoFullResync(t *testing.T) {
	leader, follower, feed, uplink := streamingPair(t)
	leader.write("SET good 1")
	good := leader.Offset()
	leader.write("SET damaged 1")
	uplink.sends(strings.Replace(feed.got(), "damaged", "changed", 1))
	if why := follower.Uplink().LastError(); !strings.Contains(why, "checksum") {
		t.Fatalf("the link has ended with %q", why)
	}
	if ask := follower.reached().greets(); ask != "PSYNC "+leader.History().ID+" "+decimal(good+1) {
		t.Errorf("it asks %q after offset %d", ask, good)
	}
}

// Otherwise a compressor that is slower than the writes gets the replica dropped, in each attempt.
func TestAResyncIsNotCompressedWhileTheStreamPilesUpBehindIt(t *testing.T) {
	leader, _, feed, _ := compressedPair(t)
	leader.settings.OutputLimits[config.ClassReplica] = config.OutputLimit{Hard: 1 << 20}
	part := halfAMegabyte[:50_000]
	leader.snapshot(part)
	before := len(feed.got())
	leader.write(halfAMegabyte)
	leader.snapshot(part)
	if after := len(feed.got()); before > len(part)/10 || after < len(part) {
		t.Errorf("%d bytes take %d, and under pressure %d", len(part), before, after)
	}
}

// The kernel reports room only when much of the buffer is free, so a slow link never refused a write, and never got zstd.
func TestALinkThatKeepsTheLoopWaitingGetsTheBestCompression(t *testing.T) {
	wireBytes := func(wait time.Duration) int64 {
		s := newServer(t, true)
		s.settings.ReplBacklogSize, s.settings.ReplCompression, s.settings.AvailabilityZone = 16<<20, compression.Auto, "a"
		s.Begin()
		from, random := s.Offset(), rand.New(rand.NewPCG(1, 1))
		for range 20_000 {
			s.write(fmt.Sprintf(`SET order:%d {"customer":%d,"state":"paid","currency":"EUR"}`, random.IntN(1e6), random.IntN(1e6)))
		}
		offer := compression.Offer{Mode: compression.Auto, Setting: compression.Auto, Zone: "b"}
		r := s.replica("capa", offer.Capability(), "capa", offer.FormatCapability())
		r.asks(s.History().ID, from+1)
		for r.waits {
			s.now += wait
			r.feed.Send()
		}
		_, wire := r.feed.Sent()
		return wire
	}
	if fast, slow := wireBytes(time.Millisecond), wireBytes(time.Second); slow > fast*4/5 {
		t.Errorf("a fast link gets %d bytes, and a slow one %d", fast, slow)
	}
}
