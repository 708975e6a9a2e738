package durable

import (
	"bytes"
	"context"
	"errors"
	"fmt"
	"io"
	"os"
	"path/filepath"
	"sync"
	"syscall"
)

// lockSuffix makes the name of the file that is locked of the name of the one that
// is protected, which itself is another file after each replacement.
const lockSuffix = ".lock"

// lockMark begins the content of a lock file that this package has made.
const lockMark = "lockstep-server "

// Lock says that this process alone writes a file. The kernel ends it with the
// process, however that dies.
type Lock struct {
	free  chan struct{} // closed when the last user has released it
	file  *os.File
	path  string // of the protected file
	alien bool   // a file of another kind has the name, and stays untouched

	target *Lock // of the file that path is a symbolic link to; nil: there is none

	mu    sync.Mutex
	users int
}

// HeldError says that another process has the lock.
type HeldError struct {
	Path   string // of the protected file
	Holder string // "process 17 on HOST", as the holder has written it; may be empty
}

func (e *HeldError) Error() string {
	holder := e.Holder
	if holder == "" {
		holder = "another process"
	}
	return fmt.Sprintf("%s belongs to a server that is running: %s", e.Path, holder)
}

// Acquire takes the lock of the file at path, which need not exist. It does not
// wait: the error is a HeldError when another process, or another part of this one,
// has the lock. Any other error says that locks do not work there.
//
// If path is a symbolic link, Acquire also locks the file that Create would replace.
func Acquire(path string) (*Lock, error) {
	l, err := lockName(path)
	if err != nil {
		return nil, err
	}
	if target := linkTarget(path); target != "" {
		var held *HeldError
		if l.target, err = lockName(target); errors.As(err, &held) { // a read-only backup cannot be locked, and need not be
			l.Release()
			return nil, err
		}
	}
	return l, nil
}

// linkTarget is the file that a symbolic link leads to; "" when path is no link, or leads nowhere.
func linkTarget(path string) string {
	if _, err := os.Readlink(path); err != nil {
		return ""
	}
	target, _ := filepath.EvalSymlinks(path) // "" after an error
	return target
}

func lockName(path string) (*Lock, error) {
	name := path + lockSuffix
	for {
		f, err := openLock(name)
		if err != nil {
			return nil, fmt.Errorf("lock %s: %w", path, err)
		}
		content, _ := io.ReadAll(io.LimitReader(f, 512)) // only names the holder
		err = syscall.Flock(int(f.Fd()), syscall.LOCK_EX|syscall.LOCK_NB)
		if err == nil && isNamed(f, name) {
			l := &Lock{file: f, path: path, users: 1, free: make(chan struct{}), alien: len(content) > 0 && !bytes.HasPrefix(content, []byte(lockMark))}
			l.sign()
			return l, nil
		}
		_ = f.Close() // nothing was written
		switch {
		case errors.Is(err, syscall.EWOULDBLOCK):
			holder, ours := bytes.CutPrefix(bytes.TrimSpace(content), []byte(lockMark))
			if !ours {
				holder = nil
			}
			return nil, &HeldError{Path: path, Holder: string(holder)}
		case err != nil:
			return nil, fmt.Errorf("lock %s: %w", path, err)
		}
		// The last holder has removed the file between our opening and locking it.
	}
}

// openLock can lock a file that another user has left as well.
func openLock(name string) (*os.File, error) {
	f, err := os.OpenFile(name, os.O_RDWR|os.O_CREATE, 0o644)
	if errors.Is(err, os.ErrPermission) {
		if readable, readErr := os.Open(name); readErr == nil {
			return readable, nil
		}
	}
	return f, err
}

func isNamed(f *os.File, name string) bool {
	mine, err := f.Stat()
	if err != nil {
		return false
	}
	there, err := os.Stat(name)
	return err == nil && os.SameFile(mine, there)
}

// sign says who has the lock, for the error message of the next one.
func (l *Lock) sign() {
	if l.alien {
		return
	}
	host, err := os.Hostname()
	if err != nil {
		host = "this machine"
	}
	text := fmt.Sprintf("%sprocess %d on %s\n", lockMark, os.Getpid(), host)
	_ = l.file.Truncate(0)                 // the lock is held, whatever the file says
	_, _ = l.file.WriteAt([]byte(text), 0) // likewise
}

// Path is that of the protected file.
func (l *Lock) Path() string { return l.path }

// Share returns the same lock for one more user, who must release it too.
func (l *Lock) Share() *Lock {
	if l != nil {
		l.mu.Lock()
		defer l.mu.Unlock()
		l.users++
	}
	return l
}

// Release gives the lock up when its last user does. Releasing a nil Lock, or one that
// has no user any more, is harmless.
func (l *Lock) Release() {
	if l == nil {
		return
	}
	l.mu.Lock()
	defer l.mu.Unlock()
	if l.users == 0 {
		return
	}
	if l.users--; l.users > 0 {
		return
	}
	l.target.Release()
	if !l.alien {
		_ = os.Remove(l.path + lockSuffix) // before it is unlocked: afterwards it may be another's
	}
	_ = l.file.Close() // unlocks
	close(l.free)
}

// AwaitFree returns when all users have released the lock, which may be nil, or when ctx ends.
func (l *Lock) AwaitFree(ctx context.Context) {
	if l == nil {
		return
	}
	select {
	case <-l.free:
	case <-ctx.Done():
	}
}
