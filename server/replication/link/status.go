package link

import (
	"time"

	"github.com/lockstep-db/lockstep/api/instance"
	"github.com/lockstep-db/lockstep/server/replication"
)

// Whole reports whether the data set is complete, and equals the primary's up to this
// server's offset.
func (n *Node) Whole() bool {
	return !n.Host.Loading() && !n.incomplete && n.divergence == nil
}

// Describe fills in History, Offset (nil when not known), Recency (without the lag), Divergence, CaughtUp, Window (without
// the write rate), Upstream, Replicas and, when this server leads, Sync.
func (n *Node) Describe(st *instance.Status, now time.Duration) {
	st.History = instance.History{ReplicationID: n.history.ID, SecondValidThrough: -1}
	if n.history.Second != replication.NoHistory {
		st.History.SecondReplicationID = n.history.Second
		st.History.SecondValidThrough = n.history.SecondNext - 1
	}
	if n.Whole() {
		offset := n.Offset()
		st.Offset = &offset
	}
	st.Recency = &instance.Recency{LastWriteOffset: n.LastWrite(), LastWriteUnixMillis: n.time.lastWrite, StreamUnixMillis: n.StreamTime()}
	st.Divergence, st.CaughtUp = n.divergence, n.caughtUp
	if n.leads {
		t := n.quorum.terms
		terms := instance.SyncTerms{Replicas: t.Replicas, Instances: t.Instances, MaxLossMillis: t.MaxLoss.Milliseconds(), Alone: t.Alone}
		st.Sync = &instance.Sync{SyncTerms: terms, HeldOffset: n.Held(), Settled: n.Settled()}
	}
	st.OwnFrom = n.ownFrom
	st.Window.CapacityBytes = n.Host.Config().ReplBacklogSize
	if n.log != nil {
		st.Window.Bytes, st.Window.CapacityBytes = n.log.Len(), n.log.Capacity()
		if n.log.Len() > 0 {
			st.Window.FirstOffset = n.log.First()
		}
	}
	if n.uplink != nil {
		st.Upstream = n.uplink.Status(now)
	}
	st.SlowLinks = n.slowReplicas(now)
	for _, f := range n.Replicas() {
		st.Replicas = append(st.Replicas, f.Status(now))
	}
}

// Target returns the primary that this server follows.
func (u *Uplink) Target() Target { return u.to }

// Connected reports whether the stream is flowing.
func (u *Uplink) Connected() bool { return u.phase == streaming }

// WasUp reports whether the stream has ever flowed since this server began to follow the
// target.
func (u *Uplink) WasUp() bool { return u.everUp }

// LostAt is when the stream ended; meaningful when WasUp and not Connected.
func (u *Uplink) LostAt() time.Duration { return u.lostAt }

// UpSince is when the stream began; meaningful while connected.
func (u *Uplink) UpSince() time.Duration { return u.upSince }

// HeardAt is when bytes of the primary last arrived.
func (u *Uplink) HeardAt() time.Duration { return u.heardAt }

// LastError is why the last attempt failed; "" while the stream flows.
func (u *Uplink) LastError() string { return u.lastError }

// Received is the number of bytes of the stream that have arrived. Some may not be applied
// yet.
func (u *Uplink) Received() int64 {
	if u.stream != nil {
		return u.stream.Received
	}
	return u.node.Offset()
}

// Transfer returns the progress of the snapshot that is being received or loaded; nil:
// there is none.
func (u *Uplink) Transfer() *replication.Transfer {
	if u.phase != copying {
		return nil
	}
	return u.copy.transfer
}

// WireState is ROLE's word for the link.
func (u *Uplink) WireState() string {
	switch u.phase {
	case dialing:
		return "connecting"
	case greeting:
		return u.handshake.Stage()
	case copying:
		return "sync"
	case streaming:
		return "connected"
	}
	return "connect"
}

// Status is the instance API's view of the link.
func (u *Uplink) Status(now time.Duration) *instance.Upstream {
	st := &instance.Upstream{Address: u.to.String(), LastSync: u.lastSync, LastError: u.lastError,
		FullSyncs: u.node.FullCopies, PartialSyncs: u.node.Continuations}
	switch u.phase {
	case idle, dialing:
		st.State = instance.LinkConnecting
	case greeting:
		st.State = instance.LinkHandshake
	case copying:
		st.State = instance.LinkSyncing
		st.Transfer = progress(u.copy.transfer)
	case streaming:
		st.State = instance.LinkConnected
	}
	if u.heardAt > 0 {
		st.LastIOMillis = millis(now - u.heardAt)
	}
	if u.phase == idle && u.retry != nil {
		st.RetryMillis = millis(u.retryAt - now)
	}
	if u.phase != streaming && u.everUp {
		st.DownMillis = millis(now - u.lostAt)
	}
	return st
}

// Status is the instance API's view of a replica.
func (f *Feed) Status(now time.Duration) instance.Replica {
	st := instance.Replica{Address: f.String(), State: instance.FeedOnline}
	switch f.progress.Phase {
	case replication.WaitingSnapshot:
		st.State = instance.FeedWaitingSnapshot
	case replication.SendingSnapshot:
		st.State = instance.FeedSendingSnapshot
	}
	if f.hello != nil {
		st.InstanceID = f.hello.InstanceID
	}
	st.SentOffset = f.sentOffset()
	if f.progress.HasAcked {
		acked := f.progress.Confirmed
		st.AckedOffset = &acked
		st.LastAckAgeMillis = millis(now - f.progress.AckedAt)
	}
	if f.diskNext > 0 {
		synced := f.diskNext - 1
		st.SyncedOffset = &synced
	}
	return st
}

func progress(t *replication.Transfer) *instance.Progress {
	p := &instance.Progress{DoneBytes: t.Received}
	if t.Total >= 0 {
		total := t.Total
		p.TotalBytes = &total
	}
	return p
}

func millis(d time.Duration) *int64 {
	ms := max(0, d.Milliseconds())
	return &ms
}

// Unsent is the most bytes of the stream that wait for one replica or archiver that is online.
func (n *Node) Unsent() (most int64) {
	for _, f := range n.feeds {
		if f.Online() {
			most = max(most, n.Offset()-f.sentOffset())
		}
	}
	return most
}

func (f *Feed) sentOffset() int64 {
	switch {
	case f.past != nil:
		return f.past.next - 1
	case f.cursor != nil:
		return f.cursor.Next() - 1
	}
	return 0
}
