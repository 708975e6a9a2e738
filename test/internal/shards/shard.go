package shards

import (
	"cmp"
	"fmt"
	"slices"
	"sync/atomic"

	"github.com/lockstep-db/lockstep/api/instance"
	"github.com/lockstep-db/lockstep/internal/slots"
	"github.com/lockstep-db/lockstep/server/servertest"
	"github.com/lockstep-db/lockstep/test/rig/proxy"
)

// Shard is a cluster, and what an operator would have stored of it.
type Shard struct {
	Name    string
	Members []*Member
	Primary *Member // the last one to be promoted, alive or not
	Epoch   uint64
	Slots   slots.Set // by the map
	Floor   int64     // goes with each promotion
	// Service leads new connections to the primary, as the -rw Service does; nil with Options.Direct.
	Service *proxy.Proxy

	set      *Managed
	identity identity
	endpoint atomic.Value // string: where Service leads
	moves    uint64       // that have changed Slots
}

func (set *Managed) startShard(floor int64) *Shard {
	set.t.Helper()
	s := &Shard{Name: fmt.Sprint("set-", len(set.Shards)), Floor: floor, set: set}
	s.identity = set.issue(s.Name)
	set.Shards = append(set.Shards, s)
	s.endpoint.Store("")
	if !set.options.Direct {
		var err error
		if s.Service, err = proxy.Listen("127.0.0.1:0", func() string { return s.endpoint.Load().(string) }); err != nil {
			set.t.Fatal(err)
		}
		set.t.Cleanup(s.Service.Close)
	}
	for i := range 1 + set.options.Replicas {
		m := &Member{t: set.t, shard: s}
		m.start(fmt.Sprintf("%s-%d", s.Name, i+1), set.t.TempDir())
		s.Members = append(s.Members, m)
	}
	s.Promote(s.Members[0])
	return s
}

// Address is the one that the map announces.
func (s *Shard) Address() string {
	if s.Service == nil {
		return s.Primary.Addr
	}
	return s.Service.Addr()
}

// Client connects to the present primary.
func (s *Shard) Client() *servertest.Client { return s.Primary.Client() }

// Replicas returns the members but the primary that are neither killed nor frozen.
func (s *Shard) Replicas() []*Member {
	return slices.DeleteFunc(s.reachable(), func(m *Member) bool { return m == s.Primary })
}

func (s *Shard) reachable() []*Member {
	return slices.DeleteFunc(slices.Clone(s.Members), func(m *Member) bool { return m.away })
}

func (s *Shard) entry() instance.Shard {
	e := instance.Shard{Name: s.Name, Slots: s.Slots.String(), Epoch: s.Epoch + s.moves, Address: s.Address(), Replicas: map[string]string{}}
	if !s.Primary.away {
		e.Primary = s.Primary.Endpoint()
	}
	for _, m := range s.Replicas() {
		e.Replicas[m.Name] = m.Addr
	}
	return e
}

// Failover promotes the replica with the most data, or else the restarted primary, and returns it. It does
// not wait for the lease of a frozen primary.
func (s *Shard) Failover() *Member {
	s.set.t.Helper()
	offsets, next := s.fence(), s.Primary
	if replicas := s.Replicas(); len(replicas) > 0 {
		next = slices.MaxFunc(replicas, func(a, b *Member) int { return cmp.Compare(offsets[a], offsets[b]) })
	}
	s.Promote(next)
	return next
}

// Switchover has the primary hand over to a replica, as in a rolling update.
func (s *Shard) Switchover(next *Member) {
	s.set.t.Helper()
	s.Primary.HandOver(s.Epoch, next.Member)
	s.Promote(next)
}

// fence ends the present epoch, and returns the offsets that are known.
func (s *Shard) fence() map[*Member]int64 {
	s.set.t.Helper()
	offsets := map[*Member]int64{}
	for _, m := range s.reachable() {
		if st := m.Fence(s.Epoch + 1); st.Offset != nil {
			offsets[m] = *st.Offset
		}
	}
	return offsets
}

// Promote makes a member the primary of a new epoch, whatever data it has, and waits for the others to follow.
func (s *Shard) Promote(next *Member) {
	s.set.t.Helper()
	s.fence()
	s.Epoch, s.Primary = s.Epoch+1, next
	next.Promote(instance.PromoteRequest{
		Epoch: s.Epoch, SlotFloor: s.Floor, Members: len(s.Members), LeaseMillis: s.set.options.Lease.Milliseconds(), Sync: s.syncTerms(),
	})
	next.keepLease()
	s.endpoint.Store(next.Addr)
	s.set.SendMap()
	for _, m := range s.Replicas() {
		m.follow()
	}
}

func (s *Shard) syncTerms() *instance.SyncTerms {
	if !s.set.options.Quorum {
		return nil
	}
	terms := &instance.SyncTerms{Replicas: len(s.Members) / 2}
	for _, m := range s.Members {
		if m != s.Primary {
			terms.Instances = append(terms.Instances, m.id)
		}
	}
	slices.Sort(terms.Instances)
	return terms
}

// Order sends an order to the primary, with its epoch and the position of its ledger.
func (s *Shard) Order(o instance.SlotOrder) (*instance.Status, error) {
	s.set.t.Helper()
	o.Epoch, o.Basis = s.Epoch, int64(s.Primary.Ledger().Position())
	return s.Primary.API.SlotOrder(s.Primary.Context(), o)
}

// Assign gives the shard exactly these slots, such as "0-99,200", in its ledger and in the map.
func (s *Shard) Assign(text string) {
	s.set.t.Helper()
	s.Slots = s.set.parse(text)
	s.set.SendMap()
	order := instance.SlotOrder{Action: instance.OrderAssign, Move: s.set.nextMove(), Slots: text}
	servertest.Until(s.set.t, s.Name+" obeys Assign", func() error {
		_, err := s.Order(order)
		return err
	})
	s.Pin()
}

// Pin waits until the primary's ledger would outlive the process of each reachable member, and makes it the floor.
func (s *Shard) Pin() {
	s.set.t.Helper()
	primary := s.Primary.Status()
	position := s.Primary.ledgerIn(primary).Position()
	for _, m := range s.reachable() {
		m.Until("it has the ledger "+primary.Shard.Ledger, func(st *instance.Status) bool {
			return m.ledgerIn(st).Position() >= position && (st.Log == nil || st.Log.WrittenOffset >= primary.Shard.LedgerOffset)
		})
	}
	s.Floor = int64(position)
}

// AwaitClean waits until the primary has deleted the keys of the slots that it does not hold.
func (s *Shard) AwaitClean() {
	s.set.t.Helper()
	s.Primary.watch("it has no stray keys", func(st *instance.Status) bool { return st.Shard.StrayKeys == 0 })
}

// AwaitReplicas waits until the reachable replicas have all that the primary has now.
func (s *Shard) AwaitReplicas() {
	s.set.t.Helper()
	want := s.Primary.offset()
	for _, m := range s.Replicas() {
		servertest.Until(s.set.t, m.Name+" has caught up", func() error {
			if got := m.offset(); got < want {
				return fmt.Errorf("it is at offset %d of %d", got, want)
			}
			return nil
		})
	}
}
