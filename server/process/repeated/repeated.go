// Package repeated keeps a log readable while the same thing goes wrong again and again.
package repeated

import (
	"fmt"
	"time"
)

// Pause is the shortest time between two equal lines. An action that is retried every
// second may fail for a day.
const Pause = 30 * time.Second

// Line is the last failure of one kind. The log gets it at once when it differs from the
// one before, and otherwise every Pause. The zero value is ready for use.
type Line struct {
	last   string
	toldAt time.Duration // on the caller's clock
	silent int           // how often it has come again since
}

// Told reports whether anything has failed yet.
func (l *Line) Told() bool { return l.last != "" }

// Tell records a failure and returns the line to log, if one is due.
func (l *Line) Tell(text string, now time.Duration) (line string, due bool) {
	if text != l.last {
		*l = Line{last: text, toldAt: now}
		return text, true
	}
	l.silent++
	if now-l.toldAt < Pause {
		return "", false
	}
	line = fmt.Sprintf("%s (again %dx in %v)", text, l.silent, (now - l.toldAt).Round(time.Second))
	l.toldAt, l.silent = now, 0
	return line, true
}
