// Package bucket is what an archive needs of an object store: small immutable objects,
// listed in order. The drivers are in the packages below it, so it links no SDK.
package bucket

import (
	"context"
	"errors"
	"fmt"
	"io"
	"iter"
)

var (
	// ErrNotFound means that an object does not exist. Some stores say the same of a
	// missing bucket, so only a successful List proves that a location is empty.
	ErrNotFound = errors.New("no such object")
	// ErrExists means that Put found the key taken, and changed nothing.
	ErrExists = errors.New("the object exists")
	// ErrTooLarge means that an object exceeds MaxObject.
	ErrTooLarge = errors.New("the object is too large")
	// ErrUnreachable means that the store did not answer a request, or refused it.
	ErrUnreachable = errors.New("no access to the store")
	// ErrOffline means that an object is in a storage class that cannot be read, such as Glacier.
	ErrOffline = errors.New("the object is in an offline storage class")
	// ErrUnordered means that a listing has left keys out, because the store turned out not to list by key. The Bucket
	// corrects for that from now on, so the listing can be repeated.
	ErrUnordered = errors.New("the store does not list objects in the order of their keys")
)

// MaxObject is the most that Get reads, in bytes.
const MaxObject = 32 << 20

// MaxParallel is the most requests that one job makes at a time.
const MaxParallel = 64

// Query selects the keys below a folder.
type Query struct {
	Folder        string // empty, or ends with a slash
	After, Before string // exclusive bounds on the whole key; empty: none
	Limit         int    // 0: none
}

// Bucket is a set of objects with slash-separated keys. It is safe for concurrent use.
type Bucket interface {
	// Put creates an object atomically and durably. It never replaces one.
	Put(ctx context.Context, key string, data []byte) error
	Get(ctx context.Context, key string) ([]byte, error)
	// List yields keys in ascending order. An error is the last thing that it yields.
	//
	// A store that lists in another order is corrected for as soon as a listing shows that. Until then a listing may
	// lack keys before its last one. It lacks none if it runs to the end of the folder, or if the keys that begin like
	// both bounds are few.
	List(ctx context.Context, q Query) iter.Seq2[string, error]
	// Folders returns the names of the folders in folder, which is empty or ends with a slash.
	Folders(ctx context.Context, folder string) ([]string, error)
	// Delete succeeds if the object is already gone.
	Delete(ctx context.Context, key string) error
	Close() error
}

// ReadObject reads an object of a known size for a driver.
func ReadObject(key string, r io.Reader, size int64) ([]byte, error) {
	if size < 0 || size > MaxObject {
		return nil, fmt.Errorf("read %s: %w", key, ErrTooLarge)
	}
	data := make([]byte, size)
	if _, err := io.ReadFull(r, data); err != nil {
		return nil, fmt.Errorf("read %s: %w", key, err)
	}
	return data, nil
}

// Relisting calls list again if it fails with ErrUnordered.
func Relisting[T any](list func() (T, error)) (T, error) {
	result, err := list()
	if errors.Is(err, ErrUnordered) {
		return list()
	}
	return result, err
}
