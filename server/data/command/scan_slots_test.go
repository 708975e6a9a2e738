package command

import (
	"strconv"
	"strings"
	"testing"

	"github.com/lockstep-db/lockstep/internal/slots"
)

func TestACursorIsRoutedToItsSlot(t *testing.T) {
	for slot := range slots.All().Each() {
		if cursor := cursorAt("0", slot, 7); slots.Of([]byte(cursor)) != slot || !slotCursor.MatchString(cursor) {
			t.Fatalf("%s is no cursor of slot %d", cursor, slot)
		}
	}
}

func TestDBSizeNeverCountsKeysThatAMoveHasLeftBehind(t *testing.T) {
	s := newSubject(t)
	keys := s.env.Keyspace
	for i := range 2 * countAtOnce {
		keys.DB(0).SetString([]byte(strconv.Itoa(i)), []byte("v"), 0)
	}
	keys.Shard()
	keys.Hide(slots.All())
	if reply := string(s.do([]byte("DBSIZE"))); !strings.HasPrefix(reply, "-LOADING") {
		t.Errorf("the first reply is %q", reply)
	}
	s.do([]byte("DBSIZE"))
	if reply := string(s.do([]byte("DBSIZE"))); reply != ":0\r\n" {
		t.Errorf("the third reply is %q", reply)
	}
}
