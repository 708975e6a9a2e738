package replcheck

import "github.com/lockstep-db/lockstep/server/report/telemetry"

// Info writes the last result into INFO, which is what exporters read. The number of differences outlasts a check that
// was given up.
func (c *Checker) Info(b *telemetry.Info) {
	result, at := "none", int64(0)
	if c.last != nil {
		result, at = stateWords[c.last.Outcome], c.last.AtMillis/1000
	}
	b.Field("lockstep_last_check_result", result)
	b.Field("lockstep_last_check_time", at)
	b.Field("lockstep_check_differences", c.differences.count)
}
