package main

import (
	"flag"
	"io"
	"os"
	"path/filepath"
	"testing"
)

func TestAKubeconfigMayLogInWithOIDC(t *testing.T) {
	const kubeconfig = `apiVersion: v1
kind: Config
current-context: here
contexts: [{name: here, context: {cluster: here, user: me}}]
clusters: [{name: here, cluster: {server: "https://127.0.0.1:1"}}]
users: [{name: me, user: {auth-provider: {name: oidc, config: {idp-issuer-url: "https://127.0.0.1:2", client-id: kubectl}}}}]
`
	path := filepath.Join(t.TempDir(), "config")
	if err := os.WriteFile(path, []byte(kubeconfig), 0o600); err != nil {
		t.Fatal(err)
	}
	if _, _, err := find(flag.NewFlagSet("status", flag.ContinueOnError), []string{"demo", "--kubeconfig", path}, io.Discard); err != nil {
		t.Error(err)
	}
}
