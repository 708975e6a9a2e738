package controllers

import (
	"context"
	"crypto/sha256"
	"encoding/hex"
	"encoding/json"
	"fmt"

	corev1 "k8s.io/api/core/v1"

	"github.com/lockstep-db/lockstep/api/instance"
	"github.com/lockstep-db/lockstep/api/v1alpha1"
	"github.com/lockstep-db/lockstep/controllers/decide"
)

// origin is what an instance is told of the server to follow: nil unless the cluster moves in or is a standby.
func (p *pass) origin(ctx context.Context) (*instance.Origin, error) {
	spec, originField := decide.Followed(p.Cluster)
	if spec == nil {
		return nil, nil
	}
	o := &instance.Origin{Endpoint: instance.Endpoint{Host: spec.Host, Port: int(spec.Port)}, User: spec.Username}
	var err error
	if o.Password, err = p.SecretKey(ctx, originField, spec.PasswordSecret); err != nil {
		return nil, err
	}
	if t := spec.TLS; t != nil {
		o.TLS = &instance.OriginTLS{ServerName: t.ServerName}
		if o.TLS.CA, err = p.SecretKey(ctx, originField, &t.CASecret); err != nil {
			return nil, err
		}
		if own := t.ClientCertificateSecret; own != nil {
			key := func(name string) *corev1.SecretKeySelector {
				return &corev1.SecretKeySelector{LocalObjectReference: *own, Key: name}
			}
			if o.TLS.Cert, err = p.SecretKey(ctx, originField, key(corev1.TLSCertKey)); err != nil {
				return nil, err
			}
			if o.TLS.Key, err = p.SecretKey(ctx, originField, key(corev1.TLSPrivateKeyKey)); err != nil {
				return nil, err
			}
		}
	}
	if decide.MovesIn(&p.Cluster.Status) {
		o.Discard = p.Cluster.Spec.Bootstrap.DiscardHistory
	} else {
		o.Standby = &instance.StandbyTerms{Discard: p.Cluster.Spec.Standby.DiscardHistory}
	}
	o.WithinMaxmemory, o.AllowFull = p.Cluster.Spec.Autoscaling != nil, spec.AllowFull
	settings, err := json.Marshal(o)
	if err != nil {
		return nil, fmt.Errorf("encode origin: %w", err)
	}
	sum := sha256.Sum256(append(settings, p.Cluster.UID...))
	o.Revision = hex.EncodeToString(sum[:8])
	if st := p.Cluster.Status.Standby; o.Standby != nil { // after the revision: a link that has begun need not begin again
		o.Standby.KeepData = st.Phase == v1alpha1.StandbyWaiting || st.Source != o.Address()
	}
	return o, nil
}
