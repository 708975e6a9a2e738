package deployed

import (
	"context"
	"fmt"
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
	for _, c := range all {
		if err := c.fill(ctx, r.Plan.Keys, values.JSON); err != nil {
			return err
		}
	}
	time.Sleep(r.Plan.Rest)
	row, keys := memoryRow{name: fmt.Sprintf("%d JSON values", r.Plan.Keys)}, float64(r.Plan.Keys)
	for _, c := range all {
		bytes, backlogs, err := c.resident(ctx)
		if err != nil {
			return err
		}
		row.all = append(row.all, bytes/members/keys)
		row.withoutBacklog = append(row.withoutBacklog, (bytes-backlogs)/members/keys)
	}
	r.memory = append(r.memory, row)
	return nil
}
