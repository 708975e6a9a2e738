package deployed

import (
	"cmp"
	"math/rand/v2"
	"sync"
	"time"

	"github.com/lockstep-db/lockstep/test/rig/precise"
)

// sendAtRate sends n requests in an open loop: each leaves when it is due, whether or not earlier ones have their replies.
// So all contestants get the same rate, and a stall counts for every request that it holds up. The arrivals are
// independent (Poisson), as those of many users are. Requests in step would make batches, which flatter a server.
//
// The clients take turns, and next makes the request for one of them. The result has the latencies by client. They
// count from the write to the socket, since this process' timers are late by more than a server takes.
func sendAtRate(clients []*client, n, rate int, next func(client int) request) (took [][]time.Duration, err error) {
	type inFlight struct {
		at      time.Time
		replies int
	}
	var wg sync.WaitGroup
	sent, errs := make([]chan inFlight, len(clients)), make([]error, len(clients))
	took = make([][]time.Duration, len(clients))
	for i, cl := range clients {
		sent[i] = make(chan inFlight, n/len(clients)+1)
		err = cmp.Or(err, cl.Conn.SetDeadline(time.Now().Add(patience)))
		wg.Go(func() {
			for r := range sent[i] {
				if errs[i] = cl.Await(r.replies); errs[i] != nil {
					return
				}
				took[i] = append(took[i], time.Since(r.at))
			}
		})
	}
	wg.Go(func() {
		precise.Sleeping(func(sleepUntil func(time.Time)) {
			due := time.Now()
			for turn := 0; turn < n && err == nil; turn++ {
				due = due.Add(time.Duration(rand.ExpFloat64() * float64(time.Second) / float64(rate)))
				sleepUntil(due)
				i := turn % len(clients)
				r := next(i)
				sent[i] <- inFlight{time.Now(), r.replies}
				_, err = clients[i].Conn.Write(r.bytes)
			}
		})
		for _, s := range sent {
			close(s)
		}
	})
	wg.Wait()
	return took, cmp.Or(err, cmp.Or(errs...))
}
