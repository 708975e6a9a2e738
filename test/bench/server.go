package main

import (
	"bufio"
	"errors"
	"fmt"
	"io"
	"net"
	"os"
	"os/exec"
	"path/filepath"
	"regexp"
	"slices"
	"strconv"
	"sync"
	"time"

	"github.com/lockstep-db/lockstep/test/rig"
)

// server is one server process under measurement, on a port of its own.
type server struct {
	name          string
	port, tlsPort int
	cmd           *exec.Cmd
	running       *rig.Process // of cmd
	dir           string
	replicas      []*server // whose CPU time counts as this server's

	traced  chan struct{} // closed when stderr has ended
	mu      sync.Mutex    // guards collect
	collect gcSummary
}

type gcSummary struct {
	count              int
	longestPauseMillis float64
	pausedMillis       float64 // all pauses together
	cpuPercent         float64 // of the whole process since its start, as the runtime says
}

// A program is a server that can be started.
type program struct {
	name string // such as "Valkey 9.1.0"
	path string
	ours bool
	// plainLinks has a cluster of ours replicate without TLS.
	plainLinks bool
	args       []string // beside those that all get
	// under is a command that runs the program in its own process; nil: none does.
	under []string
}

var versionLine = regexp.MustCompile(`^(\w+) server v=(\S+)`)

// identify asks a program for its name and version.
func identify(path string) (program, error) {
	out, err := exec.Command(path, "--version").Output()
	if err != nil {
		return program{}, fmt.Errorf("run %s: %w", path, err)
	}
	m := versionLine.FindSubmatch(out)
	if m == nil {
		return program{}, fmt.Errorf("%s --version says %q, which names no server", path, out)
	}
	return program{name: fmt.Sprintf("%s %s", m[1], m[2]), path: path}, nil
}

// startAll starts ours first and then the others. After an error the servers that run are
// returned as well.
func startAll(cfg config) ([]*server, error) {
	var servers []*server
	for _, p := range cfg.programs {
		s, err := start(p)
		if err != nil {
			return servers, err
		}
		servers = append(servers, s)
	}
	return servers, nil
}

func stopAll(servers []*server) {
	for _, s := range servers {
		s.stop()
	}
}

func start(p program) (*server, error) {
	dir, err := os.MkdirTemp("", "lockstep-bench")
	if err != nil {
		return nil, err
	}
	s := &server{name: p.name, dir: dir}
	args, err := s.prepare()
	if err != nil {
		return nil, err
	}
	line := slices.Concat(p.under, []string{p.path}, args, p.args)
	s.cmd = exec.Command(line[0], line[1:]...)
	if p.ours {
		s.cmd.Env = append(os.Environ(), "GODEBUG=gctrace=1")
	}
	if err := s.run(); err != nil {
		return nil, err
	}
	return s, nil
}

// prepare chooses ports, puts a certificate into the server's directory, and returns the arguments
// with which every server is started.
func (s *server) prepare() (args []string, err error) {
	if s.port, err = freePort(); err != nil {
		return nil, err
	}
	if s.tlsPort, err = freePort(); err != nil {
		return nil, err
	}
	if err := writeCertificate(s.dir); err != nil {
		return nil, err
	}
	return []string{"--port", strconv.Itoa(s.port), "--bind", "127.0.0.1", "--save", "", "--dir", s.dir, "--maxclients", "20000",
		"--tls-port", strconv.Itoa(s.tlsPort), "--tls-cert-file", filepath.Join(s.dir, "cert.pem"),
		"--tls-key-file", filepath.Join(s.dir, "key.pem"), "--tls-auth-clients", "no"}, nil
}

// process is the number of the server's process, which is this one while a profile is made.
func (s *server) process() int {
	if s.cmd == nil {
		return os.Getpid()
	}
	return s.cmd.Process.Pid
}

// run starts the process, and waits until it listens.
func (s *server) run() error {
	trace, stderr, err := os.Pipe()
	if err != nil {
		return err
	}
	s.traced = make(chan struct{})
	go s.readTrace(trace, s.traced)
	s.cmd.Stdout, s.cmd.Stderr = stderr, stderr
	s.running, err = rig.Launch(s.cmd, "")
	stderr.Close() // the trace ends with the server's copy
	if err != nil {
		return err
	}
	if err := s.waitReady(); err != nil {
		s.stop()
		return err
	}
	return nil
}

// restart kills the process and starts it again with its files. It returns when the server has
// loaded them, and how long that took.
func (s *server) restart() (time.Duration, error) {
	s.kill()
	env := s.cmd.Env
	s.cmd = exec.Command(s.cmd.Path, s.cmd.Args[1:]...)
	s.cmd.Env = env
	began := time.Now()
	if err := s.run(); err != nil {
		return 0, err
	}
	err := s.waitLoaded()
	return time.Since(began), err
}

// waitLoaded waits until the server has its data. One with a log answers LOADING also while it begins an empty one.
func (s *server) waitLoaded() error {
	for {
		now, err := s.info("persistence")
		if err != nil || now["loading"] == "0" {
			return err
		}
		time.Sleep(10 * time.Millisecond)
	}
}

func (s *server) waitReady() error {
	var last error
	for deadline := time.Now().Add(10 * time.Second); time.Now().Before(deadline); time.Sleep(20 * time.Millisecond) {
		conn, err := net.Dial("tcp", loopback(s.port))
		if err == nil {
			return conn.Close()
		}
		last = err
	}
	return fmt.Errorf("%s does not answer on port %d: %w", s.name, s.port, last)
}

// stop ends the process that start began and removes its directory.
func (s *server) stop() {
	// In order, if that is quick: a log that was killed leaves shared memory for its next start.
	s.running.Terminate(2 * time.Second)
	<-s.traced
	_ = os.RemoveAll(s.dir)
}

func (s *server) kill() {
	s.running.Kill()
	<-s.traced
}

// A line of the runtime's trace:
// gc 7 @2.104s 1%: 0.018+1.3+0.003 ms clock, ...
// The first and the third number of the sum are the two pauses.
var traceLine = regexp.MustCompile(`^gc \d+ @[\d.]+s (\d+)%: ([\d.]+)\+[\d.]+\+([\d.]+) ms clock`)

func (s *server) readTrace(r io.ReadCloser, ended chan<- struct{}) {
	defer r.Close()
	defer close(ended)
	lines := bufio.NewScanner(r)
	for lines.Scan() {
		m := traceLine.FindStringSubmatch(lines.Text())
		if m == nil {
			continue
		}
		percent, _ := strconv.ParseFloat(m[1], 64) // the expression admits digits only
		first, _ := strconv.ParseFloat(m[2], 64)
		last, _ := strconv.ParseFloat(m[3], 64)
		s.mu.Lock()
		s.collect.count++
		s.collect.cpuPercent = percent
		s.collect.pausedMillis += first + last
		s.collect.longestPauseMillis = max(s.collect.longestPauseMillis, first, last)
		s.mu.Unlock()
	}
}

func (s *server) gc() gcSummary {
	s.mu.Lock()
	defer s.mu.Unlock()
	return s.collect
}

// cpuTime is what a process has used so far.
type cpuTime struct {
	micros             float64 // exact
	ticks, kernelTicks float64 // of a hundredth of a second each: all, and those in the kernel
}

func (s *server) cpu() (cpuTime, error) {
	exact, exactErr := rig.CPUTime(s.process())
	user, system, err := rig.CPUTicks(s.process())
	sum := cpuTime{micros: micros(exact), ticks: float64(user + system), kernelTicks: float64(system)}
	for _, replica := range s.replicas {
		its, replicaErr := replica.cpu()
		sum, err = cpuTime{sum.micros + its.micros, sum.ticks + its.ticks, sum.kernelTicks + its.kernelTicks}, errors.Join(err, replicaErr)
	}
	return sum, errors.Join(exactErr, err)
}

func (s *server) residentBytes() (int64, error) { return rig.ResidentBytes(s.process()) }

func freePort() (int, error) {
	l, err := net.Listen("tcp", "127.0.0.1:0")
	if err != nil {
		return 0, err
	}
	return l.Addr().(*net.TCPAddr).Port, l.Close()
}
