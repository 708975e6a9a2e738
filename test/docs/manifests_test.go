package docs

import (
	"bytes"
	"cmp"
	"context"
	"errors"
	"fmt"
	"os"
	"testing"

	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	"k8s.io/apimachinery/pkg/runtime"
	"sigs.k8s.io/controller-runtime/pkg/client"
	"sigs.k8s.io/yaml"

	"github.com/lockstep-db/lockstep/api/v1alpha1"
	"github.com/lockstep-db/lockstep/api/v1alpha1/admissiontest"
)

type object = map[string]any

func TestEveryManifestIsValid(t *testing.T) {
	crds := []string{root + "/config/crd/bases"}
	certManager := os.Getenv("CERT_MANAGER_ASSETS")
	if certManager != "" {
		crds = append(crds, certManager)
	}
	var v validator
	_, v.kube = admissiontest.StartAPIServer(t, runtime.NewScheme(), crds...)
	if err := yaml.Unmarshal(read(t, repository, chartValues), &v.values); err != nil {
		t.Fatal(err)
	}
	for _, mistake := range []string{"spec: {instance: 3}", "spec: {durability: {mode: Sync}}", "env: [{nam: A}]", "image: {tga: v1}", "instances: 3"} {
		if v.validate(t.Context(), []byte(mistake)) == nil {
			t.Errorf("the mistake in %q is not noticed", mistake)
		}
	}
	for _, name := range samples(t) {
		for document := range bytes.SplitSeq(read(t, repository, name), []byte("\n---\n")) {
			if err := v.validate(t.Context(), document); err != nil {
				t.Errorf("%s: %v", name, err)
			}
		}
	}
	found := 0
	for name, p := range pages(t, repository) {
		for line, block := range p.yaml {
			found++
			t.Run(fmt.Sprintf("%s:%d", name, line), func(t *testing.T) {
				if certManager == "" && bytes.Contains(block, []byte("cert-manager.io/")) {
					t.Skip("needs cert-manager's CRDs: run make test-apiserver")
				}
				for document := range bytes.SplitSeq(block, []byte("\n---\n")) {
					if err := v.validate(t.Context(), document); err != nil {
						t.Errorf("%v\n%s", err, document)
					}
				}
			})
		}
	}
	if found < 20 {
		t.Errorf("found only %d blocks of YAML", found)
	}
}

type validator struct {
	kube   client.Client
	values object // the chart's defaults
}

// validate completes an excerpt to the object that it is from, and creates that in a dry run.
func (v validator) validate(ctx context.Context, document []byte) error {
	var o object
	if err := yaml.UnmarshalStrict(document, &o); err != nil {
		return err
	}
	metadata := object{"name": "demo"}
	switch {
	case o["kind"] == "Kustomization", o["kind"] == "KubeProxyConfiguration", o["dependencies"] != nil:
		return nil // files of programs, which no API server knows
	case o["redis"] != nil: // the values of the chart for clusters, under an alias
		values, _ := o["redis"].(object)
		o = object{"apiVersion": v1alpha1.GroupVersion.String(), "kind": cmp.Or(values["kind"], any(v1alpha1.Kind)), "metadata": metadata, "spec": values["spec"]}
	case o["kind"] != nil:
	case o["spec"] != nil:
		o["apiVersion"], o["kind"], o["metadata"] = v1alpha1.GroupVersion.String(), v1alpha1.Kind, metadata
	case o["env"] != nil:
		o["name"], o["image"] = "app", "app"
		o = object{"apiVersion": "v1", "kind": "Pod", "metadata": metadata, "spec": object{"containers": []any{o}}}
	case o[healthKey+v1alpha1.Kind] != nil:
		o = object{"apiVersion": "v1", "kind": "ConfigMap", "metadata": metadata, "data": o}
	default:
		return checkValueNames(o, v.values)
	}
	manifest := &unstructured.Unstructured{Object: o}
	manifest.SetNamespace("default")
	return v.kube.Create(ctx, manifest, client.DryRunAll)
}

func checkValueNames(given, defaults object) (err error) {
	for key, value := range given {
		if _, ok := defaults[key]; !ok {
			return fmt.Errorf("this has neither kind nor spec, and %q is no value of the chart", key)
		}
		// An empty default, as of labels, takes any keys. So do resources.
		if known, _ := defaults[key].(object); len(known) > 0 && key != "resources" {
			inner, _ := value.(object)
			err = errors.Join(err, checkValueNames(inner, known))
		}
	}
	return err
}
