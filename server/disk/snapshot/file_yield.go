package snapshot

import "time"

// A snapshot shares its disk with the AOF, whose work is more urgent. Each wait for that work has a limit, so that the
// snapshot always ends.

const (
	// longestYield ends the wait for work that does not end, as on a full volume.
	longestYield = 2 * time.Second
	// longestPause is the limit of all pauses of one file together. A disk that never catches up delays the file by that much.
	longestPause = 30 * time.Second
	// yieldLook is how soon a file that yields notices that it is overfull or abandoned.
	yieldLook = 5 * time.Millisecond
)

// yields waits a moment for FileOptions.YieldUntil, and reports whether the file has to go on waiting.
func (w *File) yields() bool {
	if w.options.YieldUntil == nil || w.yielded >= longestYield {
		return false
	}
	select {
	case <-w.options.YieldUntil:
		w.yielded = longestYield
		return false
	case <-time.After(yieldLook):
		w.yielded += yieldLook
		return true
	}
}

// pauses waits a moment if FileOptions.PauseWhile asks for that, and reports whether it has waited.
func (w *File) pauses() bool {
	if w.options.PauseWhile == nil || w.paused >= longestPause || !w.options.PauseWhile() {
		return false
	}
	time.Sleep(yieldLook)
	w.paused += yieldLook
	return true
}

// afterPause takes a step that syncs, when FileOptions.PauseWhile allows it. A file that is abandoned takes no step.
func (w *File) afterPause(step func() error) error {
	for !w.abandoned() {
		if !w.pauses() {
			return step()
		}
	}
	return errAbandoned
}
