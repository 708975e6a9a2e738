package main

import (
	"errors"
	"fmt"
	"os"
	"path/filepath"
	"strconv"
	"strings"
	"sync"
	"time"

	"github.com/lockstep-db/lockstep/test/rig"
)

// info is a section of INFO.
func (s *server) info(section string) (map[string]string, error) {
	c, err := dial(s.port)
	if err != nil {
		return nil, err
	}
	defer c.close()
	text, err := c.Ask("INFO", section)
	if err != nil {
		return nil, fmt.Errorf("ask %s for INFO: %w", s.name, err)
	}
	fields := map[string]string{}
	for line := range strings.Lines(fmt.Sprint(text)) {
		if name, value, ok := strings.Cut(strings.TrimSpace(line), ":"); ok {
			fields[name] = value
		}
	}
	return fields, nil
}

// save has the server write a snapshot in the background, and waits for it.
func (s *server) save() error {
	if err := s.do("BGSAVE"); err != nil {
		return err
	}
	for {
		now, err := s.info("persistence")
		switch {
		case err != nil:
			return err
		case now["rdb_bgsave_in_progress"] != "0":
			time.Sleep(10 * time.Millisecond)
		case now["rdb_last_bgsave_status"] != "ok":
			return errors.New("the snapshot has failed")
		default:
			return nil
		}
	}
}

// growth is how much memory the server and its children need at most while something happens,
// beside what it had before and in percent of that.
func (s *server) growth(happen func() error) (percent float64, err error) {
	before, err := sharedBytes(s.cmd.Process.Pid)
	if err != nil {
		return 0, err
	}
	most, stop := before, make(chan struct{})
	var looking sync.WaitGroup
	looking.Go(func() {
		for {
			select {
			case <-stop:
				return
			case <-time.After(100 * time.Millisecond):
			}
			if now, err := sharedBytes(s.cmd.Process.Pid); err == nil { // a child may end meanwhile
				most = max(most, now)
			}
		}
	})
	err = happen()
	close(stop)
	looking.Wait()
	return 100 * float64(most-before) / float64(before), err
}

// sharedBytes is the memory of a process and its children, in which a page that they share counts
// once.
func sharedBytes(pid int) (int64, error) {
	all, err := rig.ProportionalBytes(pid)
	if err != nil {
		return 0, err
	}
	lists, err := filepath.Glob(fmt.Sprintf("/proc/%d/task/*/children", pid))
	if err != nil {
		return 0, err
	}
	for _, list := range lists {
		text, err := os.ReadFile(list)
		if err != nil {
			return 0, err
		}
		for _, child := range strings.Fields(string(text)) {
			pid, err := strconv.Atoi(child)
			if err != nil {
				return 0, err
			}
			bytes, err := sharedBytes(pid)
			if err != nil {
				return 0, err
			}
			all += bytes
		}
	}
	return all, nil
}
