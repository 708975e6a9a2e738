package main

import (
	"context"
	"errors"
	"fmt"
	"time"

	corev1 "k8s.io/api/core/v1"
	"sigs.k8s.io/controller-runtime/pkg/client"
)

// realCluster is the name of the one cluster whose servers are real.
const realCluster = "real"

// measureServers reports the CPU of three real servers without clients, and deletes their cluster.
func (b *bench) measureServers(ctx context.Context) error {
	cluster := newCluster(client.ObjectKey{Namespace: namespace(0), Name: realCluster})
	if err := b.client.Create(ctx, cluster); err != nil {
		return fmt.Errorf("create cluster: %w", err)
	}
	if _, err := b.awaitHealthy(ctx, 1); err != nil {
		return err
	}
	servers := b.nodes.servers()
	if err := pause(ctx, warmUp); err != nil {
		return err
	}
	progress("measuring three idle servers")
	used, err := millicores(ctx, min(b.idle, 30*time.Second), servers)
	if err != nil {
		return err
	}
	fmt.Printf("An idle cluster of three real servers: %.1f millicores, at load average %s\n\n", used[0], loadAverage())
	// Nothing collects garbage.
	return errors.Join(b.client.Delete(ctx, cluster), b.client.DeleteAllOf(ctx, &corev1.Pod{}, client.InNamespace(cluster.Namespace)))
}
