package realdisk

import (
	"bytes"
	"context"
	"encoding/json"
	"fmt"
	"math/rand/v2"
	"os"
	"sync"
	"syscall"
	"time"

	"github.com/hanwen/go-fuse/v2/fs"
	"github.com/hanwen/go-fuse/v2/fuse"
	"golang.org/x/sys/unix"
)

const (
	// serveVariable makes a test's program the server of a device, in the directory that it names.
	serveVariable = "LOCKSTEP_RIG_DEVICE"
	imageName     = "image"
	blockSize     = 4096
	// requestSize is how many adjacent bytes count as one request, as on the volumes of AWS.
	requestSize = 256 << 10
)

func init() {
	if dir := os.Getenv(serveVariable); dir != "" {
		if err := serve(dir); err != nil {
			fmt.Fprintln(os.Stderr, "serve a device:", err)
			os.Exit(1)
		}
		os.Exit(0)
	}
}

// behaviour is what a device does with requests. The zero value serves them.
type behaviour struct {
	Hangs, Fails, DropsCache          bool
	FailsText                         string
	BytesPerSecond, RequestsPerSecond int
	FlushTakes                        time.Duration
}

// device is a file in memory with a volatile write cache.
type device struct {
	fs.Inode

	mu      sync.Mutex
	changed *sync.Cond
	behaviour
	blocks  map[int64]*[blockSize]byte
	flushed map[int64]*[blockSize]byte // what the blocks that were written since the last flush had before; nil: zeros

	busyUntil         time.Time
	requestAt, nextAt int64 // where the last request began and ended
}

// serve runs until its input ends, which it also does when the test is killed.
func serve(dir string) error {
	d := &device{blocks: map[int64]*[blockSize]byte{}, flushed: map[int64]*[blockSize]byte{}}
	d.changed = sync.NewCond(&d.mu)
	root := &fs.Inode{}
	_, err := fs.Mount(dir, root, &fs.Options{
		MountOptions: fuse.MountOptions{DirectMountStrict: true, DisableSplice: true, MaxWrite: 1 << 20},
		OnAdd: func(ctx context.Context) {
			root.AddChild(imageName, root.NewPersistentInode(ctx, d, fs.StableAttr{}), false)
		},
	})
	if err != nil {
		return err
	}
	for orders := json.NewDecoder(os.Stdin); ; fmt.Println() {
		var b behaviour
		err := orders.Decode(&b)
		d.behave(b)
		if err != nil {
			break
		}
	}
	// A loop device may still have the file, and a mount namespace that was made meanwhile has a copy of the mount.
	return unix.Unmount(dir, unix.MNT_DETACH)
}

func (d *device) behave(b behaviour) {
	d.mu.Lock()
	defer d.mu.Unlock()
	d.behaviour = b
	if b.DropsCache {
		for n, before := range d.flushed {
			if rand.IntN(2) == 0 {
				d.blocks[n] = before
			}
		}
		clear(d.flushed)
	}
	d.changed.Broadcast()
}

// admit waits as long as a request takes, and returns its error. The caller holds mu.
func (d *device) admit(bytes, requests int) syscall.Errno {
	var takes time.Duration
	if d.BytesPerSecond > 0 {
		takes = time.Duration(bytes) * time.Second / time.Duration(d.BytesPerSecond)
	}
	if d.RequestsPerSecond > 0 {
		takes = max(takes, time.Duration(requests)*time.Second/time.Duration(d.RequestsPerSecond))
	}
	if takes > 0 {
		const slack = 5 * time.Millisecond // makes up for sleeps that end late
		if idleSince := time.Now().Add(-slack); d.busyUntil.Before(idleSince) {
			d.busyUntil = idleSince
		}
		d.busyUntil = d.busyUntil.Add(takes)
		wait := time.Until(d.busyUntil)
		d.mu.Unlock()
		time.Sleep(wait)
		d.mu.Lock()
	}
	for d.Hangs {
		d.changed.Wait()
	}
	if d.Fails {
		return syscall.EIO
	}
	return 0
}

// Getattr implements fs.NodeGetattrer.
func (d *device) Getattr(_ context.Context, _ fs.FileHandle, out *fuse.AttrOut) syscall.Errno {
	out.Mode, out.Size = 0o600, size
	return 0
}

// Open implements fs.NodeOpener. The kernel must not cache the file, or faults would come late.
func (d *device) Open(context.Context, uint32) (fs.FileHandle, uint32, syscall.Errno) {
	return nil, fuse.FOPEN_DIRECT_IO, 0
}

// Read implements fs.NodeReader.
func (d *device) Read(_ context.Context, _ fs.FileHandle, p []byte, at int64) (fuse.ReadResult, syscall.Errno) {
	d.mu.Lock()
	defer d.mu.Unlock()
	p = p[:max(0, min(int64(len(p)), size-at))]
	clear(p)
	errno := d.admit(0, 0)
	for done := int64(0); done < int64(len(p)); done += blockSize - (at+done)%blockSize {
		if block := d.blocks[(at+done)/blockSize]; block != nil {
			copy(p[done:], block[(at+done)%blockSize:])
		}
	}
	return fuse.ReadResultData(p), errno
}

// Write implements fs.NodeWriter.
func (d *device) Write(_ context.Context, _ fs.FileHandle, p []byte, at int64) (uint32, syscall.Errno) {
	d.mu.Lock()
	defer d.mu.Unlock()
	if errno := d.admit(len(p), d.requestsFor(at, int64(len(p)))); errno != 0 {
		return 0, errno
	}
	if d.FailsText != "" && bytes.Contains(p, []byte(d.FailsText)) {
		return 0, syscall.EIO
	}
	for done := int64(0); done < int64(len(p)); {
		n, block := (at+done)/blockSize, new([blockSize]byte)
		if before := d.blocks[n]; before != nil {
			*block = *before
		}
		if _, dirty := d.flushed[n]; !dirty {
			d.flushed[n] = d.blocks[n]
		}
		done += int64(copy(block[(at+done)%blockSize:], p[done:]))
		d.blocks[n] = block
	}
	return uint32(len(p)), 0
}

// requestsFor returns how many requests a write begins.
func (d *device) requestsFor(at, length int64) (requests int) {
	if at != d.nextAt {
		d.requestAt, requests = at, 1
	}
	for d.nextAt = at + length; d.nextAt-d.requestAt > requestSize; d.requestAt += requestSize {
		requests++
	}
	return requests
}

// Fsync implements fs.NodeFsyncer. The loop device calls it for a flush.
func (d *device) Fsync(context.Context, fs.FileHandle, uint32) syscall.Errno {
	d.mu.Lock()
	defer d.mu.Unlock()
	if takes := d.FlushTakes; takes > 0 {
		d.mu.Unlock()
		time.Sleep(takes)
		d.mu.Lock()
	}
	errno := d.admit(0, 1)
	if errno == 0 {
		clear(d.flushed)
	}
	return errno
}
