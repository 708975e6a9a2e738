package keys

import (
	"fmt"
	"testing"

	"github.com/lockstep-db/lockstep/server/data/command"
)

func TestASmallerMapHasTheSameEntries(t *testing.T) {
	m, room := map[int]int{}, Peak(0)
	for i := range 4 * keepRoom {
		m[i] = -i
	}
	for key := range m {
		if key >= 3 {
			m = Without(m, key, &room)
		}
	}
	if got := fmt.Sprint(m); got != "map[0:0 1:-1 2:-2]" || room > keepRoom {
		t.Errorf("got %s with room for %d", got, room)
	}
}

func TestKeysAreFoundOnceForEachCommand(t *testing.T) {
	searches := 0
	spec := &command.Spec{Keys: func([][]byte) []command.KeyRef {
		searches++
		return []command.KeyRef{{Index: searches}}
	}}
	var r Refs
	for want := 1; want <= 2; want++ {
		r.Reset()
		r.Of(spec, nil)
		if got := r.Of(spec, nil); got[0].Index != want {
			t.Errorf("command %d got the result of search %d", want, got[0].Index)
		}
	}
}
