package deployed

import (
	"context"
	"fmt"
	"strconv"
	"time"

	"github.com/lockstep-db/lockstep/test/internal/values"
)

// A countRow has one figure for each contestant, of which less is better. A busy machine does not change it.
type countRow struct {
	name string
	of   []float64
}

// MeasureMemory adds the resident memory with Plan.Keys small keys. The contestants are new.
func (r *Report) MeasureMemory(ctx context.Context, all []*Contestant) error {
	return r.measureResident(ctx, fmt.Sprintf("%d keys of %d bytes, with values of 32", r.Plan.Keys, len(key(0))), r.Plan.Keys, values.Bytes(32, 32), all)
}

// MeasureCache adds the resident memory of a full cache. The contestants are new, and evict at Plan.Cache.
func (r *Report) MeasureCache(ctx context.Context, all []*Contestant) error {
	const least, most = 100, 900
	name := fmt.Sprintf("a full cache of %d MiB, with values of %d to %d bytes", r.Plan.Cache>>20, least, most)
	return r.measureResident(ctx, name, 5*r.Plan.Cache/2/(least+most), values.Bytes(least, most), all) // a quarter more than fits
}

func (r *Report) measureResident(ctx context.Context, name string, keys int, value values.Maker, all []*Contestant) error {
	r.name(all)
	for _, c := range all {
		if err := c.fill(ctx, keys, value); err != nil {
			return err
		}
	}
	time.Sleep(r.Plan.Rest)
	row := countRow{name: name}
	for _, c := range all {
		reply, err := c.ask(ctx, c.Primary(), []string{"DBSIZE"})
		if err != nil {
			return err
		}
		kept, err := strconv.ParseFloat(reply, 64)
		if err != nil {
			return fmt.Errorf("DBSIZE of %s: %w", c.Name, err)
		}
		bytes, err := c.resident()
		if err != nil {
			return err
		}
		row.of = append(row.of, bytes/members/kept)
	}
	r.memory = append(r.memory, row)
	return nil
}
