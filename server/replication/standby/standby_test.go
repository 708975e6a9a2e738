package standby

import (
	"errors"
	"strings"
	"testing"
	"time"

	"github.com/lockstep-db/lockstep/api/instance/history"
)

func TestADemotedClusterFollowsOnlyASourceWithAllOfItsData(t *testing.T) {
	source := func(role, id, offset, second, secondNext string) map[string]string {
		return map[string]string{"role": role, "master_replid": id, "master_repl_offset": offset, "master_replid2": second, "second_repl_offset": secondNext}
	}
	own := Own{ID: "east", Offset: 100}
	for _, tt := range []struct {
		name         string
		own          Own
		info         map[string]string
		discard, why string
		diverged     bool
	}{
		{"promoted at our last byte", own, source("master", "west", "200", "east", "101"), "", "", false},
		{"promoted one byte earlier", own, source("master", "west", "200", "east", "100"), "", "last 1 bytes", true},
		{"and that byte is given up", own, source("master", "west", "200", "east", "100"), "east", "", false},
		{"an earlier loss was accepted", own, source("master", "west", "200", "east", "100"), "older", "last 1 bytes", true},
		{"still our standby", own, source("slave", "east", "100", "0", "-1"), "east", "not been promoted", false},
		{"which needs our FLUSHALL too", Own{"east", 100, true}, source("slave", "east", "90", "0", "-1"), "", "not been promoted", false},
		{"our history, and less of it", own, source("master", "east", "99", "0", "-1"), "", "not known to contain", true},
		{"a stranger", own, source("master", "other", "500", "0", "-1"), "", "not known to contain", true},
		{"a new cluster follows anything", Own{Empty: true}, source("slave", "other", "500", "0", "-1"), "", "", false},
		{"a reply without an offset", own, nil, "east", "master_repl_offset", false},
	} {
		var tracker Tracker
		s, err := ParseSource(tt.info)
		tracker.Note(s, err, 0)
		if why, diverged := tracker.Obstacle(tt.own, tt.discard); (why == "") != (tt.why == "") || !strings.Contains(why, tt.why) || diverged != tt.diverged {
			t.Errorf("%s: %q, diverged %v; want %q, %v", tt.name, why, diverged, tt.why, tt.diverged)
		}
	}
}

func TestTheLagIsTheAgeOfTheNewestPositionReached(t *testing.T) {
	var tracker Tracker
	for second := range int64(5) {
		tracker.Note(Source{Stream: history.Stream{ID: "a"}, Offset: 100 * (second + 1), Demoted: true}, nil, time.Duration(second)*time.Second)
	}
	if st := tracker.State(Own{ID: "b", Offset: 900}, 5*time.Second); st.LagMillis != nil || st.LagBytes != nil {
		t.Errorf("offsets of two histories were compared: %+v", st)
	}
	if st := tracker.State(Own{ID: "a", Offset: 250}, 5*time.Second); *st.LagMillis != 4000 || *st.LagBytes != 250 {
		t.Errorf("%d ms and %d bytes, want 4000 and 250", *st.LagMillis, *st.LagBytes)
	}
	tracker.Note(Source{}, errors.New("cut off"), time.Minute)
	if st := tracker.State(Own{ID: "a", Offset: 500}, time.Minute); *st.LagMillis != 56_000 || st.SourceDemoted {
		t.Errorf("without the source: %d ms, demoted %v; want 56000, false", *st.LagMillis, st.SourceDemoted)
	}
}

func TestARestartOfRedisIsToldFromAFailoverByItsUptime(t *testing.T) {
	for uptime, reloaded := range map[time.Duration]bool{0: true, 10 * time.Second: true, time.Hour: false} {
		forked := Source{Stream: history.Stream{ID: "b", Second: "a", SecondThrough: 50}, Uptime: uptime}
		var witness, newcomer Tracker
		witness.Note(Source{Stream: history.Stream{ID: "a"}}, nil, time.Minute)
		witness.Note(forked, nil, time.Minute+10*time.Second)
		newcomer.Note(forked, nil, time.Minute)
		if witness.History().Ancestors[0].Reloaded != reloaded || !newcomer.History().Ancestors[0].Reloaded {
			t.Errorf("up for %v: %+v, and without a witness %+v", uptime, witness.History(), newcomer.History())
		}
	}
}

func TestALinkIsTooSlowWhileItCarriesLessThanIsWritten(t *testing.T) {
	for rate, want := range map[int64]string{0: "", 1e6: "receives 1.00 MB/s while clients write 3.00 MB/s", 3e6: "", 4e6: ""} {
		var tracker Tracker
		var got string
		for second := range int64(5) {
			now := time.Duration(second) * time.Second
			tracker.Note(Source{Stream: history.Stream{ID: "a"}, Offset: 1e9 + 3e6*second}, nil, now)
			got = tracker.State(Own{ID: "a", Offset: rate * second}, now).TooSlow
		}
		if got != want {
			t.Errorf("at %d bytes a second: %q, want %q", rate, got, want)
		}
	}
}
