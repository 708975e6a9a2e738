package controllers

import (
	"context"
	"fmt"
	"os"
	"os/exec"
	"path/filepath"
	"syscall"
	"testing"
	"time"

	corev1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	"sigs.k8s.io/controller-runtime/pkg/client"
	"sigs.k8s.io/controller-runtime/pkg/envtest"

	"github.com/lockstep-db/lockstep/api/v1alpha1"
	"github.com/lockstep-db/lockstep/server/servertest/child"
)

// startCertManager runs the controllers of the real cert-manager until the test ends.
func startCertManager(t *testing.T) {
	t.Helper()
	assets := os.Getenv("CERT_MANAGER_ASSETS")
	if assets == "" {
		t.Skip("needs cert-manager: set CERT_MANAGER_ASSETS to the folder that `controllers/testdata/cert-manager/build` prints")
	}
	startAPIServer(t)
	if _, err := envtest.InstallCRDs(apiServer.config, envtest.CRDInstallOptions{Paths: []string{assets}, ErrorIfPathMissing: true, MaxTime: 2 * time.Minute}); err != nil {
		t.Fatalf("install cert-manager's CRDs: %v", err)
	}
	kubeconfig := filepath.Join(t.TempDir(), "kubeconfig")
	if err := os.WriteFile(kubeconfig, apiServer.file, 0o600); err != nil {
		t.Fatal(err)
	}
	ctx, cancel := context.WithCancel(context.Background())
	program := exec.CommandContext(ctx, filepath.Join(assets, "cert-manager"), kubeconfig)
	program.Cancel = func() error { return program.Process.Signal(syscall.SIGTERM) }
	program.WaitDelay = patience
	program.Stdout, program.Stderr = t.Output(), t.Output()
	if err := child.Start(program); err != nil {
		t.Fatalf("start cert-manager: %v", err)
	}
	t.Cleanup(func() {
		cancel()
		_ = program.Wait() // it was told to end
	})
}

func (s *scene) certManagerObject(kind, name string, spec map[string]any) *unstructured.Unstructured {
	s.t.Helper()
	o := &unstructured.Unstructured{Object: map[string]any{"apiVersion": "cert-manager.io/v1", "kind": kind, "spec": spec}}
	o.SetNamespace(s.namespace)
	o.SetName(name)
	if err := s.client.Create(s.t.Context(), o); err != nil {
		s.t.Fatalf("create %s %s: %v", kind, name, err)
	}
	return o
}

// TestACertificateOfCertManagerIsShownAndRenewed with the real controllers of cert-manager.
func TestACertificateOfCertManagerIsShownAndRenewed(t *testing.T) {
	startCertManager(t)
	s := newScene(t)
	s.certManagerObject("Issuer", "own", map[string]any{"selfSigned": map[string]any{}})
	certificate := s.certManagerObject("Certificate", "demo", map[string]any{
		"secretName": "demo-cert", "dnsNames": []any{"demo-rw." + s.namespace + ".svc"}, "issuerRef": map[string]any{"name": "own"},
	})
	s.create("demo", v1alpha1.LockstepClusterSpec{TLS: &v1alpha1.TLSSpec{CertificateSecret: &corev1.LocalObjectReference{Name: "demo-cert"}}})
	s.ready()
	s.eventuallyCertificate(v1alpha1.ReasonCertificateShown, "valid until")
	first := s.shown("demo-1")
	if err := first.VerifyHostname("demo-rw." + s.namespace + ".svc"); err != nil {
		t.Error(err)
	}

	// What "cmctl renew" does.
	if err := s.client.Get(t.Context(), client.ObjectKeyFromObject(certificate), certificate); err != nil {
		t.Fatal(err)
	}
	conditions, _, _ := unstructured.NestedSlice(certificate.Object, "status", "conditions")
	conditions = append(conditions, map[string]any{"type": "Issuing", "status": "True", "reason": "ManuallyTriggered", "message": "by a test"})
	if err := unstructured.SetNestedSlice(certificate.Object, conditions, "status", "conditions"); err != nil {
		t.Fatal(err)
	}
	if err := s.client.Status().Update(t.Context(), certificate); err != nil {
		t.Fatal(err)
	}
	s.eventually("the renewed certificate is shown", func() (bool, string) {
		next := s.shown("demo-1")
		return !next.Equal(first), fmt.Sprint(next.SerialNumber)
	})
}
