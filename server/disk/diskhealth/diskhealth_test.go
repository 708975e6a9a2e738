package diskhealth

import (
	"testing"
	"time"

	"github.com/lockstep-db/lockstep/api/instance"
	"github.com/lockstep-db/lockstep/server/replication/commit"
)

const second = time.Second

func TestTheVerdictGoesByProgress(t *testing.T) {
	for name, row := range map[string]struct {
		seen Observation
		want instance.DiskVerdict
	}{
		"nothing waits, and nothing was ever done": {Observation{}, instance.DiskWorking},
		"an idle disk has done nothing for long":   {Observation{SinceProgress: time.Hour}, instance.DiskWorking},
		"a sync has just begun on an idle disk":    {Observation{Writing: second, SinceProgress: time.Hour}, instance.DiskWorking},
		"a sync takes seconds":                     {Observation{Writing: 4 * second}, instance.DiskSlow},
		"a sync takes minutes, with progress": {Observation{Writing: time.Hour, SinceProgress: 1, SinceOwnProgress: 1},
			instance.DiskSlow},
		"only others make progress for a while":  {Observation{Writing: 29 * second, SinceProgress: 1}, instance.DiskSlow},
		"only others make progress":              {Observation{Writing: 30 * second, SinceProgress: 1}, instance.DiskHung},
		"the progress has stopped":               {Observation{Writing: time.Hour, SinceProgress: 5 * second}, instance.DiskHung},
		"the first sync never ends":              {Observation{Writing: 5 * second}, instance.DiskHung},
		"a large file is removed":                {Observation{Changing: 29 * second}, instance.DiskWorking},
		"a file is never removed":                {Observation{Changing: 30 * second}, instance.DiskHung},
		"a replica's stream has outrun the disk": {Observation{Behind: true}, instance.DiskSlow},
		"an error":                               {Observation{Failed: true, Writing: 3 * second}, instance.DiskFailed},
		"a full disk hangs":                      {Observation{Failed: true, Writing: 5 * second}, instance.DiskHung},
	} {
		if got := new(Judge).Verdict(row.seen, time.Hour); got != row.want {
			t.Errorf("%s: %s, want %s", name, got, row.want)
		}
	}
}

func TestADiskStaysSlowForAMinute(t *testing.T) {
	var j Judge
	j.Verdict(Observation{Writing: commit.DiskHangs}, second)
	soon, later := j.Verdict(Observation{}, slowLasts), j.Verdict(Observation{}, slowLasts+second)
	if soon != instance.DiskSlow || later != instance.DiskWorking {
		t.Errorf("after a hang the disk is %s, and then %s", soon, later)
	}
}
