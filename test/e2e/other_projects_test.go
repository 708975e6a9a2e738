package e2e

// What the tests with other projects' programs share: Argo CD, the Prometheus Operator and rclone.

import (
	"bytes"
	"debug/elf"
	"os"
	"os/exec"
	"path/filepath"
	"regexp"
	"strings"
	"testing"
)

// needed returns a variable that a make target sets, and skips the test without it.
func needed(t *testing.T, variable, target string) string {
	t.Helper()
	value := os.Getenv(variable)
	if value == "" {
		t.Skip("needs another project's program: run make " + target)
	}
	return value
}

// outputOf returns the standard output of a command that has to succeed.
func outputOf(t *testing.T, cmd *exec.Cmd) string {
	t.Helper()
	var complaint bytes.Buffer
	cmd.Stderr = &complaint
	out, err := cmd.Output()
	if err != nil {
		t.Fatalf("%v: %v\n%s%s", cmd, err, out, &complaint)
	}
	return string(out)
}

func runKubectl(t *testing.T, args ...string) string {
	t.Helper()
	return outputOf(t, exec.Command("kubectl", args...))
}

func applyManifest(t *testing.T, namespace, manifest string) {
	t.Helper()
	cmd := exec.Command("kubectl", "apply", "--namespace", namespace, "--filename", "-")
	cmd.Stdin = strings.NewReader(manifest)
	outputOf(t, cmd)
}

// installCRDs installs those of a file or a directory until the test ends.
func installCRDs(t *testing.T, path string) {
	t.Helper()
	runKubectl(t, "create", "--filename", path)
	t.Cleanup(func() { runKubectl(t, "delete", "--wait=false", "--filename", path) })
	runKubectl(t, "wait", "--for=condition=Established", "--filename", path)
}

// yamlInManual returns the page's first block of YAML that contains a text.
func yamlInManual(t *testing.T, page, containing string) string {
	t.Helper()
	text, err := os.ReadFile(page)
	succeed(t, err)
	for _, block := range regexp.MustCompile("(?s)```yaml\n(.*?)```").FindAllStringSubmatch(string(text), -1) {
		if strings.Contains(block[1], containing) {
			return block[1]
		}
	}
	t.Fatalf("%s has no YAML with %q", page, containing)
	return ""
}

// imageOf puts a program of this machine and its shared libraries on every node, and returns the name of that image.
// The program is the entry point, at the given path.
func imageOf(t *testing.T, program, path string) string {
	t.Helper()
	name, archive := "localhost/"+filepath.Base(path)+":e2e", filepath.Join(t.TempDir(), "image.tar")
	args := []string{"--name", name, "--out", archive, "--entrypoint", path, program + "=" + path}
	for _, library := range librariesOf(t, program) {
		args = append(args, library+"="+library)
	}
	outputOf(t, exec.Command("hack/image/pack", args...))
	tool(t, "load-image", archive)
	return name
}

// librariesOf returns the paths of a program's loader and shared libraries. A static program has neither.
func librariesOf(t *testing.T, program string) []string {
	t.Helper()
	file, err := elf.Open(program)
	succeed(t, err)
	defer file.Close()
	section := file.Section(".interp")
	if section == nil {
		return nil
	}
	loader, err := section.Data() // ldd does not name the loader of a program that has no libraries
	succeed(t, err)
	paths := []string{strings.TrimRight(string(loader), "\x00")}
	for _, library := range regexp.MustCompile(`=> (/\S+)`).FindAllStringSubmatch(outputOf(t, exec.Command("ldd", program)), -1) {
		paths = append(paths, library[1])
	}
	return paths
}
