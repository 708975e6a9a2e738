package keycopy

import (
	"context"
	"errors"
	"fmt"

	"github.com/redis/go-redis/v9"
)

// checkConsent refuses a copy that would replace or delete more of the target than the user has asked for.
func (j *job) checkConsent(ctx context.Context, targets []*end) error {
	if j.KeepExisting || (j.Replace && !j.Prune) {
		return nil
	}
	keys, err := j.countKeys(ctx, targets)
	if err != nil {
		return fmt.Errorf("nothing was changed, since it is not known whether %v is empty (-replace accepts that): %w", j.target, err)
	}
	if j.Replace {
		return j.confirmPrune(ctx, keys)
	}
	libraries := 0
	for _, e := range targets {
		listed, _, err := e.libraries(ctx)
		if err != nil {
			return err
		}
		counted, _ := e.before.number("number_of_libraries")
		libraries = max(libraries, len(listed), int(counted))
	}
	if keys == 0 && libraries == 0 {
		return nil
	}
	return fmt.Errorf("%v has %d keys and %d function libraries already, so nothing was changed: the source comes first, and then "+
		"the target. If that is right, and no client has moved to the target yet, add -replace", j.target, keys, libraries)
}

// confirmPrune doubts a source with under a tenth of the target's keys: the two may have been exchanged. A single
// shard is doubted only if it is empty.
func (j *job) confirmPrune(ctx context.Context, targetKeys int64) error {
	sourceKeys, err := j.countKeys(ctx, j.shards)
	if err != nil {
		return err
	}
	if lopsided := sourceKeys*10 < targetKeys && (sourceKeys == 0 || !j.SingleShard); !lopsided {
		return nil
	}
	doubt := fmt.Sprintf("%v has only %d keys, and -prune deletes all others of %v, which has %d",
		j.source, sourceKeys, j.target, targetKeys)
	switch {
	case j.Confirm == nil:
		return fmt.Errorf("nothing was changed: %s. The source comes first, and then the target. If that is right, add -yes", doubt)
	case !j.Confirm(doubt):
		return errors.New("nothing was changed; the source comes first, and then the target")
	}
	return nil
}

// countKeys scans the servers that refuse INFO.
func (j *job) countKeys(ctx context.Context, servers []*end) (keys int64, _ error) {
	for _, e := range servers {
		if e.before["role"] != "" {
			keys += e.before.keys()
			continue
		}
		if err := j.findDatabases(ctx, e); err != nil {
			return 0, err
		}
		err := j.eachBatch(ctx, e, nil, func(_ context.Context, b batch) error {
			keys += int64(len(b.keys))
			return nil
		})
		if err != nil {
			return 0, err
		}
	}
	return keys, nil
}

// restore returns the command that writes a key to the target. Without Replace it spares a key that a client has
// written there since checkConsent.
func (j *job) restore(arguments ...any) []any {
	command := append([]any{"RESTORE"}, arguments...)
	if j.Replace {
		return append(command, "REPLACE")
	}
	return command
}

// isTaken reports whether restore has found a key in its way. That may be the copy's own, since SCAN can name a key twice
// and a command can be repeated, so the comparison decides whether it is a failure.
func isTaken(refusal error) bool { return redis.HasErrorPrefix(refusal, "BUSYKEY") }
