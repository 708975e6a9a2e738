package trial

import (
	"errors"
	"io"
	"os"
	"sync/atomic"
)

// scratchFile has no name. So no other user can open it, and it is gone with the process, even after SIGKILL.
// One goroutine writes it; any may ask for its size.
type scratchFile struct {
	file *os.File
	size atomic.Int64
}

func (f *scratchFile) create(dir string) (err error) {
	if f.file, err = os.CreateTemp(dir, "lockstep-trial-"); err != nil {
		return err
	}
	return os.Remove(f.file.Name())
}

// Write appends, and leaves the file's position at its beginning for whoever loads it.
func (f *scratchFile) Write(p []byte) (int, error) {
	n, err := f.file.WriteAt(p, f.size.Load())
	f.size.Add(int64(n))
	if err != nil {
		return n, scratchFailure(err)
	}
	return n, nil
}

func (f *scratchFile) reader() io.Reader { return io.NewSectionReader(f.file, 0, f.size.Load()) }

// isFileError tells a failure of the scratch disk from a refusal of what the file holds.
func isFileError(err error) bool {
	_, is := errors.AsType[*os.PathError](err)
	return is
}
