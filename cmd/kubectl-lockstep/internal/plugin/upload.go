package plugin

import (
	"bytes"
	"context"
	"fmt"
	"io"
	"os"
	"strings"

	corev1 "k8s.io/api/core/v1"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/lockstep-db/lockstep/api/v1alpha1"
	"github.com/lockstep-db/lockstep/controllers/objects/desired"
)

// checkSnapshot refuses the wrong file before a cluster is created for it. The instance checks the rest.
func checkSnapshot(path string) error {
	f, err := os.Open(path)
	if err != nil {
		return err
	}
	defer f.Close()
	magic := make([]byte, len("VALKEY"))
	_, err = f.ReadAt(magic, 0)
	compressedByValkey := bytes.HasPrefix(magic, []byte("VCS"))
	if err != nil || (!bytes.HasPrefix(magic, []byte("REDIS")) && string(magic) != "VALKEY" && !compressedByValkey) {
		return fmt.Errorf("%s is not an RDB file; if it is compressed, unpack it first", path)
	}
	return nil
}

// upload sends an RDB file to the container that spec.bootstrap.upload makes wait for one.
func (p *plugin) upload(ctx context.Context, c *v1alpha1.LockstepCluster, path string) error {
	f, err := os.Open(path)
	if err != nil {
		return err
	}
	defer f.Close()
	pod, receiver := desired.InstanceName(c.Name, 1), ""
	err = p.watchSeeder(ctx, c.Name, func(s corev1.ContainerStatus) (bool, error) {
		if s.State.Terminated != nil && s.State.Terminated.ExitCode == 0 {
			return false, fmt.Errorf("%s has received a file already", pod)
		}
		receiver = s.ContainerID
		return s.State.Running != nil, nil
	})
	if err != nil {
		return err
	}
	p.say("Sending %s to %s.", path, pod)
	if err := p.attach(ctx, pod, desired.SeedContainerName, io.TeeReader(f, p.meter())); err != nil {
		return fmt.Errorf("send %s: %w", path, err)
	}
	return p.watchSeeder(ctx, c.Name, func(s corev1.ContainerStatus) (bool, error) {
		for _, exit := range []*corev1.ContainerStateTerminated{s.State.Terminated, s.LastTerminationState.Terminated} {
			switch {
			case exit == nil || exit.ContainerID != receiver:
			case exit.ExitCode == 0:
				return true, nil
			default:
				return false, fmt.Errorf("%s has refused %s (%s): %s", pod, path, exit.Reason, strings.TrimSpace(exit.Message))
			}
		}
		if s.ContainerID != receiver {
			return false, fmt.Errorf("%s was replaced during the upload", pod)
		}
		return false, nil
	})
}

// watchSeeder calls look with the status of the container that receives the file, whenever it has one.
func (p *plugin) watchSeeder(ctx context.Context, name string, look func(corev1.ContainerStatus) (done bool, err error)) error {
	return p.poll(ctx, func() ([]string, bool, error) {
		c, err := get(ctx, p.client, p.key(name))
		if err != nil {
			return nil, false, err
		}
		pod := &corev1.Pod{}
		err = p.client.Get(ctx, p.key(desired.InstanceName(name, 1)), pod)
		for _, s := range pod.Status.InitContainerStatuses {
			if s.Name == desired.SeedContainerName && desired.Owns(c, pod) && !desired.CopiesOtherData(pod, c) {
				done, err := look(s)
				return steps(c), done, err
			}
		}
		return steps(c), false, client.IgnoreNotFound(err)
	})
}
