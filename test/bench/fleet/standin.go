package main

import (
	"context"
	"crypto/rand"
	"crypto/tls"
	"encoding/hex"
	"fmt"
	"log/slog"
	"net"
	"time"

	"github.com/lockstep-db/lockstep/api/instance"
	"github.com/lockstep-db/lockstep/controllers/objects/desired"
	"github.com/lockstep-db/lockstep/internal/slots"
	"github.com/lockstep-db/lockstep/server/report/admin"
	"github.com/lockstep-db/lockstep/server/shard/move"
)

const (
	// announceEvery is how often a real server sends its status.
	announceEvery = 400 * time.Millisecond
	// pingBytes is what a heartbeat adds to the replication offset of an idle cluster.
	pingBytes = 34
)

// pod is what outlasts a process.
type pod struct {
	name, ip       string
	tls            *tls.Config
	id, clusterUID string
	users, config  string // versions
	epoch          uint64
	history        instance.History
	offset         int64
	ledger         slots.Ledger
}

// standIn is one process: the server's real instance API in front of a role and an offset. It has no port for clients.
type standIn struct {
	pod
	group     *group
	sockets   *sockets
	published chan struct{}

	bootID             string
	seq, roleEpoch     uint64
	yieldedIn          uint64 // the last epoch in which it has handed over
	role               instance.Role
	lease              instance.Lease
	follows            instance.Endpoint
	backlog            int64
	ackedAt, watchedAt time.Time

	machine      *move.Machine // used while it is the primary
	ledgerOffset int64
	mapVersion   string
}

func randomID() string {
	var b [20]byte
	_, _ = rand.Read(b[:]) // never fails
	return hex.EncodeToString(b[:])
}

// boot starts a stand-in, which runs until its sockets are killed.
func boot(g *group, p pod) (*standIn, error) {
	l, err := net.Listen("tcp", instance.Endpoint{Host: p.ip, Port: desired.InstancePort}.Address())
	if err != nil {
		return nil, err
	}
	s := &standIn{pod: p, group: g, sockets: &sockets{Listener: l}, published: make(chan struct{}), bootID: randomID(), role: instance.RoleUnassigned, backlog: 64 << 20}
	s.machine = move.New(&shardHost{standIn: s})
	go func() {
		_ = admin.NewAPI(s, p.tls, slog.New(slog.DiscardHandler)).Serve(context.Background(), s.sockets) // fails when killed
	}()
	go s.beat()
	return s, nil
}

func (s *standIn) beat() {
	for range time.Tick(announceEvery) {
		if s.dead() {
			return
		}
		s.group.mu.Lock()
		if s.group.primary() == s {
			s.offset += pingBytes
			s.group.replicate()
		}
		s.announce()
		s.group.mu.Unlock()
	}
}

func (s *standIn) announce() {
	close(s.published)
	s.published = make(chan struct{})
}

func (s *standIn) dead() bool { return s.sockets.killed.Load() }

func (s *standIn) writes() instance.WriteVerdict {
	switch {
	case s.role == instance.RoleUnassigned:
		return instance.WritesUnassigned
	case s.epoch > s.roleEpoch, s.yieldedIn == s.roleEpoch:
		return instance.WritesFenced
	case s.role == instance.RoleReplica:
		return instance.WritesReplica
	}
	return instance.WritesAllowed
}

func (s *standIn) linked() bool {
	p := s.group.primary()
	return p != nil && !s.dead() && s.writes() == instance.WritesReplica && s.follows.Host == p.ip && s.epoch == p.epoch
}

// ackAge is how long ago a replica heard its primary and acknowledged. A connected replica always has within one heartbeat:
// if the benchmark's own ticker is late, that is no silence of the primary.
func (s *standIn) ackAge() *int64 {
	if s.ackedAt.IsZero() {
		return nil
	}
	age := time.Since(s.ackedAt)
	if s.linked() {
		age = min(age, announceEvery)
	}
	return new(age.Milliseconds())
}

// Status has all the parts of a real server's, so that it costs the operator as much.
func (s *standIn) Status() *instance.Status {
	s.group.mu.Lock()
	defer s.group.mu.Unlock()
	s.seq++
	st := &instance.Status{
		Seq: s.seq, InstanceID: s.id, BootID: s.bootID, Name: s.name, Cluster: s.group.name, Version: instance.Version, ClusterUID: s.clusterUID,
		Role: s.role, Epoch: s.epoch, ObeyedEpoch: s.epoch, RoleEpoch: s.roleEpoch, Writes: s.writes(),
		History: s.history, Offset: new(s.offset), Keys: new(int64), LastAckAgeMillis: s.ackAge(), CaughtUp: s.role != instance.RoleUnassigned,
		Window: instance.Window{
			FirstOffset: 1, Bytes: s.offset, CapacityBytes: s.backlog, WriteBytesPerSecond: new(pingBytes / announceEvery.Seconds()),
			Disk: &instance.DiskWindow{FirstOffset: 1, Bytes: s.offset, CapacityBytes: 256 << 20},
		},
		Log:    &instance.Log{WrittenOffset: s.offset, SyncedOffset: s.offset, AnswersUnsynced: true},
		Volume: &instance.Volume{SizeBytes: 8 << 30, FreeBytes: 8<<30 - s.offset},
		Users:  &instance.UsersState{Version: s.users}, Config: &instance.ConfigState{Version: s.config},
		Memory: &instance.Memory{MaxBytes: 256 << 20},
		Shard:  s.shardState(),
		Disk:   &instance.Disk{Verdict: instance.DiskWorking},
	}
	switch {
	case s.role == instance.RolePrimary:
		s.describePrimary(st)
	case s.linked():
		st.Upstream = &instance.Upstream{Address: s.follows.Address(), State: instance.LinkConnected, LastIOMillis: s.ackAge(), LastSync: instance.SyncPartial, PartialSyncs: 1}
	case st.Writes == instance.WritesReplica:
		st.Upstream = &instance.Upstream{Address: s.follows.Address(), State: instance.LinkConnecting, LastIOMillis: s.ackAge(), DownMillis: s.ackAge(), PartialSyncs: 1}
	}
	return st
}

func (s *standIn) describePrimary(st *instance.Status) {
	for _, r := range s.group.members {
		if r.linked() && r.follows.Host == s.ip {
			st.Replicas = append(st.Replicas, instance.Replica{
				InstanceID: r.id, Address: instance.Endpoint{Host: r.ip, Port: desired.ClientPort}.Address(), State: instance.FeedOnline,
				SentOffset: s.offset, AckedOffset: new(r.offset), SyncedOffset: new(r.offset), LastAckAgeMillis: r.ackAge(),
			})
		}
	}
	st.Lease, st.Sync = new(s.lease), &instance.Sync{HeldOffset: s.offset, Settled: true}
	st.Lease.RemainingMillis = s.lease.DurationMillis
	st.Lease.Sustained = len(st.Replicas) >= s.lease.Members-1
}

// Published is called only for watch streams, before each line.
func (s *standIn) Published() <-chan struct{} {
	s.group.mu.Lock()
	defer s.group.mu.Unlock()
	s.watchedAt = time.Now()
	return s.published
}

func (s *standIn) SeenEpoch() uint64 {
	s.group.mu.Lock()
	defer s.group.mu.Unlock()
	return s.epoch
}

func (s *standIn) RecordEpoch(epoch uint64, clusterUID string) error {
	s.group.mu.Lock()
	defer s.group.mu.Unlock()
	s.epoch = max(s.epoch, epoch)
	if clusterUID != "" {
		s.clusterUID = clusterUID
	}
	return nil
}

func (s *standIn) Apply(_ context.Context, request any) (*instance.Status, error) {
	if err := s.apply(request); err != nil {
		return nil, err
	}
	return s.Status(), nil
}

func (s *standIn) apply(request any) error {
	s.group.mu.Lock()
	defer s.group.mu.Unlock()
	switch r := request.(type) {
	case instance.LeaseRequest:
		return nil
	case instance.FenceRequest: // RecordEpoch has done it
	case instance.PromoteRequest:
		if s.roleEpoch < r.Epoch {
			s.role, s.roleEpoch, s.group.promotedAt = instance.RolePrimary, r.Epoch, time.Now()
			s.lease = instance.Lease{Members: r.Members, DurationMillis: r.LeaseMillis}
			s.history = instance.History{ReplicationID: randomID(), SecondReplicationID: s.history.ReplicationID, SecondValidThrough: s.offset}
			s.machine.Load(s.ledger)
			s.machine.Promoted(r.Epoch, slots.Position(r.SlotFloor))
		}
	case instance.FollowRequest:
		s.role, s.roleEpoch, s.follows = instance.RoleReplica, r.Epoch, r.Primary
		s.machine.Demoted()
	case instance.HandoverRequest: // a set spreads its primaries
		s.yieldedIn = r.Epoch
	case instance.TermsRequest:
		s.lease = instance.Lease{Members: r.Members, DurationMillis: r.LeaseMillis}
	case instance.UsersRequest:
		s.users = r.Version
	case instance.ConfigRequest:
		s.config = instance.ConfigVersion(r.File)
	case instance.SlotMapRequest:
		s.mapVersion = r.Version
		s.announce()
		return nil
	case instance.SlotOrder:
		if err := s.machine.Obey(r); err != nil {
			return err
		}
	default:
		return &instance.Error{Code: instance.CodeInvalidRequest, Message: fmt.Sprintf("a stand-in takes no %T", request)}
	}
	s.group.changed()
	return nil
}
