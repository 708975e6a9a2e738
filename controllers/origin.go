package controllers

import (
	"context"
	"crypto/sha256"
	"encoding/hex"
	"encoding/json"
	"errors"
	"fmt"
	"time"

	corev1 "k8s.io/api/core/v1"
	apierrors "k8s.io/apimachinery/pkg/api/errors"
	"k8s.io/apimachinery/pkg/types"
	"sigs.k8s.io/controller-runtime/pkg/log"

	"github.com/lockstep-db/lockstep/api/instance"
	"github.com/lockstep-db/lockstep/api/v1alpha1"
	"github.com/lockstep-db/lockstep/controllers/decide"
	"github.com/lockstep-db/lockstep/controllers/desired"
)

const (
	// cutoverPause is how long a cutover may have the origin's writers wait.
	cutoverPause = time.Second
	// cutoverDeadline is how long the whole of it may take, with the questions before.
	cutoverDeadline = cutoverPause + 10*time.Second
	// originEvery is how often the operator reads the secrets of an origin, because it
	// cannot watch them.
	originEvery = 10 * time.Second
)

// origin is what an instance is told of the server to follow: nil unless the cluster moves in or is a standby.
func (p *pass) origin(ctx context.Context) (*instance.Origin, error) {
	spec, originField := decide.Followed(p.c)
	if spec == nil {
		return nil, nil
	}
	o := &instance.Origin{Endpoint: instance.Endpoint{Host: spec.Host, Port: int(spec.Port)}, User: spec.Username}
	var err error
	if o.Password, err = p.secretKey(ctx, originField, spec.PasswordSecret); err != nil {
		return nil, err
	}
	if t := spec.TLS; t != nil {
		o.TLS = &instance.OriginTLS{ServerName: t.ServerName}
		if o.TLS.CA, err = p.secretKey(ctx, originField, &t.CASecret); err != nil {
			return nil, err
		}
		if own := t.ClientCertificateSecret; own != nil {
			key := func(name string) *corev1.SecretKeySelector {
				return &corev1.SecretKeySelector{LocalObjectReference: *own, Key: name}
			}
			if o.TLS.Cert, err = p.secretKey(ctx, originField, key(corev1.TLSCertKey)); err != nil {
				return nil, err
			}
			if o.TLS.Key, err = p.secretKey(ctx, originField, key(corev1.TLSPrivateKeyKey)); err != nil {
				return nil, err
			}
		}
	}
	if decide.MovesIn(&p.c.Status) {
		o.Discard = p.c.Spec.Bootstrap.DiscardHistory
	} else {
		if primary, _ := p.obs.Member(p.c.Status.Primary); primary.View.Status == nil || !primary.View.Status.KnowsStandby {
			return nil, errors.New("spec.standby needs newer servers: remove it until the instances are updated")
		}
		o.Standby = &instance.StandbyTerms{Discard: p.c.Spec.Standby.DiscardHistory}
	}
	settings, err := json.Marshal(o)
	if err != nil {
		return nil, fmt.Errorf("encode origin: %w", err)
	}
	sum := sha256.Sum256(append(settings, p.c.UID...))
	o.Revision = hex.EncodeToString(sum[:8])
	if st := p.c.Status.Standby; o.Standby != nil { // after the revision: a link that has begun need not begin again
		o.Standby.KeepData = st.Phase == v1alpha1.StandbyWaiting || st.Source != o.Address()
	}
	return o, nil
}

// secretKey reads one key of a secret from the API server; empty when none is named. A key
// that does not exist is also a problem for the status, which names the field that needs it.
func (p *pass) secretKey(ctx context.Context, field string, from *corev1.SecretKeySelector) (string, error) {
	if from == nil {
		return "", nil
	}
	secret := &corev1.Secret{}
	err := p.Live.Get(ctx, types.NamespacedName{Namespace: p.c.Namespace, Name: from.Name}, secret)
	if err != nil && !apierrors.IsNotFound(err) {
		return "", fmt.Errorf("get secret %s: %w", from.Name, err)
	}
	value, ok := secret.Data[from.Key]
	switch {
	case ok:
		return string(value), nil
	case from.Optional != nil && *from.Optional:
		return "", nil
	}
	missing := fmt.Sprintf("%s needs the key %q of secret %s, which does not exist: create it", field, from.Key, from.Name)
	p.problem(v1alpha1.ReasonCredentialMissing, "%s", missing)
	return "", fmt.Errorf("%s", missing)
}

// syncOrigin tells the primary that follows an origin when the settings of its link have
// changed, such as a password.
func (p *pass) syncOrigin(ctx context.Context) error {
	primary, _ := p.obs.Member(p.c.Status.Primary)
	st := primary.View.Status
	if st == nil || st.Origin == nil || st.Origin.Left || p.Now().Sub(p.memory.originRead) < originEvery {
		return nil
	}
	o, err := p.origin(ctx)
	if err != nil || o == nil {
		return err
	}
	p.memory.originRead = p.Now()
	if o.Revision == st.Origin.Revision {
		return nil
	}
	ctx, cancel := context.WithTimeout(ctx, requestDeadline)
	defer cancel()
	request := p.promotion(uint64(p.c.Status.Epoch))
	request.Origin = o
	_, err = p.order(ctx, primary.Name, func(ctx context.Context, i Instance) (*instance.Status, error) { return i.Promote(ctx, request) })
	if err != nil {
		return fmt.Errorf("tell %s how to follow %s: %w", primary.Name, o.Address(), err)
	}
	return nil
}

// cutover asks the primary to leave the origin. Afterwards its status says that it has, which
// leads to the election.
func (p *pass) cutover(ctx context.Context, step decide.Step) error {
	// Whoever waits for the outcome would take the last refusal for it if the annotation were removed meanwhile.
	if err := p.storeRemark(ctx, ""); err != nil {
		return err
	}
	primary, _ := p.obs.Member(p.c.Status.Primary)
	seen := primary.View.Status
	ctx, cancel := context.WithTimeout(ctx, cutoverDeadline)
	defer cancel()
	log.FromContext(ctx).Info("cutover", "epoch", step.Epoch, "mode", step.Mode)
	_, err := p.order(ctx, primary.Name, func(ctx context.Context, i Instance) (*instance.Status, error) {
		return i.Cutover(ctx, instance.CutoverRequest{
			Epoch: step.Epoch, BootID: seen.BootID, StatusSeq: seen.Seq, Mode: step.Mode, TimeoutMillis: cutoverPause.Milliseconds(),
			Successor: instance.Endpoint{Host: desired.WriterHost(p.c), Port: desired.ClientPort},
		})
	})
	if err == nil {
		p.memory.cutover = nil
		return nil
	}
	failed := &decide.FailedCutover{At: p.Now(), Failures: 1, Err: err}
	if last := p.memory.cutover; last != nil {
		failed.Failures += last.Failures
	}
	p.memory.cutover = failed
	return nil
}

// dropCutover removes the annotation that asked for a cutover, and says why. It stores a refusal
// first: without the annotation, no later pass would know that an answer is owed.
func (p *pass) dropCutover(ctx context.Context, answer decide.Answer) error {
	if err := p.storeRemark(ctx, answer.Message); err != nil {
		return err
	}
	if err := p.dropAnnotation(ctx, v1alpha1.AnnotationCutover); err != nil {
		return err
	}
	p.memory.cutover = nil
	if answer.Done {
		p.note("CutoverDone", "Cutover", "%s", answer.Message)
	} else {
		p.warn("CutoverRefused", "Cutover", "%s", answer.Message)
	}
	return nil
}

// storeRemark stores why the last cutover was refused, while the cluster still moves in.
func (p *pass) storeRemark(ctx context.Context, remark string) error {
	if !decide.MovesIn(&p.c.Status) || p.c.Status.Bootstrap.Remark == remark {
		return nil
	}
	next := p.c.DeepCopy()
	next.Status.Bootstrap.Remark = remark
	return p.store(ctx, next)
}
