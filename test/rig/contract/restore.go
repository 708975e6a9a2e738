package contract

import (
	"fmt"
	"testing"

	"github.com/lockstep-db/lockstep/internal/archive/control"
)

// Store is the state of the object store.
type Store string

// The states of a store.
const (
	StoreIsEmpty    Store = "an empty store"
	StoreHasArchive Store = "an archive"
	StoreRefuses    Store = "a store that refuses"
)

// Volume is what the restoring pod finds on its volume.
type Volume string

// The states of a volume.
const (
	VolumeIsEmpty Volume = "an empty volume"
	VolumeHasData Volume = "data"
	VolumeIsStale Volume = "data that may be set aside"
)

// Position is where the best volume's data ends, seen from the archive.
type Position string

// The positions.
const (
	BehindArchive  Position = "behind the archive"
	AtArchivesEnd  Position = "at the archive's end"
	InOtherHistory Position = "in another history"
)

// RestoreCase is the situation of a pod that heals its cluster from the archive.
type RestoreCase struct {
	Store    Store
	Volume   Volume
	Position Position // empty if no volume has data
	// Recreated says that the cluster was created again, and so takes only an archive that is ahead of its volumes.
	Recreated bool
}

var restoreOutcomes = map[RestoreCase]control.Outcome{
	{StoreHasArchive, VolumeIsEmpty, "", false}:            control.Restored,
	{StoreIsEmpty, VolumeIsEmpty, "", false}:               control.NoBackup,
	{StoreRefuses, VolumeIsEmpty, "", false}:               control.StoreUnreachable,
	{StoreHasArchive, VolumeHasData, BehindArchive, false}: control.Kept,
	{StoreRefuses, VolumeHasData, BehindArchive, false}:    control.Kept,
	{StoreHasArchive, VolumeIsStale, BehindArchive, false}: control.Restored,
	{StoreHasArchive, VolumeIsStale, AtArchivesEnd, false}: control.Kept,
	{StoreIsEmpty, VolumeIsStale, BehindArchive, false}:    control.NoBackup,
	{StoreRefuses, VolumeIsStale, BehindArchive, false}:    control.StoreUnreachable,

	{StoreHasArchive, VolumeIsEmpty, BehindArchive, true}:  control.Restored,
	{StoreHasArchive, VolumeIsEmpty, AtArchivesEnd, true}:  control.Empty,
	{StoreHasArchive, VolumeIsEmpty, InOtherHistory, true}: control.Empty,
	{StoreIsEmpty, VolumeIsEmpty, BehindArchive, true}:     control.Empty,
	{StoreRefuses, VolumeIsEmpty, BehindArchive, true}:     control.StoreUnreachable,
	{StoreHasArchive, VolumeHasData, BehindArchive, true}:  control.Kept,
	{StoreHasArchive, VolumeIsStale, BehindArchive, true}:  control.Restored,
	{StoreHasArchive, VolumeIsStale, AtArchivesEnd, true}:  control.Kept,
	{StoreHasArchive, VolumeIsStale, InOtherHistory, true}: control.Kept,
	{StoreIsEmpty, VolumeIsStale, BehindArchive, true}:     control.Kept,
	{StoreRefuses, VolumeIsStale, BehindArchive, true}:     control.StoreUnreachable,
}

// Restore tests the init container that restores an archive. expect fails its test unless the case has that outcome.
func Restore(t *testing.T, expect func(*testing.T, RestoreCase, control.Outcome)) {
	t.Helper()
	for c, want := range restoreOutcomes {
		t.Run(fmt.Sprintf("%+v", c), func(t *testing.T) { expect(t, c, want) })
	}
}
