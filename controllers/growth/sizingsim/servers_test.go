package sizingsim

import (
	"net"
	"slices"
	"strconv"
	"strings"
	"time"

	corev1 "k8s.io/api/core/v1"

	"github.com/lockstep-db/lockstep/api/instance"
	"github.com/lockstep-db/lockstep/controllers/decide"
	"github.com/lockstep-db/lockstep/controllers/objects/desired"
)

// writeDelay is how long a full primary delays writes while it expects a higher maxmemory.
const writeDelay = 30 * time.Second

// process is the server in a pod.
type process struct {
	// asked is the limit that the operator has asked for, and limit the one that the kubelet has applied.
	asked, limit  int64
	startsAt      time.Time
	mountedConfig string

	loaded               bool
	configVersion        string
	maxMemory, reachable int64
	fullSince            time.Time
}

// clients write to the primary.
type clients struct {
	bytesPerSecond int64
	// archive is the data in the archive that the cluster restores.
	archive int64
	// refusedFor is for how long writes were refused, in all. refused and delayed are about the last step.
	refusedFor       time.Duration
	refused, delayed bool
}

func (w *world) isUp(i *replica) bool { return i.process.loaded && !w.nodeOf(i).lost }

// allUp reports whether there is a primary, and every wanted instance is up.
func (w *world) allUp() bool {
	return w.primary() != nil && !slices.ContainsFunc(w.wanted(), func(i *replica) bool { return !w.isUp(i) })
}

// primary is nil while none acts.
func (w *world) primary() *replica {
	i := w.instance(w.cluster.Status.Primary)
	if i == nil || !w.isUp(i) || string(i.pod.UID) != w.cluster.Status.PrimaryBootID {
		return nil
	}
	return i
}

func (w *world) startServer(i *replica) {
	if i.disk.replay > loadableWith(i.process.limit) {
		w.checkLoad(i)
		w.oomKill(i)
		return
	}
	if primary := w.primary(); primary != nil && primary.disk.data > loadableWith(i.process.limit) {
		w.oomKill(i) // during its full resync
		return
	}
	w.tell("%s has loaded %s", i.name, spell(i.disk.data))
	i.process.loaded, i.process.reachable = true, 0
	i.pod.Status.ContainerStatuses[0].State = corev1.ContainerState{Running: &corev1.ContainerStateRunning{}}
	w.configure(i, i.process.mountedConfig)
}

func (w *world) configure(i *replica, file string) {
	_, rest, _ := strings.Cut(file, "\nmaxmemory ")
	number, _, _ := strings.Cut(rest, "\n")
	maxMemory, _ := strconv.ParseInt(number, 10, 64) // every pod here has a limit
	if maxMemory != i.process.maxMemory {
		w.tell("%s has a maxmemory of %s", i.name, spell(maxMemory))
		i.process.fullSince = time.Time{}
	}
	i.process.maxMemory, i.process.configVersion = maxMemory, instance.ConfigVersion(file)
}

func (w *world) isCache() bool { return w.cluster.Spec.Config["maxmemory-policy"] != "" }

// write adds the data of one step. A full primary delays writes, refuses them or evicts keys.
func (w *world) write(step time.Duration) {
	c, primary := &w.clients, w.primary()
	c.refused, c.delayed = false, false
	if primary == nil {
		return
	}
	p, d := &primary.process, &primary.disk
	wanted := d.data + c.bytesPerSecond*int64(step.Seconds())
	d.data = max(d.data, min(wanted, p.maxMemory))
	d.replay = max(d.replay, d.data)
	if wanted <= p.maxMemory {
		p.fullSince = time.Time{}
		return
	}
	if p.fullSince.IsZero() {
		p.fullSince = w.now
	}
	if p.reachable > p.maxMemory && w.now.Sub(p.fullSince) < writeDelay {
		c.delayed, w.busy = true, true
		return
	}
	c.refused, c.refusedFor = true, c.refusedFor+step
	if w.isCache() {
		d.data = min(d.data, p.maxMemory)
	}
}

// replicate gives the replicas the primary's data, whatever their own maxmemory.
func (w *world) replicate() {
	primary := w.primary()
	for _, i := range w.instances {
		switch {
		case primary == nil || i == primary || !w.isUp(i):
		case primary.disk.data > loadableWith(i.process.limit):
			w.oomKill(i)
		default:
			i.disk.data, i.disk.replay = primary.disk.data, max(i.disk.replay, primary.disk.data)
		}
	}
}

// rewriteAOFs drops the deleted keys from the AOFs of the running servers.
func (w *world) rewriteAOFs() {
	for _, i := range w.instances {
		if w.isUp(i) {
			i.disk.replay = i.disk.data
		}
	}
}

// view is what the operator hears from a server.
func (w *world) view(i *replica) decide.View {
	if n := w.nodeOf(i); n != nil && n.lost {
		return decide.View{TryingSince: n.lostAt, LostAt: n.lostAt}
	}
	if !w.isUp(i) {
		return decide.View{}
	}
	epoch, primary := uint64(w.cluster.Status.Epoch), w.primary()
	status := &instance.Status{
		InstanceID: i.name, BootID: string(i.pod.UID), Epoch: epoch, RoleEpoch: epoch, Offset: new(int64(1)),
		Config: &instance.ConfigState{Version: i.process.configVersion},
		Memory: &instance.Memory{UsedBytes: max(i.disk.data, 1), MaxBytes: i.process.maxMemory, ReplayBytes: i.disk.replay},
	}
	status.History.ReplicationID = w.cluster.Status.ReplicationID
	switch {
	case i == primary:
		status.Role, status.Writes = instance.RolePrimary, instance.WritesAllowed
	case primary != nil && i.disk.data == primary.disk.data:
		address := net.JoinHostPort(primary.pod.Status.PodIP, strconv.Itoa(desired.ClientPort))
		status.Role, status.Upstream = instance.RoleReplica, &instance.Upstream{Address: address, State: instance.LinkConnected}
	}
	return decide.View{Status: status, HeardAt: w.now}
}
