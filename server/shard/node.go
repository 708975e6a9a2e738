package shard

import (
	"maps"
	"time"

	"github.com/lockstep-db/lockstep/api/instance"
	"github.com/lockstep-db/lockstep/internal/slots"
	"github.com/lockstep-db/lockstep/server/data/command"
	"github.com/lockstep-db/lockstep/server/data/store"
	"github.com/lockstep-db/lockstep/server/process/config"
	"github.com/lockstep-db/lockstep/server/replication/link"
	"github.com/lockstep-db/lockstep/server/report/admin"
	"github.com/lockstep-db/lockstep/server/shard/move"
)

// Node is this server's place among the shards.
type Node struct {
	host   Host
	view   move.View
	served [slots.Count / 64]uint64 // view.Served, a bit for each

	told  instance.SlotMapRequest
	slots *slots.Map // as clients are told; nil: there is none yet
	own   *slots.Shard
	self  slots.Address

	// lenient: the shard has all slots, and serves clients that know nothing of them.
	lenient   bool
	crossSlot map[string]int64 // what only that has allowed, by command

	// Of a fixed map.
	probes   map[slots.Address]*probe
	replicas map[slots.Address]*peer // of this primary: see Relay

	peers []*peer
	buf   []byte // for reading from peers and probes
	// dropped counts the messages that were not sent to another shard.
	dropped int64
}

// Host is the server as a Node sees it.
type Host interface {
	Dialer
	Config() *config.Config
	Now() time.Duration
	// Offset is the replication offset.
	Offset() int64
	// HasData is false for a replica whose first full resync is not complete.
	HasData() bool
	// AwaitingSnapshot returns the addresses of the replicas whose full resync has yet to begin.
	AwaitingSnapshot() []slots.Address
	// Encrypted reports whether a call's client uses TLS.
	Encrypted(*command.Call) bool
	// PeerIP returns the remote address of a socket of DialShard; empty if that is not known.
	PeerIP(link.Socket) string
	Warningf(format string, args ...any)
}

// Dialer connects to other shards.
type Dialer interface {
	// DialShard calls then once, later, unless cancel is called before.
	DialShard(to instance.Endpoint, then func(link.Socket, error)) (cancel func())
	// ShardLogin returns as whom to log in there. An empty password says that this is not needed.
	ShardLogin() (user, password string)
}

// New returns a node that has neither slots nor a map.
func New(host Host) *Node {
	return &Node{host: host, crossSlot: map[string]int64{}, probes: map[slots.Address]*probe{}, replicas: map[slots.Address]*peer{}}
}

// Close ends the connections to other nodes.
func (n *Node) Close() {
	n.setPeers(nil)
	for _, p := range n.replicas {
		p.close()
	}
	for _, p := range n.probes {
		p.close()
	}
}

func (n *Node) readBuffer() []byte {
	if n.buf == nil {
		n.buf = make([]byte, link.ReadSize)
	}
	return n.buf
}

func (n *Node) serve(v move.View) {
	n.view = v
	clear(n.served[:])
	for slot := range v.Served.Each() {
		n.served[slot/64] |= 1 << (slot % 64)
	}
}

func (n *Node) serves(slot slots.Slot) bool { return n.served[slot/64]>>(slot%64)&1 != 0 }

// Usage returns the numbers of the metrics.
func (n *Node) Usage(db *store.DB) *admin.ShardUsage {
	return &admin.ShardUsage{ServedSlots: n.view.Served.Len(), HeldSlots: n.view.Doubted.Len(), HiddenKeys: db.HiddenLen(),
		DroppedMessages: n.dropped, CrossSlot: maps.Clone(n.crossSlot)}
}
