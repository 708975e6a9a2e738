package shard

import (
	"cmp"
	"crypto/sha256"
	"encoding/hex"
	"fmt"
	"math"
	"slices"
	"strings"

	"github.com/lockstep-db/lockstep/internal/slots"
	"github.com/lockstep-db/lockstep/server/data/command"
	"github.com/lockstep-db/lockstep/server/data/store"
	"github.com/lockstep-db/lockstep/server/net/resp"
)

func (n *Node) howToChange() string {
	if n.host.Config().Managed {
		return "The operator decides slots and roles: scale the LockstepShardSet, or use kubectl lockstep on one of its shards."
	}
	return "Slots and roles are fixed by lockstep-slots: change that directive on all servers, and restart them."
}

// Subcommand returns the function of a subcommand of CLUSTER.
func (n *Node) Subcommand(name string) func(*command.Call) {
	run := n.subcommand(name)
	return func(c *command.Call) {
		if n.slots == nil {
			c.Fail(errNoMap)
			return
		}
		run(c)
	}
}

func (n *Node) subcommand(name string) func(*command.Call) {
	if run := map[string]func(*command.Call){
		"slots": n.cmdSlots, "shards": n.cmdShards, "nodes": n.cmdNodes, "info": n.cmdInfo, "replicas": n.cmdReplicas, "slaves": n.cmdReplicas,
		"countkeysinslot": n.cmdCountKeys, "getkeysinslot": n.cmdGetKeys, "help": n.cmdHelp, "count-failure-reports": n.cmdFailureReports,
		"keyslot":   func(c *command.Call) { c.Out.Int(int64(slots.Of(c.Args[2]))) },
		"myid":      func(c *command.Call) { c.Out.BulkString(nodeID(n.self)) },
		"myshardid": func(c *command.Call) { c.Out.BulkString(n.shardID()) },
		"links":     func(c *command.Call) { c.Out.Array(0) }, // of the cluster bus, which does not exist
		"slot-stats": func(c *command.Call) {
			c.Fail("ERR CLUSTER SLOT-STATS is not supported. Use CLUSTER COUNTKEYSINSLOT, or HOTKEYS.")
		},
	}[name]; run != nil {
		return run
	}
	return func(c *command.Call) {
		c.Fail(command.ReplyError("ERR CLUSTER " + strings.ToUpper(name) + " is not supported. " + n.howToChange()))
	}
}

// All nodes derive the same IDs from the map, without talking to each other.
func nodeID(a slots.Address) string { return digest("node " + a.String()) }

func (n *Node) shardID() string { return digest("shard " + cmp.Or(n.told.Self, n.own.Ranges.String())) }

func digest(text string) string {
	sum := sha256.Sum256([]byte(text))
	return hex.EncodeToString(sum[:20])
}

func (n *Node) cmdSlots(c *command.Call) {
	var all []slots.Range
	for _, s := range n.slots.Shards {
		all = append(all, s.Ranges...)
	}
	slices.SortFunc(all, func(a, b slots.Range) int { return cmp.Compare(a.First, b.First) })
	c.Out.Array(len(all))
	for _, r := range all {
		nodes := n.advertised(n.slots.Owner(r.First))
		c.Out.Array(2 + len(nodes))
		c.Out.Int(int64(r.First))
		c.Out.Int(int64(r.Last))
		for _, a := range nodes {
			c.Out.Array(4)
			c.Out.BulkString(a.Host)
			c.Out.Int(int64(n.portFor(a, n.host.Encrypted(c))))
			c.Out.BulkString(nodeID(a))
			c.Out.Map(0)
		}
	}
}

// advertised are a shard's primary, and those of its replicas that can serve reads.
func (n *Node) advertised(s *slots.Shard) []slots.Address {
	return slices.DeleteFunc(slices.Clone(s.Nodes), func(a slots.Address) bool { return a != s.Nodes[0] && !n.statusOf(a).serving })
}

func (n *Node) cmdShards(c *command.Call) {
	c.Out.Array(len(n.slots.Shards))
	for _, s := range n.slots.Shards {
		c.Out.Map(2)
		c.Out.BulkString("slots")
		c.Out.Array(2 * len(s.Ranges))
		for _, r := range s.Ranges {
			c.Out.Int(int64(r.First))
			c.Out.Int(int64(r.Last))
		}
		c.Out.BulkString("nodes")
		c.Out.Array(len(s.Nodes))
		for _, a := range s.Nodes {
			n.describe(c.Out, s, a)
		}
	}
}

// describe writes a node of CLUSTER SHARDS. A primary is always online: clients would otherwise not find its slots.
func (n *Node) describe(out *resp.Writer, s *slots.Shard, a slots.Address) {
	text := func(words ...string) {
		for _, word := range words {
			out.BulkString(word)
		}
	}
	status := n.statusOf(a)
	role, health := "replica", "online"
	if a == s.Nodes[0] {
		role = "master"
	} else if !status.serving {
		health = "loading"
	}
	port, otherPort := "port", "tls-port"
	if n.mapHasTLSPorts() {
		port, otherPort = otherPort, port
	}
	var offset int64
	if a == n.self {
		offset = n.host.Offset()
	}
	if cfg := n.host.Config(); cfg.TLSPlaintext && cfg.Port == 0 && n.mapHasTLSPorts() {
		status.otherPort = a.Port // one port serves both kinds of clients, and each kind looks for its own field
	}
	fields, ip := 7, a.Host
	if status.otherPort != 0 {
		fields++
	}
	if isName(a.Host) {
		fields++
		ip = cmp.Or(status.ip, a.Host)
	}
	out.Map(fields)
	text("id", nodeID(a), port)
	out.Int(int64(a.Port))
	if status.otherPort != 0 {
		text(otherPort)
		out.Int(int64(status.otherPort))
	}
	text("ip", ip, "endpoint", a.Host)
	if isName(a.Host) {
		text("hostname", a.Host)
	}
	text("role", role, "replication-offset")
	out.Int(offset)
	text("health", health)
}

func (n *Node) lines(c *command.Call) (all []string) {
	for _, s := range n.slots.Shards {
		for _, a := range s.Nodes {
			all = append(all, n.line(c, s, a))
		}
	}
	if !slices.Contains(n.own.Nodes, n.self) {
		all = append(all, n.line(c, n.own, n.self))
	}
	return all
}

func (n *Node) line(c *command.Call, s *slots.Shard, a slots.Address) string {
	role, served := "slave "+nodeID(s.Nodes[0]), []byte(nil)
	if a == s.Nodes[0] {
		role = "master -"
		for _, r := range s.Ranges {
			served = fmt.Append(served, " ", r)
		}
	}
	if a == n.self {
		role = "myself," + role
	}
	return fmt.Sprintf("%s %s:%d@0 %s 0 0 %d connected%s", nodeID(a), a.Host, n.portFor(a, n.host.Encrypted(c)), role, s.Epoch, served)
}

func (n *Node) cmdNodes(c *command.Call) {
	c.Out.Verbatim("txt", strings.Join(n.lines(c), "\n")+"\n")
}

// named finds the node whose ID is the argument; otherwise it fails the call, and returns nil.
func (n *Node) named(c *command.Call) (s *slots.Shard, primary bool) {
	for _, s := range n.slots.Shards {
		if i := slices.IndexFunc(s.Nodes, func(a slots.Address) bool { return nodeID(a) == string(c.Args[2]) }); i >= 0 {
			return s, i == 0
		}
	}
	c.Fail(command.ReplyError(fmt.Sprintf("ERR Unknown node %.128s", c.Args[2])))
	return nil, false
}

func (n *Node) cmdReplicas(c *command.Call) {
	if s, primary := n.named(c); primary {
		c.Out.Array(len(s.Nodes) - 1)
		for _, a := range s.Nodes[1:] {
			c.Out.BulkString(n.line(c, s, a))
		}
	} else if s != nil {
		c.Fail("ERR The specified node is not a master")
	}
}

func (n *Node) cmdFailureReports(c *command.Call) {
	if s, _ := n.named(c); s != nil {
		c.Out.Int(0)
	}
}

// cmdInfo says ok while other shards are down: clients would otherwise stop using this one.
func (n *Node) cmdInfo(c *command.Call) {
	size, epoch := 0, uint64(0)
	for _, s := range n.slots.Shards {
		size, epoch = size+min(1, len(s.Ranges)), max(epoch, s.Epoch)
	}
	c.Out.Verbatim("txt", fmt.Sprintf("cluster_state:ok\r\ncluster_slots_assigned:%[1]d\r\ncluster_slots_ok:%[1]d\r\n"+
		"cluster_slots_pfail:0\r\ncluster_slots_fail:0\r\ncluster_known_nodes:%[2]d\r\ncluster_size:%[3]d\r\n"+
		"cluster_current_epoch:%[6]d\r\ncluster_my_epoch:%[4]d\r\ncluster_stats_messages_publish_dropped:%[5]d\r\n",
		slots.Count, len(n.lines(c)), size, n.own.Epoch, n.dropped, epoch))
}

// keysIn visits up to most keys of a slot, and returns their number. There is no index, so it costs what KEYS does.
func keysIn(db *store.DB, slot, most int64, visit func(key []byte)) (n int64) {
	if ks := db.Keyspace(); ks.Counted() {
		most = min(most, ks.KeysIn(slots.Set{{First: slots.Slot(slot), Last: slots.Slot(slot)}}))
	}
	db.Each(func(e store.Entry) bool {
		if n < most && int64(slots.Of(e.Key())) == slot {
			visit(e.Key())
			n++
		}
		return n < most
	})
	return n
}

func (n *Node) cmdCountKeys(c *command.Call) {
	switch slot, ok := resp.ParseInt(c.Args[2]); {
	case !ok:
		c.Fail(command.ErrNotInteger)
	case slot < 0 || slot >= slots.Count:
		c.Fail("ERR Invalid slot")
	case !n.serves(slots.Slot(slot)):
		c.Out.Int(0)
	case c.Keyspace.Counted():
		c.Out.Int(c.Keyspace.KeysIn(slots.Set{{First: slots.Slot(slot), Last: slots.Slot(slot)}}))
	default:
		c.Out.Int(keysIn(c.DB, slot, math.MaxInt64, func([]byte) {}))
	}
}

func (n *Node) cmdGetKeys(c *command.Call) {
	slot, ok1 := resp.ParseInt(c.Args[2])
	switch most, ok2 := resp.ParseInt(c.Args[3]); {
	case !ok1 || !ok2:
		c.Fail(command.ErrNotInteger)
	case slot < 0 || slot >= slots.Count || most < 0:
		c.Fail("ERR Invalid slot or number of keys")
	case !n.serves(slots.Slot(slot)):
		c.Out.Array(0)
	default:
		mark := c.Out.Mark()
		c.Out.InsertArray(mark, int(keysIn(c.DB, slot, most, c.Out.Bulk)))
	}
}

func (n *Node) cmdHelp(c *command.Call) {
	c.ReplyHelp(
		"SLOTS | SHARDS | NODES | INFO", "    Show the map of slots. "+n.howToChange(),
		"MYID | MYSHARDID", "    Show the ID of this node, or of its shard.",
		"REPLICAS <node-id>", "    Show the replicas of a primary.",
		"KEYSLOT <key>", "    Show the slot of a key.",
		"COUNTKEYSINSLOT <slot> | GETKEYSINSLOT <slot> <count>", "    Count or list the keys of a slot. Listing may visit all keys.")
}

// Scan runs CLUSTERSCAN.
func (n *Node) Scan(c *command.Call) { c.ScanSlots(n.serves) }
