package link

import (
	"errors"
	"slices"
	"syscall"
	"time"

	"github.com/lockstep-db/lockstep/server/process/config"
	"github.com/lockstep-db/lockstep/server/replication/compression"
)

var errCompressionChanged = errors.New("lockstep-repl-compression or availability-zone has changed")

const (
	// compressedBudget replaces budget on a compressed link: it takes about as long.
	compressedBudget = 2 * compression.MaxContent
	// compressAtOnce bounds how long replies and heartbeats wait for the compressor, to about 5 ms, or more with zstd. The
	// rest of a larger write follows in the next iterations, in which the links take turns, and so keep sharing their frames.
	compressAtOnce = 1 << 20
	// readsAtOnce is how many frames a replica applies before it turns to its clients.
	readsAtOnce = 16
)

// Compressed reports whether the replica gets frames.
func (f *Feed) Compressed() bool { return f.frames != nil }

// Sent returns how many bytes the replica was sent on this connection, before and after compression.
func (f *Feed) Sent() (plain, wire int64) {
	if f.Compressed() {
		return f.sent, f.frames.Written
	}
	return f.sent, f.sent
}

func (f *Feed) wantsCompression() bool {
	c := f.node.Host.Config()
	return f.offer.AcceptedBy(c.ReplCompression, c.AvailabilityZone)
}

// negotiate is called before the first byte is sent.
func (f *Feed) negotiate() {
	if !f.wantsCompression() {
		return
	}
	f.frames = compression.NewWriter(f.conn, &f.node.compressing)
	f.out = f.frames
}

// loopClock is the Clock of a real server, which also knows how long its event loop has waited for work.
type loopClock interface{ Idle() time.Duration }

// idle is how long the event loop has waited for work.
func (n *Node) idle() time.Duration {
	if exact, ok := n.Clock.(loopClock); ok {
		return exact.Idle()
	}
	return n.Clock.Now()
}

// effort is how hard one Send compresses.
func (f *Feed) effort() compression.Effort {
	n := f.node
	return f.congestion.Effort(n.Clock.Now(), compression.Demands{
		Always:    f.offer.Setting == compression.Yes || n.Host.Config().ReplCompression == compression.Yes,
		NearLimit: f.cursor != nil && n.nearLimit(f.cursor.Pending()),
	})
}

// allowance is how many bytes one Send passes on. New writes do not count against the budget, or the replica would fall
// behind a busy primary.
func (f *Feed) allowance() int {
	owed := f.fresh + f.postponed
	f.fresh, f.postponed = 0, 0
	if !f.Compressed() || f.frames.Stores() {
		return budget + int(owed)
	}
	f.postponed = max(0, owed-compressAtOnce)
	return compressedBudget + int(owed-f.postponed)
}

// writeStream sends the beginning of parts, which are at the cursor.
func (f *Feed) writeStream(parts [][]byte) (int, syscall.Errno) {
	if f.Compressed() {
		return f.frames.WriteStream(f.cursor.Next(), parts)
	}
	return f.conn.WriteParts(parts)
}

// nearLimit reports whether a quarter of the bytes wait for which a replica is dropped.
func (n *Node) nearLimit(waiting int64) bool {
	soft := n.Host.Config().OutputLimits[config.ClassReplica].Soft
	return n.overHardLimit(4*waiting) || soft > 0 && 4*waiting > soft
}

// Compresses reports whether all receivers get the snapshot compressed as a whole. Its values should
// then be left as they are.
func (k *sockets) Compresses() bool { return k.compresses }

func allCompress(feeds []*Feed) bool {
	return !slices.ContainsFunc(feeds, func(f *Feed) bool { return !f.Compressed() || f.offer.KeepLZF })
}

// renegotiate applies changed settings to the links on which the stream flows. Those that would be
// made otherwise now are made anew, by a partial resync.
func (n *Node) renegotiate() {
	for _, f := range slices.Clone(n.feeds) {
		if f.progress.HasAcked && f.wantsCompression() != f.Compressed() {
			f.drop(errCompressionChanged.Error())
		}
	}
	if u := n.uplink; u != nil && u.Connected() {
		if now := u.offer(); now.Mode != u.offered.Mode || now.Setting != u.offered.Setting || now.Zone != u.offered.Zone {
			u.Reconnect(errCompressionChanged)
		}
	}
}

// Compressed reports whether the primary sends frames.
func (u *Uplink) Compressed() bool { return u.frames != nil }

func (u *Uplink) offer() compression.Offer {
	c := u.node.Host.Config()
	// The last snapshot may have failed for the size that it has without LZF.
	o := compression.Offer{Mode: c.ReplCompression, Setting: c.ReplCompression, Zone: c.AvailabilityZone, KeepLZF: u.transferFailed}
	if o.Mode == compression.Auto && u.via.Login != nil {
		o.Mode = compression.Yes // another cluster is usually far away, and its zones' names say nothing here
	}
	return o
}

// noticeFrames is called between the lines of the handshake.
func (u *Uplink) noticeFrames() {
	if len(u.in) > 0 && u.in[0] == compression.Format && !u.Compressed() && u.offered.Capability() != "" {
		u.frames, u.in = compression.NewReader(u.in[1:], u.socket.Read), nil
	}
}

// readPlain is the socket's Read, after decompression.
func (u *Uplink) readPlain(p []byte) (int, syscall.Errno) {
	if u.Compressed() {
		return u.frames.Read(p)
	}
	return u.socket.Read(p)
}

// whyEnded is the reason for which readPlain has ended the link.
func (u *Uplink) whyEnded() error {
	if u.Compressed() && u.frames.Err() != nil {
		return u.frames.Err()
	}
	return errClosed
}

// readFrames goes on with the frames that have left the socket, since no event comes for them.
func (u *Uplink) readFrames() {
	for i := 0; u.Compressed() && !u.resting && u.frames.Buffered(); i++ {
		if i == readsAtOnce {
			u.readFramesSoon()
			return
		}
		u.readOnce()
	}
}

func (u *Uplink) readFramesSoon() {
	if stop(&u.moreFrames); u.Compressed() {
		u.moreFrames = u.node.Clock.After(0, u.readFrames)
	}
}
