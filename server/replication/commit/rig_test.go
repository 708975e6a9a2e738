package commit_test

import (
	"bytes"
	"cmp"
	"fmt"
	"strings"
	"syscall"
	"testing"
	"time"

	"github.com/lockstep-db/lockstep/api/instance"
	"github.com/lockstep-db/lockstep/server/process/config"
	"github.com/lockstep-db/lockstep/server/replication"
	"github.com/lockstep-db/lockstep/server/replication/commit"
	"github.com/lockstep-db/lockstep/server/replication/commit/model"
	"github.com/lockstep-db/lockstep/server/replication/link"
	"github.com/lockstep-db/lockstep/server/replication/role"
)

// rig is a primary with one client and, in a cluster of two, one replica.
type rig struct {
	remembered int64 // an offset

	*model.Host
	t         *testing.T
	ledger    *role.Ledger
	epochFile epochFile
	disk      model.Disk
	log       *model.Log
	replica   *link.Feed
	received  int64 // what the replica has said that it has received
	client    commit.Session
	ready     commit.Ready
	refusal   *instance.Error // the answer to the last move
}

var (
	write     = []byte("*1\r\n$1\r\nW\r\n")
	replicaID = strings.Repeat("b", 40)
	// boundTerms go with a lease of one member, which never ends.
	boundTerms = instance.SyncTerms{Replicas: 1, Instances: []string{replicaID}, MaxLossMillis: 2000}
)

var actions = map[string]func(*rig){
	"write": func(r *rig) {
		r.client.Wrote = r.Core.Append(write)
		r.answer()
	},
	"read": func(r *rig) {
		r.client.Seen = r.Core.LastChange()
		r.answer()
	},
	"other":  func(r *rig) { r.Core.Append(write) },
	"ping":   func(r *rig) { r.Core.Submit(&r.client) },
	"wait":   func(r *rig) { r.Core.Watch(&r.client, r.client.Wrote, commit.Need{Replicas: 1}) },
	"group":  func(r *rig) { r.Core.BeginGroup() },
	"end":    func(r *rig) { r.Core.EndGroup() },
	"long":   func(r *rig) { r.Time += 2 * time.Second },
	"freeze": func(r *rig) { r.Frozen += 2 * time.Second },
	"select": func(r *rig) { r.DB++ },
	"rotate": func(r *rig) { r.Core.RotateLog() },
	"tick":   func(r *rig) { r.Core.Tick() },

	"everysec":       func(r *rig) { r.openLog("everysec") },
	"always":         func(r *rig) { r.openLog("always") },
	"fsync-everysec": func(r *rig) { r.Settings.AppendFsync = "everysec"; r.Core.Reconfigured() },
	"fsync-always":   func(r *rig) { r.Settings.AppendFsync = "always"; r.Core.Reconfigured() },
	"off":            func(r *rig) { r.Core.CloseLog() },
	"stopping":       func(r *rig) { r.Core.SetStopping(true) },
	"step":           func(r *rig) { r.log.Step(); r.Pass(0) },
	"disk": func(r *rig) {
		for more := true; more; r.Pass(0) {
			more = r.log.Step()
		}
	},
	"fails":      func(r *rig) { r.log.WriteErr = syscall.EIO },
	"works":      func(r *rig) { r.log.WriteErr = nil },
	"sync-fails": func(r *rig) { r.log.SyncErr = syscall.EIO; r.log.Sync() },
	"poll":       func(r *rig) { r.Core.PollLog() },
	"claim":      func(r *rig) { r.Core.KeepClaim(); r.Pass(0) },
	"rewrite":    func(r *rig) { r.Core.Rewrite() },
	"snapshot":   func(r *rig) { r.EndSnapshot(true) },

	"discard": func(r *rig) { r.Core.Node().HistoryChanged(link.Discarding) },

	"bypass": func(r *rig) { r.Core.Bypass() },
	"lead":   func(r *rig) { r.Core.Lead() },
	"tamper": func(r *rig) { r.Core.Node().Resign() },
	"epoch":  func(r *rig) { r.ledger.See(2) },
	"elect":  func(r *rig) { r.promote(2) },
	"follow": func(r *rig) {
		r.accepts(r.Core.Follow(instance.FollowRequest{Epoch: 2, BootID: "boot", StatusSeq: r.status().Seq}))
	},
	"grant": func(r *rig) {
		r.accepts(r.Core.RenewLease(instance.LeaseRequest{Epoch: 1, BootID: "boot", StatusSeq: r.status().Seq}))
	},
	"quorum": func(r *rig) { r.setSync(1) },
	"async":  func(r *rig) { r.setSync(0) },
	"bound": func(r *rig) {
		r.accepts(r.Core.SetTerms(instance.TermsRequest{Epoch: 1, BootID: "boot", StatusSeq: r.status().Seq,
			Members: 1, LeaseMillis: 1000, Sync: &boundTerms}))
	},
	"elect-bound": func(r *rig) {
		r.accepts(r.Core.Promote(instance.PromoteRequest{Epoch: 2, Members: 1, LeaseMillis: 1000, Sync: &boundTerms}, nil))
	},
	"message": func(r *rig) { r.Core.AppendControl(write) },
	"stand-by": func(r *rig) {
		origin := &instance.Origin{Standby: &instance.StandbyTerms{KeepData: true}}
		r.accepts(r.Core.Promote(instance.PromoteRequest{Epoch: 2, Members: 1, LeaseMillis: 1000, Origin: origin}, nil))
	},
	"release": func(r *rig) { r.Core.ReleaseRelay() },
	"epoch-fails": func(r *rig) {
		r.epochFile.err = syscall.EROFS
		if r.ledger.Raise(2) == nil {
			r.t.Fatal("the epoch was stored")
		}
	},
	"relieve": func(r *rig) { r.Core.Relieve() },
	"handover": func(r *rig) {
		r.Core.Handover(instance.HandoverRequest{Epoch: 1, BootID: "boot", StatusSeq: r.status().Seq,
			TargetInstanceID: replicaID, TimeoutMillis: 500}, func(*instance.Error) {})
	},
	"move": func(r *rig) {
		r.refusal = nil
		r.Core.Handover(instance.HandoverRequest{
			Epoch: 1, BootID: "boot", StatusSeq: r.status().Seq,
			TargetInstanceID: replicaID, TimeoutMillis: 500, CatchUp: true, PatienceMillis: 10_000,
		}, func(err *instance.Error) { r.refusal = err })
	},
	"bulk": func(r *rig) {
		r.Core.Append(bytes.Repeat(write, 2000))
		r.Core.Throttle()
	},
	"ack-some": func(r *rig) {
		r.replica.Acknowledge(bytes.Fields(fmt.Appendf(nil, "%d FACK %[1]d", r.replica.Progress().Confirmed+5000)))
		r.Core.Acknowledged()
	},
	"wide-bound": func(r *rig) {
		wide := boundTerms
		wide.MaxLossMillis = 8000
		r.accepts(r.Core.SetTerms(instance.TermsRequest{Epoch: 1, BootID: "boot", StatusSeq: r.status().Seq,
			Members: 1, LeaseMillis: 1000, Sync: &wide}))
	},
	"ack-lease": func(r *rig) {
		r.replica.Acknowledge(bytes.Fields(fmt.Appendf(nil, "%d lease %[1]d", r.replica.Status(0).SentOffset)))
		r.Core.Acknowledged()
	},
	"receive": func(r *rig) {
		r.received = min(r.received+5000, r.replica.Status(0).SentOffset)
		r.replica.Acknowledge(bytes.Fields(fmt.Appendf(nil, "0 lease %d", r.received)))
	},
	"ack": func(r *rig) {
		r.replica.Acknowledge(bytes.Fields(fmt.Appendf(nil, "%d FACK %[1]d", r.replica.Status(0).SentOffset)))
		r.Core.Acknowledged()
	},

	"buffered": func(r *rig) {
		r.setTerms(instance.SyncTerms{Replicas: 1, Instances: []string{replicaID}, Buffered: true})
	},
	"quorum-of-2": func(r *rig) { r.setSync(2) },
	"remember":    func(r *rig) { r.remembered = r.Core.Node().Offset() },
	"ack-that":    func(r *rig) { r.replica.Acknowledge(bytes.Fields(fmt.Appendf(nil, "%d", r.remembered))) },

	"elect-again": func(r *rig) { r.promote(3) },
	"succeed": func(r *rig) {
		r.accepts(r.Core.Promote(instance.PromoteRequest{Epoch: 2, Members: 2, LeaseMillis: 1000, PatienceMillis: 5000}, nil))
	},
}

var observations = map[string]func(*rig) any{
	"reply":     func(r *rig) any { return r.endTurn(commit.Turn{}) },
	"busy":      func(r *rig) any { return r.endTurn(commit.Turn{Busy: &r.client}) },
	"passed":    func(r *rig) any { return r.ready.Replies[0].Passed },
	"watched":   func(r *rig) any { return len(r.ready.Watched) > 0 },
	"resumed":   func(r *rig) any { return r.ready.Resume },
	"refuses":   func(r *rig) any { return r.Core.Refuses() },
	"surging":   func(r *rig) any { return r.Core.Surging() },
	"lag":       func(r *rig) any { return time.Duration(r.status().Recency.UnreplicatedMillis) * time.Millisecond },
	"stale":     func(r *rig) any { st := r.status().Recency; return st.ReplicatedOffset < st.StaleBelowOffset },
	"follows":   func(r *rig) any { return r.Core.Node().Follows() },
	"offset":    func(r *rig) any { return r.Core.Node().Offset() },
	"awaits":    func(r *rig) any { return r.Core.AwaitsLease() },
	"rewriting": func(r *rig) any { return r.Core.BaseRunning() },
	"yielded":   func(r *rig) any { return r.Core.State() == commit.Yielded },
	"refusal":   func(r *rig) any { return cmp.Or(r.refusal, &instance.Error{Code: "none"}).Code },
	"patient":   func(r *rig) any { return r.Core.HandedOver() },
	"held":      func(r *rig) any { return r.status().Pacing.HeldBack },
	"waited":    func(r *rig) any { return time.Duration(r.status().Pacing.HeldMillis) * time.Millisecond },
	"culprit":   func(r *rig) any { st := r.status(); return st.HoldsWritersFor(st.Replicas[0]) },
	"settled":   func(r *rig) any { return r.status().Sync.Settled },
	"claim":     func(r *rig) any { return []string{"nothing", "in-pod", "written", "synced"}[r.disk.Claim] },
	"fed":       func(r *rig) any { return r.replica.Status(0).SentOffset == r.Core.Node().Offset() },
	"short":     func(r *rig) any { return r.Core.ShortOf(r.Core.Node().History().ID, r.Core.Node().Offset()) != nil },
	"database":  func(r *rig) any { _, _, end := r.disk.Read(); return end.DB },
	"kill":      func(r *rig) any { return r.survivors(model.Kill) },
	"pod":       func(r *rig) any { return r.survivors(model.PodLoss) },
	"power":     func(r *rig) any { return r.survivors(model.PowerLoss) },
}

func newRig(t *testing.T, managed bool) *rig {
	r, settings := &rig{t: t}, config.Default()
	settings.SharedMemory = "/dev/shm" // by name, so that the model buffers also without replicas
	if settings.Managed = managed; managed {
		r.ledger = role.NewLedger(role.State{InstanceID: strings.Repeat("a", 40)}, &r.epochFile)
	}
	r.Host = model.NewHost(settings, r.ledger)
	node := r.Core.Node()
	t.Cleanup(node.Close)
	if node.Keep(); managed {
		r.promote(1)
		r.Pass(0)
		conn := &replicaConn{}
		r.replica = node.NewFeed(conn)
		conn.feed = r.replica
		r.replica.Introduce(bytes.Fields([]byte("lockstep-hello 1 " + replicaID)))
		if refusal := r.replica.PSync(replication.Ask{ID: node.History().ID, Next: 1}); refusal != "" || !r.replica.Online() {
			t.Fatalf("the replica is not online: %s", refusal)
		}
	}
	return r
}

func (r *rig) openLog(fsync string) {
	r.Settings.AppendOnly, r.Settings.AppendFsync = true, fsync
	r.log = model.Open(r.Host, r.Core, &r.disk, nil)
}

func (r *rig) accepts(err *instance.Error) {
	if err != nil {
		r.t.Fatal(err)
	}
}

func (r *rig) status() (st instance.Status) {
	r.Core.Describe(&st, r.Time)
	return st
}

func (r *rig) promote(epoch uint64) {
	r.accepts(r.Core.Promote(instance.PromoteRequest{Epoch: epoch, Members: 2, LeaseMillis: 1000, BootID: "boot", StatusSeq: r.status().Seq}, nil))
}

func (r *rig) setSync(replicas int) {
	r.setTerms(instance.SyncTerms{Replicas: replicas, Instances: []string{replicaID}})
}

func (r *rig) setTerms(terms instance.SyncTerms) {
	r.accepts(r.Core.SetTerms(instance.TermsRequest{Epoch: 1, BootID: "boot", StatusSeq: r.status().Seq,
		Members: 2, LeaseMillis: 1000, Sync: &terms}))
}

func (r *rig) answer() {
	r.Core.NeedLease(&r.client)
	r.Core.Submit(&r.client)
}

func (r *rig) endTurn(t commit.Turn) string {
	if r.Core.Ready(t, &r.ready); len(r.ready.Replies) == 0 {
		return "none"
	}
	action := r.ready.Replies[0].Action
	if action == commit.Release {
		r.client.Drained()
	}
	return map[commit.Action]string{commit.Hold: "hold", commit.Stall: "stall", commit.Advance: "advance", commit.Release: "release", commit.Drop: "drop"}[action]
}

// survivors is how many writes the AOF would have after a crash.
func (r *rig) survivors(c model.Crash) int {
	after := r.disk.Clone()
	after.SimulateCrash(c, 0)
	_, commands, _ := after.Read()
	return bytes.Count(commands, write)
}

// epochFile keeps nothing, and fails if err is set.
type epochFile struct{ err error }

func (f *epochFile) Save(role.State) error { return f.err }

// replicaConn takes all that it is sent.
type replicaConn struct {
	feed   *link.Feed
	closed bool
}

func (*replicaConn) Write(p []byte) (int, syscall.Errno)        { return len(p), 0 }
func (*replicaConn) WriteParts(p [][]byte) (int, syscall.Errno) { return len(p[0]), 0 }

func (*replicaConn) Detach()                {}
func (*replicaConn) Pending() int           { return 0 }
func (*replicaConn) AwaitRoom(bool)         {}
func (*replicaConn) Peer() string           { return "127.0.0.1:1" }
func (*replicaConn) HeardAt() time.Duration { return 0 }
func (c *replicaConn) IsClosed() bool       { return c.closed }
func (c *replicaConn) Close()               { c.closed = true; c.feed.Closed() }
