package controllers

import (
	"context"
	"errors"
	"fmt"
	"sync"

	"sigs.k8s.io/controller-runtime/pkg/log"

	"github.com/lockstep-db/lockstep/api/instance"
	"github.com/lockstep-db/lockstep/controllers/decide/failover"
	"github.com/lockstep-db/lockstep/controllers/objects/desired"
)

// What instances are told beside their roles: who may log in, and their configuration.

// tellUsers tells an instance who may log in, unless it knows. It has to know before it
// serves as a primary, or logs in at one. Only a request that may not have arrived is an error:
// an instance that refuses its users would refuse them again, and may have earlier ones.
func (p *pass) tellUsers(ctx context.Context, name string) error {
	request, due := p.memory.users.Request(p.Fleet.Views(p.Key, 0)[name], uint64(p.Cluster.Status.Epoch))
	if !due {
		return nil
	}
	_, err := p.driver(ctx).Order(name, request, failover.RequestTimeout)
	if err != nil && !errors.Is(err, failover.ErrKeptOut) {
		log.FromContext(ctx).Info("tell users", "instance", name, "error", err.Error())
	}
	if errors.Is(err, failover.ErrMayBeDeposed) || instance.FailureOf(err) != "" {
		return fmt.Errorf("tell %s its users: %w", name, err)
	}
	return nil
}

// spreadUsers tells every instance. The primary comes first, because the others log in
// there.
func (p *pass) spreadUsers(ctx context.Context) {
	_ = p.tellUsers(ctx, p.Cluster.Status.Primary) // the condition UsersReady shows who is left
	var wg sync.WaitGroup
	for _, m := range p.Obs.Members {
		if m.Name != p.Cluster.Status.Primary {
			wg.Go(func() { _ = p.tellUsers(ctx, m.Name) })
		}
	}
	wg.Wait()
}

// tellConfig sends a server the configuration that is declared on its pod, unless it has it.
func (p *pass) tellConfig(ctx context.Context, name string) error {
	pod, view := p.Pods[name], p.Fleet.Views(p.Key, 0)[name]
	if pod == nil || !view.Open() || view.Status.Config == nil {
		return nil
	}
	request := instance.ConfigRequest{
		Epoch: uint64(p.Cluster.Status.Epoch), BootID: view.Status.BootID, StatusSeq: view.Status.Seq,
		File: desired.DeclaredConfig(pod), ReachableMaxBytes: p.objects.size.ReachableMaxMemory(),
		Replay: p.objects.size.ReplayBound(name),
	}
	request.OnlyReplay = request.File == "" // the mounted file holds
	if view.Status.Config.Reflects(request) {
		return nil
	}
	_, err := p.driver(ctx).Order(name, request, failover.RequestTimeout)
	if err != nil {
		return fmt.Errorf("configure %s: %w", name, err)
	}
	return nil
}

// spreadConfig tells every instance. The condition ConfigApplied shows who is left.
func (p *pass) spreadConfig(ctx context.Context) {
	var wg sync.WaitGroup
	for _, m := range p.Obs.Members {
		wg.Go(func() {
			if err := p.tellConfig(ctx, m.Name); err != nil && !errors.Is(err, failover.ErrKeptOut) {
				log.FromContext(ctx).Info("tell configuration", "error", err.Error())
			}
		})
	}
	wg.Wait()
}
