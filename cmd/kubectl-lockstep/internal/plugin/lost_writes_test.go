package plugin

import (
	"context"
	"errors"
	"fmt"
	"io"
	"net"
	"os"
	"path/filepath"
	"regexp"
	"strings"
	"testing"

	"github.com/lockstep-db/lockstep/internal/streamclock"
	"github.com/lockstep-db/lockstep/server/net/resp"
	"github.com/lockstep-db/lockstep/server/servertest"
)

// withServers has real servers stand in for pods. Any other pod is unreachable.
func withServers(t *testing.T, pods map[string]*servertest.Instance) func(*plugin) {
	return func(p *plugin) {
		p.carry = func(ctx context.Context, pod string, local net.Conn) error {
			if pods[pod] == nil {
				return errors.Join(errors.New("the pod is not running"), local.Close())
			}
			remote := pods[pod].Client(t).Conn()
			context.AfterFunc(ctx, func() { _, _ = local.Close(), remote.Close() })
			go func() { _, _ = io.Copy(remote, local) }()
			_, _ = io.Copy(local, remote)
			return nil
		}
	}
}

func TestLostWritesAreListedAndReplayed(t *testing.T) {
	pods := map[string]*servertest.Instance{"demo-1": servertest.Start(t), "demo-2": servertest.Start(t), "demo-3": servertest.Start(t)}
	value := strings.Repeat("two\r\nlines \"\xff", 200_000) // more than one piece of the download
	tail := resp.AppendCommand(streamclock.Append(nil, 1_700_000_000_000), []byte("SET"), []byte("order:1"), []byte(value))
	tail = resp.AppendCommand(tail, []byte("INCR"), []byte("visits"))
	name := fmt.Sprintf("diverged-%s-1-%d.resp", strings.Repeat("a", 40), len(tail))
	content := append(resp.AppendCommand(nil, []byte("SELECT"), []byte("4")), tail...)
	if err := os.WriteFile(filepath.Join(pods["demo-2"].Dir, name), content, 0o600); err != nil {
		t.Fatal(err)
	}
	servers := withServers(t, pods)
	for flags, want := range map[string]string{
		"":                                 `^2023-11-14T22:13:20.000Z  db 4  SET order:1\n.* INCR visits\n2 lost .* on demo-2`,
		"--command incr --file " + name:    `^.* INCR visits\n1 lost`,
		"--since 2h":                       `^0 lost`,
		"--until 1700000001 --since 2s":    `\n2 lost`,
		"--db 0":                           `^0 lost`,
		"--instance 3":                     `^No lost writes`,
		"--match visits -o json":           `"command": "INCR"`,
		"--limit 0 -o yaml":                `total: 2\nwrites: \[\]`,
		"--match visits --output resp":     `^\*2\r\n\$6\r\nSELECT\r\n\$1\r\n4\r\n\*2\r\n\$4\r\nINCR\r\n\$6\r\nvisits\r\n$`,
		"--match visits --output commands": `^SELECT 4\nINCR visits\n$`,
	} {
		status, out, errOut := invoke(t, "kubectl-lockstep lost-writes demo "+flags, servers)
		if status != 0 || !regexp.MustCompile(want).MatchString(out) {
			t.Errorf("%s: status %d, want %q in\n%.500s%s", flags, status, want, out, errOut)
		}
	}
	primary := pods["demo-1"].Client(t)
	primary.Must("OK", "SELECT", "4")
	primary.Must("0", "DBSIZE")

	_, commands, _ := invoke(t, "kubectl-lockstep lost-writes demo -o commands", servers)
	invoke(t, "kubectl-lockstep cli demo", servers, func(p *plugin) { p.In = strings.NewReader(commands) })
	primary.Must("1", "GET", "visits")
	if primary.Text("GET", "order:1") != value {
		t.Error("the replayed value differs")
	}

	delete(pods, "demo-3")
	for flags, want := range map[string]string{
		"":                         "demo-3 could not be asked, and may have more lost writes: the pod is not running",
		"--instance 2 --file x":    `has the file "x"`,
		"-o wide":                  "want one of json, yaml, commands, resp",
		"--since yesterday":        "or a period",
		"--instance 2 --command x": "not a write command",
	} {
		status, _, errOut := invoke(t, "kubectl-lockstep lost-writes demo "+flags, servers)
		if status != 1 || !strings.Contains(errOut, want) {
			t.Errorf("%s: status %d, want %q in %s", flags, status, want, errOut)
		}
	}
}
