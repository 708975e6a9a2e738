package main

import (
	"context"
	"errors"
	"fmt"
	"io/fs"
	"path"
	"strings"
	"time"

	"github.com/spf13/cobra"

	"github.com/lockstep-db/lockstep/internal/archive"
	"github.com/lockstep-db/lockstep/internal/archive/control"
	"github.com/lockstep-db/lockstep/internal/archive/restore"
)

// hintTimeout bounds the look for a set, which only improves an error.
const hintTimeout = 20 * time.Second

// withSetHint turns "no backup" into the flags that are missing, if a set has the location's name. Its shards have
// their folders beside that location.
func (r readFlags) withSetHint(cmd *cobra.Command, failure error) error {
	absent := restore.OutcomeOf(failure) == control.NoBackup || errors.Is(failure, fs.ErrNotExist)
	if r.set != "" || !absent {
		return failure
	}
	folder, query, hasQuery := strings.Cut(r.from, "?")
	r.from, r.set = path.Split(strings.TrimRight(folder, "/"))
	if r.from == "" || strings.HasSuffix(r.from, "://") || archive.CheckName(r.set) != nil {
		return failure
	}
	if hasQuery {
		r.from += "?" + query
	}
	r.archive = ""
	location, err := r.open(cmd)
	if err != nil {
		return failure
	}
	defer location.Bucket.Close()
	ctx, cancel := context.WithTimeout(cmd.Context(), hintTimeout)
	defer cancel()
	shards, err := location.Shards(ctx)
	if outcome := restore.OutcomeOf(err); err != nil && outcome != control.TargetUnreachable && outcome != control.AmbiguousArchive {
		return failure
	}
	return fmt.Errorf("%w, but %s is a shard set, whose archives lie beside it. "+
		"Give kubectl lockstep restore --shards %d, and its other subcommands --set %[2]s. "+
		"Give lockstep-archiver --set %[2]s, and leave /%[2]s out of --from", failure, r.set, max(1, shards))
}
