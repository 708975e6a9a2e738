package main

import (
	"errors"
	"math/rand/v2"
	"sync"
	"time"
)

// every sends a request each interval, or as soon as the server has answered the one before, until
// stop is closed.
func every(port int, interval time.Duration, stop <-chan struct{}, request func() []string) error {
	c, err := dial(port)
	if err != nil {
		return err
	}
	defer c.close()
	for due := time.Now(); ; time.Sleep(time.Until(due)) {
		select {
		case <-stop:
			return nil
		default:
		}
		if err := c.Do(request()); err != nil {
			return err
		}
		due = due.Add(interval)
	}
}

// writeSteadily overwrites random ones of the copied keys at a fixed rate, from 20 connections,
// until stop is called.
func writeSteadily(port, rate, keys int) (stop func() error) {
	const clients = 20
	var all sync.WaitGroup
	errs, stopped := make([]error, clients), make(chan struct{})
	for i := range clients {
		all.Go(func() {
			rng := rand.New(rand.NewPCG(uint64(i), 1))
			errs[i] = every(port, clients*time.Second/time.Duration(rate), stopped, func() []string { return copiedKey(rng.IntN(keys)) })
		})
	}
	return func() error {
		close(stopped)
		all.Wait()
		return errors.Join(errs...)
	}
}
