package wire

import (
	"bytes"
	"math/rand/v2"
	"syscall"
	"testing"
)

type testMemory struct{ garbage int }

func (*testMemory) Limits() (container, clients int64) { return 0, 0 }
func (*testMemory) Mapped()                            {}
func (m *testMemory) Dropped(bytes int)                { m.garbage += bytes }

func TestSpareBuffersAreBounded(t *testing.T) {
	for _, size := range []int{100, 100 << 10, 3 << 20, 5 << 20} {
		m := &testMemory{}
		p := NewPool(m, nil)
		for range 20 {
			p.Put(make([]byte, size))
		}
		if p.heapBytes > spareBytes || len(p.spare) > spareBuffers || p.heapBytes+m.garbage != 20*size {
			t.Errorf("of 20 buffers of %d bytes, %d are kept with %d bytes, and %d bytes are garbage", size, len(p.spare), p.heapBytes, m.garbage)
		}
	}
}

func TestASpareBufferGoesToOneClientThatNeedsItsSize(t *testing.T) {
	p := NewPool(&testMemory{}, nil)
	p.Put(make([]byte, 2<<20))
	var modest, first, second Output
	p.Lend(&modest, 10)
	p.Lend(&first, 1<<20)
	p.Lend(&second, 1<<20)
	if cap(modest.Buf) != 0 || cap(first.Buf) != 2<<20 || len(first.Buf) != 0 || cap(second.Buf) != 0 {
		t.Errorf("the clients have room for %d, %d and %d bytes", cap(modest.Buf), cap(first.Buf), cap(second.Buf))
	}
}

func TestExactlyWhatWasReleasedIsSent(t *testing.T) {
	fds, err := syscall.Socketpair(syscall.AF_UNIX, syscall.SOCK_STREAM|syscall.SOCK_NONBLOCK|syscall.SOCK_CLOEXEC, 0)
	if err != nil {
		t.Fatal(err)
	}
	server, client := &Socket{FD: fds[0]}, &Socket{FD: fds[1]}
	defer server.Close()
	defer client.Close()
	p, dice, buf := NewPool(&testMemory{}, nil), rand.New(rand.NewPCG(1, 2)), make([]byte, 1<<20)
	var o Output
	var all, got []byte
	released, marks := 0, []int(nil) // of all
	for i := range 2000 {
		switch dice.IntN(5) {
		case 0:
			o.Release()
			released, marks = len(all), nil
		case 1, 2:
			passed := dice.IntN(len(marks) + 1)
			o.Advance(passed)
			if passed > 0 {
				released = marks[passed-1]
			}
			marks = append(marks[passed:], len(all))
		default:
			reply := bytes.Repeat([]byte{byte(i)}, 1<<dice.IntN(19))
			o.Buf, all = append(o.Buf, reply...), append(all, reply...)
		}
		_, errno := p.Send(server, &o)
		n, _ := client.Read(buf)
		if got = append(got, buf[:max(0, n)]...); len(got) > released || errno == 0 && len(got) < released {
			t.Fatalf("step %d: %d bytes were released, and %d sent (%v)", i, released, len(got), errno)
		}
	}
	if !bytes.HasPrefix(all, got) {
		t.Error("the client has got other bytes than the replies")
	}
}
