package controllers

import (
	"bytes"
	"context"
	"encoding/json"
	"errors"
	"strconv"
	"sync"

	coordinationv1 "k8s.io/api/coordination/v1"
	apierrors "k8s.io/apimachinery/pkg/api/errors"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	coordinationclient "k8s.io/client-go/kubernetes/typed/coordination/v1"
	"k8s.io/client-go/tools/leaderelection/resourcelock"
)

// leasesAPI stands in for the API server below client-go's real LeaseLock. It keeps one Lease as JSON, so times lose
// what they lose on the wire.
type leasesAPI struct {
	coordinationclient.LeaseInterface // LeaseLock calls only the methods below

	mu      sync.Mutex
	stored  []byte // nil: there is no Lease
	version int
}

var leasesResource = coordinationv1.Resource("leases")

func leaseLock(leases coordinationclient.LeasesGetter, namespace, identity string) *resourcelock.LeaseLock {
	return &resourcelock.LeaseLock{
		LeaseMeta: metav1.ObjectMeta{Namespace: namespace, Name: "lock"}, Client: leases,
		LockConfig: resourcelock.ResourceLockConfig{Identity: identity},
	}
}

func (a *leasesAPI) Leases(string) coordinationclient.LeaseInterface { return a }

func (a *leasesAPI) Get(context.Context, string, metav1.GetOptions) (*coordinationv1.Lease, error) {
	a.mu.Lock()
	defer a.mu.Unlock()
	return a.load()
}

func (a *leasesAPI) Create(_ context.Context, lease *coordinationv1.Lease, _ metav1.CreateOptions) (*coordinationv1.Lease, error) {
	a.mu.Lock()
	defer a.mu.Unlock()
	if a.stored != nil {
		return nil, apierrors.NewAlreadyExists(leasesResource, lease.Name)
	}
	return a.store(lease)
}

func (a *leasesAPI) Update(_ context.Context, lease *coordinationv1.Lease, _ metav1.UpdateOptions) (*coordinationv1.Lease, error) {
	a.mu.Lock()
	defer a.mu.Unlock()
	if a.stored == nil || lease.ResourceVersion != strconv.Itoa(a.version) {
		return nil, apierrors.NewConflict(leasesResource, lease.Name, errors.New("the object has been modified"))
	}
	if sent, err := json.Marshal(lease); err == nil && bytes.Equal(sent, a.stored) {
		return a.load() // Kubernetes keeps the version then
	}
	return a.store(lease)
}

func (a *leasesAPI) Delete(context.Context, string, metav1.DeleteOptions) error {
	a.mu.Lock()
	defer a.mu.Unlock()
	a.stored = nil
	return nil
}

func (a *leasesAPI) load() (*coordinationv1.Lease, error) {
	if a.stored == nil {
		return nil, apierrors.NewNotFound(leasesResource, "lock")
	}
	lease := &coordinationv1.Lease{}
	return lease, json.Unmarshal(a.stored, lease)
}

func (a *leasesAPI) store(lease *coordinationv1.Lease) (stored *coordinationv1.Lease, err error) {
	a.version++
	lease = lease.DeepCopy()
	lease.ResourceVersion = strconv.Itoa(a.version)
	if a.stored, err = json.Marshal(lease); err != nil {
		return nil, err
	}
	return a.load()
}
