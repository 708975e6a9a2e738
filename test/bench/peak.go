package main

import (
	"errors"
	"fmt"
	"slices"
	"strings"
	"sync"

	"github.com/lockstep-db/lockstep/test/rig"
)

const (
	peakClients = 20
	peakDepth   = 16
	peakRounds  = 20
	peakTarget  = 1.5
)

// measurePeak compares how much memory the servers have needed at most while clients
// read a large value in pipelines.
func measurePeak(cfg config, r *report) error {
	servers, err := startAll(cfg)
	defer stopAll(servers)
	if err != nil {
		return err
	}
	peaks := make([][]float64, len(servers))
	for i, s := range servers {
		if err := s.readLarge(); err != nil {
			return fmt.Errorf("read large values from %s: %w", s.name, err)
		}
		peak, err := s.peakMegabytes()
		if err != nil {
			return err
		}
		peaks[i] = []float64{peak}
	}
	r.compare(row{name: fmt.Sprintf("memory: peak while %d clients read a value of 1 MiB, %d deep", peakClients, peakDepth),
		unit: "MB", target: peakTarget}, servers, peaks)
	return nil
}

func (s *server) readLarge() error {
	set := []string{"SET", "large", strings.Repeat("x", 1<<20)}
	if err := fill(s.port, 1, func(int) []string { return set }); err != nil {
		return err
	}
	var clients sync.WaitGroup
	errs := make([]error, peakClients)
	for i := range errs {
		clients.Go(func() { errs[i] = readPipelines(s.port) })
	}
	clients.Wait()
	return errors.Join(errs...)
}

func readPipelines(port int) error {
	c, err := dial(port)
	if err != nil {
		return err
	}
	defer c.close()
	for i := 0; i < peakRounds && err == nil; i++ {
		err = c.Do(slices.Repeat([][]string{{"GET", "large"}}, peakDepth)...)
	}
	return err
}

// peakMegabytes is the largest resident set that the server has had.
func (s *server) peakMegabytes() (float64, error) {
	peak, err := rig.PeakBytes(s.process())
	return float64(peak) / 1e6, err
}
