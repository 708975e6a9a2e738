package status

import (
	"context"
	"fmt"
	"maps"
	"slices"
	"strings"
	"time"

	"k8s.io/apimachinery/pkg/api/equality"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	"k8s.io/apimachinery/pkg/runtime"
	"sigs.k8s.io/controller-runtime/pkg/log"

	"github.com/lockstep-db/lockstep/api/instance"
	"github.com/lockstep-db/lockstep/api/v1alpha1"
)

// The API server drops fields that the custom resource definition does not have, without a word. A
// definition is older than the operator when the operator was upgraded alone, or when a second
// installation has put its own in the place of the newer one. Tools that only render the Helm chart
// cannot find that out beforehand.

// droppedFor is how long a dropped field is reported if no later write has it. That is longer than the operator waits
// before it tries again to store a decision.
const droppedFor = 5 * time.Minute

// droppedField is a field that the API server has not kept; zero when there is none.
type droppedField struct {
	path string // below status, with dots
	at   time.Time
	said string
}

// noteDropped compares a status as it was sent with what the API server has made of it. A write that succeeds whole
// proves nothing about a field that it did not have.
func (w Writer) noteDropped(ctx context.Context, sent, stored *v1alpha1.LockstepClusterStatus) error {
	known := &w.Memory.dropped
	if known.path == "" && equality.Semantic.DeepEqual(sent, stored) { // nearly always, and a failover waits for this
		return nil
	}
	before, err := runtime.DefaultUnstructuredConverter.ToUnstructured(sent)
	if err != nil {
		return fmt.Errorf("compare the stored status: %w", err)
	}
	after, err := runtime.DefaultUnstructuredConverter.ToUnstructured(stored)
	if err != nil {
		return fmt.Errorf("compare the stored status: %w", err)
	}
	field := missingField(before, after)
	if field == "" {
		_, kept, _ := unstructured.NestedFieldNoCopy(after, strings.Split(known.path, ".")...) // an error means that it is not there
		if kept || w.Now().Sub(known.at) >= droppedFor {
			*known = droppedField{}
		}
		return nil
	}
	said := fmt.Sprintf("the API server does not keep status.%s, because the CRD lockstepclusters.lockstep.dev is older than this operator (%s): update the CRD; if the operator is installed more than once, only the newest installation may install CRDs (crds.install=false in the others)",
		field, instance.Version)
	if known.path == "" {
		log.FromContext(ctx).Info("the CRD is older than the operator", "dropped", "status."+field)
		w.Warn(v1alpha1.ReasonStatusRefused, "Report", "%s", said)
	}
	*known = droppedField{path: field, at: w.Now(), said: said}
	return nil
}

// missingField is the path of the first field, in alphabetical order, that is in one object and not in the other; empty when
// there is none.
func missingField(in, notIn map[string]any) string {
	for _, name := range slices.Sorted(maps.Keys(in)) {
		other, there := notIn[name]
		if in[name] == nil {
			continue // it says nothing, and need not be kept
		}
		if !there {
			return name
		}
		a, isObject := in[name].(map[string]any)
		b, _ := other.(map[string]any)
		if field := missingField(a, b); isObject && field != "" {
			return name + "." + field
		}
	}
	return ""
}
