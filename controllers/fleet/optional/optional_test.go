package optional

import (
	"context"
	"errors"
	"strings"
	"testing"
	"testing/synctest"

	"github.com/go-logr/logr"
	"github.com/go-logr/logr/funcr"
	corev1 "k8s.io/api/core/v1"
	apierrors "k8s.io/apimachinery/pkg/api/errors"
	"k8s.io/apimachinery/pkg/api/meta"
	"sigs.k8s.io/controller-runtime/pkg/client"
	"sigs.k8s.io/controller-runtime/pkg/manager"
)

// refusing fails one request with each of its errors, and then no more.
type refusing struct {
	client.Reader
	errs []error
}

func (r *refusing) List(context.Context, client.ObjectList, ...client.ListOption) (err error) {
	if len(r.errs) > 0 {
		err, r.errs = r.errs[0], r.errs[1:]
	}
	return err
}

type recordingManager struct {
	added manager.Runnable
	log   string
}

func (m *recordingManager) Add(r manager.Runnable) error {
	m.added = r
	return nil
}

func (m *recordingManager) GetLogger() logr.Logger {
	return funcr.New(func(_, line string) { m.log += line }, funcr.Options{})
}

func TestAKindIsWatchedOnlyOnceItCanBeListed(t *testing.T) {
	for remedy, refusal := range map[string]error{
		"install their CRD": &meta.NoKindMatchError{},
		"role":              apierrors.NewForbidden(corev1.Resource("lockstepshardsets"), "", errors.New("no rule")),
	} {
		synctest.Test(t, func(t *testing.T) {
			live, mgr, watches := &refusing{errs: []error{refusal, errors.New("the API server is away"), refusal}}, &recordingManager{}, 0
			err := Kind{Live: live}.WhenAvailable(mgr, func() error {
				if len(live.errs) > 0 {
					t.Error("the watch begins while the kind is refused")
				}
				watches++
				return nil
			})
			if err != nil || !strings.Contains(mgr.log, remedy) {
				t.Fatalf("after %v: %v, and the log says %s", refusal, err, mgr.log)
			}
			if err := mgr.added.Start(t.Context()); err != nil || watches != 1 {
				t.Errorf("after %v: %v, with %d watches", refusal, err, watches)
			}
		})
	}
}
