package main

import (
	"bufio"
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
)

// Clients of a real server run on other machines. Here they share the processors with it. So the
// client that measures how long others wait is a process of its own, which goes before all others:
// it waits for the server alone, and never for a processor.

const (
	// probeCommand, followed by a port, makes this program the probe.
	probeCommand = "probe"
	// pauseOfProbe is the time between a reply and the next request.
	pauseOfProbe = 200 * time.Microsecond
)

// felt is how long the GETs of one client take while something happens.
func felt(port int, happen func() error) (times []time.Duration, err error) {
	self, err := os.Executable()
	if err != nil {
		return nil, fmt.Errorf("find this program: %w", err)
	}
	probe := exec.Command(self, probeCommand, strconv.Itoa(port))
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

// runProbe sends GETs until the input ends, and then prints how many nanoseconds each took.
func runProbe(port string) error {
	runtime.LockOSThread()
	// Without the right to do this, it is a process like the others.
	_ = syscall.Setpriority(syscall.PRIO_PROCESS, 0, -20)
	conn, err := dialBlocking(port)
	if err != nil {
		return fmt.Errorf("connect the probe: %w", err)
	}
	ended := make(chan error, 1)
	go func() {
		_, err := io.Copy(io.Discard, os.Stdin)
		ended <- err
	}()
	request, replies := encode([]string{"GET", "probe"}), bufio.NewReader(conn)
	var times []time.Duration
	host := host{taken: takenByHost()}
	fmt.Println("begun")
	for {
		sent := time.Now()
		_, err := conn.Write(request)
		if err := errors.Join(err, skipReply(replies)); err != nil {
			return fmt.Errorf("probe: %w", err)
		}
		if took := time.Since(sent); !host.causes(took) {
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

// dialBlocking returns a connection that blocks its thread in the kernel. So no time passes between
// the arrival of a reply and its reader.
func dialBlocking(port string) (io.ReadWriter, error) {
	number, err := strconv.Atoi(port)
	if err != nil {
		return nil, err
	}
	socket, err := syscall.Socket(syscall.AF_INET, syscall.SOCK_STREAM, 0)
	if err != nil {
		return nil, err
	}
	if err := syscall.Connect(socket, &syscall.SockaddrInet4{Port: number, Addr: [4]byte{127, 0, 0, 1}}); err != nil {
		return nil, err
	}
	return os.NewFile(uintptr(socket), "probe"), nil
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
