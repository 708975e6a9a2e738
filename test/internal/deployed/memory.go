package deployed

import (
	"context"
	"fmt"
	"strconv"
	"time"

	"github.com/lockstep-db/lockstep/test/internal/values"
)

// A memoryRow has the resident bytes of an instance for a key, by contestant. A busy machine does not change them.
type memoryRow struct {
	name           string
	all            []float64
	withoutBacklog []float64 // a fixed amount, which weighs less the more data there is
}

func (r *Report) measureMemory(ctx context.Context, all []*Contestant) error {
	return r.measureResident(ctx, fmt.Sprintf("%d JSON values", r.Plan.Keys), r.Plan.Keys, values.JSON, all)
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
	row := memoryRow{name: name}
	for _, c := range all {
		reply, err := c.ask(ctx, c.Primary(), []string{"DBSIZE"})
		if err != nil {
			return err
		}
		kept, err := strconv.ParseFloat(reply, 64)
		if err != nil {
			return fmt.Errorf("DBSIZE of %s: %w", c.Name, err)
		}
		bytes, backlogs, err := c.resident(ctx)
		if err != nil {
			return err
		}
		row.all = append(row.all, bytes/members/kept)
		row.withoutBacklog = append(row.withoutBacklog, (bytes-backlogs)/members/kept)
	}
	r.memory = append(r.memory, row)
	return nil
}
