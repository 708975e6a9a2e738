// Command bundle turns install.yaml into a bundle for the Operator Lifecycle Manager,
// and fails unless the Operator Framework's validators accept it without a warning.
package main

import (
	"embed"
	"errors"
	"fmt"
	"io"
	"io/fs"
	"os"
	"path/filepath"
	"strings"

	"github.com/operator-framework/api/pkg/manifests"
	"github.com/operator-framework/api/pkg/validation"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	yamlstream "k8s.io/apimachinery/pkg/util/yaml"
	"sigs.k8s.io/yaml"
)

//go:embed base
var base embed.FS

func main() {
	if len(os.Args) != 4 {
		fmt.Fprintln(os.Stderr, "usage: bundle VERSION INSTALL.yaml DIRECTORY")
		os.Exit(2)
	}
	if err := run(os.Args[1], os.Args[2], os.Args[3]); err != nil {
		fmt.Fprintln(os.Stderr, "bundle:", err)
		os.Exit(1)
	}
}

func run(version, install, directory string) error {
	objects, err := read(install)
	if err != nil {
		return fmt.Errorf("read %s: %w", install, err)
	}
	if objects, err = convert(version, objects); err != nil {
		return err
	}
	if err := write(directory, objects); err != nil {
		return err
	}
	return validate(directory)
}

func read(path string) ([]*unstructured.Unstructured, error) {
	file, err := os.Open(path)
	if err != nil {
		return nil, err
	}
	defer file.Close()
	var objects []*unstructured.Unstructured
	for decoder := yamlstream.NewYAMLToJSONDecoder(file); ; {
		object := &unstructured.Unstructured{}
		if err := decoder.Decode(object); errors.Is(err, io.EOF) {
			return objects, nil
		} else if err != nil {
			return nil, err
		}
		objects = append(objects, object)
	}
}

func write(directory string, objects []*unstructured.Unstructured) error {
	files, err := fs.Sub(base, "base")
	if err != nil {
		return err
	}
	if err := errors.Join(os.CopyFS(directory, files), os.Mkdir(filepath.Join(directory, "manifests"), 0o755)); err != nil {
		return err
	}
	for _, object := range objects {
		text, err := yaml.Marshal(object)
		if err != nil {
			return err
		}
		name := object.GetName() + "." + strings.ToLower(object.GetKind()) + ".yaml"
		if err := os.WriteFile(filepath.Join(directory, "manifests", name), text, 0o644); err != nil {
			return err
		}
	}
	return nil
}

func validate(directory string) error {
	bundle, err := manifests.GetBundleFromDir(directory)
	if err != nil {
		return err
	}
	validators := validation.DefaultBundleValidators.WithValidators(
		validation.ObjectValidator, validation.OperatorHubV2Validator, validation.StandardCapabilitiesValidator,
		validation.StandardCategoriesValidator, validation.AlphaDeprecatedAPIsValidator, validation.GoodPracticesValidator)
	var findings []error
	for _, result := range validators.Validate(bundle.ObjectsToValidate()...) {
		for _, finding := range append(result.Errors, result.Warnings...) {
			findings = append(findings, finding)
		}
	}
	return errors.Join(findings...)
}
