// Command index joins images of several architectures under one name, and pushes them
// to a registry. It needs no Docker, but uses the credentials of docker login.
package main

import (
	"errors"
	"fmt"
	"os"

	"github.com/google/go-containerregistry/pkg/authn"
	"github.com/google/go-containerregistry/pkg/name"
	v1 "github.com/google/go-containerregistry/pkg/v1"
	"github.com/google/go-containerregistry/pkg/v1/empty"
	"github.com/google/go-containerregistry/pkg/v1/layout"
	"github.com/google/go-containerregistry/pkg/v1/mutate"
	"github.com/google/go-containerregistry/pkg/v1/remote"
	"github.com/google/go-containerregistry/pkg/v1/tarball"
	"github.com/google/go-containerregistry/pkg/v1/types"
)

// containerd and Docker name an imported image by the first annotation; skopeo selects it by the second.
const (
	nameAnnotation = "io.containerd.image.name"
	tagAnnotation  = "org.opencontainers.image.ref.name"
)

var errUsage = errors.New("usage: index check REPOSITORY | join LAYOUT NAME:TAG IMAGE.tar... | push LAYOUT")

func main() {
	err := errUsage
	switch args := os.Args[1:]; {
	case len(args) == 2 && args[0] == "check":
		err = check(args[1])
	case len(args) >= 4 && args[0] == "join":
		err = join(args[1], args[2], args[3:])
	case len(args) == 2 && args[0] == "push":
		err = push(args[1])
	}
	if err != nil {
		fmt.Fprintln(os.Stderr, "index:", err)
		os.Exit(1)
	}
}

// check finds a wrong registry or a missing login before minutes are spent on compiling.
func check(repository string) error {
	tag, err := name.NewTag(repository)
	if err != nil {
		return err
	}
	if err := remote.CheckPushPermission(tag, authn.DefaultKeychain, remote.DefaultTransport); err != nil {
		return fmt.Errorf("cannot push to %s; check the name, and log in with docker, podman or crane: %w", repository, err)
	}
	return nil
}

// join writes an OCI layout whose one entry is the index of the archives' images.
func join(directory, reference string, archives []string) error {
	tag, err := name.NewTag(reference, name.StrictValidation)
	if err != nil {
		return err
	}
	var index v1.ImageIndex = empty.Index
	for _, archive := range archives {
		entry, err := read(archive)
		if err != nil {
			return fmt.Errorf("read %s: %w", archive, err)
		}
		index = mutate.AppendManifests(index, entry)
	}
	path, err := layout.Write(directory, empty.Index)
	if err != nil {
		return err
	}
	return path.AppendIndex(index, layout.WithAnnotations(map[string]string{nameAnnotation: reference, tagAnnotation: tag.TagStr()}))
}

// read gives an archive's image OCI media types: some registries refuse an index that mixes them with Docker's.
func read(archive string) (entry mutate.IndexAddendum, err error) {
	source, err := tarball.ImageFromPath(archive, nil)
	if err != nil {
		return entry, err
	}
	config, err := source.ConfigFile()
	if err != nil {
		return entry, err
	}
	layers, err := source.Layers()
	if err != nil {
		return entry, err
	}
	image := mutate.ConfigMediaType(mutate.MediaType(empty.Image, types.OCIManifestSchema1), types.OCIConfigJSON)
	for _, layer := range layers {
		if image, err = mutate.Append(image, mutate.Addendum{Layer: layer, MediaType: types.OCILayer}); err != nil {
			return entry, err
		}
	}
	entry.Platform = config.Platform()
	entry.Add, err = mutate.ConfigFile(image, config)
	return entry, err
}

// push uploads what join has written, under the name that it was given there.
func push(directory string) error {
	root, err := layout.ImageIndexFromPath(directory)
	if err != nil {
		return err
	}
	manifest, err := root.IndexManifest()
	if err != nil {
		return err
	}
	for _, entry := range manifest.Manifests {
		tag, err := name.NewTag(entry.Annotations[nameAnnotation], name.StrictValidation)
		if err != nil {
			return err
		}
		index, err := root.ImageIndex(entry.Digest)
		if err != nil {
			return err
		}
		if err := remote.WriteIndex(tag, index, remote.WithAuthFromKeychain(authn.DefaultKeychain)); err != nil {
			return fmt.Errorf("push %s: %w", tag, err)
		}
	}
	return nil
}
