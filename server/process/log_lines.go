package process

import (
	"bytes"
	"os"
	"sync"
	"time"

	"golang.org/x/sys/unix"
)

const (
	// logPatience is how long a goroutine waits until its line is written. Mostly that takes
	// microseconds, and then a crash right afterwards loses no line.
	logPatience = 20 * time.Millisecond
	// logFarewell is how long the end of the server waits for the last lines.
	logFarewell = time.Second
	// atOnce is what every pipe with room takes at once, in bytes.
	atOnce = 4096
	// logBacklog is how many bytes of lines may wait. What comes on top of that is lost.
	logBacklog = 1 << 20
)

// logLines writes the lines of a log in their order. Those that could block are written on a
// goroutine, which exists only while there are any. A log collector that has stopped reading, or
// a disk that hangs, blocks that goroutine, and not the server.
type logLines struct {
	put func([]byte) (int, error)
	// room reports whether a line of up to atOnce bytes can be written without blocking; nil: nobody
	// knows. To wake another goroutine for each line takes milliseconds on a busy machine, and a
	// promotion has several lines.
	room func() bool

	mu      sync.Mutex
	queue   [][]byte
	size    int           // of the lines that are not written yet, in bytes
	written chan struct{} // closed when all lines are written; nil: they are
	late    bool          // a wait was in vain, so nobody waits until all lines are written
	lost    int           // lines that were too many
}

// Write implements io.Writer. It never fails, since nobody could be told.
func (w *logLines) Write(line []byte) (int, error) {
	w.mu.Lock()
	if w.written == nil && w.room != nil && len(line) <= atOnce && w.room() {
		defer w.mu.Unlock()
		_, _ = w.put(line) // there is no place to report a log that cannot be written
		return len(line), nil
	}
	if w.size > logBacklog {
		w.lost++
		w.mu.Unlock()
		return len(line), nil
	}
	w.queue = append(w.queue, bytes.Clone(line))
	w.size += len(line)
	if w.written == nil {
		w.written = make(chan struct{})
		go w.drain()
	}
	late := w.late
	w.mu.Unlock()
	if !late {
		w.await(logPatience)
	}
	return len(line), nil
}

// await waits until all lines are written, but not for long.
func (w *logLines) await(patience time.Duration) {
	w.mu.Lock()
	written := w.written
	w.mu.Unlock()
	if written == nil {
		return
	}
	timer := time.NewTimer(patience)
	defer timer.Stop()
	select {
	case <-written:
	case <-timer.C:
		w.mu.Lock()
		w.late = w.written == written
		w.mu.Unlock()
	}
}

func (w *logLines) drain() {
	for {
		w.mu.Lock()
		lines := w.queue
		w.queue = nil
		if len(lines) == 0 {
			close(w.written)
			w.written, w.late = nil, false
			w.mu.Unlock()
			return
		}
		w.mu.Unlock()
		for _, line := range lines {
			_, _ = w.put(line) // there is no place to report a log that cannot be written
			w.mu.Lock()
			w.size -= len(line)
			w.mu.Unlock()
		}
	}
}

// takeLost returns how many lines were lost, once there is room again.
func (w *logLines) takeLost() int {
	w.mu.Lock()
	defer w.mu.Unlock()
	if w.lost == 0 || w.size > logBacklog/2 {
		return 0
	}
	lost := w.lost
	w.lost = 0
	return lost
}

// hasRoom reports whether a short line can be written to f without blocking.
func hasRoom(f *os.File) bool {
	raw, err := f.SyscallConn()
	if err != nil {
		return false
	}
	room := false
	err = raw.Control(func(fd uintptr) {
		ask := []unix.PollFd{{Fd: int32(fd), Events: unix.POLLOUT}}
		n, err := unix.Poll(ask, 0)
		room = err == nil && n > 0
	})
	return err == nil && room
}
