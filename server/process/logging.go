package process

import (
	"context"
	"errors"
	"fmt"
	"io"
	"log/slog"
	"os"
	"sync"
	"sync/atomic"
	"time"

	"github.com/lockstep-db/lockstep/server/disk/durable"
	"github.com/lockstep-db/lockstep/server/process/plaintext"
)

// logLevel is Redis' scale.
type logLevel int32

const (
	logDebug logLevel = iota
	logVerbose
	logNotice
	logWarning
	logNothing
)

var logLevels = map[string]logLevel{
	"debug": logDebug, "verbose": logVerbose, "notice": logNotice, "warning": logWarning, "nothing": logNothing,
}

// Logger writes the server's log: as Redis does, "pid:role date level message",
// since tools read it, or as a JSON object per line. Any goroutine may use it.
type Logger struct {
	level atomic.Int32
	role  atomic.Int32 // the letter in front of the date: M, S, C, X

	out   io.Writer
	lines *logLines // the same as out, if that can block; otherwise nil
	file  string    // opened for every line, so that it can be rotated away; "": none
	json  *slog.Logger
	clock func() time.Time
	pid   int
}

// NewLogger takes the directives logfile, log-format and loglevel. Without a file it writes to out.
func NewLogger(out io.Writer, file, format, level string) (*Logger, error) {
	l := &Logger{out: &syncWriter{out: out}, file: file, clock: time.Now, pid: os.Getpid()}
	l.SetLevel(level)
	l.role.Store('M')
	if file != "" {
		// If the log cannot be written, the user must learn that at startup.
		if _, err := l.append(nil); err != nil {
			return nil, fmt.Errorf("open log file: %w", err)
		}
		l.lines = &logLines{put: l.append}
	} else if f, ok := out.(*os.File); ok {
		l.lines = &logLines{put: f.Write}
		if info, err := f.Stat(); err == nil && !info.Mode().IsRegular() { // the kernel says of a file that it has room, also when its disk hangs
			l.lines.room = func() bool { return hasRoom(f) }
		}
	}
	if l.lines != nil {
		l.out = l.lines
	}
	if format == "json" {
		l.json = slog.New(slog.NewJSONHandler(l.out, &slog.HandlerOptions{
			Level: slog.LevelDebug, ReplaceAttr: jsonNames,
		}))
	}
	return l, nil
}

// jsonNames gives the fields the names that log collectors expect.
func jsonNames(_ []string, a slog.Attr) slog.Attr {
	switch a.Key {
	case slog.LevelKey:
		if level, ok := a.Value.Any().(slog.Level); ok {
			a.Value = slog.StringValue(map[slog.Level]string{
				slog.LevelDebug: "debug", slogVerbose: "verbose", slog.LevelInfo: "notice", slog.LevelWarn: "warning",
			}[level])
		}
	case slog.TimeKey:
		a.Key = "ts"
	}
	return a
}

const slogVerbose = slog.LevelDebug + 1

// syncWriter lets any goroutine write to a buffer in memory.
type syncWriter struct {
	mu  sync.Mutex
	out io.Writer
}

func (w *syncWriter) Write(line []byte) (int, error) {
	w.mu.Lock()
	defer w.mu.Unlock()
	return w.out.Write(line)
}

func (l *Logger) SetLevel(level string) { l.level.Store(int32(logLevels[level])) }

// SetRole sets the letter for the role of the process: M for a primary, S for a replica.
func (l *Logger) SetRole(letter byte) { l.role.Store(int32(letter)) }

func (l *Logger) Debugf(format string, args ...any)   { l.logf(logDebug, format, args...) }
func (l *Logger) Verbosef(format string, args ...any) { l.logf(logVerbose, format, args...) }
func (l *Logger) Noticef(format string, args ...any)  { l.logf(logNotice, format, args...) }
func (l *Logger) Warningf(format string, args ...any) { l.logf(logWarning, format, args...) }

func (l *Logger) logf(level logLevel, format string, args ...any) {
	if level < logLevel(l.level.Load()) {
		return
	}
	if l.lines != nil {
		if n := l.lines.takeLost(); n > 0 {
			l.print(logWarning, fmt.Sprintf("%d lines of this log are missing here, because they could not be written in time", n))
		}
	}
	l.print(level, fmt.Sprintf(format, args...))
}

func (l *Logger) print(level logLevel, text string) {
	if l.json != nil {
		slogLevel := [...]slog.Level{slog.LevelDebug, slogVerbose, slog.LevelInfo, slog.LevelWarn}[level]
		l.json.Log(context.Background(), slogLevel, text, "pid", l.pid, "role", roleName(byte(l.role.Load())))
		return
	}
	line := fmt.Appendf(nil, "%d:%c %s %c %s\n", l.pid, l.role.Load(),
		l.clock().Format("02 Jan 2006 15:04:05.000"), ".-*#"[level], plaintext.Escape(text, ""))
	_, _ = l.out.Write(line) // there is no place to report a log that cannot be written
}

// Banner writes text that has lines of its own. A log of JSON objects has no place for it.
func (l *Logger) Banner(text string) {
	if l.json == nil {
		_, _ = io.WriteString(l.out, text)
	}
}

// Finish gives the last lines a moment to be written.
func (l *Logger) Finish() {
	if l.lines != nil {
		l.lines.await(logFarewell)
	}
}

func roleName(letter byte) string {
	switch letter {
	case 'S':
		return "replica"
	case 'C':
		return "snapshot"
	}
	return "primary"
}

// append writes to the end of the file.
func (l *Logger) append(line []byte) (int, error) {
	f, err := os.OpenFile(l.file, os.O_APPEND|os.O_CREATE|os.O_WRONLY, durable.FileMode)
	if err != nil {
		return 0, err
	}
	n, err := f.Write(line)
	return n, errors.Join(err, f.Close())
}

// slogHandler writes the records of the instance API to the server's log.
type slogHandler struct {
	log   *Logger
	attrs string
}

func (h *slogHandler) Enabled(_ context.Context, level slog.Level) bool {
	return level > slog.LevelDebug
}

func (h *slogHandler) Handle(_ context.Context, r slog.Record) error {
	text := r.Message + h.attrs
	r.Attrs(func(a slog.Attr) bool {
		text += " " + a.String()
		return true
	})
	if r.Level >= slog.LevelWarn {
		h.log.Warningf("%s", text)
	} else {
		h.log.Noticef("%s", text)
	}
	return nil
}

func (h *slogHandler) WithAttrs(attrs []slog.Attr) slog.Handler {
	next := &slogHandler{log: h.log, attrs: h.attrs}
	for _, a := range attrs {
		next.attrs += " " + a.String()
	}
	return next
}

func (h *slogHandler) WithGroup(string) slog.Handler { return h }

// Structured returns a logger that writes to this one.
func (l *Logger) Structured() *slog.Logger { return slog.New(&slogHandler{log: l}) }
