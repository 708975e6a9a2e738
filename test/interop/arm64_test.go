package interop

import (
	"debug/elf"
	"flag"
	"fmt"
	"os"
	"path/filepath"
	"testing"
)

// arm64 is our server for that architecture, under emulation. That shows what the compiler and the assembly do differently,
// but neither the weaker memory ordering nor the larger pages of real hardware.
const arm64 = "lockstep-arm64"

var arm64Server = flag.String("arm64", "", "the path of lockstep-server for arm64, to run under qemu-aarch64-static")

// emulatedServer returns a script that becomes the emulator, so that signals reach the server.
func emulatedServer(t *testing.T) string {
	t.Helper()
	if *arm64Server == "" {
		t.Skip("needs an emulator and a second build: run make test-arm64")
	}
	program, err := elf.Open(*arm64Server)
	if err != nil {
		t.Fatal(err)
	}
	defer program.Close()
	if program.Machine != elf.EM_AARCH64 {
		t.Fatalf("%s is built for %v", *arm64Server, program.Machine)
	}
	script := filepath.Join(t.TempDir(), "lockstep-server")
	if err := os.WriteFile(script, fmt.Appendf(nil, "#!/bin/sh\nexec qemu-aarch64-static %q \"$@\"\n", *arm64Server), 0o700); err != nil {
		t.Fatal(err)
	}
	return script
}

// advancesTo waits for an offset, for as long as the server gets closer. The load runs at a native primary's speed, so an emulated
// replica may be minutes behind.
func (n *node) advancesTo(offset int64) {
	n.t.Helper()
	for at := n.number("master_repl_offset"); at < offset; {
		before := at
		n.until("a higher offset", func() (bool, string) {
			at = n.number("master_repl_offset")
			return at > before, fmt.Sprint(at, " of ", offset)
		})
	}
}

func bothWays(t *testing.T, test func(t *testing.T, from, to string)) {
	emulatedServer(t) // to skip before anything is started
	t.Run("from arm64", func(t *testing.T) { test(t, arm64, lockstep) })
	t.Run("to arm64", func(t *testing.T) { test(t, lockstep, arm64) })
}

// Full and partial resyncs and changes of role, under every command that the server knows.
func TestArm64Replicates(t *testing.T) {
	bothWays(t, func(t *testing.T, from, to string) { cross(t, peer{from, ours.newer}, peer{to, ours.newer}) })
}

// One server loads the other's AOF after a kill, or its snapshot after a shutdown. A replica of the writer has kept the data to compare.
func TestArm64OpensTheSameFiles(t *testing.T) {
	for _, appendOnly := range []string{"yes", "no"} {
		t.Run("appendonly "+appendOnly, func(t *testing.T) {
			bothWays(t, func(t *testing.T, from, to string) {
				n, witness := start(t, from, "--appendonly", appendOnly, "--appendfsync", "always"), start(t, from)
				witness.follow(n.port)
				fillTypes(t, n)
				if appendOnly == "yes" { // a base, and commands after it
					n.do("BGREWRITEAOF")
					n.untilField("aof_rewrite_scheduled", "0")
					n.untilField("aof_rewrite_in_progress", "0")
				}
				// Fields with a short TTL would expire between the digests.
				l := startLoad(t, n, peer{}.groups()...)
				l.untilAllAccepted(n)
				l.halt()
				settle(n)
				n.do("HSETEX", "fields", "EX", 100_000, "FIELDS", 1, "a", 1)
				witness.caughtUp(n)
				witness.do("REPLICAOF", "NO", "ONE")

				if appendOnly == "yes" {
					n.kill()
				} else {
					n.shutdown()
				}
				n.kind = to
				n.launch()
				assertSameData(t, witness, n)
			})
		})
	}
}
