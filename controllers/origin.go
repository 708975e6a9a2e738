package controllers

import (
	"context"
	"crypto/sha256"
	"encoding/hex"
	"encoding/json"
	"errors"
	"fmt"

	corev1 "k8s.io/api/core/v1"
	apierrors "k8s.io/apimachinery/pkg/api/errors"
	"k8s.io/apimachinery/pkg/types"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/lockstep-db/lockstep/api/instance"
	"github.com/lockstep-db/lockstep/api/v1alpha1"
	"github.com/lockstep-db/lockstep/controllers/decide"
	"github.com/lockstep-db/lockstep/controllers/objects/scope"
	"github.com/lockstep-db/lockstep/internal/servicename"
)

// origin is what an instance is told of the server to follow: nil unless the cluster moves in or is a standby.
func (p *pass) origin(ctx context.Context) (*instance.Origin, error) {
	spec, originField := decide.Followed(p.Cluster)
	if spec == nil {
		return nil, nil
	}
	if err := checkPlaintext(ctx, p.Scope, spec, originField); err != nil {
		return nil, err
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

// checkPlaintext refuses a link without TLS to a Service that only stands for a host outside Kubernetes. The API server
// sees nothing but the Service's name.
func checkPlaintext(ctx context.Context, s *scope.Scope, spec *v1alpha1.OriginSpec, field string) error {
	if spec.TLS != nil || spec.Plaintext == v1alpha1.PlaintextAccepted || !servicename.Is(spec.Host) {
		return nil
	}
	isService := func(host string) bool {
		_, _, ok := servicename.Parse(host, s.Cluster.Namespace)
		return ok
	}
	outside, err := spec.Host, error(nil)
	if isService(spec.Host) {
		outside, err = servicename.Follow(spec.Host, isService, func(host string) (string, error) { return externalName(ctx, s, host) })
	}
	if err != nil {
		return fmt.Errorf("get the Service of %s.host: %w", field, err)
	}
	if outside == "" {
		return nil
	}
	refusal := fmt.Sprintf("%s.host %s leads to %s, outside Kubernetes, and the link has no TLS: "+
		"set tls, or allow clear text with 'plaintext: Accepted' beside host", field, spec.Host, outside)
	s.Problem(v1alpha1.ReasonSpecInvalid, "%s", refusal)
	return errors.New(refusal)
}

// externalName returns the host that the Service named by host stands for, or "".
func externalName(ctx context.Context, s *scope.Scope, host string) (string, error) {
	namespace, name, _ := servicename.Parse(host, s.Cluster.Namespace)
	service := &corev1.Service{}
	err := s.Live.Get(ctx, types.NamespacedName{Namespace: namespace, Name: name}, service)
	if apierrors.IsForbidden(err) { // an operator may be confined to other namespaces
		return "", nil
	}
	if err != nil || service.Spec.Type != corev1.ServiceTypeExternalName {
		return "", client.IgnoreNotFound(err)
	}
	return service.Spec.ExternalName, nil
}
