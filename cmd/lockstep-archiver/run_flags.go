package main

import (
	"errors"
	"fmt"
	"time"

	"github.com/robfig/cron/v3"

	"github.com/lockstep-db/lockstep/internal/archive"
	"github.com/lockstep-db/lockstep/internal/archive/archiver"
	"github.com/lockstep-db/lockstep/internal/archive/control"
	"github.com/lockstep-db/lockstep/internal/serverflags"
	"github.com/lockstep-db/lockstep/internal/timestamp"
)

func (r *runFlags) parse() (o archiver.Options, a control.Assignment, err error) {
	o = archiver.Options{Interval: r.interval, Namespace: r.namespace, SourceTLS: r.tls.Config, Consent: r.consent}
	if r.interval < 100*time.Millisecond || r.interval > 24*time.Hour {
		return o, a, fmt.Errorf("--interval is %v: want 100ms to 24h", r.interval)
	}
	if err := archive.CheckName(r.archive); err != nil {
		return o, a, fmt.Errorf("--archive: %w", err)
	}
	if o.NextBase, err = parseSchedule(r.schedule); err != nil {
		return o, a, fmt.Errorf("--schedule is %q: %w; want five cron fields, @daily or @every 6h", r.schedule, err)
	}
	o.Retention, o.RetentionFrom = control.DefaultRetention, archiver.RetentionOmitted
	if r.hasRetention {
		var valid bool
		if o.Retention, valid = timestamp.ParsePeriod(r.retention); !valid {
			return o, a, fmt.Errorf("--retention is %q: want a duration such as 30d or 12h, or 0 to keep everything", r.retention)
		}
		o.RetentionFrom = archiver.RetentionGiven
	}
	if r.listen != "" { // the operator omits the flag for a spec that has the default
		o.RetentionFrom = archiver.RetentionDeclared
	}
	a.SnapshotOnPrimary = len(r.sources) == 1
	if r.backup != "" {
		a.Backups = []control.BackupRequest{{Name: r.backup}}
	}
	for _, text := range r.sources {
		source, err := serverflags.Parse("source", text, serverflags.SourcePassword)
		if err != nil {
			return o, a, err
		}
		a.Sources = append(a.Sources, source)
	}
	_, err = r.tls.Config()
	return o, a, err
}

func parseSchedule(text string) (func(time.Time) time.Time, error) {
	schedule, err := cron.ParseStandard("TZ=UTC " + text)
	if err != nil {
		return nil, err
	}
	if schedule.Next(time.Now()).IsZero() {
		return nil, errors.New("that date never comes")
	}
	return schedule.Next, nil
}
