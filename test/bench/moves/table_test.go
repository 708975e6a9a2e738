package moves

import (
	"fmt"
	"slices"
	"time"
)

type table []row

type row struct {
	name   string
	millis [3][]float64 // of Lockstep, Valkey and Redis, by round
}

// column returns a function that records a figure of one contestant.
func (t *table) column(i int) func(name string, d time.Duration) {
	return func(name string, d time.Duration) {
		at := slices.IndexFunc(*t, func(r row) bool { return r.name == name })
		if at < 0 {
			at, *t = len(*t), append(*t, row{name: name})
		}
		r := &(*t)[at]
		r.millis[i] = append(r.millis[i], d.Seconds()*1000)
	}
}

func (t *table) print() {
	fmt.Println("\n| ms: median (range) | Lockstep | Valkey 9.1 | Redis 8.6 | ratio |\n|---|---|---|---|---|")
	for _, r := range *t {
		var median [3]float64
		fmt.Print("| ", r.name)
		for i, all := range r.millis {
			if len(all) == 0 { // -bench has left it out
				fmt.Print(" |")
				continue
			}
			slices.Sort(all)
			median[i] = all[len(all)/2]
			fmt.Printf(" | %.0f (%.0f to %.0f)", median[i], all[0], all[len(all)-1])
		}
		fmt.Printf(" | %.2f |\n", median[0]/min(median[1], median[2]))
	}
}
