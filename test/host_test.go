package test

import (
	"os"
	"os/exec"
	"path/filepath"
	"strings"
	"testing"
)

// onMockHost runs a script as the root of a machine whose apt-get only notes its arguments and enables a service.
// Unless answer is empty, that is typed at a terminal.
func onMockHost(t *testing.T, answer, script string) (root, output string, err error) {
	t.Helper()
	root = t.TempDir()
	script = `set -euo pipefail
		source ../hack/lib/say.sh; source ../hack/lib/host.sh; source ../hack/cluster/lib/machine.sh
		cd "$HOST_ROOT"; mkdir -p usr/sbin etc/rc2.d etc/systemd/system/boot.wants
		enable() { ln -s "$1" "etc/systemd/system/boot.wants/$1"; ln -s "$1" "etc/rc2.d/S01$1"; }
		enable docker
		id() { echo 0; }
		apt-get() { echo "$*" >>asked; enable new; ! usr/sbin/policy-rc.d || touch started; }
		` + script
	cmd := exec.Command("bash", "-c", script)
	if answer != "" {
		cmd = exec.Command("script", "--quiet", "--return", "--command", `bash -c "$SCRIPT"`, os.DevNull)
		cmd.Stdin = strings.NewReader(answer + "\n")
	}
	if cmd.Err != nil {
		t.Skip(cmd.Err)
	}
	cmd.Env = append(os.Environ(), "LOCKSTEP_HOST_ROOT="+root, "ASSUME_YES=", "SHELL=/bin/sh", "SCRIPT="+script)
	out, err := cmd.CombinedOutput()
	return root, string(out), err
}

func TestAnInstallationRemovesNothingAndLeavesNoService(t *testing.T) {
	root, output, err := onMockHost(t, "", `command() { [[ $2 != jq ]]; } # Docker has brought a runc
		install_packages; find . ! -type d | LC_ALL=C sort | xargs echo left:`)
	const left = "left: ./asked ./etc/rc2.d/K01new ./etc/rc2.d/S01docker ./etc/systemd/system/boot.wants/docker\n"
	if err != nil || !strings.Contains(output, "apt-get will install jq") || !strings.HasSuffix(output, left) {
		t.Errorf("%v\n%s", err, output)
	}
	if asked, _ := os.ReadFile(filepath.Join(root, "asked")); !strings.Contains(string(asked), "--no-remove") || strings.Contains(string(asked), "runc") {
		t.Errorf("apt-get %s", asked)
	}
}

func TestAnInstallationAsksOnATerminal(t *testing.T) {
	for answer, want := range map[string]bool{"y": true, "n": false, " ": false} {
		root, output, err := onMockHost(t, answer, "install_with_apt jq")
		if _, unasked := os.Stat(filepath.Join(root, "asked")); (unasked == nil) != want || (err == nil) != want {
			t.Errorf("after %q: %v, %v\n%s", answer, unasked, err, output)
		}
	}
}

// The mock repository has the wrong version under the tag of Redis 8.0.
func TestAPeerIsCompiledWhereNoPackageHasItsVersion(t *testing.T) {
	_, output, err := onMockHost(t, "", `get=$OLDPWD/../hack/get-peer
		export XDG_CACHE_HOME=$PWD/cache GITHUB_RELEASES=file://$PWD PEER_SOURCES= GIT_CONFIG_GLOBAL=/dev/null
		unset $(git rev-parse --local-env-vars)
		apt-get() { echo file:///ubuntu/; }; micromamba() { false; }; export -f apt-get micromamba
		mkdir -p redis/redis/src; cd redis/redis
		echo 'echo Redis server v=7.0.15' >src/program
		echo 'all: ; for p in server cli benchmark check-rdb; do install program redis-$$p; done' >src/Makefile
		git init -q; git add .; git -c user.name=test -c user.email=test@example.com commit -qm mock; git tag 7.0.15; git tag 8.0.2
		"$("$get" redis70)/redis-server"
		! "$get" redis80 && [[ ! -e $XDG_CACHE_HOME/lockstep-peers/redis80 ]]`)
	if err != nil || !strings.Contains(output, "apt knows no mirror of Debian") || !strings.Contains(output, "it has another version") {
		t.Errorf("%v\n%s", err, output)
	}
}
