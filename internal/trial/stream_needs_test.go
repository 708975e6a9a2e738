package trial

import (
	"bytes"
	"testing"
)

func TestEveryCommandThatNamesADatabaseCounts(t *testing.T) {
	for line, want := range map[string]int{
		"select 20": 21, "SWAPDB 30 1": 31, "MOVE 99 17 REPLACE": 18, "COPY 98 99 REPLACE DB 40": 41, "COPY 98 99": 0, "SET 50 60": 0,
	} {
		if got := databasesOf(bytes.Fields([]byte(line))); got != want {
			t.Errorf("%s needs %d databases, want %d", line, got, want)
		}
	}
}
