package main

import (
	"context"
	"fmt"
	"os"
	"time"

	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/lockstep-db/lockstep/server/servertest/scratch"
)

// realCluster is the name of the one cluster whose servers are real.
const realCluster = "real"

func startServer(program, name, ip string, files mounts) (*process, error) {
	if err := os.MkdirAll(files.file("data"), 0o700); err != nil {
		return nil, err
	}
	memory, remove, err := scratch.Memory()
	if err != nil {
		return nil, err
	}
	tls := files.certificates()
	p, err := startProcess(files.file("log"), nil, program, files.config(), "--dir", files.file("data"),
		"--lockstep-instance-name", name, "--bind", ip, "--lockstep-api-bind", ip, "--lockstep-shared-memory", memory,
		"--lockstep-api-cert-file", tls.Cert, "--lockstep-api-key-file", tls.Key, "--lockstep-api-ca-file", tls.CA)
	if err != nil {
		remove()
		return nil, err
	}
	p.cleanup = remove
	return p, nil
}

// measureServers reports the CPU of three real servers without clients, and deletes their cluster.
func (b *bench) measureServers(ctx context.Context) error {
	cluster := newCluster(client.ObjectKey{Namespace: namespace(0), Name: realCluster})
	if err := b.client.Create(ctx, cluster); err != nil {
		return fmt.Errorf("create cluster: %w", err)
	}
	if _, err := b.awaitHealthy(ctx, 1); err != nil {
		return err
	}
	servers := b.nodes.takeServers()
	defer killAll(servers)
	if err := pause(ctx, warmUp); err != nil {
		return err
	}
	progress("measuring three idle servers")
	used, err := millicores(ctx, min(b.idle, 30*time.Second), servers)
	if err != nil {
		return err
	}
	fmt.Printf("An idle cluster of three real servers: %.1f millicores, at load average %s\n\n", used[0], loadAverage())
	return b.client.Delete(ctx, cluster)
}
