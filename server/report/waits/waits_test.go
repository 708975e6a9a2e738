package waits

import (
	"testing"
	"time"
)

const ms = time.Millisecond

func TestAWaitCountsForItsCauseFromItsBeginning(t *testing.T) {
	var m Meter
	var w Wait
	m.Set(&w, Replicas, 100*ms)
	m.Set(&w, Replicas, 300*ms)
	m.Set(&w, Disk, 400*ms)
	m.Set(&w, None, 402*ms)
	m.Set(&w, None, 900*ms)
	want := Meter{Replicas: {Count: 1, Time: 300 * ms, LongTime: 300 * ms}, Disk: {Count: 1, Time: 2 * ms}}
	if m != want {
		t.Errorf("got %+v", m)
	}
}

func TestAWaitThatDoesNotEndShows(t *testing.T) {
	var m Meter
	var w Wait
	m.Set(&w, Pause, time.Second)
	m.Include(w, 3*time.Second)
	m.Include(Wait{}, 3*time.Second)
	if want := (Meter{Pause: {Clients: 1, Count: 1, Time: 2 * time.Second, LongTime: 2 * time.Second}}); m != want {
		t.Errorf("got %+v", m)
	}
}
