package restore

import (
	"context"
	"errors"
	"fmt"

	"github.com/lockstep-db/lockstep/internal/archive/control"
)

// shortOfMemory is a restore that was not begun, because a server with the destination's maxmemory could not hold it.
type shortOfMemory struct{ need, have int64 }

func (e *shortOfMemory) Error() string {
	return fmt.Sprintf("the data needs about %d MiB of memory, and maxmemory is %d MiB", e.need>>20+1, e.have>>20)
}

// MemoryNeeded is how much memory a restore has asked for, in bytes; 0 unless the error has the outcome NeedsMemory.
func MemoryNeeded(err error) int64 {
	if short, ok := errors.AsType[*shortOfMemory](err); ok {
		return short.need
	}
	return 0
}

// checkMemory estimates the memory of the restored data: that of the base at its source, and as much again as the log
// has bytes, since every write may have added a key. The archiver takes a new base before the log outgrows the old one.
func (p plan) checkMemory(ctx context.Context, maxMemory int64) error {
	if maxMemory == 0 {
		return nil
	}
	manifest, err := p.ReadManifest(ctx, p.base)
	if OutcomeOf(err) == control.Damaged {
		return nil // the restore goes on with an earlier base
	}
	if err != nil {
		return err
	}
	need := manifest.MemoryBytes
	if need == 0 {
		need = manifest.Bytes
	}
	for _, slice := range p.slices {
		need += slice.To - slice.From
	}
	if need > maxMemory {
		return &shortOfMemory{need, maxMemory}
	}
	return nil
}
