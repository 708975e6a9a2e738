package shards

import (
	"cmp"
	"strconv"
	"testing"
	"time"

	"github.com/redis/go-redis/v9"

	"github.com/lockstep-db/lockstep/api/instance"
	"github.com/lockstep-db/lockstep/controllers/objects/pki"
	"github.com/lockstep-db/lockstep/internal/slots"
	"github.com/lockstep-db/lockstep/server/servertest"
)

// Options describe a managed set.
type Options struct {
	Shards   int // they get equal ranges of slots, in order; 0: two
	Replicas int // of each shard
	// Unsharded starts one ordinary cluster. It becomes a shard by Shard.Assign, as in an adoption.
	Unsharded bool

	Quorum, AOF, TLS bool
	Password         string          // of the default user
	Users            []instance.User // further ones
	Directives       []string
	Lease            time.Duration // 0: one that no test waits for

	// Direct announces each primary's own address, so that no relay stands between it and its clients.
	Direct bool
	// Program is the server's binary. Without one, the package's TestMain must be servertest.Main.
	Program string
}

// Managed is a set of shards whose servers, each a process, obey the instance API.
type Managed struct {
	Shards []*Shard
	// CA has issued the certificates that clients see; nil without TLS.
	CA *servertest.Authority
	// CountCrossSlot goes out with the next map.
	CountCrossSlot bool

	t          testing.TB
	options    Options
	material   pki.Material // of the last shard; all have one CA
	lastMove   int64
	mapVersion int
}

// StartManaged returns a set whose shards serve, and whose replicas are connected. It ends with the test.
func StartManaged(t testing.TB, o Options) *Managed {
	t.Helper()
	o.Shards, o.Lease = cmp.Or(o.Shards, 2), cmp.Or(o.Lease, time.Minute)
	set := &Managed{t: t, options: o}
	if o.TLS {
		set.CA = servertest.NewAuthority(t)
		set.CA.Issue(t, "server")
	}
	if o.Unsharded {
		set.startShard(0)
		return set
	}
	for i := range o.Shards {
		first, next := i*slots.Count/o.Shards, (i+1)*slots.Count/o.Shards
		set.startShard(instance.FloorUnassigned).Assign(slots.Range{First: slots.Slot(first), Last: slots.Slot(next - 1)}.String())
	}
	return set
}

// Upgrade has members run another binary from their next start on. Empty is the present server, as in Options.Program.
func (set *Managed) Upgrade(program string) { set.options.Program = program }

// AddShard starts one without slots.
func (set *Managed) AddShard() *Shard {
	set.t.Helper()
	s := set.startShard(instance.FloorUnassigned)
	s.Assign("")
	return s
}

// Owner returns the shard to which the map gives a key.
func (set *Managed) Owner(key string) *Shard {
	set.t.Helper()
	for _, s := range set.Shards {
		if s.Slots.Has(slots.Of([]byte(key))) {
			return s
		}
	}
	set.t.Fatalf("no shard has the slot of %q", key)
	return nil
}

// SendMap tells every reachable instance where the shards are, once all slots have one. The methods that
// change the map call it.
func (set *Managed) SendMap() {
	set.t.Helper()
	set.mapVersion++
	request := instance.SlotMapRequest{Version: strconv.Itoa(set.mapVersion), CountCrossSlot: set.CountCrossSlot}
	var covered slots.Set
	for _, s := range set.Shards {
		request.Shards, covered = append(request.Shards, s.entry()), covered.Union(s.Slots)
	}
	if covered.Len() < slots.Count {
		return
	}
	for _, s := range set.Shards {
		request.Self = s.Name
		for _, m := range s.reachable() {
			m.Must(m.API.SlotMap(m.Context(), request))
		}
	}
}

// ClusterClient is go-redis' with its default options. It knows the first shard's address, and is closed with the test.
func (set *Managed) ClusterClient() *redis.ClusterClient {
	o := &redis.ClusterOptions{Addrs: []string{set.Shards[0].Address()}, Password: set.options.Password}
	if set.CA != nil {
		o.TLSConfig = set.CA.Config(set.t, "")
	}
	c := redis.NewClusterClient(o)
	set.t.Cleanup(func() { _ = c.Close() })
	return c
}

func (set *Managed) nextMove() int64 {
	set.lastMove++
	return set.lastMove
}

func (set *Managed) parse(text string) slots.Set {
	set.t.Helper()
	parsed, err := slots.ParseSet(text)
	if err != nil {
		set.t.Fatal(err)
	}
	return parsed
}
