package archive

import (
	"bytes"
	"context"
	"encoding/hex"
	"encoding/json"
	"errors"
	"fmt"
	"io"

	"github.com/lockstep-db/lockstep/internal/archive/control"
	"github.com/lockstep-db/lockstep/server/snapshot"
)

// Manifest is written last, and makes a base valid.
type Manifest struct {
	Name  string `json:"name,omitempty"`
	UID   string `json:"uid,omitempty"`
	Parts int    `json:"parts"`
	Bytes int64  `json:"bytes"`
	Keys  int64  `json:"keys"`
	DB    int    `json:"db"` // that the stream has selected at the base's offset
}

// sealedManifest keeps the manifest's bytes, so that its checksum survives added fields.
type sealedManifest struct {
	Base   json.RawMessage `json:"base"`
	SHA256 string          `json:"sha256"`
}

// Describe returns a base as status and listings show it.
func (b Base) Describe(m Manifest) control.Base {
	return control.Base{
		Name: m.Name, UID: m.UID, Time: Time(b.Time), Keys: m.Keys, Bytes: m.Bytes,
		Position: control.Position{ID: b.Timeline.ID, Offset: b.Offset},
	}
}

// WritePart stores part i of a base, counted from 0. It may be repeated.
func (a Archive) WritePart(ctx context.Context, b Base, i int, data []byte) error {
	return a.writeObject(ctx, b.partKey(i), Index{}, data)
}

// ReadPart returns part i of a base.
func (a Archive) ReadPart(ctx context.Context, b Base, i int) ([]byte, error) {
	_, data, err := a.readObject(ctx, b.partKey(i))
	return data, err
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
	r := &partReader{parts: parts, read: func(i int) ([]byte, error) { return a.ReadPart(ctx, b, i) }}
	contents, err := snapshot.Examine(r)
	if err != nil && r.err == nil {
		return contents, a.damaged(b.folder(), err)
	}
	return contents, r.err
}

type partReader struct {
	read        func(int) ([]byte, error)
	next, parts int
	rest        []byte
	err         error
}

func (r *partReader) Read(p []byte) (int, error) {
	for len(r.rest) == 0 {
		if r.next >= r.parts {
			return 0, io.EOF
		}
		if r.rest, r.err = r.read(r.next); r.err != nil {
			return 0, r.err
		}
		r.next++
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
