package kubelet

import (
	"bytes"
	"fmt"
	"os"
	"path/filepath"

	corev1 "k8s.io/api/core/v1"
	"sigs.k8s.io/controller-runtime/pkg/client"
)

func (w *worker) get(name string, object client.Object) error {
	return w.API.Client.Get(w.wanted, client.ObjectKey{Namespace: w.pod.Namespace, Name: name}, object)
}

// mount gives each volume a directory. That of a claim outlasts the pod.
func (w *worker) mount() (err error) {
	w.volumes = map[string]string{}
	if err := os.MkdirAll(w.file(""), 0o700); err != nil {
		return err
	}
	for _, v := range w.pod.Spec.Volumes {
		dir := w.file(v.Name)
		if v.PersistentVolumeClaim != nil {
			if dir, err = w.bindClaim(v.PersistentVolumeClaim.ClaimName); err != nil {
				return err
			}
		}
		if v.PersistentVolumeClaim != nil && w.MountClaim != nil {
			if err := w.MountClaim(w.pod, dir); err != nil {
				return err
			}
		}
		if err := os.MkdirAll(dir, 0o700); err != nil {
			return err
		}
		w.volumes[v.Name] = dir
	}
	return w.project()
}

func (w *worker) bindClaim(name string) (dir string, err error) {
	var claim corev1.PersistentVolumeClaim
	if err := w.get(name, &claim); err != nil {
		return "", err
	}
	if claim.Status.Phase != corev1.ClaimBound {
		claim.Status = corev1.PersistentVolumeClaimStatus{Phase: corev1.ClaimBound, AccessModes: claim.Spec.AccessModes, Capacity: claim.Spec.Resources.Requests}
		err = w.API.Client.Status().Update(w.wanted, &claim)
	}
	return filepath.Join(w.Dir, "claims", name+"_"+string(claim.UID)), err
}

// project brings the files of ConfigMaps and Secrets up to date.
func (w *worker) project() error {
	for _, v := range w.pod.Spec.Volumes {
		files, err := w.content(v.VolumeSource)
		if err != nil {
			return fmt.Errorf("volume %s: %w", v.Name, err)
		}
		for name, content := range files {
			if err := replaceFile(filepath.Join(w.volumes[v.Name], name), content); err != nil {
				return err
			}
		}
	}
	return nil
}

func (w *worker) content(v corev1.VolumeSource) (map[string][]byte, error) {
	files := map[string][]byte{}
	switch {
	case v.ConfigMap != nil:
		var config corev1.ConfigMap
		if err := w.get(v.ConfigMap.Name, &config); err != nil {
			return nil, err
		}
		for name, text := range config.Data {
			files[name] = []byte(text)
		}
	case v.Secret != nil:
		var secret corev1.Secret
		if err := w.get(v.Secret.SecretName, &secret); err != nil || v.Secret.Items == nil {
			return secret.Data, err
		}
		for _, item := range v.Secret.Items {
			files[item.Path] = secret.Data[item.Key]
		}
	}
	return files, nil
}

// replaceFile leaves a file alone that has the content already.
func replaceFile(path string, content []byte) error {
	if have, err := os.ReadFile(path); err == nil && bytes.Equal(have, content) {
		return nil
	}
	if err := os.WriteFile(path+".new", content, 0o600); err != nil {
		return err
	}
	return os.Rename(path+".new", path)
}
