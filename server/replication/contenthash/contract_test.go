package contenthash

import (
	"encoding/binary"
	"fmt"
	"math/rand/v2"
	"slices"
	"strings"
	"testing"
)

// Equal sums must mean equal data (G11). So every element of every value counts, wherever it lies, in every encoding, and
// whether the value is hashed whole or in parts.

// shape is a kind of value. In a command, # stands for the number of an element, and @ for a consumer that the number selects.
type shape struct {
	begin, add []string
	// changes each make one element differ, and leave all counters of the value as they are where they can.
	changes []string
}

var shapes = map[string]shape{
	"string": {add: []string{"SETRANGE k #00 v"}, changes: []string{"SETRANGE k #00 w", "SETRANGE k #01 w"}},
	"list":   {add: []string{"RPUSH k e#"}, changes: []string{"LSET k -# other", "LREM k 1 e#", "LINSERT k BEFORE e# other"}},
	"set":    {add: []string{"SADD k m#"}, changes: []string{"SREM k m#", "SREM k m#; SADD k other"}},
	"intset": {add: []string{"SADD k #"}, changes: []string{"SREM k #; SADD k -#"}},
	"zset":   {add: []string{"ZADD k # m#"}, changes: []string{"ZINCRBY k 0.5 m#", "ZREM k m#; ZADD k # other"}},
	"hash": {
		add: []string{"HSET k f# v#", "HPEXPIREAT k 5000000000000 FIELDS 1 f#"},
		changes: []string{
			"HSET k f# other; HPEXPIREAT k 5000000000000 FIELDS 1 f#",
			"HDEL k f#; HSET k other v#; HPEXPIREAT k 5000000000000 FIELDS 1 other",
			"HPEXPIREAT k 5000000000001 FIELDS 1 f#", "HPERSIST k FIELDS 1 f#",
		},
	},
	"stream": {
		// The consumers' pending entries interleave, and the second group has given every other entry back.
		begin: []string{"XGROUP CREATE k g 0 MKSTREAM", "XGROUP CREATE k h 0"},
		add: []string{
			"XADD k #-1 f v#", "XREADGROUP GROUP g @ STREAMS k >", "XREADGROUP GROUP h @ STREAMS k >",
			"XADD k #-2 f w#", "XREADGROUP GROUP g @ STREAMS k >", "XREADGROUP GROUP h @ STREAMS k >", "XNACK k h FAIL IDS 1 #-2",
		},
		changes: []string{
			"XDEL k #-1", "XACK k g #-1", "XACK k h #-1", "XACK k h #-2",
			"XCLAIM k g @ 0 #-1 RETRYCOUNT 7", "XCLAIM k h @ 0 #-2 JUSTID",
		},
	},
}

func spelled(commands string, element int) []string {
	consumer := []string{"ann", "cy", "bob"}[element%3]
	return strings.Split(strings.NewReplacer("#", fmt.Sprint(element), "@", consumer).Replace(commands), "; ")
}

func (s shape) fill(d *data, elements int) *data {
	d.do(s.begin...)
	for element := 1; element <= elements; element++ {
		d.do(spelled(strings.Join(s.add, "; "), element)...)
	}
	return d
}

func TestContractThatEveryElementCounts(t *testing.T) {
	const few, many = 7, 3000
	for name, s := range shapes {
		t.Run(name, func(t *testing.T) {
			random := rand.New(rand.NewPCG(1, 1))
			for form, tt := range map[string]struct {
				data     func() *data
				elements []int
			}{
				"packed":   {func() *data { return s.fill(newData(t), few) }, []int{1, 2, 3, 4, 5, 6, few}},
				"unpacked": {func() *data { return s.fill(newData(t).unpacked(), few) }, []int{1, 2, 3, 4, 5, 6, few}},
				"in parts": {func() *data { return s.fill(newData(t), many) }, []int{1, 2, 3, 4 + random.IntN(many-5), many}},
			} {
				for _, change := range s.changes {
					d := tt.data()
					before := d.sums()
					for _, element := range slices.Backward(tt.elements) {
						d.do(spelled(strings.ReplaceAll(change, "other", "other#"), element)...)
						after := d.sums()
						if after == before {
							t.Errorf("%s: %q leaves the sums as they were", form, spelled(change, element))
						}
						before = after
					}
				}
			}
		})
	}
}

// The same elements in other roles are other data.
func TestContractThatEveryPartOfAStreamCounts(t *testing.T) {
	const twoPending = "XADD k 1-1 f v; XADD k 2-1 f v; XGROUP CREATE k g 0; XGROUP CREATECONSUMER k g ann; XGROUP CREATECONSUMER k g bob; "
	seen := map[Sums]string{}
	for _, commands := range []string{
		"XADD k 1-1 f v", "XADD k 1-1 f w", "XADD k 1-1 g v", "XADD k 1-1 v f", "XADD k 1-1 f v g w", "XADD k 1-1 g w f v",
		"XADD k 1-1 f v; XSETID k 9-9", "XADD k 1-2 f v; XSETID k 9-9", "XADD k 2-1 f v; XSETID k 9-9",
		"XADD k 1-1 f v; XSETID k 9-9 ENTRIESADDED 5", "XADD k 1-1 f v; XSETID k 9-9 MAXDELETEDID 5-5",
		"XADD k 1-1 f v; XGROUP CREATE k g 0", "XADD k 1-1 f v; XGROUP CREATE k h 0", "XADD k 1-1 f v; XGROUP CREATE k g 0 ENTRIESREAD 1",
		"XADD k 1-1 f v; XGROUP CREATE k g 0; XGROUP CREATECONSUMER k g ann",
		"XADD k 1-1 f v; XGROUP CREATE k g 0; XGROUP CREATECONSUMER k g bob",
		twoPending + "XREADGROUP GROUP g ann COUNT 1 STREAMS k >; XREADGROUP GROUP g bob STREAMS k >",
		twoPending + "XREADGROUP GROUP g bob COUNT 1 STREAMS k >; XREADGROUP GROUP g ann STREAMS k >",
	} {
		sums := newData(t, strings.Split(commands, "; ")...).sums()
		if other, twice := seen[sums]; twice {
			t.Errorf("%q and %q have the same sums", other, commands)
		}
		seen[sums] = commands
	}
}

func TestSumsOutsideTheFieldAreRefused(t *testing.T) {
	for _, at := range []int{0, 8} {
		for value, valid := range map[uint64]bool{prime - 1: true, prime: false} {
			encoded := make([]byte, encodedSize)
			binary.BigEndian.PutUint64(encoded[at:], value)
			if _, err := Decode(7, encoded); (err == nil) != valid {
				t.Errorf("%d at byte %d: %v", value, at, err)
			}
		}
	}
}

func TestSumsSurviveTheirEncoding(t *testing.T) {
	sums := newData(t, "set a 1", "sadd b 1 2").sums()
	if got, err := Decode(sums.salt, sums.Encode()); err != nil || *got != sums {
		t.Errorf("they come back changed: %v", err)
	}
}
