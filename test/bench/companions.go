package main

import (
	"errors"
	"io"
	"sync"
)

// startCompanions connects the other clients that some rows of the catalog need: a subscriber of the channel "heard",
// and a worker that answers each job at once. Call stop also after an error.
func startCompanions(s *server) (stop func(), err error) {
	subscriber, err := dial(s.port)
	if err != nil {
		return func() {}, err
	}
	worker, err := dial(s.port)
	if err != nil {
		return subscriber.close, err
	}
	err = errors.Join(subscriber.Do([]string{"SUBSCRIBE", "heard"}), worker.Do([]string{"PING"}))
	var running sync.WaitGroup
	running.Go(func() { _, _ = io.Copy(io.Discard, subscriber.Conn) }) // until stop
	running.Go(func() {
		var closed error
		for closed == nil {
			closed = worker.Do([]string{"BLMOVE", "asked" + oneSlot, "answered" + oneSlot, "RIGHT", "LEFT", "0"})
		}
	})
	return func() {
		subscriber.close()
		worker.close()
		running.Wait()
	}, err
}
