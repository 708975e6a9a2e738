package decide

import (
	"strings"
	"testing"
	"time"

	"github.com/lockstep-db/lockstep/api/instance"
	"github.com/lockstep-db/lockstep/api/v1alpha1"
)

func TestProduced(t *testing.T) {
	primary := func(change func(*View)) View {
		v := silentPrimary().View
		v.Status.Offset, v.Status.Role, v.Status.RoleEpoch = ptr(int64(1000)), instance.RolePrimary, 1
		v.Status.Window.WriteBytesPerSecond = ptr(50.0)
		v.MadeAfter = ago(time.Second)
		change(&v)
		return v
	}
	for _, tt := range []struct {
		name         string
		view         View
		known, limit *int64
	}{
		{"one second at twice the average of 50 bytes a second", primary(func(*View) {}), ptr(int64(1000)), ptr(int64(1100))},
		{"or at the highest rate that was seen", primary(func(v *View) { v.Peak.Note(300, testNow) }), ptr(int64(1000)), ptr(int64(1300))},
		{"only until its kernel closed the stream", primary(func(v *View) { v.Closed, v.LostAt = true, ago(500*time.Millisecond) }), ptr(int64(1000)), ptr(int64(1050))},
		{"nothing after it has yielded", primary(func(v *View) { v.Status.Writes = instance.WritesFenced }), ptr(int64(1000)), ptr(int64(1000))},
		{"being fenced before it was promoted says nothing", primary(func(v *View) {
			v.Status.Writes, v.Status.Role, v.Status.RoleEpoch = instance.WritesFenced, instance.RoleReplica, 0
		}), ptr(int64(1000)), ptr(int64(1100))},
		{"until another process took its place", primary(func(v *View) {
			v.LastBoot, v.LastBootMadeAfter, v.BootHeardAt = v.Status, ago(2*time.Second), ago(time.Second)
			v.Status = &instance.Status{BootID: "new", Offset: ptr(int64(3))}
		}), ptr(int64(1000)), ptr(int64(1100))},
		{"an unknown rate has no bound", primary(func(v *View) { v.Status.Window.WriteBytesPerSecond = nil }), ptr(int64(1000)), nil},
		{"an unknown offset has none either", primary(func(v *View) { v.Status.Offset = nil }), nil, nil},
		{"nor has a primary that was never heard", View{}, nil, nil},
	} {
		t.Run(tt.name, func(t *testing.T) {
			known, limit := produced(tt.view, "boot-demo-1", 1, testNow)
			if number(known) != number(tt.known) || number(limit) != number(tt.limit) {
				t.Errorf("known %d, limit %d; want %d, %d", number(known), number(limit), number(tt.known), number(tt.limit))
			}
		})
	}
}

// number makes an unknown number comparable: it equals no other.
func number(n *int64) int64 {
	if n == nil {
		return -1
	}
	return *n
}

func TestWhatAChangeLost(t *testing.T) {
	change := func(edit func(*v1alpha1.FailoverProgress)) *v1alpha1.FailoverProgress {
		f := &v1alpha1.FailoverProgress{From: "demo-1", Candidate: "demo-2", FromOffset: ptr(int64(1000)), FromOffsetLimit: ptr(int64(1100)), CandidateOffset: ptr(int64(990))}
		edit(f)
		return f
	}
	for _, tt := range []struct {
		name        string
		f           *v1alpha1.FailoverProgress
		seen, limit *int64
		words       string
	}{
		{"what it was seen to have, and at most what it can have written since", change(func(*v1alpha1.FailoverProgress) {}), ptr(int64(10)), ptr(int64(110)), "may have reached offset 1100"},
		{"nothing of an idle primary whose replica had everything", change(func(f *v1alpha1.FailoverProgress) { f.FromOffsetLimit, f.CandidateOffset = f.FromOffset, f.FromOffset }), ptr(int64(0)), ptr(int64(0)), ""},
		{"nothing when the new one has more than was known", change(func(f *v1alpha1.FailoverProgress) { f.CandidateOffset = ptr(int64(1200)) }), ptr(int64(0)), ptr(int64(0)), ""},
		{"what an unfinished change lost is added", change(func(f *v1alpha1.FailoverProgress) { f.LostBefore, f.LostBeforeLimit = ptr(int64(7)), ptr(int64(9)) }), ptr(int64(17)), ptr(int64(119)), "lost 7 bytes"},
		{"and takes the bound away when it had none", change(func(f *v1alpha1.FailoverProgress) { f.LostBefore = ptr(int64(7)) }), ptr(int64(17)), nil, ""},
		{"and makes all unknown when it was", change(func(f *v1alpha1.FailoverProgress) { f.LostBeforeUnknown = true }), nil, nil, "was interrupted"},
		{"what was seen counts without a bound, too", change(func(f *v1alpha1.FailoverProgress) { f.FromOffsetLimit = nil }), ptr(int64(10)), nil, "is not known"},
		{"no known position is not the same as nothing lost", change(func(f *v1alpha1.FailoverProgress) { f.FromOffset = nil }), nil, nil, "no offset of demo-1 is known"},
		{"a first primary loses nothing that could be named", change(func(f *v1alpha1.FailoverProgress) { f.From = "" }), nil, nil, "no primary before"},
	} {
		t.Run(tt.name, func(t *testing.T) {
			got := lossOf(tt.f)
			if number(got.seen) != number(tt.seen) || number(got.limit) != number(tt.limit) || !strings.Contains(got.words, tt.words) {
				t.Errorf("got %d, at most %d (%s), want %d, at most %d (%s)", number(got.seen), number(got.limit), got.words, number(tt.seen), number(tt.limit), tt.words)
			}
		})
	}
}

func TestALoadThatIsOverSaysNothingAboutWhatWasLost(t *testing.T) {
	var p PeakRate
	p.Note(10_000_000, ago(11*time.Second)) // a bulk load
	for at := 10 * time.Second; at >= 0; at -= 100 * time.Millisecond {
		p.Note(0, ago(at))
	}
	if rate := p.Highest(); rate == nil || *rate != 0 {
		t.Errorf("the highest rate of a primary that was idle for 10 seconds is %v, want 0", rate)
	}
}

func TestAPrimaryThatComesBackCorrectsWhatWasReportedLost(t *testing.T) {
	reported := &v1alpha1.FailoverReport{Epoch: 2, From: "demo-1", FromBootID: "boot-demo-1", To: "demo-2", BytesLost: ptr(int64(10)), BytesLostLimit: ptr(int64(110))}
	back := func(edit func(*instance.Status)) Member {
		return with(follower(1), func(m *Member) {
			m.View.Status.RoleEpoch = 2
			edit(m.View.Status)
		})
	}
	for _, tt := range []struct {
		name        string
		old         Member
		seen, limit int64
	}{
		{"it had lived on and nothing was missing", back(func(*instance.Status) {}), 0, 0},
		{"it had lived on and set a tail aside", back(func(st *instance.Status) {
			st.SavedTail, st.TailBytes = &instance.SavedTail{File: "f", Bytes: 42}, 42
		}), 42, 42},
		{"it could save only the end of its tail", back(func(st *instance.Status) {
			st.SavedTail, st.TailBytes = &instance.SavedTail{File: "f", Bytes: 4}, 42
		}), 42, 42},
		{"it could save nothing of its tail", back(func(st *instance.Status) { st.TailBytes = 42 }), 42, 42},
		{"another process knows only what was on the disk", back(func(st *instance.Status) { st.BootID = "new" }), 10, 110},
		{"which may be more than was seen", back(func(st *instance.Status) {
			st.BootID, st.SavedTail, st.TailBytes = "new", &instance.SavedTail{File: "f", Bytes: 42}, 42
		}), 42, 110},
		{"before it follows the new one it has compared nothing", back(func(st *instance.Status) { st.Upstream.State = instance.LinkHandshake }), 10, 110},
		{"what it was in the epoch before does not matter", back(func(st *instance.Status) { st.RoleEpoch = 1 }), 10, 110},
	} {
		t.Run(tt.name, func(t *testing.T) {
			if got := corrected(reported, tt.old); number(got.BytesLost) != tt.seen || number(got.BytesLostLimit) != tt.limit {
				t.Errorf("lost %d, at most %d; want %d, at most %d", number(got.BytesLost), number(got.BytesLostLimit), tt.seen, tt.limit)
			}
		})
	}
}

func TestTheLossOfAnUnfinishedChangeIsCarriedOn(t *testing.T) {
	c, obs := wellCluster()
	promoting(c)
	c.Status.Failover.FromOffset, c.Status.Failover.FromOffsetLimit = ptr(int64(950)), ptr(int64(960))
	fencedIn2(&obs)
	obs.Members[1].View.Status.BootID = "new" // the committed one has ended
	d := Decide(c, obs, testNow)
	next := Elected(c, d.Step, obs, testNow)
	if f := next.Status.Failover; f.From != "demo-2" || number(f.LostBefore) != 50 || number(f.LostBeforeLimit) != 60 {
		t.Errorf("from %s, lost before %d, at most %d; want demo-2, 950 - 900 and 960 - 900", f.From, number(f.LostBefore), number(f.LostBeforeLimit))
	}
}
