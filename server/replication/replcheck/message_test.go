package replcheck

import (
	"bytes"
	"math/rand/v2"
	"reflect"
	"strings"
	"testing"

	"github.com/lockstep-db/lockstep/api/instance"
	"github.com/lockstep-db/lockstep/server/replication/contenthash"
)

func randomMessage(t testing.TB, random *rand.Rand) message {
	m := message{marker: marker{id: random.Uint64() >> random.IntN(64), offset: random.Int64(), atMillis: random.Int64()}}
	m.kind = []kind{kindBegin, kindSums, kindAbandon}[random.IntN(3)]
	if m.kind == kindBegin {
		for range random.IntN(instance.MaxSuspects + 1) {
			m.find = append(m.find, contenthash.KeyID(random.Uint64()))
		}
	}
	if m.kind == kindSums {
		encoded := new(contenthash.Sums).Encode()
		for i := range encoded {
			encoded[i] = byte(random.IntN(31)) // so each sum is in range
		}
		var err error
		if m.sums, err = contenthash.Decode(m.marker.id, encoded); err != nil {
			t.Fatal(err)
		}
	}
	return m
}

func TestMessagesAreReadAsTheyWereWritten(t *testing.T) {
	random := rand.New(rand.NewPCG(1, 1))
	for range 300 {
		want := randomMessage(t, random)
		if got, ok := parse(want.encode()); !ok || !reflect.DeepEqual(got, want) {
			t.Fatalf("%.200s was read as %.200s (%t)", want.encode(), got.encode(), ok)
		}
	}
}

func TestOtherPingsAreNoMessages(t *testing.T) {
	const id = " 00000000000000ab"
	outOfRange := strings.Repeat("/", 8192)
	for _, text := range []string{
		"", "1767000000000", "lockstep-check/1 ", "lockstep-check/2 begin" + id + " 1 2", "lockstep-check/1 end" + id + " 1 2",
		"lockstep-check/1 begin ab 1 2", "lockstep-check/1 begin" + id + " x 2", "lockstep-check/1 begin" + id + " 1 2 key",
		"lockstep-check/1 begin" + id + " 1 2" + strings.Repeat(id, instance.MaxSuspects+1), "lockstep-check/1 abandon" + id + " 1 2 why",
		"lockstep-check/1 sums" + id + " 1 2", "lockstep-check/1 sums" + id + " 1 2 AAAA", "lockstep-check/1 sums" + id + " 1 2 " + outOfRange,
	} {
		if _, ok := parse([]byte(text)); ok {
			t.Errorf("%.80q was taken for a message", text)
		}
	}
}

func FuzzParse(f *testing.F) {
	random := rand.New(rand.NewPCG(2, 2))
	for range 10 {
		f.Add(randomMessage(f, random).encode())
	}
	f.Fuzz(func(t *testing.T, text []byte) {
		m, ok := parse(text)
		if !ok {
			return
		}
		if again, ok := parse(m.encode()); !ok || !bytes.Equal(again.encode(), m.encode()) {
			t.Fatalf("%.200q does not survive being written and read", text)
		}
		if m.sums != nil {
			m.sums.Suspects(new(contenthash.Sums), instance.MaxSuspects)
		}
	})
}
