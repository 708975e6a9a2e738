package command

import (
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
