package link

import (
	"slices"

	"github.com/lockstep-db/lockstep/server/disk/rdb"
	"github.com/lockstep-db/lockstep/server/replication"
)

// queue bounds the snapshot's bytes that wait for one replica's socket.
const queue = 4 << 20

// sockets is the Sink that sends straight to the sockets of replicas. They share its buffers,
// and the slowest of them sets the pace.
type sockets struct {
	node   *Node
	feeds  []*Feed
	mark   string // ends the snapshot, whose size is not known beforehand
	sum    uint64 // the checksum so far
	due    bool   // send is going to run
	resume func() // continues the snapshot that waits for a socket; nil: it does not wait

	compresses bool

	out  [][]byte     // the buffers that a replica has yet to be sent; each body is an end of this list
	back func([]byte) // gets the others; nil: nobody does
}

// snapshotToSockets begins the snapshot now, and sends it straight to the replicas' sockets.
func (n *Node) snapshotToSockets(feeds []*Feed, dialect rdb.Dialect) {
	k := &sockets{node: n, mark: n.NewID()[:replication.MarkLen], compresses: allCompress(feeds)}
	sn, err := n.Host.BeginSnapshot(k, dialect)
	if err != nil {
		n.notBegun(feeds, err)
		return
	}
	n.snapshot = sn
	for _, f := range feeds {
		if f.join(sn) {
			f.head = replication.AppendMarkedHeader(f.head, k.mark)
			f.framed = true
			f.sockets, f.burst = k, sn.Burst
			k.feeds = append(k.feeds, f)
		}
	}
	n.Logger.Noticef("Starting a snapshot for %d replicas, straight to their sockets, at offset %d", len(k.feeds), sn.Offset)
	if len(k.feeds) == 0 {
		n.Host.AbortSnapshot()
	}
}

// leave removes a replica that is gone. The snapshot ends with its last one.
func (k *sockets) leave(f *Feed) {
	k.feeds = slices.DeleteFunc(k.feeds, func(o *Feed) bool { return o == f })
	if len(k.feeds) == 0 {
		k.node.Host.AbortSnapshot()
		return
	}
	k.goOn()
}

// wrote is called when f's socket has taken bytes of the snapshot. before is how many had
// been waiting.
func (k *sockets) wrote(f *Feed, before int64) {
	k.giveBack()
	if before > queue/2 && f.bodyLen <= queue/2 {
		k.goOn()
	}
}

// ReturnTo implements Sink.
func (k *sockets) ReturnTo(back func([]byte)) { k.back = back }

// giveBack returns the buffers that all sockets have taken.
func (k *sockets) giveBack() {
	needed := 0
	for _, f := range k.feeds {
		needed = max(needed, len(f.body))
	}
	for ; len(k.out) > needed; k.out = k.out[1:] {
		k.back(k.out[0])
		k.out[0] = nil
	}
}

func (k *sockets) goOn() {
	if resume := k.resume; resume != nil {
		k.resume = nil
		resume()
	}
}

// Take implements Sink.
func (k *sockets) Take(p []byte) {
	k.sum = rdb.Checksum(k.sum, p)
	k.queue(p)
	if k.back != nil {
		k.out = append(k.out, p)
	}
	if !k.due {
		k.due = true
		k.node.Clock.After(0, k.send)
	}
}

func (k *sockets) queue(p []byte) {
	for _, f := range k.feeds {
		f.body = append(f.body, p)
		f.bodyLen += int64(len(p))
	}
}

// send writes what has become available for sockets that are not blocked.
func (k *sockets) send() {
	k.due = false
	for _, f := range slices.Clone(k.feeds) { // writing may close one
		f.kick()
	}
}

// Full implements Sink.
func (k *sockets) Full(resume func()) bool {
	if !slices.ContainsFunc(k.feeds, func(f *Feed) bool { return f.bodyLen > queue }) {
		return false
	}
	k.resume = resume
	return true
}

// Finish implements Sink. The snapshot itself is done; the rest waits for the sockets.
func (k *sockets) Finish(done func(error)) {
	k.queue(append(rdb.AppendEOF(nil, k.sum), k.mark...))
	k.out = nil
	for _, f := range k.feeds {
		f.bodyDone, f.sockets = true, nil
	}
	done(nil)
	k.send()
}

// Abandon implements Sink. The replicas are dropped by SnapshotEnded.
func (k *sockets) Abandon() {
	k.out = nil
	for _, f := range k.feeds {
		f.sockets = nil
	}
}
