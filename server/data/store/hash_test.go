package store

import (
	"fmt"
	"hash/maphash"
	"testing"
)

// The values are those of CPython's hash of bytes with PYTHONHASHSEED=0, which is SipHash-1-3 with a key of zeros.
func TestTheHashIsSipHash13(t *testing.T) {
	for length, want := range map[int]uint64{
		1:   0x68a914128e01e473,
		7:   0x2f098ab0c751325a,
		8:   0xead411e67ebe2eea,
		9:   0x75927f9d95124362,
		15:  0xf30eb725bb91c9ea,
		16:  0x8972188433a5c5b7,
		23:  0x37332b1389daa4ff,
		300: 0x4a3ee92cf03a1ab4,
	} {
		key := make([]byte, length)
		for i := range key {
			key[i] = byte(i)
		}
		if got := newHasher(HashSecret{}, 0).sum(key); got != want {
			t.Errorf("%d bytes have the hash %#x, want %#x", length, got, want)
		}
		for i := range len(HashSecret{}) {
			var secret HashSecret
			secret[i] = 1
			if newHasher(secret, 0).sum(key) == want {
				t.Errorf("byte %d of the secret does not count", i)
			}
		}
	}
}

func TestASecretIsAdoptedOnlyWithoutKeys(t *testing.T) {
	const keys = 50_000
	source, k, fixed := New(Options{}), New(Options{}), New(Options{Secret: HashSecret{1}})
	defer source.Close()
	defer k.Close()
	defer fixed.Close()
	secret, _ := source.SharedSecret()
	fixed.AdoptSecret(secret)
	if _, shares := fixed.SharedSecret(); shares || fixed.Order() == source.Order() {
		t.Error("a fixed secret is given away, or given up")
	}
	name := func(i int) []byte { return fmt.Append(nil, "key", i) }
	for i := range keys {
		k.DB(i%2).SetString(name(i), []byte("old"), 0)
	}
	k.AdoptSecret(secret)
	if k.Order() == source.Order() {
		t.Fatal("a keyspace with keys has changed its order")
	}

	t.Log("cleared keys, which have the old order, are freed and compacted beside the new ones")
	k.FlushAll()
	k.AdoptSecret(secret)
	if k.Order() != source.Order() {
		t.Fatal("an empty keyspace has kept its order")
	}
	for i := range keys {
		k.DB(0).SetString(name(i), []byte("new"), 0)
		k.Step(1)
	}
	for k.Step(1000) {
	}
	for i := range keys {
		if _, found := k.DB(0).Find(name(i)); !found {
			t.Fatalf("%s is gone", name(i))
		}
	}
}

func BenchmarkHash(b *testing.B) {
	h, seed := newHasher(randomSecret(), 0), maphash.MakeSeed()
	for _, length := range []int{16, 64} {
		key := make([]byte, length)
		b.Run(fmt.Sprint("siphash/", length), func(b *testing.B) {
			for b.Loop() {
				h.sum(key)
			}
		})
		b.Run(fmt.Sprint("maphash/", length), func(b *testing.B) {
			for b.Loop() {
				maphash.Bytes(seed, key)
			}
		})
	}
}
