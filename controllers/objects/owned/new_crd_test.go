package owned

import (
	"errors"
	"testing"

	corev1 "k8s.io/api/core/v1"
	apierrors "k8s.io/apimachinery/pkg/api/errors"
)

func TestARefusalForWantOfTheCRDPassesByItself(t *testing.T) {
	for reason, lasts := range map[string]bool{
		"cannot set blockOwnerDeletion in this case because cannot find RESTMapping for APIVersion lockstep.dev/v1alpha1": false,
		"denied by a policy": true,
	} {
		if err := apierrors.NewForbidden(corev1.Resource("services"), "demo-rw", errors.New(reason)); Refused(err) != lasts {
			t.Errorf("%v: Refused is %t", err, !lasts)
		}
	}
}

func TestOnlyTheNamedAccountIsLacking(t *testing.T) {
	reason := errors.New(`error looking up service account default/demo-instances: serviceaccount "demo-instances" not found`)
	err := apierrors.NewForbidden(corev1.Resource("pods"), "demo-1", reason)
	if !LacksAccount(err, "demo-instances") || LacksAccount(err, "instances") || LacksAccount(nil, "demo-instances") {
		t.Errorf("%v is not about demo-instances alone", err)
	}
}
