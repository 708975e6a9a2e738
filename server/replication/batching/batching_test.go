package batching

import (
	"testing"
	"time"
)

type fakeLink struct {
	reader          Reader
	now             time.Duration
	onRead          func()
	reads, lowWater int
	alarmAt         time.Duration // 0: none
}

func (l *fakeLink) ReadNow() {
	l.reads++
	l.onRead()
}

func (l *fakeLink) SetLowWater(bytes int) { l.lowWater = bytes }

func (l *fakeLink) SetAlarm(after time.Duration) {
	l.alarmAt = 0
	if after > 0 {
		l.alarmAt = l.now + after
	}
}

func (*fakeLink) Watched() bool { return false }

func (l *fakeLink) write() {
	l.reader.Received(100)
	l.reader.Executed()
}

func (l *fakeLink) endTurn() {
	l.now += time.Millisecond
	l.reader.EndTurn(l.now)
}

// gatheringLink has just had two close writes.
func gatheringLink() *fakeLink {
	l := &fakeLink{now: time.Hour}
	l.reader = NewReader(l)
	for range 2 {
		l.write()
		l.endTurn()
	}
	return l
}

func TestOtherEventsDoNotPutTheAlarmOff(t *testing.T) {
	l := gatheringLink()
	for due := l.now + Pause; l.now < due; l.endTurn() {
		if l.lowWater != 800 || l.alarmAt != due {
			t.Fatalf("at %v the mark is %d and the alarm at %v, want 800 and %v", l.now, l.lowWater, l.alarmAt, due)
		}
	}
	if l.lowWater != 0 || l.alarmAt != 0 {
		t.Errorf("after a silent pause the mark is %d and the alarm at %v, want neither", l.lowWater, l.alarmAt)
	}
}

func TestReadsAtTheBeginningOfATurn(t *testing.T) {
	for name, tt := range map[string]struct {
		requested, arrived, ends bool
		want                     int
	}{
		"a timer reads once":                      {arrived: true, want: 1},
		"so does a request that finds nothing":    {requested: true, want: 1},
		"one that finds writes reads again":       {requested: true, arrived: true, want: 2},
		"unless those writes have ended the link": {requested: true, arrived: true, ends: true, want: 1},
	} {
		l := gatheringLink()
		l.onRead = func() {
			if tt.arrived {
				l.write()
			}
			if tt.ends {
				l.reader.Close()
			}
		}
		l.reader.BeginTurn(tt.requested)
		if l.reads != tt.want {
			t.Errorf("%s: %d reads, want %d", name, l.reads, tt.want)
		}
	}
}

func TestNothingGathersForAMinuteAfterWait(t *testing.T) {
	l := gatheringLink()
	asked := l.now
	l.reader.Asked(asked)
	for l.now < asked+2*waitersStay {
		l.write()
		l.endTurn()
		if gathers := l.lowWater > 0; gathers != (l.now >= asked+waitersStay) {
			t.Fatalf("%v after WAIT the low-water mark is %d", l.now-asked, l.lowWater)
		}
	}
}
