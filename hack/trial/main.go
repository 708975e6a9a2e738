// Command trial is `lockstep-archiver trial` without the other subcommands, whose cloud SDKs take
// longer to compile than all the rest. `make trial` builds and runs it.
package main

import (
	"os"

	"github.com/lockstep-db/lockstep/internal/cmdline"
	"github.com/lockstep-db/lockstep/internal/trial/trialcommand"
)

func main() {
	cmdline.Conceal(cmdline.Passwords)
	os.Exit(trialcommand.ExitStatus(trialcommand.New().Execute(), os.Stderr))
}
