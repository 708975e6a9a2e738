package plugin

import (
	"cmp"
	"context"
	"fmt"
	"net"
	"strconv"

	corev1 "k8s.io/api/core/v1"

	"github.com/lockstep-db/lockstep/api/v1alpha1"
	"github.com/lockstep-db/lockstep/controllers/objects/desired"
	"github.com/lockstep-db/lockstep/internal/archive/control"
)

// restoreSetAside brings keys back from the data that one instance has set aside. It needs no archive.
func (p *plugin) restoreSetAside(ctx context.Context, name string, q *query) error {
	if set := p.setNamed(ctx, name); set != nil {
		return fmt.Errorf("%s is a shard set, and each shard has its own data: name the shard of %s, as the event DataSetAside does",
			name, q.setAside)
	}
	c, err := get(ctx, p.client, p.key(name))
	if err != nil {
		return err
	}
	holder, err := member(c, q.setAside)
	password, noLogin := passwordSecret(c, q.login)
	if err := cmp.Or(err, keepsSetAside(holder), takesWrites(c), noLogin); err != nil {
		return err
	}
	pod := &corev1.Pod{}
	if err := p.client.Get(ctx, p.key(holder.Name), pod); err != nil || pod.Status.PodIP == "" {
		return fmt.Errorf("%s has no running pod from which to read %s: unfence it, or wait for it to start",
			holder.Name, holder.SetAside.File)
	}
	c.Spec.Image = cmp.Or(q.image, desired.Server(pod).Image)
	c.Spec.Backup = &v1alpha1.BackupSpec{} // the pod gets no access to a store
	c.Status.Backup = &v1alpha1.BackupStatus{RestoreBytes: holder.SetAside.Bytes}
	address := net.JoinHostPort(pod.Status.PodIP, strconv.Itoa(desired.ClientPort))
	args := append(q.args(), control.Arg(control.FlagSetAside, address))
	return p.runReader(ctx, desired.RestoreKeysPod(c, desired.PodInputs{}, q.login, password, args))
}

func keepsSetAside(m v1alpha1.Member) error {
	switch {
	case m.SetAside == nil:
		return fmt.Errorf("%s keeps no data that a full resync has replaced; status.members says which instances do", m.Name)
	case m.SetAside.GaveWay:
		return fmt.Errorf("%s has removed %s, because its volume needed the space", m.Name, m.SetAside.File)
	}
	return nil
}
