package connections_test

import (
	"fmt"
	"math/rand/v2"
	"slices"
	"strconv"
	"strings"
	"testing"

	"github.com/lockstep-db/lockstep/server/servertest"
)

// Clients take turns with the same pages, so a mistake would show one of them the replies of another.
func TestLargeRepliesOfSeveralClientsStayApart(t *testing.T) {
	const elements = 8000
	i := servertest.Start(t)
	for n := range 4 {
		t.Run(fmt.Sprint("client ", n), func(t *testing.T) {
			t.Parallel()
			r, key := rand.New(rand.NewPCG(1, uint64(n))), strconv.Itoa(n)
			c, element := i.Client(t), strings.Repeat(key, 1000)
			c.Do(append([]string{"RPUSH", key}, slices.Repeat([]string{element}, elements)...)...)
			for range 20 {
				var lengths []int
				for range 1 + r.IntN(3) {
					length := 1 + r.IntN([]int{10, elements}[r.IntN(2)])
					c.Send("LRANGE", key, "0", strconv.Itoa(length-1))
					lengths = append(lengths, length)
				}
				if r.IntN(5) == 0 { // it leaves amid its replies
					c.Close()
					c = i.Client(t)
					continue
				}
				for _, length := range lengths {
					got, _ := c.Receive().([]any)
					if len(got) != length || slices.ContainsFunc(got, func(e any) bool { return e != element }) {
						t.Fatalf("the reply has %d elements, and not %d of its own", len(got), length)
					}
				}
			}
		})
	}
}
