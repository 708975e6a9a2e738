// Package restore reads archives: it lists and searches them, rebuilds a data
// directory, and verifies them. It never writes to the store, and it either
// reaches its target or fails.
package restore

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"log/slog"
	"path"
	"slices"
	"strings"

	"github.com/lockstep-db/lockstep/internal/archive"
	"github.com/lockstep-db/lockstep/internal/archive/bucket"
	"github.com/lockstep-db/lockstep/internal/archive/control"
)

// Location is where to read from.
type Location struct {
	Bucket    bucket.Bucket
	Archive   string // empty: all that there are
	Namespace string // archives of any other are read only if Archive or ShardOf names them; may be empty
	Set       string // see control.FlagSet; may be empty
	ShardOf   string // see control.FlagShardOf; may be empty
	Log       *slog.Logger

	thorough       bool // list every key, not only an outline
	everyNamespace bool // for listings, which restore nothing
}

// reader is one archive with its listing.
type reader struct {
	archive.Archive
	catalog    *archive.Catalog
	histories  []archive.History                 // at least one
	manifests  map[archive.Base]archive.Manifest // of the first and last base of each history, unless damaged
	provenance archive.Provenance                // of the newest of those
	ancestors  []*reader                         // the archives that its data came from, oldest first
	warnings   []string
	log        *slog.Logger
}

// refusal is a failure with an outcome of its own.
type refusal struct {
	outcome control.Outcome
	message string
}

func (r *refusal) Error() string { return r.message }

func refuse(outcome control.Outcome, format string, args ...any) error {
	return &refusal{outcome, fmt.Sprintf(format, args...)}
}

// OutcomeOf classifies an error of this package.
func OutcomeOf(err error) control.Outcome {
	if r, ok := errors.AsType[*refusal](err); ok {
		return r.outcome
	}
	if MemoryNeeded(err) > 0 {
		return control.NeedsMemory
	}
	if archive.IsDamage(err) {
		return control.Damaged
	}
	if errors.Is(err, bucket.ErrUnreachable) {
		return control.StoreUnreachable
	}
	return control.Failed
}

// readers returns the archives that have a base and may be read, of which there is at least one.
func (l Location) readers(ctx context.Context) (found []*reader, _ error) {
	names, err := l.Bucket.Folders(ctx, "")
	if err != nil {
		return nil, err
	}
	var damage error
	for _, name := range filter(names, func(name string) bool { return l.Archive == "" || name == l.Archive }) {
		switch r, err := l.open(ctx, name); {
		case err != nil:
			return nil, err
		case len(r.histories) > 0:
			found = append(found, r)
		case r.catalog.Head() != nil:
			tip, err := r.ReadTip(ctx, r.catalog)
			if err != nil {
				return nil, err
			}
			if !tip.NoBaseYet { // an archive that has lost its bases must not be taken for an empty location
				damage = &archive.DamageError{Key: name + "/base/*/manifest.json", Why: "is missing: the archive has a log, but no complete base"}
			}
		}
	}
	if len(found) == 0 {
		return nil, cmp.Or(damage, l.explainAbsence(ctx, names))
	}
	own := filter(found, l.mayRead)
	if len(own) == 0 {
		return nil, cmp.Or(damage, l.onlyForeign(enumerate(found)))
	}
	for _, r := range found {
		if damage != nil {
			r.warn("another archive was passed over: %v", damage)
		}
	}
	relate(found)
	if l.ShardOf != "" {
		return l.ofSet(ctx, own)
	}
	return own, nil
}

func (l Location) open(ctx context.Context, name string) (_ *reader, err error) {
	r := &reader{Archive: archive.Archive{Bucket: l.Bucket, Name: name}, log: l.Log}
	load := r.Outline
	if l.thorough {
		load = r.Summary
	}
	if r.catalog, err = load(ctx); err != nil {
		return nil, err
	}
	r.histories = r.catalog.Histories()
	var bases []archive.Base
	for _, h := range r.histories {
		bases = append(bases, h.Ranges[0].Bases[0], h.Last().LastBase())
	}
	bases = filter(r.catalog.Bases, func(b archive.Base) bool { return slices.Contains(bases, b) })
	r.manifests, _, err = r.ReadManifests(ctx, bases) // damage is reported by what needs the base
	for _, b := range bases {
		if m := r.manifests[b]; m.Origin != nil {
			r.provenance = m.Provenance
		}
	}
	return r, err
}

// explainAbsence says NoBackup, which may start a server empty, only if the location holds nothing else either.
func (l Location) explainAbsence(ctx context.Context, folders []string) error {
	var other error
	for key, err := range l.Bucket.List(ctx, bucket.Query{Limit: 1000}) {
		switch folder, inArchive := archive.Locate(key); {
		case err != nil:
			return err
		case inArchive && folder == "":
			return refuse(control.WrongLocation, "the location is the folder of one archive: leave out the last part of its path, and give that as --archive")
		case inArchive && strings.Count(folder, "/") > 1:
			return refuse(control.WrongLocation, "the location has no backup, but there is one further down: add %q to its path", "/"+path.Dir(path.Clean(folder)))
		case !inArchive && other == nil && !strings.HasSuffix(key, "/") && !strings.HasPrefix(path.Base(key), "."): // consoles make such placeholders
			other = refuse(control.WrongLocation, "the location has no backup, but it is not empty: it holds %.200q", key)
		}
	}
	if l.Archive != "" && slices.ContainsFunc(folders, func(name string) bool { return name != l.Archive }) {
		return refuse(control.TargetUnreachable, "the location has no backup in archive %q (its folders: %q)", l.Archive, folders)
	}
	if other == nil && len(folders) == 0 {
		return refuse(control.NoBackup, "the location has no backup")
	}
	return cmp.Or(other, refuse(control.NoBackup, "the location has no backup (its folders: %q)", folders))
}

func (r *reader) newest() archive.History { return r.histories[len(r.histories)-1] }

func (r *reader) from() int64 { return r.histories[0].Ranges[0].From() }

func (r *reader) warn(format string, args ...any) {
	if text := fmt.Sprintf(format, args...); !slices.Contains(r.warnings, text) {
		r.warnings = append(r.warnings, text)
	}
}
