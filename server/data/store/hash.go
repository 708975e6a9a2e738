package store

import (
	"crypto/rand"
	"encoding/binary"
	"math/bits"
	"slices"
)

// A hasher maps keys to 64 bits, all of which are used: the low ones choose the
// bucket, the high ones are the tag within it. It never changes.
type hasher struct {
	k0, k1 uint64 // the HashSecret
	seed   uint64 // not 0: the reproducible function
	order  uint64 // see Keyspace.Order
}

// HashSecret is the key of a Keyspace's hash function. Whoever knows it can choose keys that collide.
type HashSecret [16]byte

func randomSecret() (secret HashSecret) {
	rand.Read(secret[:])
	return secret
}

func newHasher(secret HashSecret, seed uint64) *hasher {
	h := &hasher{k0: binary.LittleEndian.Uint64(secret[:]), k1: binary.LittleEndian.Uint64(secret[8:]), seed: seed}
	h.order = h.sum(nil)
	return h
}

// Order is equal in two Keyspaces if a cursor of Scan means the same in both, and otherwise differs by all chances. It
// tells nothing about the secret.
func (k *Keyspace) Order() uint64 { return k.hash.order }

// SharedSecret returns the secret that a copy of the data should get. ok is false if the Options have fixed the hash function.
func (k *Keyspace) SharedSecret() (secret HashSecret, ok bool) {
	if k.hashIsFixed {
		return secret, false
	}
	binary.LittleEndian.PutUint64(secret[:], k.hash.k0)
	binary.LittleEndian.PutUint64(secret[8:], k.hash.k1)
	return secret, true
}

// AdoptSecret gives the Keyspace the order of the one whose data it is about to get. It does nothing while there are
// keys, since all of them would have to be hashed again, or if the Options have fixed the hash function.
func (k *Keyspace) AdoptSecret(secret HashSecret) {
	all := slices.Concat(k.dbs, k.beside)
	if k.hashIsFixed || k.cut != nil || slices.ContainsFunc(all, func(db *DB) bool { return db.Len() > 0 }) {
		return
	}
	k.hash = newHasher(secret, 0) // the contents of cleared databases keep the old one until they are freed
	for _, db := range all {
		db.space.table.hash = k.hash
	}
}

// sum is SipHash-1-3 (Aumasson and Bernstein, 2012). hash/maphash is faster, but takes no secret that processes could
// share. And SCAN shows clients the order of the hashes, from which they could work out the secret of a weaker function.
func (h *hasher) sum(key []byte) uint64 {
	if h.seed != 0 {
		return reproducibleHash(h.seed, key)
	}
	v0, v1, v2, v3 := h.k0^0x736f6d6570736575, h.k1^0x646f72616e646f6d, h.k0^0x6c7967656e657261, h.k1^0x7465646279746573
	for rest := key; len(rest) >= 8; rest = rest[8:] {
		word := binary.LittleEndian.Uint64(rest)
		v0, v1, v2, v3 = sipRound(v0, v1, v2, v3^word)
		v0 ^= word
	}
	last := uint64(len(key)) << 56
	if len(key) >= 8 { // one load that overlaps the words before; a shift by 64 gives 0
		odd := len(key) % 8
		last |= binary.LittleEndian.Uint64(key[len(key)-8:]) >> (64 - 8*odd)
	} else {
		for i, b := range key {
			last |= uint64(b) << (8 * i)
		}
	}
	v0, v1, v2, v3 = sipRound(v0, v1, v2, v3^last)
	v0, v1, v2, v3 = sipRound(v0^last, v1, v2^0xff, v3)
	v0, v1, v2, v3 = sipRound(v0, v1, v2, v3)
	v0, v1, v2, v3 = sipRound(v0, v1, v2, v3)
	return v0 ^ v1 ^ v2 ^ v3
}

// sipRound is spelled so that the compiler inlines it.
func sipRound(v0, v1, v2, v3 uint64) (_, _, _, _ uint64) {
	v0 += v1
	v2 += v3
	v1 = bits.RotateLeft64(v1, 13) ^ v0
	v3 = bits.RotateLeft64(v3, 16) ^ v2
	v0 = bits.RotateLeft64(v0, 32) + v3
	v2 += v1
	return v0, bits.RotateLeft64(v1, 17) ^ v2, bits.RotateLeft64(v2, 32), bits.RotateLeft64(v3, 21) ^ v0
}

// reproducibleHash spreads well, but a client could easily find colliding keys.
func reproducibleHash(seed uint64, key []byte) uint64 {
	x := mix(seed + uint64(len(key)))
	for ; len(key) >= 8; key = key[8:] {
		x = mix(x ^ binary.LittleEndian.Uint64(key))
	}
	var tail [8]byte
	copy(tail[:], key)
	return mix(x ^ binary.LittleEndian.Uint64(tail[:]))
}

// golden is the fraction of the golden ratio: adding it again and again spreads
// evenly over all 64 bit numbers.
const golden = 0x9e3779b97f4a7c15

// mix changes about half of the bits of its result for each bit of x.
func mix(x uint64) uint64 {
	hi, lo := bits.Mul64(x^golden, 0x243f6a8885a308d3) // the fraction of pi
	x = hi ^ lo
	x ^= x >> 32
	x *= golden
	return x ^ x>>29
}
