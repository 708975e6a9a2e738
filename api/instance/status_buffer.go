package instance

import "math"

// StatusBuffer is memory for one status, and for all its numbers that change all the time. Its other parts are shared
// with the status that it is a copy of. The zero value is ready for use, and must not be moved afterwards.
type StatusBuffer struct {
	status Status

	offset, lastAckAge, keys, lastIO int64
	down, retry                      int64
	rate                             float64
	disk                             DiskWindow
	log                              Log
	volume                           Volume
	upstream                         Upstream
	memory                           Memory
	recency                          Recency
	sync                             Sync
	lease                            Lease
	replicas                         []Replica
	replicaNumbers                   [][3]int64
}

// Set overwrites the buffer's status with a copy of another one, and returns it. It allocates only for more replicas
// than the buffer has held before.
func (b *StatusBuffer) Set(from *Status) *Status {
	st := &b.status
	if from == st {
		return st
	}
	*st = *from
	moveTo(&b.offset, &st.Offset)
	moveTo(&b.lastAckAge, &st.LastAckAgeMillis)
	moveTo(&b.keys, &st.Keys)
	moveTo(&b.rate, &st.Window.WriteBytesPerSecond)
	moveTo(&b.disk, &st.Window.Disk)
	moveTo(&b.log, &st.Log)
	moveTo(&b.volume, &st.Volume)
	moveTo(&b.memory, &st.Memory)
	moveTo(&b.recency, &st.Recency)
	moveTo(&b.sync, &st.Sync)
	moveTo(&b.lease, &st.Lease)
	moveTo(&b.upstream, &st.Upstream)
	if st.Upstream != nil {
		moveTo(&b.lastIO, &st.Upstream.LastIOMillis)
		moveTo(&b.down, &st.Upstream.DownMillis)
		moveTo(&b.retry, &st.Upstream.RetryMillis)
	}
	if len(st.Replicas) == 0 {
		return st
	}
	b.replicas = append(b.replicas[:0], st.Replicas...)
	st.Replicas = b.replicas
	if len(b.replicaNumbers) < len(b.replicas) {
		b.replicaNumbers = make([][3]int64, len(b.replicas))
	}
	for i := range st.Replicas {
		r, numbers := &st.Replicas[i], &b.replicaNumbers[i]
		moveTo(&numbers[0], &r.AckedOffset)
		moveTo(&numbers[1], &r.SyncedOffset)
		moveTo(&numbers[2], &r.LastAckAgeMillis)
	}
	return st
}

// moveTo points a field at a copy of its value. Nil stays nil.
func moveTo[T any](place *T, field **T) {
	if *field != nil {
		*place, *field = **field, place
	}
}

// withNumbers is Set, after which next replaces each number that changes all the time.
func (b *StatusBuffer) withNumbers(from *Status, next func(int64) int64) *Status {
	set := func(numbers ...*int64) {
		for _, n := range numbers {
			if n != nil {
				*n = next(*n)
			}
		}
	}
	st := b.Set(from)
	st.Seq = uint64(next(int64(st.Seq)))
	set(st.Offset, st.LastAckAgeMillis, st.Keys, &st.ReactorStallMillis, &st.Window.FirstOffset, &st.Window.Bytes)
	if rate := st.Window.WriteBytesPerSecond; rate != nil {
		*rate = math.Float64frombits(uint64(next(int64(math.Float64bits(*rate)))))
	}
	if d := st.Window.Disk; d != nil {
		set(&d.FirstOffset, &d.Bytes, &d.CapacityBytes)
	}
	if l := st.Log; l != nil {
		set(&l.WrittenOffset, &l.SyncedOffset, &l.HeartbeatBytes)
	}
	if v := st.Volume; v != nil {
		set(&v.FreeBytes, &v.NextSnapshotBytes)
	}
	if u := st.Upstream; u != nil {
		set(u.LastIOMillis)
		set(u.DownMillis, u.RetryMillis) // these change during a failover, when CPU matters most
	}
	if m := st.Memory; m != nil {
		set(&m.UsedBytes)
	}
	if r := st.Recency; r != nil {
		set(&r.LastWriteOffset, &r.LastWriteUnixMillis, &r.StreamUnixMillis)
		set(&r.ReplicatedOffset, &r.UnreplicatedMillis, &r.StaleBelowOffset)
	}
	if s := st.Sync; s != nil {
		set(&s.HeldOffset)
	}
	if l := st.Lease; l != nil {
		set(&l.RemainingMillis)
	}
	for i := range st.Replicas {
		r := &st.Replicas[i]
		set(&r.SentOffset, r.AckedOffset, r.SyncedOffset, r.LastAckAgeMillis)
	}
	return st
}
