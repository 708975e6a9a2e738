package owned

import (
	"context"
	"crypto/sha256"
	"encoding/json"
	"fmt"

	apierrors "k8s.io/apimachinery/pkg/api/errors"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	"k8s.io/apimachinery/pkg/runtime"
	"sigs.k8s.io/controller-runtime/pkg/client"
	"sigs.k8s.io/controller-runtime/pkg/client/apiutil"

	"github.com/lockstep-db/lockstep/controllers/objects/desired"
)

// fieldOwner is the name under which the operator owns fields of objects.
const fieldOwner = client.FieldOwner(desired.ManagedBy)

// Applied remembers an owner's objects between reconciles, by kind and name. It only spares requests.
type Applied map[string]appliedObject

// Has reports whether an object has been applied.
func (a Applied) Has(kind, name string) bool {
	_, applied := a[kind+"/"+name]
	return applied
}

// Forget is for an object that was deleted.
func (a Applied) Forget(kind, name string) { delete(a, kind+"/"+name) }

// Note records that Put has returned a version for an object.
func (a Applied) Note(kind string, object client.Object, version string) {
	if asked, err := json.Marshal(object); err == nil { // otherwise it is applied once more
		a[kind+"/"+object.GetName()] = appliedObject{asked: digest(asked), version: version}
	}
}

// appliedObject remembers what the operator applied and what resulted, so that it
// applies an object again only when one of the two has changed.
type appliedObject struct {
	object  client.Object // that was asked for; nil when only its digest is known
	asked   string        // a digest
	version string        // the resulting resource version
	content string        // a digest of that version, without its status; empty until the cache has shown it
}

// digestOf spares the encoding of the very object that was asked for last time.
func (a appliedObject) digestOf(want client.Object) (string, error) {
	if want == a.object {
		return a.asked, nil
	}
	encoded, err := json.Marshal(want)
	return digest(encoded), err
}

// unchanged reports whether an object in the cache is as it was applied. Its status does
// not count, because other controllers write it whenever a pod comes or goes.
func (a *appliedObject) unchanged(asked string, present client.Object) bool {
	if a.asked != asked {
		return false
	}
	if a.version == present.GetResourceVersion() && a.content != "" {
		return true
	}
	content, err := withoutStatus(present)
	if err != nil || a.version != present.GetResourceVersion() && a.content != content {
		return false
	}
	a.version, a.content = present.GetResourceVersion(), content
	return true
}

// withoutStatus is a digest of everything in the object but its status.
func withoutStatus(object client.Object) (string, error) {
	fields, err := runtime.DefaultUnstructuredConverter.ToUnstructured(object)
	if err != nil {
		return "", err
	}
	delete(fields, "status")
	unstructured.RemoveNestedField(fields, "metadata", "resourceVersion")
	unstructured.RemoveNestedField(fields, "metadata", "managedFields")
	content, err := json.Marshal(fields)
	return digest(content), err
}

func digest(encoded []byte) string {
	sum := sha256.Sum256(encoded)
	return string(sum[:])
}

// Apply brings an object to the desired state by server-side apply, unless it is there already. The caller must not
// change want afterwards.
func (w Writer) Apply(ctx context.Context, want client.Object) error {
	gvk, err := apiutil.GVKForObject(want, w.Client.Scheme())
	if err != nil {
		return fmt.Errorf("apply %s: %w", want.GetName(), err)
	}
	kind, name := gvk.Kind, want.GetName()
	id := kind + "/" + name
	asked, err := w.Applied[id].digestOf(want)
	if err != nil {
		return fmt.Errorf("encode %s %s: %w", kind, name, err)
	}
	present := want.DeepCopyObject().(client.Object)
	switch err := w.Find(ctx, client.ObjectKeyFromObject(want), present); {
	case apierrors.IsNotFound(err):
	case err != nil:
		return fmt.Errorf("get %s %s: %w", kind, name, err)
	default:
		if known := w.Applied[id]; known.unchanged(asked, present) {
			known.object = want
			w.Applied[id] = known
			return nil
		}
		if err := w.MayWrite(ctx, kind, present); err != nil {
			return err
		}
	}
	version, err := Put(ctx, w.Client, want)
	if err != nil {
		return &requestError{request: "apply " + kind + " " + name, err: err}
	}
	w.Applied[id] = appliedObject{object: want, asked: asked, version: version}
	return nil
}

// Find reads an object, whoever owns it. The caches hold only objects with the operator's labels, so it asks the API
// server for one that they lack.
func (w Writer) Find(ctx context.Context, key client.ObjectKey, into client.Object) error {
	err := w.Client.Get(ctx, key, into)
	if apierrors.IsNotFound(err) {
		return w.Live.Get(ctx, key, into)
	}
	return err
}

// Put applies an object without looking first, and returns the new resource version.
func Put(ctx context.Context, kube client.Client, object client.Object) (version string, err error) {
	gvk, err := apiutil.GVKForObject(object, kube.Scheme())
	if err != nil {
		return "", err
	}
	content, err := runtime.DefaultUnstructuredConverter.ToUnstructured(object)
	if err != nil {
		return "", err
	}
	u := &unstructured.Unstructured{Object: content}
	u.SetGroupVersionKind(gvk)
	// These are zero values of the Go types, which would claim fields without need.
	unstructured.RemoveNestedField(u.Object, "metadata", "creationTimestamp")
	unstructured.RemoveNestedField(u.Object, "status")
	if err := kube.Apply(ctx, client.ApplyConfigurationFromUnstructured(u), fieldOwner, client.ForceOwnership); err != nil {
		return "", err
	}
	return u.GetResourceVersion(), nil
}
