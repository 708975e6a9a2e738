package clients

import (
	"bytes"
	"fmt"
	"os"
	"os/exec"
	"regexp"
	"strconv"
	"strings"
	"testing"

	"github.com/lockstep-db/lockstep/server/servertest"
	"github.com/lockstep-db/lockstep/test/rig"
)

// example returns the code block of docs/applications.md in a language.
func example(t *testing.T, language string) string {
	t.Helper()
	page := must[[]byte](t, "read the page")(os.ReadFile("../../docs/applications.md"))
	block := regexp.MustCompile("(?s)```" + language + "\n(.*?)```").FindSubmatch(page)
	if block == nil {
		t.Fatalf("the page has no example in %s", language)
	}
	return string(block[1])
}

func TestThePythonExampleOutlastsAFailover(t *testing.T) {
	outlastsAFailover(t, pythonWith(t, "redis"), "-c", example(t, "python"))
}

func TestTheNodeExampleOutlastsAFailover(t *testing.T) {
	script := nodeScript(t, "uri.mjs") // a copy, beside the packages
	if err := os.WriteFile(script, []byte(example(t, "js")), 0o600); err != nil {
		t.Fatal(err)
	}
	outlastsAFailover(t, "node", script)
}

// outlastsAFailover runs a program against a replica, which is promoted only after it has refused the program's write.
func outlastsAFailover(t *testing.T, program string, args ...string) {
	primary := servertest.StartProcess(t)
	replica := servertest.StartProcess(t, "--replicaof", "127.0.0.1", strconv.Itoa(primary.Port))
	admin, ctx := dial(t, replica)

	var output bytes.Buffer
	cmd := exec.CommandContext(ctx, program, args...)
	cmd.Env, cmd.Stdout, cmd.Stderr = append(os.Environ(), "REDIS_URL=redis://"+replica.Addr), &output, &output
	if err := cmd.Start(); err != nil {
		t.Fatal(err)
	}
	rig.Until(t, "the replica has refused a write", func() error {
		if stats := admin.Info(ctx, "errorstats").Val(); !strings.Contains(stats, "READONLY") {
			return fmt.Errorf("its errors are %q", stats)
		}
		return nil
	})
	must[string](t, "promote")(admin.Do(ctx, "REPLICAOF", "NO", "ONE").Text())
	if err := cmd.Wait(); err != nil {
		t.Fatalf("%v\n%s", err, &output)
	}
	if got := admin.Get(ctx, "greeting").Val(); got != "hello" {
		t.Errorf("greeting is %q", got)
	}
}
