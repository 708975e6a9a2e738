package serverflags

import (
	"github.com/spf13/cobra"

	"github.com/lockstep-db/lockstep/internal/archive/uplink"
)

// RegisterConsent adds the flags of a command that sends PSYNC to a server.
func RegisterConsent(cmd *cobra.Command, c *uplink.Consent) {
	cmd.Flags().BoolVar(&c.AllowPrimary, uplink.FlagAllowPrimary, false,
		"accept a primary with min-replicas-to-write, which counts this program as a replica")
	cmd.Flags().BoolVar(&c.AllowFull, uplink.FlagAllowFull, false,
		"accept a source whose maxmemory has no room for a backlog, so that it may evict keys or refuse writes")
}
