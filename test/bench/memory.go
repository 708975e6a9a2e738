package main

import (
	"fmt"
	"math/rand/v2"
	"strconv"
	"strings"
)

// dataSet is what the memory measurement fills a server with.
type dataSet struct {
	name    string
	unit    string // what the bytes are divided by
	target  float64
	per     int // units that one request makes
	divisor int // of the configured number of keys
	request func(i int) []string
}

var dataSets = []dataSet{
	{name: "16-byte key, 32-byte value", unit: "bytes a key", per: 1, divisor: 1,
		request: func(i int) []string { return []string{"SET", key(i), strings.Repeat("v", 32)} }},
	{name: "16-byte key, integer", unit: "bytes a key", target: 0.75, per: 1, divisor: 1,
		request: func(i int) []string { return []string{"SET", key(i), strconv.Itoa(i + 100000)} }},
	{name: "16-byte key, 32-byte value, TTL", unit: "bytes a key", target: 0.75, per: 1, divisor: 1,
		request: func(i int) []string { return []string{"SET", key(i), strings.Repeat("v", 32), "EX", "100000"} }},
	{name: "hash of 5 fields of 5 bytes each way", unit: "bytes a hash", target: 0.75, per: 1, divisor: 4, request: tinyHash},
	{name: "hash of 10 fields of 10 bytes each way", unit: "bytes a hash", target: 1.0, per: 1, divisor: 4, request: smallHash},
	{name: "hash of 3 short fields and one of 100 bytes", unit: "bytes a hash", target: 1.0, per: 1, divisor: 4,
		request: func(i int) []string { return append([]string{"HSET", key(i)}, session...) }},
	{name: "sorted set of one member of 100 bytes", unit: "bytes a set", per: 1, divisor: 8,
		request: func(i int) []string { return []string{"ZADD", key(i), "1", strings.Repeat("m", 100)} }},
	{name: "16-byte key, value of 8 KiB", unit: "bytes a key", per: 1, divisor: 100,
		request: func(i int) []string { return []string{"SET", key(i), strings.Repeat("v", 8<<10)} }},
	{name: "one list of 3,000-byte elements", unit: "bytes an element", per: 1, divisor: 40,
		request: func(int) []string { return []string{"RPUSH", "list", strings.Repeat("v", 3000)} }},
	{name: "one hash of 16-byte fields and values", unit: "bytes a field", target: 1.0, per: 10, divisor: 20, request: bigHash},
	{name: "sorted set of 10 members of 10 bytes", unit: "bytes a set", target: 1.0, per: 1, divisor: 4, request: smallSortedSet},
	{name: "one sorted set of 16-byte members", unit: "bytes a member", target: 0.75, per: 10, divisor: 20, request: bigSortedSet},
	{name: "200 sorted sets of 16-byte members with scattered scores", unit: "bytes a member", target: 0.75, per: 10, divisor: 10, request: scatteredSortedSets},
	{name: "200 sorted sets of short members with scattered scores, loaded in bulk", unit: "bytes a member", per: 100, divisor: 100, request: bulkSortedSets},
	{name: "one set of 16-byte members", unit: "bytes a member", per: 10, divisor: 20, request: bigSet},
	{name: "list of 10 elements of 10 bytes", unit: "bytes a list", per: 1, divisor: 4, request: smallList},
	{name: "one list of 32-byte elements", unit: "bytes an element", per: 1, divisor: 2,
		request: func(i int) []string { return []string{"RPUSH", "list", strings.Repeat("v", 32)} }},
	{name: "one stream of entries of two 10-byte fields", unit: "bytes an entry", per: 1, divisor: 2,
		request: func(i int) []string {
			return []string{"XADD", "stream", strconv.Itoa(i+1) + "-1", "field-one", ten(i), "field-two", ten(i + 1)}
		}},
}

var session = []string{"user", "12345", "role", "admin", "seen", "1700000000", "token", strings.Repeat("t", 100)}

func key(i int) string { return fmt.Sprintf("key:%012d", i) }
func ten(i int) string { return fmt.Sprintf("v%09d", i) }

func tinyHash(i int) []string {
	args := []string{"HSET", key(i)}
	for f := range 5 {
		args = append(args, fmt.Sprintf("field%d", f)[1:], fmt.Sprintf("%05d", (i+f)%100000))
	}
	return args
}

func smallHash(i int) []string {
	args := []string{"HSET", key(i)}
	for f := range 10 {
		args = append(args, fmt.Sprintf("field%05d", f), ten(i+f))
	}
	return args
}

func bigHash(i int) []string {
	args := []string{"HSET", "hash"}
	for f := range 10 {
		args = append(args, key(10*i+f), fmt.Sprintf("val:%012d", f))
	}
	return args
}

func smallSortedSet(i int) []string {
	args := []string{"ZADD", key(i)}
	for m := range 10 {
		args = append(args, strconv.Itoa(i+m), fmt.Sprintf("member%04d", m))
	}
	return args
}

func bigSortedSet(i int) []string {
	args := []string{"ZADD", "zset"}
	for m := range 10 {
		n := 10*i + m
		args = append(args, strconv.Itoa(n*7919%1000003), key(n))
	}
	return args
}

// scatteredSortedSets grow side by side, with scores that use all bits: the worst case for the leaves' compression.
func scatteredSortedSets(i int) []string {
	args, scores := []string{"ZADD", key(i % 200)}, rand.New(rand.NewPCG(uint64(i), 0))
	for m := range 10 {
		args = append(args, fmt.Sprint(1e6*scores.Float64()), key(10*i+m))
	}
	return args
}

// bulkSortedSets get 10,000 members each, one set after the other.
func bulkSortedSets(i int) []string {
	args, scores := []string{"ZADD", key(i / 100)}, rand.New(rand.NewPCG(uint64(i), 0))
	for m := range 100 {
		args = append(args, fmt.Sprint(1e6*scores.Float64()), fmt.Sprint("member:", i%100*100+m))
	}
	return args
}

func bigSet(i int) []string {
	args := []string{"SADD", "set"}
	for m := range 10 {
		args = append(args, key(10*i+m))
	}
	return args
}

func smallList(i int) []string {
	args := []string{"RPUSH", key(i)}
	for n := range 10 {
		args = append(args, ten(i+n))
	}
	return args
}

func measureMemory(cfg config, r *report) error {
	for _, d := range dataSets {
		if !cfg.rows.MatchString(d.name) {
			continue
		}
		servers := make([]*server, len(cfg.programs))
		bytes := make([][]float64, len(cfg.programs))
		for i, p := range cfg.programs {
			used, err := memoryOf(p, d, cfg.keys/d.divisor)
			if err != nil {
				return err
			}
			servers[i], bytes[i] = &server{name: p.name}, []float64{used}
		}
		r.compare(row{name: "memory: " + d.name, unit: d.unit, target: d.target}, servers, bytes)
	}
	r.notes = append(r.notes, fmt.Sprintf("Memory is the growth of the resident set while a data set is written, divided by what it is given per: %d keys of the plain kinds, a part of that of the others.", cfg.keys))
	return nil
}

func memoryOf(p program, d dataSet, requests int) (float64, error) {
	s, err := start(p)
	if err != nil {
		return 0, err
	}
	defer s.stop()
	before, err := s.residentBytes()
	if err != nil {
		return 0, err
	}
	if err := fill(s.port, requests, d.request); err != nil {
		return 0, fmt.Errorf("fill %s with %s: %w", p.name, d.name, err)
	}
	after, err := s.residentBytes()
	if err != nil {
		return 0, err
	}
	return float64(after-before) / float64(requests*d.per), nil
}
