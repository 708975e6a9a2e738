package archive

import (
	"testing"

	"github.com/lockstep-db/lockstep/internal/archive/control"
	"github.com/lockstep-db/lockstep/internal/archive/upstream"
)

func TestWhereAnArchiveAtOffset100Resumes(t *testing.T) {
	promoted := func(fork int64) *upstream.Info {
		return &upstream.Info{ID: "c", Offset: 500, Ancestors: []upstream.Ancestor{{ID: "b", Through: fork}}}
	}
	for name, c := range map[string]struct {
		source *upstream.Info
		want   control.Position // zero: not at this source
	}{
		"Redis decides itself":     {nil, control.Position{ID: "b", Offset: 100}},
		"before a fork":            {promoted(150), control.Position{ID: "c", Offset: 100}},
		"behind a fork":            {promoted(80), control.Position{ID: "c", Offset: 80}},
		"not at a lagging replica": {source: &upstream.Info{ID: "b", Offset: 99}},
		"not at a deposed primary": {source: &upstream.Info{ID: "a", Offset: 500, Epoch: 1}},
	} {
		got, err := ResumePoint(c.source, &Timeline{ID: "b", Parent: "a", Epoch: 2}, 100)
		if got != c.want || (err == nil) != (c.want.ID != "") {
			t.Errorf("%s: %v, %v; want %v", name, got, err, c.want)
		}
	}
}
