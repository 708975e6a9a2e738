package plugin

import (
	"context"
	"errors"
	"fmt"

	"github.com/spf13/cobra"
	corev1 "k8s.io/api/core/v1"

	"github.com/lockstep-db/lockstep/api/v1alpha1"
	"github.com/lockstep-db/lockstep/controllers/objects/desired"
)

func isStandby(c *v1alpha1.LockstepCluster) bool {
	return c.Status.Standby != nil && c.Status.Standby.Phase != v1alpha1.StandbyPromoted
}

func (p *plugin) promoteCommand() *cobra.Command {
	var force bool
	cmd := p.verb("promote NAME", "Make a standby cluster accept writes", p.onCluster(func(ctx context.Context, c *v1alpha1.LockstepCluster, _ []string) error {
		if force {
			return p.promote(ctx, c, v1alpha1.PromoteForced)
		}
		return p.promote(ctx, c, v1alpha1.PromotePlanned)
	}), "promote west           # waits until the source is demoted, and loses nothing", "promote west --force   # the source is lost")
	cmd.Flags().BoolVar(&force, "force", false, "do not wait for the source, and report what may be lost")
	return p.action(cmd)
}

func (p *plugin) promote(ctx context.Context, c *v1alpha1.LockstepCluster, mode v1alpha1.PromotionMode) error {
	if c.Spec.Standby == nil || c.Status.Standby == nil {
		return fmt.Errorf("%s is not a standby; to move the primary within it: kubectl lockstep switchover %s", c.Name, c.Name)
	}
	change := func() {
		if c.Spec.Standby != nil {
			c.Spec.Standby.Promote = mode
		}
	}
	return p.act(ctx, c, change, func(c *v1alpha1.LockstepCluster) (string, error) {
		if c.Status.Standby == nil {
			return "", fmt.Errorf("%s has been replaced by a cluster that is not a standby", c.Name)
		}
		return when(!isStandby(c) && hasPrimary(c), "%s accepts writes; %s", c.Status.Primary, c.Status.Standby.Message)
	})
}

func secretKey(name, key string) *corev1.SecretKeySelector {
	if name == "" {
		return nil
	}
	return &corev1.SecretKeySelector{LocalObjectReference: corev1.LocalObjectReference{Name: name}, Key: key}
}

func (p *plugin) demoteCommand() *cobra.Command {
	var source v1alpha1.OriginSpec
	var password, ca string
	var acceptPlaintext bool
	cmd := p.verb("demote NAME", "Stop a cluster's writes, and make it the standby of another", p.onCluster(func(ctx context.Context, c *v1alpha1.LockstepCluster, _ []string) error {
		if set := c.ShardSet(); set != "" {
			return fmt.Errorf("%s is a shard of %s, and shards cannot be standbys", c.Name, set)
		}
		if source.PasswordSecret = secretKey(password, corev1.BasicAuthPasswordKey); ca != "" {
			source.TLS = &v1alpha1.OriginTLSSpec{CASecret: *secretKey(ca, desired.TrustKey)}
		}
		if source.Host == "" {
			if c.Spec.Standby == nil || password != "" || ca != "" {
				return errors.New("name the cluster to replicate from with --host")
			}
			source = c.Spec.Standby.OriginSpec
		}
		if acceptPlaintext {
			source.Plaintext = v1alpha1.PlaintextAccepted
		}
		return p.demote(ctx, c, source)
	}), "demote east --host west.example.com --password-secret west-app --ca-secret west-app",
		"demote west   # a promoted standby follows its source again")
	cmd.Flags().StringVar(&source.Host, "host", "", "where the other cluster's service NAME-rw is reached")
	cmd.Flags().Int32Var(&source.Port, "port", v1alpha1.DefaultOriginPort, "the port of that service")
	cmd.Flags().StringVar(&password, "password-secret", "", "Secret with the other cluster's password, under the key password")
	cmd.Flags().StringVar(&ca, "ca-secret", "", "Secret with the other cluster's CA, under the key ca.crt; turns TLS on")
	cmd.Flags().BoolVar(&acceptPlaintext, flagAcceptPlaintext, false, "without --ca-secret: allow clear text to a host outside Kubernetes")
	return p.action(cmd)
}

func (p *plugin) demote(ctx context.Context, c *v1alpha1.LockstepCluster, source v1alpha1.OriginSpec) error {
	needed := []*corev1.SecretKeySelector{source.PasswordSecret}
	if source.TLS != nil {
		needed = append(needed, &source.TLS.CASecret)
	}
	for _, secret := range needed { // a typing error should show before the writes stop
		if _, err := p.secretValue(ctx, secret); err != nil {
			return err
		}
	}
	return p.act(ctx, c, func() { c.Spec.Standby = &v1alpha1.StandbySpec{OriginSpec: source} }, func(c *v1alpha1.LockstepCluster) (string, error) {
		return when(isStandby(c) && hasPrimary(c), "%s accepts no writes, and replicates from %s once that cluster is promoted and has all of the data", c.Name, source.Host)
	})
}
