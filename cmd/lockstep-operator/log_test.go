package main

import (
	"strings"
	"testing"

	apierrors "k8s.io/apimachinery/pkg/api/errors"
	"k8s.io/apimachinery/pkg/runtime/schema"
)

func TestLosingTheRaceForTheLockIsNoError(t *testing.T) {
	for resource, want := range map[string]string{"leases": "level=INFO", "pods": "level=ERROR"} {
		var out strings.Builder
		logger, err := newLogger(flags{logFormat: "text", logLevel: "info"}, &out)
		if err != nil {
			t.Fatal(err)
		}
		logger.WithValues("lock", lockName).Error(apierrors.NewAlreadyExists(schema.GroupResource{Resource: resource}, lockName), "create")
		if !strings.Contains(out.String(), want) {
			t.Errorf("logged %q, want %s", &out, want)
		}
	}
}
