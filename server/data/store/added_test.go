package store

import (
	"slices"
	"testing"
)

func TestANewKeyIsReportedWithTheDatabaseThatHoldsItNow(t *testing.T) {
	k := New(Options{Databases: 4})
	defer k.Close()
	var got []int
	k.Added = func(db int, _ []byte) { got = append(got, db) }
	for _, step := range []struct {
		name string
		do   func()
	}{
		{"start", func() {}},
		{"swap", func() { k.Swap(1, 3); k.Swap(0, 1); k.Swap(2, 2) }},
		{"clear", func() { k.DB(3).Clear() }},
		{"keys beside", func() { k.Beside()[2].SetString([]byte("unseen"), nil, 0) }},
		{"take", k.TakeBeside},
		{"flush", k.FlushAll},
	} {
		got = nil
		step.do()
		for db := range k.Databases() {
			k.DB(db).SetString([]byte(step.name), nil, 0)
		}
		if !slices.Equal(got, []int{0, 1, 2, 3}) {
			t.Errorf("after %s, a key for each database is reported in %v", step.name, got)
		}
	}
}
