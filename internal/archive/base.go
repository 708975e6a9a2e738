package archive

import (
	"bytes"
	"context"
	"encoding/hex"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"iter"
	"strings"

	"github.com/lockstep-db/lockstep/internal/archive/bucket"
	"github.com/lockstep-db/lockstep/internal/archive/control"
	"github.com/lockstep-db/lockstep/server/disk/snapshot"
)

// Manifest is written last, and makes a base valid.
type Manifest struct {
	Name  string `json:"name,omitempty"`
	UID   string `json:"uid,omitempty"`
	Parts int    `json:"parts"`
	Bytes int64  `json:"bytes"`
	Keys  int64  `json:"keys"`
	DB    int    `json:"db"` // that the stream has selected at the base's offset
	// MemoryBytes is how much memory the data took at its source; 0 when that is not known.
	MemoryBytes int64 `json:"memoryBytes,omitempty"`
	// Ledger is that of a shard's snapshot.
	Ledger string `json:"ledger,omitempty"`
	Provenance
}

// sealedManifest keeps the manifest's bytes, so that its checksum survives added fields.
type sealedManifest struct {
	Base   json.RawMessage `json:"base"`
	SHA256 string          `json:"sha256"`
}

// Describe returns a base as status and listings show it.
func (b Base) Describe(m Manifest) control.Base {
	return control.Base{
		Name: m.Name, UID: m.UID, Time: Time(b.Time), Keys: m.Keys, Bytes: m.Bytes, Set: m.Set,
		Position: control.Position{ID: b.Timeline.ID, Offset: b.Offset},
	}
}

// Caused reports whether err is damage to one of the base's objects.
func (b Base) Caused(err error) bool {
	damage, ok := errors.AsType[*DamageError](err)
	return ok && strings.Contains(damage.Key, b.folder())
}

// EncodePart makes the object of part i of a base, counted from 0. It does not keep data.
func (b Base) EncodePart(i int, data []byte) (Object, error) {
	return encode(b.partKey(i), Index{}, data)
}

// ReadParts yields the parts of a base in order. It downloads up to ahead bytes in advance.
func (a Archive) ReadParts(ctx context.Context, b Base, parts int, ahead int64) iter.Seq2[[]byte, error] {
	return Prefetch(ctx, parts, ahead, func(int) int64 { return MaxPayload }, func(ctx context.Context, i int) ([]byte, error) {
		_, data, err := a.readObject(ctx, b.partKey(i))
		return data, err
	})
}

// CheckParts checks that a base has its manifest and all parts, without downloading those.
func (a Archive) CheckParts(ctx context.Context, b Base) error {
	m, err := a.ReadManifest(ctx, b)
	if err != nil {
		return err
	}
	found, err := bucket.Relisting(func() (found int, _ error) {
		for key, err := range a.Bucket.List(ctx, bucket.Query{Folder: a.key(b.folder())}) {
			if err != nil {
				return 0, err
			}
			if key == a.key(b.partKey(found)) {
				found++
			}
		}
		return found, nil
	})
	if err != nil {
		return err
	}
	if found < m.Parts {
		return &DamageError{Key: a.key(b.partKey(found)), Why: "is missing"}
	}
	return nil
}

// DeleteParts removes the parts of a base that has no manifest.
func (a Archive) DeleteParts(ctx context.Context, b Base, parts int) error {
	for i := range parts {
		if err := a.Bucket.Delete(ctx, a.key(b.partKey(i))); err != nil {
			return err
		}
	}
	return nil
}

// Examine reads a base back and parses it, without holding its data.
func (a Archive) Examine(ctx context.Context, b Base, parts int) (snapshot.Contents, error) {
	next, stop := iter.Pull2(a.ReadParts(ctx, b, parts, 3*MaxPayload))
	defer stop()
	r := &partReader{next: next}
	contents, err := snapshot.Examine(r)
	if err != nil && r.err == nil {
		return contents, a.damaged(b.folder(), err)
	}
	return contents, r.err
}

type partReader struct {
	next func() ([]byte, error, bool)
	rest []byte
	err  error
}

func (r *partReader) Read(p []byte) (int, error) {
	for len(r.rest) == 0 {
		if r.err != nil {
			return 0, r.err
		}
		var more bool
		if r.rest, r.err, more = r.next(); !more {
			return 0, io.EOF
		}
	}
	n := copy(p, r.rest)
	r.rest = r.rest[n:]
	return n, nil
}

// WriteManifest completes a base. It may be repeated.
func (a Archive) WriteManifest(ctx context.Context, b Base, m Manifest) error {
	content, err := json.Marshal(m)
	if err != nil {
		return fmt.Errorf("encode manifest: %w", err)
	}
	sealed := fmt.Appendf(nil, "{\"base\":%s,\"sha256\":\"%x\"}\n", content, checksum(b.Key(), content))
	if refusal := a.Bucket.Put(ctx, a.key(b.Key()), sealed); refusal != nil {
		if stored, err := a.get(ctx, b.Key()); err != nil || !bytes.Equal(stored, sealed) {
			return refusal
		}
	}
	return nil
}

// ReadManifest reads and checks the manifest of a base.
func (a Archive) ReadManifest(ctx context.Context, b Base) (Manifest, error) {
	data, err := a.get(ctx, b.Key())
	if err != nil {
		return Manifest{}, err
	}
	var sealed sealedManifest
	var m Manifest
	if json.Unmarshal(data, &sealed) != nil || json.Unmarshal(sealed.Base, &m) != nil {
		return Manifest{}, a.damaged(b.Key(), errors.New("it is not a manifest"))
	}
	if sealed.SHA256 != hex.EncodeToString(checksum(b.Key(), sealed.Base)) {
		return Manifest{}, a.damaged(b.Key(), errChecksum)
	}
	return m, nil
}

// ReadManifests reads the manifests of bases in parallel, and leaves out the damaged ones.
func (a Archive) ReadManifests(ctx context.Context, bases []Base) (manifests map[Base]Manifest, damage []error, _ error) {
	manifests = map[Base]Manifest{}
	read := func(ctx context.Context, i int) (Manifest, error) { return a.ReadManifest(ctx, bases[i]) }
	for m, err := range Prefetch(ctx, len(bases), 1, func(int) int64 { return 0 }, read) {
		switch {
		case IsDamage(err):
			damage = append(damage, err)
		case err != nil:
			return nil, nil, err
		default:
			manifests[bases[len(manifests)+len(damage)]] = m
		}
	}
	return manifests, damage, nil
}
