package aof

import (
	"math/rand/v2"
	"runtime"
	"strings"
	"testing"
	"testing/synctest"
	"time"
)

// Each write of a frame fails once in its turn, and leaves a piece. What is committed meanwhile joins one batch.
func TestAFrameOfSeveralPartsIsWrittenWholeAfterAFailure(t *testing.T) {
	random := rand.NewChaCha8([32]byte{})
	overhead := headroom + len(set("k", strings.Repeat("v", partSize))) - partSize
	for failing := 1; failing <= 4; failing++ {
		synctest.Test(t, func(t *testing.T) {
			m := newMemFS(rand.New(random))
			w := Where{FS: m, Dir: "/d", Name: "a"}
			l, writes := begun(w), 0
			m.failWith(func(operation string) error {
				if operation != "write" {
					return nil
				}
				if writes++; writes == failing {
					return errFull
				}
				return nil
			})
			var want strings.Builder
			for _, size := range []int{3 * partSize, 1, partSize, 2*partSize - overhead, partSize - overhead, 1} {
				value := make([]byte, size)
				_, _ = random.Read(value)
				command := set("k", string(value))
				want.Write(command)
				l.Append(command[:size/3]) // as a value that is lent comes apart from its command
				l.Append(command[size/3:])
				l.Commit()
				synctest.Wait()
			}
			if l.Progress().Err == nil {
				t.Errorf("write %d has not failed", failing)
			}
			time.Sleep(2 * l.o.Retry)
			if err := l.Close(); err != nil {
				t.Fatal(err)
			}
			if got, end, err := replayed(t, w); err != nil || end.Torn != nil || got != want.String() {
				t.Errorf("after write %d has failed, %d of %d bytes are replayed, or others: %+v, %v", failing, len(got), want.Len(), end, err)
			}
		})
	}
}

// A buffer that grew in each turn left five times the bytes as garbage, and doubled the cost of a large SET.
func TestLargeTurnsUseTheirMemoryAgain(t *testing.T) {
	const turns, values = 50, 100
	l := New(Options{MaxWaiting: 1 << 30}, nil) // without a base it writes nothing
	defer l.Close()
	value := make([]byte, 64<<10)
	var before, after runtime.MemStats
	runtime.ReadMemStats(&before)
	for range turns {
		for range values {
			l.Append(value)
		}
		l.Commit()
		done := make(chan struct{})
		l.do(func() { close(done) })
		<-done
	}
	runtime.ReadMemStats(&after)
	// With the race detector a pool drops a quarter of what it gets.
	if took, all := after.TotalAlloc-before.TotalAlloc, uint64(turns*values*len(value)); took > all*2/3 {
		t.Errorf("%d MiB were allocated for %d MiB of commands", took>>20, all>>20)
	}
}
