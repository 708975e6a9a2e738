package main

import (
	_ "embed"
	"fmt"

	"github.com/blang/semver/v4"
	olm "github.com/operator-framework/api/pkg/operators/v1alpha1"
	appsv1 "k8s.io/api/apps/v1"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	"k8s.io/apimachinery/pkg/runtime"
	"sigs.k8s.io/yaml"
)

// operatorName is that of the Deployment, its service account and its roles.
const operatorName = "lockstep-operator"

//go:embed csv.yaml
var csvBase []byte

// convert folds the operator's Deployment and roles into a ClusterServiceVersion, and returns it with the other objects.
func convert(version string, objects []*unstructured.Unstructured) (bundled []*unstructured.Unstructured, err error) {
	var csv olm.ClusterServiceVersion
	if err := yaml.UnmarshalStrict(csvBase, &csv); err != nil {
		return nil, fmt.Errorf("read csv.yaml: %w", err)
	}
	if csv.Spec.Version.Version, err = semver.Parse(version); err != nil {
		return nil, fmt.Errorf("parse version %q: %w", version, err)
	}
	csv.Name = "lockstep.v" + version
	csv.Annotations["olm.skipRange"] = "<" + version
	strategy := &csv.Spec.InstallStrategy.StrategySpec
	for _, object := range objects {
		switch kind := object.GetKind(); {
		case kind == "Namespace", kind == "ServiceAccount", kind == "RoleBinding", kind == "ClusterRoleBinding":
			// The user chooses the namespace, and OLM creates the others.
		case kind == "ValidatingAdmissionPolicy", kind == "ValidatingAdmissionPolicyBinding":
			// OLM takes no such object in a bundle.
		case kind == "Deployment":
			err = addDeployment(&csv, object)
		case kind == "Role":
			err = addRules(&strategy.Permissions, object)
		case kind == "ClusterRole" && object.GetName() == operatorName:
			err = addRules(&strategy.ClusterPermissions, object)
		default:
			object.SetNamespace("")
			bundled = append(bundled, object)
		}
		if err != nil {
			return nil, fmt.Errorf("convert %s %s: %w", object.GetKind(), object.GetName(), err)
		}
	}
	content, err := runtime.DefaultUnstructuredConverter.ToUnstructured(&csv)
	delete(content, "status")
	return append(bundled, &unstructured.Unstructured{Object: content}), err
}

func addRules(to *[]olm.StrategyDeploymentPermissions, role *unstructured.Unstructured) error {
	var permissions olm.StrategyDeploymentPermissions
	if err := runtime.DefaultUnstructuredConverter.FromUnstructured(role.Object, &permissions); err != nil {
		return err
	}
	permissions.ServiceAccountName = operatorName
	*to = append(*to, permissions)
	return nil
}

func addDeployment(csv *olm.ClusterServiceVersion, object *unstructured.Unstructured) error {
	var deployment appsv1.Deployment
	if err := runtime.DefaultUnstructuredConverter.FromUnstructured(object.Object, &deployment); err != nil {
		return err
	}
	pod := &deployment.Spec.Template.Spec
	// OpenShift chooses the user, and refuses a pod that names one. Elsewhere the image's applies.
	pod.SecurityContext.RunAsUser, pod.SecurityContext.RunAsGroup = nil, nil
	csv.Annotations["containerImage"] = pod.Containers[0].Image
	csv.Spec.RelatedImages = []olm.RelatedImage{{Name: "lockstep", Image: pod.Containers[0].Image}}
	csv.Spec.InstallStrategy.StrategySpec.DeploymentSpecs = []olm.StrategyDeploymentSpec{{Name: deployment.Name, Label: deployment.Labels, Spec: deployment.Spec}}
	return nil
}
