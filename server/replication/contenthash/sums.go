package contenthash

import (
	"encoding/binary"
	"fmt"
	"math/bits"
)

// KeyID stands for a key where its name must not appear. It is the same on all servers, and in all checks.
type KeyID uint64

// keyIDBits is well below the 61 bits of a sum, so that Suspects can tell an ID from an arbitrary number.
const keyIDBits = 48

func (id KeyID) String() string { return fmt.Sprintf("%016x", uint64(id)) }

const (
	// prime is the modulus of the sums. It is prime, so that sums can be divided.
	prime = 1<<61 - 1

	// Buckets come in levels. The first level gets half of all keys, the second a quarter, and so on. So whether one
	// key differs or a hundred million do, some level has buckets with just one of them.
	levels          = 24
	bucketsPerLevel = 16
	buckets         = levels * bucketsPerLevel

	encodedSize = buckets * 2 * 8
)

// bucket sums up the hashes of some keys. If only one key differs between two buckets, their plain sums differ by
// some d, and their weighted sums by d times that key's ID.
type bucket struct {
	plain    uint64
	weighted uint64 // each hash times its key's ID
}

// Sums are the hash of a data set. Two can be compared if they have the same salt.
type Sums struct {
	salt    uint64 // spreads keys over the buckets anew, so that two keys do not share one in every check
	buckets [buckets]bucket
}

func (s *Sums) add(id KeyID, hash uint64) {
	hash %= prime
	b := &s.buckets[s.bucketOf(id)]
	b.plain = addMod(b.plain, hash)
	b.weighted = addMod(b.weighted, mulMod(hash, uint64(id)))
}

func (s *Sums) bucketOf(id KeyID) int {
	random := join(s.salt, uint64(id))
	level := min(bits.TrailingZeros64(random/bucketsPerLevel), levels-1)
	return level*bucketsPerLevel + int(random%bucketsPerLevel)
}

// Total is a short form of the sums, for people. It does not depend on the salt.
func (s *Sums) Total() string {
	var total uint64
	for _, b := range s.buckets {
		total = addMod(total, b.plain)
	}
	return fmt.Sprintf("%016x", total)
}

// Suspects returns the IDs of up to limit keys that differ between two data sets, or that one of them lacks.
// It finds each key that is the only one to differ in its bucket.
func (s *Sums) Suspects(other *Sums, limit int) []KeyID {
	var ids []KeyID
	for i := 0; i < buckets && len(ids) < limit; i++ {
		plain := addMod(s.buckets[i].plain, prime-other.buckets[i].plain)
		if plain == 0 {
			continue
		}
		weighted := addMod(s.buckets[i].weighted, prime-other.buckets[i].weighted)
		id := KeyID(mulMod(weighted, inverse(plain)))
		if id < 1<<keyIDBits && s.bucketOf(id) == i {
			ids = append(ids, id)
		}
	}
	return ids
}

// Encode returns the sums without their salt.
func (s *Sums) Encode() []byte {
	encoded := make([]byte, 0, encodedSize)
	for _, b := range s.buckets {
		encoded = binary.BigEndian.AppendUint64(encoded, b.plain)
		encoded = binary.BigEndian.AppendUint64(encoded, b.weighted)
	}
	return encoded
}

// Decode is the reverse of Encode.
func Decode(salt uint64, encoded []byte) (*Sums, error) {
	if len(encoded) != encodedSize {
		return nil, fmt.Errorf("the sums have %d bytes, want %d", len(encoded), encodedSize)
	}
	s := &Sums{salt: salt}
	for i := range s.buckets {
		b := bucket{plain: binary.BigEndian.Uint64(encoded[16*i:]), weighted: binary.BigEndian.Uint64(encoded[16*i+8:])}
		if b.plain >= prime || b.weighted >= prime {
			return nil, fmt.Errorf("sum %d is out of range", i)
		}
		s.buckets[i] = b
	}
	return s, nil
}

// addMod takes numbers whose sum is below twice the prime.
func addMod(a, b uint64) uint64 {
	sum := a + b
	if sum >= prime {
		return sum - prime
	}
	return sum
}

// mulMod takes numbers below the prime. Modulo the prime 2^61 is 1, so the product's upper bits are added to its lower 61.
func mulMod(a, b uint64) uint64 {
	high, low := bits.Mul64(a, b)
	return addMod(high<<3|low>>61, low&prime)
}

// inverse is a to the power of prime-2, by Fermat's little theorem.
func inverse(a uint64) uint64 {
	result := uint64(1)
	for exponent := uint64(prime - 2); exponent > 0; exponent >>= 1 {
		if exponent&1 == 1 {
			result = mulMod(result, a)
		}
		a = mulMod(a, a)
	}
	return result
}

// join extends a hash by a number. A change of either changes the result.
func join(hash, n uint64) uint64 {
	x := (hash+1)*0x9e3779b97f4a7c15 + n
	x = (x ^ x>>32) * 0xd6e8feb86659fd93
	x = (x ^ x>>32) * 0xd6e8feb86659fd93
	return x ^ x>>32
}
