package command

import (
	"errors"
	"math/rand/v2"
	"slices"
	"strconv"
)

// RandomRequestsFor is RandomRequests with the groups that the differential tests send to that peer. One request in
// twenty gives some key a TTL of milliseconds, which those tests have to avoid; with fields, a hash's field gets it instead.
func RandomRequestsFor(peer string, seed uint64, fields bool) func() [][][]byte {
	g := newGenerator(seed)
	g.whole = true
	newer := map[string][]commandGroup{"redis86": redis86Groups, "redis88": redis88Groups, "valkey91": valkey91Groups}
	g.groups = slices.Concat(commandGroups, newer[peer])
	g.payloads = [][]byte{[]byte("\x00\xc0\x0c\x0a\x00<*\xf8Q\\\x04\xbc\xd5")} // the string 12
	draw := rand.New(rand.NewPCG(seed, 1))
	const expireSoon = `local key = redis.call('RANDOMKEY')
		local field = key and ARGV[2] == 'true' and redis.pcall('HKEYS', key)[1]
		if field and not redis.pcall('HPEXPIRE', key, ARGV[1], 'FIELDS', 1, field).err then return end
		if key then redis.call('PEXPIRE', key, ARGV[1]) end`
	return func() (requests [][][]byte) {
		if draw.IntN(20) == 0 {
			millis := []string{"1", "2", "5", "20", "100", "1500"}[draw.IntN(6)]
			return [][][]byte{{[]byte("EVAL"), []byte(expireSoon), []byte("0"), []byte(millis), strconv.AppendBool(nil, fields)}}
		}
		for len(requests) == 0 || g.busy() {
			if args := g.command(); string(args[0]) != elsewhere {
				requests = append(requests, args)
			}
		}
		sortsInfinity := (peer == "redis86" || peer == "redis88") && slices.ContainsFunc(requests, hasNumberBeyondDoubles)
		if sortsInfinity || slices.ContainsFunc(requests, breaksReplicas) {
			return nil
		}
		return requests
	}
}

// hasNumberBeyondDoubles finds elements that SORT takes for infinity in Redis 8.6, and refuses in Redis 7.0 and here.
func hasNumberBeyondDoubles(args [][]byte) bool {
	return slices.ContainsFunc(args, func(arg []byte) bool {
		_, err := strconv.ParseFloat(string(arg), 64)
		return errors.Is(err, strconv.ErrRange)
	})
}

// breaksReplicas reports whether a request, or a script with these arguments, may have a command behind which a replica really
// differs from some of the peers. A trial has to report those, so they cannot show whether it raises false alarms.
func breaksReplicas(args [][]byte) bool {
	count := func(words ...string) (n int) {
		for _, arg := range args {
			if slices.Contains(words, upper(string(arg))) {
				n++
			}
		}
		return n
	}
	hasHugeNumber := slices.ContainsFunc(args, func(arg []byte) bool {
		n, isNumber := parseInt(arg)
		return isNumber && (n > 1<<62 || n < -1<<62)
	})
	switch {
	case count("BITFIELD") > 0 && count("FAIL") > 0: // an increment that fails creates the key, which is not replicated
	case count("MSETEX") > 0 && count("EX", "PX", "EXAT", "PXAT") > 1: // it is replicated in a form that the peer refuses itself
	case count("RESTORE") > 0 && hasHugeNumber: // the TTL overflows
	case count("LSET") > 0 && hasHugeNumber: // see lsetDifference
	default:
		return false
	}
	return true
}
