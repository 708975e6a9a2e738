package keycopy

import (
	"fmt"
	"math"

	"github.com/zeebo/xxh3"

	"github.com/lockstep-db/lockstep/server/disk/rdb"
)

// digest is equal for DUMP payloads of equal values. The payloads themselves differ with the server's encodings,
// its compression and the order of its hash tables.
// Fields that expire by soon, in Unix milliseconds, are left out: one side may have dropped them already.
func digest(payload []byte, soon int64) (uint64, error) {
	v, err := rdb.ParseDump(payload)
	if err != nil {
		return 0, fmt.Errorf("read its DUMP: %w", err)
	}
	sum := uint64(v.Type) // elements without an order are added; those of a list are chained
	switch {
	case v.Type == rdb.TypeString:
		sum = xxh3.Hash(v.Data)
	case v.Type == rdb.TypeList:
		for element := range v.Elements() {
			sum = xxh3.HashSeed(element, sum)
		}
	case v.Type == rdb.TypeSet:
		for member := range v.Elements() {
			sum += xxh3.Hash(member)
		}
	case v.Type == rdb.TypeSortedSet:
		for member, score := range v.Scored() {
			if score == 0 {
				score = 0 // a listpack drops the sign of -0
			}
			sum += xxh3.HashSeed(member, math.Float64bits(score))
		}
	case v.Type == rdb.TypeStream:
		sum += streamDigest(&v)
	case v.Form == rdb.FormTimed:
		for field, value := range v.Timed() {
			if field.ExpireAt == 0 || field.ExpireAt > soon {
				sum += xxh3.HashSeed(value, xxh3.Hash(field.Name)+uint64(field.ExpireAt))
			}
		}
	default:
		for field, value := range v.Pairs() {
			sum += xxh3.HashSeed(value, xxh3.Hash(field))
		}
	}
	return sum, nil
}

// streamDigest covers what can change in a stream. An entry cannot, so its length and its last ID stand for them.
func streamDigest(v *rdb.Value) (sum uint64) {
	var group uint64
	for item := range v.Stream() {
		switch item.Kind {
		case rdb.StreamState:
			sum += xxh3.HashString(fmt.Sprint(item.State.Length, item.State.Last))
		case rdb.StreamGroup:
			group = xxh3.HashStringSeed(fmt.Sprint(item.ID), xxh3.Hash(item.Bytes))
			sum += group
		case rdb.StreamPending:
			sum += xxh3.HashStringSeed(fmt.Sprint(item.ID, item.Deliveries), group)
		default: // versions differ in what else they keep
		}
	}
	return sum
}
