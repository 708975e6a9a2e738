package link

import (
	"errors"
	"slices"
	"syscall"
	"time"

	"github.com/lockstep-db/lockstep/server/config"
	"github.com/lockstep-db/lockstep/server/internal/compression"
)

var errCompressionChanged = errors.New("lockstep-repl-compression or availability-zone has changed")

const (
	// compressedBudget replaces budget on a compressed link: it takes about as long.
	compressedBudget = 2 * compression.MaxContent
	// compressAtOnce bounds how long replies and heartbeats wait for the compressor, to about 10 ms. The
	// rest of a larger write is stored.
	compressAtOnce = 1 << 20
	// congestedFor is how long after its socket was full a link counts as the limit, rather than the CPU.
	congestedFor = 250 * time.Millisecond
	// readsAtOnce is how many frames a replica applies before it turns to its clients.
	readsAtOnce = 16
)

// output is where a Feed writes: its Conn, or a compressor before that.
type output interface {
	compression.Socket
	WriteParts(parts [][]byte) (int, syscall.Errno)
}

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
	n := f.node
	n.compressing.Elapsed = n.Clock.Now
	if exact, ok := n.Clock.(interface{ Elapsed() time.Duration }); ok {
		n.compressing.Elapsed = exact.Elapsed
	}
	f.frames = compression.NewWriter(f.conn, &n.compressing)
	f.out = f.frames
}

// allowance is how many bytes one Send may compress. While the link is the limit, compression is what
// helps. Otherwise it must not be the reason why a replica falls so far behind that it is dropped, and
// begins anew. Nobody waits for a snapshot but the replica, so that may take more than its share of time.
func (f *Feed) allowance() int {
	n := f.node
	congested := f.fullAt != 0 && n.Clock.Now()-f.fullAt < congestedFor
	if !congested && (f.cursor != nil && n.nearLimit(f.cursor.Pending()) || f.Online() && n.compressing.Spent()) {
		return 0
	}
	return compressAtOnce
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
		if now := u.offer(); now.Mode != u.offered.Mode || now.Zone != u.offered.Zone {
			u.Reconnect(errCompressionChanged)
		}
	}
}

// Compressed reports whether the primary sends frames.
func (u *Uplink) Compressed() bool { return u.frames != nil }

func (u *Uplink) offer() compression.Offer {
	c := u.node.Host.Config()
	// The last snapshot may have failed for the size that it has without LZF.
	o := compression.Offer{Mode: c.ReplCompression, Zone: c.AvailabilityZone, KeepLZF: u.transferFailed}
	if o.Mode == compression.Auto && u.via.Login != nil {
		o.Mode = compression.Yes // another cluster is usually far away, and its zones' names say nothing here
	}
	return o
}

// noticeFrames is called between the lines of the handshake.
func (u *Uplink) noticeFrames() {
	if len(u.in) > 0 && u.in[0] == compression.Magic && !u.Compressed() && u.offered.Capability() != "" {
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
