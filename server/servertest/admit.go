package servertest

import (
	"time"

	"github.com/lockstep-db/lockstep/server/client/admit"
	commands "github.com/lockstep-db/lockstep/server/data/command"
)

// Admits reports whether a server with this core, and no other trouble, runs a client's write or read
// now. If so, lease says whether the reply needs the lease, and revealed whether it waits for the
// writes that it shows. It is how test/sim asks the server's own admission.
func Admits(core *Core, now time.Duration, write bool) (runs, lease, revealed bool) {
	cmd := admit.Command{Class: admit.Reads, Flags: commands.ReadOnly}
	if write {
		cmd = admit.Command{Class: admit.Writes, Flags: commands.Write}
	}
	v := admit.Decide(cmd, admit.Observe(core, now))
	return v.Action == admit.Run, v.Reply&admit.Lease != 0, v.Reply&admit.Revealed != 0
}
