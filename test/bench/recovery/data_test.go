package recovery

import (
	"fmt"
	"math/rand/v2"
	"strconv"

	"github.com/lockstep-db/lockstep/test/internal/values"
)

// A dataSet is any number of keys of one type and size.
type dataSet struct {
	name       string
	write      string // the command that adds elements to a key
	length     string // the command that counts them
	elements   int    // of each key
	perCommand int    // elements
	element    element
}

// An element appends the arguments for the element with the number i.
type element func(command []string, i int, random *rand.Rand) []string

// A small collection is one that all servers keep as a listpack.
const small, large = 10, 100_000

var dataSets = []dataSet{
	{"JSON strings", "SET", "STRLEN", 1, 1, pooled(values.JSON, 20_000)},
	{"strings of 1 MiB", "SET", "STRLEN", 1, 1, pooled(values.Repeated(values.JSON, 1<<20), 12)},
	{"small hashes", "HSET", "HLEN", small, 10, hashField},
	{"large hashes", "HSET", "HLEN", large, 10, hashField},
	{"small sets", "SADD", "SCARD", small, 10, member},
	{"large sets", "SADD", "SCARD", large, 10, member},
	{"small sorted sets", "ZADD", "ZCARD", small, 10, scoredMember},
	{"large sorted sets", "ZADD", "ZCARD", large, 10, scoredMember},
	{"small lists", "RPUSH", "LLEN", small, 10, member},
	{"large lists", "RPUSH", "LLEN", large, 10, member},
	{"small streams", "XADD", "XLEN", small, 1, streamEntry},
	{"large streams", "XADD", "XLEN", large, 1, streamEntry},
}

// pooled repeats so many values in turn, because making one costs more than storing it. The pool must be larger
// than what a codec remembers.
func pooled(value values.Maker, size int) element {
	var pool []string
	made := 0
	return func(command []string, _ int, random *rand.Rand) []string {
		if len(pool) < size {
			pool = append(pool, value(random))
		}
		made++
		return append(command, pool[(made-1)%size])
	}
}

// token is about 12 random letters and digits.
func token(random *rand.Rand) string { return strconv.FormatUint(random.Uint64(), 36) }

func hashField(command []string, i int, random *rand.Rand) []string {
	return append(command, "field:"+strconv.Itoa(i), token(random))
}

func member(command []string, _ int, random *rand.Rand) []string {
	return append(command, "member:"+token(random))
}

// scoredMember has a score like a price, in no order.
func scoredMember(command []string, i int, random *rand.Rand) []string {
	return member(append(command, strconv.FormatFloat(float64(random.IntN(1e6))/100, 'f', -1, 64)), i, random)
}

func streamEntry(command []string, i int, random *rand.Rand) []string {
	id := strconv.Itoa(1_800_000_000_000+i) + "-0"
	return append(command, id, "sensor", token(random), "reading", strconv.Itoa(random.IntN(1e6)), "trace", token(random))
}

func key(i int) string { return fmt.Sprintf("key:%012d", i) }

// A writer makes the commands that build a data set, one key after the other.
type writer struct {
	dataSet
	random  *rand.Rand
	written int // elements of all keys
}

func (d dataSet) writer() *writer { return &writer{dataSet: d, random: rand.New(rand.NewPCG(1, 1))} }

// keys is how many keys the commands so far have made.
func (w *writer) keys() int { return (w.written + w.elements - 1) / w.elements }

// pipeline returns the next commands, about 256 KiB of them.
func (w *writer) pipeline() (commands [][]string) {
	for size := 0; size < 256<<10; {
		command := []string{w.write, key(w.written / w.elements)}
		for range w.perCommand {
			command = w.element(command, w.written%w.elements, w.random)
			w.written++
		}
		for _, argument := range command {
			size += len(argument)
		}
		commands = append(commands, command)
	}
	return commands
}
