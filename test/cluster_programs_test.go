package test

import (
	"archive/tar"
	"bytes"
	"compress/gzip"
	"crypto/sha256"
	"encoding/hex"
	"net/http"
	"net/http/httptest"
	"os"
	"os/exec"
	"path"
	"path/filepath"
	"runtime"
	"strings"
	"testing"
)

// releaseSite plays the sites from which the local Kubernetes gets its programs:
// each program's content is its name, and each checksum has the form in which its
// project publishes it. spoil may change a file after its checksum was made.
func releaseSite(t *testing.T, spoil func(name string, content []byte) []byte) *httptest.Server {
	t.Helper()
	serve := func(name string) []byte {
		base := path.Base(name)
		switch {
		case strings.Contains(name, "/bin/linux/"):
			return []byte(base)
		case strings.HasPrefix(base, "etcd-"):
			return archive(t, strings.TrimSuffix(base, ".tar.gz")+"/etcd")
		case strings.HasPrefix(base, "containerd-static-"):
			return archive(t, "bin/containerd", "bin/containerd-shim-runc-v2", "bin/ctr")
		case strings.HasPrefix(base, "coredns_"):
			return archive(t, "coredns")
		case strings.HasPrefix(base, "helm-"):
			return archive(t, "linux-"+runtime.GOARCH+"/helm")
		}
		return nil
	}
	sum := func(name string) string {
		digest := sha256.Sum256(serve(name))
		return hex.EncodeToString(digest[:])
	}
	site := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		name := r.URL.Path
		switch of := strings.TrimSuffix(strings.TrimSuffix(name, "sum"), ".sha256"); {
		case path.Base(name) == "SHA256SUMS":
			etcd := path.Dir(name) + "/etcd-" + path.Base(path.Dir(name)) + "-linux-" + runtime.GOARCH + ".tar.gz"
			other := strings.Repeat("0", 64) + "  etcd-of-another-machine.tar.gz\n"
			_, _ = w.Write([]byte(other + sum(etcd) + "  " + path.Base(etcd) + "\n"))
		case of != name && strings.Contains(name, "/bin/linux/"):
			_, _ = w.Write([]byte(sum(of)))
		case of != name:
			_, _ = w.Write([]byte(sum(of) + "  " + path.Base(of) + "\n"))
		default:
			content := serve(name)
			if content == nil {
				http.NotFound(w, r)
				return
			}
			_, _ = w.Write(spoil(path.Base(name), content))
		}
	}))
	t.Cleanup(site.Close)
	return site
}

// archive is a compressed tar file whose members contain their own base names.
func archive(t *testing.T, members ...string) []byte {
	t.Helper()
	var out bytes.Buffer
	zip := gzip.NewWriter(&out)
	files := tar.NewWriter(zip)
	for _, member := range members {
		content := []byte(path.Base(member))
		if err := files.WriteHeader(&tar.Header{Name: member, Mode: 0o755, Size: int64(len(content))}); err != nil {
			t.Fatal(err)
		}
		if _, err := files.Write(content); err != nil {
			t.Fatal(err)
		}
	}
	if err := files.Close(); err != nil {
		t.Fatal(err)
	}
	if err := zip.Close(); err != nil {
		t.Fatal(err)
	}
	return out.Bytes()
}

// inClusterScripts runs a function of hack/cluster/lib with the release sites at
// one address.
func inClusterScripts(t *testing.T, site, call string) (string, error) {
	t.Helper()
	for _, program := range []string{"bash", "curl"} {
		if _, err := exec.LookPath(program); err != nil {
			t.Skip(err)
		}
	}
	script := `set -euo pipefail; for part in settings say download conda build control-plane; do source "$HERE/lib/$part.sh"; done; ` + call
	command := exec.Command("bash", "-c", script)
	here, err := filepath.Abs("../hack/cluster")
	if err != nil {
		t.Fatal(err)
	}
	command.Env = append(os.Environ(), "HERE="+here, "GOFLAGS=-mod=readonly", "no_proxy=*", "CLUSTER_PROGRAMS=",
		"KUBERNETES_RELEASES="+site, "HELM_RELEASES="+site, "GITHUB_RELEASES="+site)
	output, err := command.CombinedOutput()
	return string(output), err
}

func TestReleasedProgramsOfTheLocalClusterAreDownloaded(t *testing.T) {
	site := releaseSite(t, func(_ string, content []byte) []byte { return content })
	folder := t.TempDir()
	if output, err := inClusterScripts(t, site.URL, "releases_are_reachable && download_programs "+folder); err != nil {
		t.Fatalf("%v\n%s", err, output)
	}
	for _, program := range []string{
		"kube-apiserver", "kube-controller-manager", "kube-scheduler", "kubelet", "kube-proxy", "kubectl",
		"etcd", "containerd", "containerd-shim-runc-v2", "ctr", "coredns", "helm",
	} {
		content, err := os.ReadFile(filepath.Join(folder, program))
		if err != nil || string(content) != program {
			t.Errorf("%s: %q, %v", program, content, err)
		}
		if about, err := os.Stat(filepath.Join(folder, program)); err == nil && about.Mode()&0o111 == 0 {
			t.Errorf("%s cannot be executed", program)
		}
	}
	if left, _ := filepath.Glob(filepath.Join(folder, "download.*")); len(left) != 0 {
		t.Errorf("archives were left behind: %v", left)
	}
}

func TestAControlPlaneComesWithoutTheProgramsOfNodes(t *testing.T) {
	t.Setenv("XDG_CACHE_HOME", t.TempDir())
	t.Setenv("CLUSTER_KUBERNETES", "")
	site := releaseSite(t, func(_ string, content []byte) []byte { return content })
	output, err := inClusterScripts(t, site.URL, `provide_control_plane; cd "$(provide_control_plane)"; LC_ALL=C; echo *`)
	if err != nil || !strings.HasSuffix(output, "\netcd helm kube-apiserver kubectl\n") || strings.Count(output, "] downloading") != 4 {
		t.Errorf("%v\n%s", err, output)
	}
}

func TestProgramThatIsNotWhatItsProjectPublishedIsRefused(t *testing.T) {
	for _, spoiled := range []string{"kubelet", "coredns_"} {
		site := releaseSite(t, func(name string, content []byte) []byte {
			if strings.HasPrefix(name, spoiled) {
				return append(content, '!')
			}
			return content
		})
		output, err := inClusterScripts(t, site.URL, "download_programs "+t.TempDir())
		if err == nil || !strings.Contains(output, "is not what its project published") {
			t.Errorf("%s: %v\n%s", spoiled, err, output)
		}
	}
}

func TestPageOfAProxyIsNotTakenForAReleaseSite(t *testing.T) {
	proxy := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, _ *http.Request) {
		_, _ = w.Write([]byte("<html>please sign in</html>"))
	}))
	defer proxy.Close()
	if output, err := inClusterScripts(t, proxy.URL, "! wants_download"); err != nil {
		t.Errorf("%v\n%s", err, output)
	} else if !strings.Contains(output, "the release sites cannot be reached") {
		t.Errorf("nobody says why nothing is downloaded: %q", output)
	}
}

func TestProgramsOfAnotherKubernetesAreUsedBesideTheBuiltOnes(t *testing.T) {
	folder := t.TempDir()
	put := func(name, content string) {
		if err := os.MkdirAll(filepath.Dir(filepath.Join(folder, name)), 0o755); err != nil {
			t.Fatal(err)
		}
		if err := os.WriteFile(filepath.Join(folder, name), []byte(content), 0o755); err != nil {
			t.Fatal(err)
		}
	}
	for _, program := range []string{"kube-apiserver", "kube-controller-manager", "kube-scheduler", "kubelet", "kube-proxy", "kubectl"} {
		put("build/programs/"+program, "built")
		put("other/"+program, "#!/bin/sh\necho Kubernetes v1.34.3\n")
	}
	put("build/programs/etcd", "built")
	put("build/images/pause.tar", "built")
	replace := func(kubernetes string) (string, error) {
		t.Setenv("CLUSTER_KUBERNETES", filepath.Join(folder, kubernetes))
		return inClusterScripts(t, "", "BUILD="+folder+"/build; replace_kubernetes; echo $BUILD; $BUILD/programs/kubelet; cat $BUILD/programs/etcd $BUILD/images/pause.tar")
	}
	want := folder + "/build-v1.34.3\nKubernetes v1.34.3\nbuiltbuilt"
	if output, err := replace("other"); err != nil || output != want {
		t.Errorf("%v, printed:\n%s\nwant:\n%s", err, output, want)
	}
	if output, err := replace("build"); err == nil || !strings.Contains(output, "there is no program kube-apiserver in that folder") {
		t.Errorf("a folder without Kubernetes: %v\n%s", err, output)
	}
}

func TestCondaForgeComesBetweenTheReleaseSitesAndTheCompiler(t *testing.T) {
	blocked := httptest.NewServer(http.NotFoundHandler())
	defer blocked.Close()
	const compiler = `with_progress() { "${@:2}"; }; make_missing() { :; }
		make_all() { mkdir "$1/programs" && echo compiled >"$1/programs/kubelet"; }; `
	const installs = `until [[ $1 == --prefix ]]; do shift; done; mkdir -p "$2/bin"
		for name in "${KUBERNETES_PROGRAMS[@]}" etcd helm; do echo packaged >"$2/bin/$name"; done`
	for name, test := range map[string]struct{ micromamba, want string }{
		"it has everything":  {installs, "packaged"},
		"it lacks a program": {installs + `; rm "$2/bin/helm"`, "compiled"},
		"it is out of reach": {"false", "compiled"},
	} {
		t.Run(name, func(t *testing.T) {
			t.Setenv("XDG_CACHE_HOME", t.TempDir())
			t.Setenv("CLUSTER_KUBERNETES", "")
			output, err := inClusterScripts(t, blocked.URL, compiler+"micromamba() { "+test.micromamba+`; }; build; build; cat "$BUILD/programs/kubelet"`)
			if err != nil || !strings.HasSuffix(output, test.want+"\n") || strings.Count(output, "] built\n") != 1 {
				t.Errorf("want one build with a %s kubelet: %v\n%s", test.want, err, output)
			}
		})
	}
}
