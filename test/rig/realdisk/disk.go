// Package realdisk gives tests ext4 and XFS on a block device that can hang, fail, crawl and lose its write cache.
//
// The device is a loop device over the only file of a FUSE file system. So faults strike below the file system, as those
// of a network volume do: writes still reach the page cache, and only a sync waits or fails. A child process serves
// the device, because a process that waits for its own device cannot be killed. Tests need root, and should run in a
// mount namespace of their own: see make test-disks.
package realdisk

import (
	"bufio"
	"encoding/json"
	"errors"
	"fmt"
	"os"
	"os/exec"
	"path/filepath"
	"slices"
	"strings"
	"sync"
	"testing"
	"time"

	"golang.org/x/sys/unix"
)

// FileSystems are those that New can make.
var FileSystems = []string{"ext4", "xfs"}

// size is the least that mkfs.xfs accepts, and some more.
const size = 640 << 20

// Disk is a file system on such a device. Its methods may be called on any goroutine.
type Disk struct {
	t          testing.TB
	fileSystem string
	image      string

	mu      sync.Mutex
	orders  *json.Encoder
	answers *bufio.Reader
	dir     string // where it is mounted; "": nowhere
}

// New makes a file system, which goes with the test. options are those of its mkfs. Processes that use it must end
// in cleanups that are registered later, and must not wait for a device that hangs: see Hang.
func New(t testing.TB, fileSystem string, options ...string) *Disk {
	t.Helper()
	dir := t.TempDir()
	server := exec.Command(os.Args[0])
	server.Env, server.Stderr = append(os.Environ(), serveVariable+"="+dir), os.Stderr
	orders, err := server.StdinPipe()
	answers, err2 := server.StdoutPipe()
	if err := errors.Join(err, err2, server.Start()); err != nil {
		t.Fatal(err)
	}
	d := &Disk{t: t, fileSystem: fileSystem, image: filepath.Join(dir, imageName)}
	d.orders, d.answers = json.NewEncoder(orders), bufio.NewReader(answers)
	t.Cleanup(func() {
		d.Work()
		if err := errors.Join(d.Unmount(), orders.Close(), server.Wait()); err != nil {
			t.Error(err)
		}
	})
	d.Work()
	quick := map[string][]string{"ext4": {"-F", "-b", "4096", "-E", "nodiscard,assume_storage_prezeroed=1"}, "xfs": {"-f", "-K"}}
	if err := run("mkfs."+fileSystem, slices.Concat([]string{"-q"}, quick[fileSystem], options, []string{d.image})...); err != nil {
		t.Fatal(err)
	}
	return d
}

func run(program string, args ...string) error {
	if out, err := exec.Command(program, args...).CombinedOutput(); err != nil {
		return fmt.Errorf("%s %s: %w: %s", program, strings.Join(args, " "), err, out)
	}
	return nil
}

// Mount mounts the file system at dir. If it is mounted, it is unmounted first, which fails while a process uses it.
func (d *Disk) Mount(dir string) error {
	if err := errors.Join(d.Unmount(), os.MkdirAll(dir, 0o700)); err != nil {
		return err
	}
	if err := run("mount", "-t", d.fileSystem, "-o", "loop", d.image, dir); err != nil {
		return err
	}
	d.mu.Lock()
	defer d.mu.Unlock()
	d.dir = dir
	return nil
}

// Unmount drops all that the kernel has cached of the file system.
func (d *Disk) Unmount() error {
	d.mu.Lock()
	dir := d.dir
	d.mu.Unlock()
	if dir == "" {
		return nil
	}
	if err := unix.Unmount(dir, 0); err != nil {
		return fmt.Errorf("unmount %s: %w", dir, err)
	}
	d.mu.Lock()
	defer d.mu.Unlock()
	d.dir = ""
	return nil
}

func (d *Disk) set(b behaviour) {
	d.mu.Lock()
	defer d.mu.Unlock()
	err := d.orders.Encode(b)
	if err == nil {
		_, err = d.answers.ReadString('\n')
	}
	if err != nil {
		d.t.Errorf("tell the device to be %+v: %v", b, err)
	}
}

// Work ends every fault.
func (d *Disk) Work() { d.set(behaviour{}) }

// Hang has all requests wait until the next change. That also comes before the cleanups that were registered so far.
func (d *Disk) Hang() {
	d.set(behaviour{Hangs: true})
	d.t.Cleanup(d.Work)
}

// Fail answers all requests with an I/O error.
func (d *Disk) Fail() { d.set(behaviour{Fails: true}) }

// FailWritesOf fails only the writes that contain a text, so the file system's journal goes on.
func (d *Disk) FailWritesOf(text string) { d.set(behaviour{FailsText: text}) }

// Throttle limits writes and flushes; 0 is no limit.
func (d *Disk) Throttle(bytesPerSecond, requestsPerSecond int) {
	d.set(behaviour{BytesPerSecond: bytesPerSecond, RequestsPerSecond: requestsPerSecond})
	d.t.Cleanup(d.Work)
}

// DelayFlushes has each flush take so long, however little was written.
func (d *Disk) DelayFlushes(takes time.Duration) {
	d.set(behaviour{FlushTakes: takes})
	d.t.Cleanup(d.Work)
}

// LosePower drops a random half of the blocks that were not flushed, and then fails until Work.
func (d *Disk) LosePower() { d.set(behaviour{Fails: true, DropsCache: true}) }

// ShutDown fails, and has the file system write its journal, so that it shuts down now and not within half a minute.
func (d *Disk) ShutDown() {
	d.mu.Lock()
	dir := d.dir
	d.mu.Unlock()
	d.ShutDownAt(dir)
}

// ShutDownAt is ShutDown for a file system that somebody else has mounted at dir.
func (d *Disk) ShutDownAt(dir string) {
	d.Fail()
	if file, err := os.CreateTemp(dir, "journal"); err == nil { // otherwise it has shut down already
		_ = file.Sync() // fails
		_ = file.Close()
	}
}
