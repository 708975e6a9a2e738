package v1alpha1_test

import (
	"encoding/json"
	"fmt"
	"math"
	"strings"
	"testing"

	"k8s.io/apiextensions-apiserver/pkg/apis/apiextensions"

	"github.com/lockstep-db/lockstep/api/v1alpha1"
	"github.com/lockstep-db/lockstep/api/v1alpha1/admissiontest"
)

// The operator decodes all clusters as one list, so a single one that it cannot decode stops it for all.
func TestTheGoTypesDecodeWhatTheAPIServerAccepts(t *testing.T) {
	const at = "'2026-07-01T12:00:00.000000Z'"
	admission := newAdmission(t)
	for _, kind := range []struct {
		places     []string
		good, more []string
	}{
		{
			places: []string{
				"spec: {resources: {limits: {memory: %s}}}", "spec: {resources: {requests: {example.com/device: %s}}}", "spec: {storage: {size: %s}}",
				"spec: {replication: {backlog: {memory: %s}}}", "spec: {replication: {backlog: {disk: %s}}}",
			},
			good: []string{"128Mi", ".5Gi", "'129e6'", "'1.5E+8'", "200M", "134217728"},
			more: []string{"'1e8.5'", "'1e8.'", "'1e.5'", "1.5", "1K", "''"},
		},
		{
			places: []string{
				"spec: {passwordOverlap: %s}", "spec: {replication: {backlog: {minWindow: %s}}}", "spec: {failover: {detectionTimeout: %s}}",
				"spec: {failover: {leaseDuration: %s}}", "spec: {failover: {busyTimeout: %s}}",
			},
			good: []string{"2s", "1.5s"},
			more: []string{"1d", "'2'", "2", "9999999h", "''"},
		},
		{
			places: []string{"spec: {scheduling: {topologySpreadConstraints: [{maxSkew: %s, topologyKey: a, whenUnsatisfiable: DoNotSchedule}]}}"},
			good:   []string{"1"},
			more:   []string{"2147483648", "-2147483649", "1.5"},
		},
		{
			places: []string{
				"status: {instances: 3, readyInstances: 3, operatorSeenAt: %s}",
				"status: {instances: 3, readyInstances: 3, conditions: [{type: Ready, status: 'True', reason: A, message: '', lastTransitionTime: %s}]}",
				"status: {instances: 3, readyInstances: 3, failover: {epoch: 1, phase: Electing, reason: Switchover, startedAt: %s}}",
				"status: {instances: 3, readyInstances: 3, lastFailover: {epoch: 1, to: a, reason: Switchover, completedAt: " + at + ", startedAt: %s}}",
				"status: {instances: 3, readyInstances: 3, lastFailover: {epoch: 1, to: a, reason: Switchover, startedAt: " + at + ", completedAt: %s}}",
			},
			good: []string{at, "'2026-07-01T12:00:00.000000+02:00'"},
			more: []string{"'2026-07-01T12:00:00Z'", "'2026-07-01t12:00:00.000000z'", "'2026-07-01T12:00:00.000000+25:00'", "'2026-02-30T12:00:00.000000Z'"},
		},
	} {
		for _, place := range kind.places {
			for i, value := range append(kind.good, kind.more...) {
				line := fmt.Sprintf(place, value)
				stored, answer := admission.admit(t, cluster("")+line, nil)
				if answer != "" {
					if i < len(kind.good) {
						t.Errorf("%s is refused: %s", line, answer)
					}
					continue
				}
				data, err := json.Marshal(stored)
				if err != nil {
					t.Fatal(err)
				}
				if err := json.Unmarshal(data, &v1alpha1.LockstepCluster{}); err != nil {
					t.Errorf("%s is accepted, and cannot be decoded: %v", line, err)
				}
			}
		}
	}
}

// Older API servers ignore the format of an integer, so its bounds have to be spelled out.
func TestEverySmallIntegerHasBounds(t *testing.T) {
	crd, err := admissiontest.ReadCRD(crdFile)
	if err != nil {
		t.Fatal(err)
	}
	var check func(s *apiextensions.JSONSchemaProps, path ...string)
	check = func(s *apiextensions.JSONSchemaProps, path ...string) {
		if s.Format == "int32" && (s.Minimum == nil || *s.Minimum < math.MinInt32 || s.Maximum == nil || *s.Maximum > math.MaxInt32) {
			t.Errorf("%s may be more than an int32 holds", strings.Join(path, "."))
		}
		for name, field := range s.Properties {
			check(&field, append(path, name)...)
		}
		if s.Items != nil {
			check(s.Items.Schema, path...)
		}
	}
	check(crd.Spec.Validation.OpenAPIV3Schema)
}
