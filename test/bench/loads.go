package main

import (
	"fmt"
	"strconv"
	"strings"
)

// load is one shape of traffic: a command that redis-benchmark repeats, with
// __rand_int__ replaced by a random number of 12 digits.
type load struct {
	name string
	args []string // DATA stands for the value
	// fill is repeated before the measurement, as often as the command: what
	// the command takes away must be there.
	fill []string
	// data is written once before the measurement.
	data [][]string
	// work is how much more the command does than a SET of a few bytes: it is
	// sent as many times less often. 0 is 1.
	work int
	// values are the sizes that DATA takes, in bytes. Nil: the command has none.
	values []int
	around surroundings
}

// surroundings are what else the server has to do with while the load runs.
type surroundings struct {
	idle        int  // connections that say nothing
	subscribers int  // clients of the channel "news"
	reconnect   bool // each command comes over a new connection
	tls         bool
	log         bool // writes go to the disk, as in a cluster
}

const (
	evalSet  = "return redis.call('SET', KEYS[1], ARGV[1])"
	evalLoop = "local sum = 0 for i = 1, 100 do sum = sum + redis.call('INCRBY', KEYS[1], i) end return sum"
)

var (
	small = []int{32, 1024}
	some  = []int{32, 1024, 4 << 10, 64 << 10, 1 << 20}
	all   = []int{32, 1024, 4 << 10, 16 << 10, 64 << 10, 1 << 20}
)

// loads are the commands that applications live on. Where a command adds to a
// collection, that is one large key, as in redis-benchmark's own tests: the harder case.
var loads = []load{
	{name: "SET", args: []string{"SET", "key:__rand_int__", "DATA"}, values: all},
	{name: "GET", args: []string{"GET", "key:__rand_int__"}, fill: []string{"SET", "key:__rand_int__", "DATA"}, values: all},
	{name: "INCR", args: []string{"INCR", "counter:__rand_int__"}},
	{name: "SET with a TTL", args: []string{"SET", "key:__rand_int__", "DATA", "EX", "1000"}, values: small[:1]},
	{name: "LPUSH", args: []string{"LPUSH", "list", "DATA"}, values: small},
	{name: "RPOP", args: []string{"RPOP", "list"}, fill: []string{"LPUSH", "list", "DATA"}, values: small},
	{name: "SADD", args: []string{"SADD", "set", "member:__rand_int__:DATA"}, values: small},
	{name: "HSET", args: []string{"HSET", "hash", "field:__rand_int__", "DATA"}, values: small},
	{name: "ZADD", args: []string{"ZADD", "zset", "__rand_int__", "member:__rand_int__:DATA"}, values: small},
	{name: "MSET (10 keys)", args: append([]string{"MSET"}, strings.Fields(strings.Repeat("key:__rand_int__ DATA ", 10))...), work: 10, values: small},
	{name: "MGET (10 keys)", args: append([]string{"MGET"}, strings.Fields(strings.Repeat("key:__rand_int__ ", 10))...),
		fill: []string{"SET", "key:__rand_int__", "DATA"}, work: 10, values: small[:1]},
	{name: "XADD", args: []string{"XADD", "stream", "*", "field", "DATA"}, values: small},
	{name: "EVAL (SET)", args: []string{"EVAL", evalSet, "1", "key:__rand_int__", "DATA"}, values: small},
	{name: "EVAL (a loop of 100 INCRBY)", args: []string{"EVAL", evalLoop, "1", "counter"}, work: 50},

	{name: "HGETALL of 10 fields", args: []string{"HGETALL", "hash"}, data: [][]string{numbered("HSET", "hash", 10, field)}, work: 2},
	{name: "HGETALL of 500 fields", args: []string{"HGETALL", "hash"}, data: [][]string{numbered("HSET", "hash", 500, field)}, work: 40},
	{name: "SMEMBERS of 500", args: []string{"SMEMBERS", "set"}, data: [][]string{numbered("SADD", "set", 500, member)}, work: 20},
	{name: "SINTER of two sets of 500", args: []string{"SINTER", "set", "other"},
		data: [][]string{numbered("SADD", "set", 500, member), numbered("SADD", "other", 500, evenMember)}, work: 40},
	{name: "LRANGE of 100 in 100,000", args: []string{"LRANGE", "list", "50000", "50099"}, data: hundredTimes(numbered("RPUSH", "list", 1000, member)), work: 5},
	{name: "LRANGE of 4 MB", args: []string{"LRANGE", "list", "0", "-1"}, data: hundredTimes(numbered("RPUSH", "list", 40, kilobyte)), work: 2000},
	{name: "ZRANGE of 100 in 10,000", args: []string{"ZRANGE", "zset", "5000", "5099", "WITHSCORES"}, data: [][]string{numbered("ZADD", "zset", 10_000, scored)}, work: 10},
	{name: "ZRANGEBYSCORE of 100 in 10,000", args: []string{"ZRANGEBYSCORE", "zset", "5000", "5099"}, data: [][]string{numbered("ZADD", "zset", 10_000, scored)}, work: 10},
	{name: "XRANGE of 100", args: []string{"XRANGE", "stream", "-", "+", "COUNT", "100"}, data: hundredTimes([]string{"XADD", "stream", "*", "field", "value"}), work: 20},
	{name: "SCAN COUNT 100", args: []string{"SCAN", "0", "COUNT", "100"}, data: [][]string{numbered("MSET", "", 10_000, field)}, work: 10},
	{name: "BITCOUNT of 1 MB", args: []string{"BITCOUNT", "bits"}, data: [][]string{{"SET", "bits", strings.Repeat("lockstep", 1<<17)}}, work: 50},
	{name: "BITPOS in 1 MB", args: []string{"BITPOS", "bits", "1"}, data: [][]string{{"SETBIT", "bits", "8388607", "1"}}, work: 50},
	{name: "BITOP AND of two of 1 MB", args: []string{"BITOP", "AND", "result", "bits", "other"},
		data: [][]string{{"SET", "bits", strings.Repeat("lockstep", 1<<17)}, {"SETBIT", "other", "8388607", "1"}}, work: 200},
	{name: "SETBIT", args: []string{"SETBIT", "bits:__rand_int__", "100", "1"}},
	{name: "GEOSEARCH, 5 km among 1,000", args: strings.Fields("GEOSEARCH places FROMLONLAT 13.4 52.5 BYRADIUS 5 km"),
		data: [][]string{numbered("GEOADD", "places", 1000, place)}, work: 20},
	{name: "PFADD", args: []string{"PFADD", "visitors", "visitor:__rand_int__"}},
	{name: "PUBLISH to 50 subscribers", args: []string{"PUBLISH", "news", "DATA"}, work: 30, values: small[:1], around: surroundings{subscribers: 50}},

	{name: "GET beside 10,000 idle connections", args: []string{"GET", "key:__rand_int__"}, around: surroundings{idle: 10_000}},
	{name: "GET over TLS", args: []string{"GET", "key:__rand_int__"}, fill: []string{"SET", "key:__rand_int__", "DATA"}, work: 3, values: some, around: surroundings{tls: true}},
	{name: "SET over TLS", args: []string{"SET", "key:__rand_int__", "DATA"}, work: 3, values: some, around: surroundings{tls: true}},
	{name: "SET with a log on disk", args: []string{"SET", "key:__rand_int__", "DATA"}, work: 3, values: some, around: surroundings{log: true}},
	{name: "GET, each over a new connection", args: []string{"GET", "key:__rand_int__"}, work: 5, around: surroundings{reconnect: true}},
}

// numbered is a command that writes n elements at once.
func numbered(command, key string, n int, element func(i int) []string) []string {
	args := []string{command}
	if key != "" {
		args = append(args, key)
	}
	for i := range n {
		args = append(args, element(i)...)
	}
	return args
}

func field(i int) []string {
	return []string{fmt.Sprintf("field:%06d", i), fmt.Sprintf("value:%06d", i)}
}
func member(i int) []string     { return []string{fmt.Sprintf("member:%06d", i)} }
func kilobyte(i int) []string   { return []string{fmt.Sprintf("%01000d", i)} }
func evenMember(i int) []string { return member(2 * i) }
func scored(i int) []string     { return []string{strconv.Itoa(i), fmt.Sprintf("member:%06d", i)} }

// place spreads points over some 70 by 110 km around the centre of the search.
func place(i int) []string {
	return []string{fmt.Sprintf("%.4f", 13+float64(i%32)/40), fmt.Sprintf("%.4f", 52+float64(i/32)/32), fmt.Sprintf("place:%d", i)}
}

func hundredTimes(command []string) [][]string {
	repeated := make([][]string, 100)
	for i := range repeated {
		repeated[i] = command
	}
	return repeated
}

// A shape is how a load is sent.
type shape struct {
	depth   int // of pipelining; 1: none
	value   int // bytes; 0: the command has no value
	clients int // connections that send it
	keys    int // different random numbers in it
}

// Large values are sent by fewer clients to fewer keys: what counts is how often they are
// copied.
const largeValue = 4 << 10

func (l load) shapes() []shape {
	values := l.values
	if values == nil {
		values = []int{0}
	}
	var shapes []shape
	for _, v := range values {
		for _, depth := range []int{1, 16} {
			if depth > 1 && l.around.reconnect {
				continue
			}
			s := shape{depth: depth, value: v, clients: 50, keys: 1_000_000}
			if v >= largeValue {
				s.clients, s.keys = 20, 100
			}
			shapes = append(shapes, s)
		}
	}
	return shapes
}

// title names a load in one of its shapes, such as "SET, 4 KiB, 16 deep".
func (l load) title(s shape) string {
	title := l.name
	if s.value > 0 {
		title += ", " + size(s.value)
	}
	if s.depth > 1 {
		title += fmt.Sprintf(", %d deep", s.depth)
	}
	return title
}

// commands is how many are sent in a measurement, given the number of plain ones without
// pipelining.
func (l load) commands(s shape, plain int) int {
	n := plain
	if s.depth > 1 {
		n *= 4
	}
	return max(n/max(l.work, 1)/(1+s.value/(16<<10)), 10*s.clients)
}

// spell replaces DATA.
func spell(args []string, value int) []string {
	spelled := make([]string, len(args))
	for i, a := range args {
		spelled[i] = strings.ReplaceAll(a, "DATA", strings.Repeat("x", value))
	}
	return spelled
}
