package live

import (
	"errors"
	"fmt"
	"testing"
	"time"

	"github.com/lockstep-db/lockstep/server/disk/aof"
	"github.com/lockstep-db/lockstep/server/replication/link"
)

func TestWorkInTheBackgroundThatDoesNotEndIsToldOnce(t *testing.T) {
	for want, p := range map[string]aof.Progress{
		"":          {Syncing: 4 * time.Second, Removing: 29 * time.Second},
		lateSync:    {Syncing: 5 * time.Second},
		lateRemoval: {Removing: 30 * time.Second},
	} {
		told := &warnings{}
		l := &Log{logger: told, host: stillHost{}}
		l.warnOfLateWork(p)
		l.warnOfLateWork(p)
		if told.text != want {
			t.Errorf("%+v: the log has %q, want %q", p, told.text, want)
		}
	}
}

type warnings struct {
	link.Logger
	text string
}

func (w *warnings) Warningf(format string, args ...any) { w.text += fmt.Sprintf(format, args...) }

type stillHost struct{ Host }

func (stillHost) Now() time.Duration { return 0 }

func TestRewritesGiveASlowDiskTime(t *testing.T) {
	full := errors.New("no space left on device")
	for _, row := range []struct {
		failures int64
		err      error
		want     time.Duration
	}{
		{0, nil, 0}, {1, full, 5 * time.Second}, {9, full, 5 * time.Second},
		{1, ErrOutrun, 5 * time.Second}, {2, ErrOutrun, 10 * time.Second}, {99, errors.Join(ErrOutrun, full), 160 * time.Second},
	} {
		if got := (&rewrite{failures: row.failures}).pause(row.err, false); got != row.want {
			t.Errorf("after %d failures, the last one of which was %v, the pause is %v, want %v", row.failures, row.err, got, row.want)
		}
	}
}
