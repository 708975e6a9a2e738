package archive

import (
	"bytes"
	"context"
	"crypto/sha256"
	"encoding/binary"
	"encoding/json"
	"errors"
	"fmt"
	"sync"

	"github.com/klauspost/compress/zstd"

	"github.com/lockstep-db/lockstep/internal/archive/bucket"
)

// MaxPayload is the most data in one object, in bytes. No store needs a multipart
// upload for it, and a few such buffers fit in a small pod.
const MaxPayload = 4 << 20

// Compressors is how many objects can be encoded at once.
const Compressors = 2

// An object begins with a frame that zstd skips: magic, length, SHA-256, index.
const (
	skippableMagic = 0x184D2A50
	sumAt          = 8
	indexAt        = sumAt + sha256.Size
)

// Index says when the commands that end in a segment were written.
type Index struct {
	Marks   []Mark  `json:"marks,omitempty"`
	Flushes []Event `json:"flushes,omitempty"`
	// Unsupported is the first command that a Lockstep server cannot replay.
	Unsupported *Event `json:"unsupported,omitempty"`
	// InFlight counts the bytes before the segment that were still being uploaded when its own upload began.
	InFlight int64 `json:"inFlight,omitempty"`
	// Ledgers are only in a segment's companion.
	Ledgers []LedgerRecord `json:"ledgers,omitempty"`
	Tip
}

// Mark is a timestamp at an offset between two commands, outside any transaction.
type Mark struct {
	Offset int64 `json:"o"`
	Time   int64 `json:"t"`
}

// Event is the mark before a command, or before its transaction.
type Event struct {
	Mark
	Command string `json:"command"`
}

var (
	encoder = sync.OnceValues(func() (*zstd.Encoder, error) {
		return zstd.NewWriter(nil, zstd.WithEncoderLevel(zstd.SpeedFastest), zstd.WithEncoderConcurrency(Compressors), zstd.WithWindowSize(1<<20))
	})
	decoder = sync.OnceValues(func() (*zstd.Decoder, error) {
		return zstd.NewReader(nil, zstd.WithDecoderMaxMemory(MaxPayload))
	})
)

// checksum covers the key too, so that an object under another's name is noticed.
func checksum(key string, content []byte) []byte {
	h := sha256.New()
	h.Write([]byte(key))
	h.Write(content)
	return h.Sum(nil)
}

func encodeObject(key string, index Index, payload []byte) ([]byte, error) {
	z, err := encoder()
	if err != nil {
		return nil, err
	}
	header, err := json.Marshal(index)
	if err != nil {
		return nil, err
	}
	object := make([]byte, indexAt, indexAt+len(header)+z.MaxEncodedSize(len(payload)))
	binary.LittleEndian.PutUint32(object, skippableMagic)
	binary.LittleEndian.PutUint32(object[4:], uint32(sha256.Size+len(header)))
	object = z.EncodeAll(payload, append(object, header...))
	copy(object[sumAt:], checksum(key, object[indexAt:]))
	return object, nil
}

var errChecksum = errors.New("its checksum is wrong")

func decodeObject(key string, object []byte) (index Index, payload []byte, err error) {
	if len(object) < indexAt || binary.LittleEndian.Uint32(object) != skippableMagic {
		return index, nil, errors.New("it has no header")
	}
	end := sumAt + int64(binary.LittleEndian.Uint32(object[4:]))
	if end < indexAt || end > int64(len(object)) || !bytes.Equal(object[sumAt:indexAt], checksum(key, object[indexAt:])) {
		return index, nil, errChecksum
	}
	if err := json.Unmarshal(object[indexAt:end], &index); err != nil {
		return index, nil, err
	}
	z, err := decoder()
	if err != nil {
		return index, nil, err
	}
	payload, err = z.DecodeAll(object[end:], nil)
	return index, payload, err
}

func (a Archive) readObject(ctx context.Context, key string) (Index, []byte, error) {
	object, err := a.get(ctx, key)
	if err != nil {
		return Index{}, nil, err
	}
	index, payload, err := decodeObject(key, object)
	if err != nil {
		return Index{}, nil, a.damaged(key, err)
	}
	return index, payload, nil
}

// Object is a segment or a part of a base, compressed and ready for Write.
type Object struct {
	key  string
	data []byte
}

func encode(key string, index Index, payload []byte) (Object, error) {
	data, err := encodeObject(key, index, payload)
	if err != nil {
		return Object{}, fmt.Errorf("encode %s: %w", key, err)
	}
	return Object{key, data}, nil
}

// Encode makes the object of a segment. It does not keep stream.
func (s Segment) Encode(index Index, stream []byte) (Object, error) {
	return encode(s.Key(), index, stream)
}

// Write stores an object. It accepts an existing one with the same payload: that of
// an attempt whose reply was lost, or of a second archiver.
func (a Archive) Write(ctx context.Context, o Object) error {
	refusal := a.Bucket.Put(ctx, a.key(o.key), o.data)
	if refusal == nil {
		return nil
	}
	// Stores differ in how they refuse a second write, so any failure gets a look.
	_, stored, err := a.readObject(ctx, o.key)
	switch {
	case err != nil && errors.Is(refusal, bucket.ErrExists):
		return err
	case err != nil:
		return refusal
	}
	_, payload, err := decodeObject(o.key, o.data)
	if err == nil && !bytes.Equal(stored, payload) {
		return &DamageError{Key: a.key(o.key), Why: "exists with other data"}
	}
	return err
}

// ReadSlice returns the bytes of a slice, and the index of its segment up to the slice's end.
func (a Archive) ReadSlice(ctx context.Context, s Slice) (Index, []byte, error) {
	all, stream, err := a.readObject(ctx, s.Segment.Key())
	if err != nil {
		return Index{}, nil, err
	}
	if int64(len(stream)) != s.Segment.To-s.Segment.From {
		return Index{}, nil, a.damaged(s.Segment.Key(), fmt.Errorf("it has %d bytes", len(stream)))
	}
	var index Index
	if u := all.Unsupported; u != nil && u.Offset >= s.From && u.Offset < s.To {
		index.Unsupported = u
	}
	for _, m := range all.Marks {
		if m.Offset < s.To {
			index.Marks = append(index.Marks, m)
		}
	}
	for _, f := range all.Flushes {
		if f.Offset < s.To {
			index.Flushes = append(index.Flushes, f)
		}
	}
	return index, stream[s.From-s.Segment.From : s.To-s.Segment.From], nil
}
