package main

import (
	"bufio"
	"encoding/binary"
	"errors"
	"fmt"
	"io"
	"os"
	"os/exec"
	"runtime"
	"strconv"
	"strings"
	"syscall"
	"time"

	"golang.org/x/sys/unix"

	"github.com/lockstep-db/lockstep/test/rig/respclient"
)

// Clients of a real server run on other machines. Here they share the processors with it. So the
// client that measures how long others wait is a process of its own, and takes from the kernel the time
// at which a reply has arrived. Its own clock would add its wait for a processor, which no priority prevents: the
// kernel wakes it on the server's, where it waits for up to a tick if the server has more to do.

const (
	// probeCommand, followed by one port or two, makes this program the probe: see runProbe.
	probeCommand = "probe"
	// pauseOfProbe is the time between a reply and the next request.
	pauseOfProbe = 200 * time.Microsecond
)

// felt is how long the GETs of one client take while something happens.
func felt(port int, happen func() error) ([]time.Duration, error) {
	return probed(happen, strconv.Itoa(port))
}

// probed is how long the requests of the probe take while something happens.
func probed(happen func() error, ports ...string) (times []time.Duration, err error) {
	self, err := os.Executable()
	if err != nil {
		return nil, fmt.Errorf("find this program: %w", err)
	}
	probe := exec.Command(self, append([]string{probeCommand}, ports...)...)
	probe.Stderr = os.Stderr
	stop, err := probe.StdinPipe()
	if err != nil {
		return nil, err
	}
	out, err := probe.StdoutPipe()
	if err != nil {
		return nil, err
	}
	if err := probe.Start(); err != nil {
		return nil, fmt.Errorf("start the probe: %w", err)
	}
	lines := bufio.NewScanner(out)
	lines.Scan() // the first line says that it has begun
	err = errors.Join(happen(), stop.Close())
	for lines.Scan() {
		n, parse := strconv.ParseInt(lines.Text(), 10, 64)
		err = errors.Join(err, parse)
		times = append(times, time.Duration(n))
	}
	if err = errors.Join(err, lines.Err(), probe.Wait()); err == nil && len(times) == 0 {
		err = errors.New("the probe has no replies")
	}
	return times, err
}

// runProbe sends requests until the input ends, and then prints how many nanoseconds each took. With one
// port they are GETs. With two they are messages, which it publishes at the first and receives at the second.
func runProbe(ports []string) error {
	runtime.LockOSThread()
	// Without the right to do this, it is a process like the others.
	_ = syscall.Setpriority(syscall.PRIO_PROCESS, 0, -20)
	ask, err := asker(ports)
	if err != nil {
		return fmt.Errorf("connect the probe: %w", err)
	}
	ended := make(chan error, 1)
	go func() {
		_, err := io.Copy(io.Discard, os.Stdin)
		ended <- err
	}()
	var times []time.Duration
	host := host{taken: takenByHost()}
	fmt.Println("begun")
	for {
		took, err := ask()
		if err != nil {
			return fmt.Errorf("probe: %w", err)
		}
		if !host.causes(took) {
			times = append(times, took)
		}
		select {
		case err := <-ended:
			out := bufio.NewWriter(os.Stdout)
			for _, t := range times {
				fmt.Fprintln(out, t.Nanoseconds())
			}
			return errors.Join(err, out.Flush())
		case <-time.After(pauseOfProbe):
		}
	}
}

// asker connects, and returns a function that makes one request of the probe.
func asker(ports []string) (ask func() (time.Duration, error), err error) {
	conn, err := dialStamped(ports[0])
	if err != nil {
		return nil, err
	}
	if len(ports) == 1 {
		get := respclient.Encode([]string{"GET", "probe"})
		return func() (time.Duration, error) { return roundTrip(conn, get, conn) }, nil
	}
	subscriber, err := dialStamped(ports[1])
	if err != nil {
		return nil, err
	}
	publish := respclient.Encode([]string{"PUBLISH", "probe", "now"})
	_, err = roundTrip(subscriber, respclient.Encode([]string{"SUBSCRIBE", "probe"}), subscriber)
	return func() (time.Duration, error) {
		took, err := roundTrip(conn, publish, subscriber)
		return took, errors.Join(err, respclient.Skip(conn.replies)) // the wait for this one is no part of the lag
	}, err
}

// roundTrip is the time from a request until the next reply has arrived at a connection.
func roundTrip(to *stampedConn, request []byte, from *stampedConn) (time.Duration, error) {
	sent := time.Now()
	if _, err := unix.Write(to.socket, request); err != nil {
		return 0, err
	}
	err := respclient.Skip(from.replies)
	if from.arrived.Before(sent) { // the kernel takes a moment before it stamps the first packets
		return time.Since(sent), err
	}
	return from.arrived.Sub(sent), err
}

// A stampedConn blocks its thread in the kernel, and learns from there when bytes have arrived.
type stampedConn struct {
	socket  int
	replies *bufio.Reader
	arrived time.Time // of the bytes that were read last
}

func dialStamped(port string) (*stampedConn, error) {
	number, err := strconv.Atoi(port)
	if err != nil {
		return nil, err
	}
	c := &stampedConn{}
	if c.socket, err = unix.Socket(unix.AF_INET, unix.SOCK_STREAM, 0); err != nil {
		return nil, err
	}
	c.replies = bufio.NewReader(c)
	return c, errors.Join(unix.SetsockoptInt(c.socket, unix.SOL_SOCKET, unix.SO_TIMESTAMPNS, 1),
		unix.Connect(c.socket, &unix.SockaddrInet4{Port: number, Addr: [4]byte{127, 0, 0, 1}}))
}

func (c *stampedConn) Read(p []byte) (int, error) {
	var control [64]byte
	n, controlLen, _, _, err := unix.Recvmsg(c.socket, p, control[:], 0)
	switch {
	case errors.Is(err, unix.EINTR):
		return c.Read(p)
	case err != nil:
		return 0, err
	case n == 0:
		return 0, io.EOF
	}
	var at unix.Timespec
	if controlLen >= unix.CmsgLen(binary.Size(at)) {
		_, err = binary.Decode(control[unix.CmsgLen(0):], binary.NativeEndian, &at)
		c.arrived = time.Unix(at.Unix())
	}
	return n, err
}

// host is the machine on which this one runs, if this is a virtual one. It may give the processors to
// others in the middle of a request, for 30 ms and more.
type host struct {
	looked time.Time
	taken  time.Duration // at the last look
}

// hostTick is how exactly the kernel says how much time the host has taken.
const hostTick = 10 * time.Millisecond

// causes reports whether the host is to blame for most of the time that a request has just taken.
func (h *host) causes(took time.Duration) bool {
	long := took >= hostTick/2
	if !long && time.Since(h.looked) < hostTick {
		return false
	}
	if long {
		time.Sleep(hostTick) // until it has been counted
	}
	before := h.taken
	h.looked, h.taken = time.Now(), takenByHost()
	return long && h.taken-before >= took/2
}

// takenByHost is for how long other virtual machines have had the processors of this one so far; 0 when
// it is a real one.
func takenByHost() time.Duration {
	all, err := os.ReadFile("/proc/stat")
	if err != nil {
		return 0
	}
	// cpu user nice system idle iowait irq softirq steal ...
	first, _, _ := strings.Cut(string(all), "\n")
	fields := strings.Fields(first)
	if len(fields) < 9 {
		return 0
	}
	hundredths, _ := strconv.ParseInt(fields[8], 10, 64) // the kernel writes a number
	return time.Duration(hundredths) * time.Second / 100
}
