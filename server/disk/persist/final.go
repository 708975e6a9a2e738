package persist

// A server that waits before it exits may begin its final snapshot too late to finish it. An early snapshot uses the time of that wait.

// earlySave is the state of the early snapshot.
type earlySave struct {
	hasBegun, runs, isOnDisk bool
	then                     func() // is called when the snapshot has ended; may be nil
}

// SaveEarly begins the early snapshot, unless that has happened or no save can begin now.
func (s *Saver) SaveEarly() {
	e := &s.early
	if e.hasBegun || s.maySave() != nil {
		return
	}
	e.hasBegun, e.runs = true, true
	ended := func(err error) { // Start has logged an error, and the final snapshot is another attempt
		e.runs, e.isOnDisk = false, err == nil
		if e.then != nil {
			e.then()
		}
	}
	if err := s.Start(ended); err != nil {
		ended(err)
	}
}

// SavesEarly reports whether the early snapshot is being written.
func (s *Saver) SavesEarly() bool { return s.early.runs }

// EarlySaveHasAll reports whether the early snapshot is on the disk, and no data has changed since the last save.
func (s *Saver) EarlySaveHasAll() bool { return s.early.isOnDisk && s.env.Stats.Dirty == 0 }

// StartFinal is Start for the snapshot before the exit. While the early snapshot is being written, StartFinal only calls then with
// ErrSaveRunning at the end of that snapshot, and the caller tries again.
func (s *Saver) StartFinal(then func(error)) error {
	s.point.final.Store(true)
	if !s.early.runs {
		return s.Start(then)
	}
	s.early.then = func() { then(ErrSaveRunning) }
	return nil
}

// CancelFinal is for a shutdown that is called off.
func (s *Saver) CancelFinal() {
	s.point.final.Store(false)
	s.early = earlySave{hasBegun: s.early.runs, runs: s.early.runs}
}
