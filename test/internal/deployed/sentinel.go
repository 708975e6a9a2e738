package deployed

import (
	"context"
	"errors"
	"fmt"
	"net"
	"os"
	"os/exec"
	"path/filepath"
	"regexp"
	"strings"
	"syscall"
	"time"

	"github.com/lockstep-db/lockstep/test/rig"
)

// A Peer describes a cluster of Redis or Valkey that is set up like a Lockstep cluster.
type Peer struct {
	Program string
	Dir     string // empty, and the caller's to remove
	Host    string // a local address whose ports are all free
	Setup   Setup

	Config            string        // what the operator has written for Lockstep
	DownAfter         time.Duration // the operator's detection timeout
	CertFile, KeyFile string        // these three only with TLS, or PeersEncrypt
	CAFile            string
}

const (
	members           = 3
	firstServerPort   = 7000
	firstSentinelPort = 27000
	linkPortOffset    = 100 // from a server's port to the one for encrypted links
)

// sentinelCluster is three servers and three Sentinels.
type sentinelCluster struct {
	Peer
	ask       func(address string, command ...string) (string, error)
	password  string
	processes map[int]*rig.Process // by port
}

var versionLine = regexp.MustCompile(`^(\w+) server v=(\S+)`)

// Start starts a contestant with the password and the TLS settings of another. Call stop also after an error.
func (p Peer) Start(ctx context.Context, like *Contestant) (c *Contestant, stop func(), err error) {
	s := &sentinelCluster{Peer: p, password: like.Password, processes: map[int]*rig.Process{}}
	out, err := exec.Command(p.Program, "--version").Output()
	version := versionLine.FindStringSubmatch(string(out))
	if version == nil {
		return nil, s.stop, errors.Join(fmt.Errorf("%s --version names no server: %q", p.Program, out), err)
	}
	c = &Contestant{Cluster: s, Name: version[1] + " " + version[2], Password: like.Password, TLS: like.TLS,
		waits: p.Setup.Quorum || p.Setup.Peers == PeersWait}
	s.ask = func(address string, command ...string) (string, error) { return c.ask(ctx, address, command) }
	for i := range members {
		err = errors.Join(err, s.startServer(firstServerPort+i, s.address(firstServerPort)))
		if s.isWatched() {
			err = errors.Join(err, s.startSentinel(firstSentinelPort+i))
		}
	}
	return c, s.stop, err
}

// isWatched is false where replicas use another port than clients, since Sentinels would undo that.
func (s *sentinelCluster) isWatched() bool { return s.Setup.Peers != PeersEncrypt }

func (s *sentinelCluster) address(port int) string { return net.JoinHostPort(s.Host, fmt.Sprint(port)) }

// ownDirective matches what only Lockstep knows, and what names its ports and files.
var ownDirective = regexp.MustCompile(`(?m)^(lockstep-|tls-|port |dir ).*\n`)

func (s *sentinelCluster) startServer(port int, primary string) error {
	config := ownDirective.ReplaceAllString(s.Config, "") + fmt.Sprintf("masterauth %q\nreplica-announce-ip %s\n", s.password, s.Host)
	if s.Setup.Delay {
		config += "bind-source-addr " + s.Host + "\n" // by which the links are told from clients
	}
	isReplica := primary != s.address(port)
	switch s.Setup.Peers {
	case PeersEncrypt:
		config, primary = config+s.tlsDirectives(port+linkPortOffset), s.address(firstServerPort+linkPortOffset)
	case PeersCompress:
		config += "repl-compression lz4\nrdbcompression lz4\n"
	case PeersWait:
	}
	if isReplica {
		config += "replicaof " + strings.Replace(primary, ":", " ", 1) + "\n"
	}
	return s.start(port, config)
}

func (s *sentinelCluster) startSentinel(port int) error {
	// A split vote is repeated after twice the failover-timeout, which by default would be six minutes.
	config := fmt.Sprintf(`sentinel monitor bench %[1]s %[2]d 2
sentinel announce-ip %[1]s
sentinel auth-pass bench %[3]q
sentinel down-after-milliseconds bench %[4]d
sentinel failover-timeout bench 5000
`, s.Host, firstServerPort, s.password, s.DownAfter.Milliseconds())
	for i := 1; i < members; i++ { // it would look for them only every ten seconds
		config += fmt.Sprintf("sentinel known-replica bench %s %d\n", s.Host, firstServerPort+i)
	}
	return s.start(port, config, "--sentinel")
}

func (s *sentinelCluster) start(port int, config string, args ...string) error {
	dir := filepath.Join(s.Dir, fmt.Sprint(port))
	config += fmt.Sprintf("bind %s\ndir %q\nlogfile log\nrequirepass %q\n", s.Host, dir, s.password)
	if s.Setup.TLS {
		config += "port 0\n" + s.tlsDirectives(port)
	} else {
		config += fmt.Sprintf("port %d\n", port)
	}
	file := filepath.Join(dir, "server.conf")
	if err := errors.Join(os.MkdirAll(dir, 0o700), os.WriteFile(file, []byte(config), 0o600)); err != nil {
		return err
	}
	cmd := exec.Command(s.Program, append([]string{file}, args...)...)
	cmd.Stdout, cmd.Stderr = os.Stderr, os.Stderr         // a refused directive is reported there
	cmd.SysProcAttr = &syscall.SysProcAttr{Setpgid: true} // so that its forks can be killed with it
	process, err := rig.Launch(cmd, "")
	if err == nil {
		s.processes[port] = process
	}
	return err
}

// tlsDirectives name the cipher that Go chooses; OpenSSL's first choice costs more.
func (s *sentinelCluster) tlsDirectives(port int) string {
	return fmt.Sprintf("tls-port %d\ntls-cert-file %q\ntls-key-file %q\ntls-ca-cert-file %q\n", port, s.CertFile, s.KeyFile, s.CAFile) +
		"tls-auth-clients no\ntls-replication yes\ntls-ciphersuites TLS_AES_128_GCM_SHA256\n"
}

func (s *sentinelCluster) kill(port int) {
	process := s.processes[port]
	_ = syscall.Kill(-process.Cmd.Process.Pid, syscall.SIGKILL) // it may have exited
	_ = process.Wait()                                          // reports the signal
	delete(s.processes, port)
}

func (s *sentinelCluster) stop() {
	for port := range s.processes {
		s.kill(port)
	}
}

func (s *sentinelCluster) Instances() (all []Instance) {
	for port := firstServerPort; port < firstServerPort+members; port++ {
		all = append(all, Instance{s.address(port), s.processes[port].Cmd.Process.Pid})
	}
	return all
}

// Primary asks the first Sentinel, as client libraries do.
func (s *sentinelCluster) Primary() string {
	if !s.isWatched() {
		return s.address(firstServerPort)
	}
	return s.primaryOf(firstSentinelPort)
}

func (s *sentinelCluster) primaryOf(sentinel int) string {
	reply, _ := s.ask(s.address(sentinel), "SENTINEL", "GET-MASTER-ADDR-BY-NAME", "bench") // no answer, no primary
	return strings.Join(strings.Fields(reply), ":")
}

func (s *sentinelCluster) Rejoin(in Instance) error {
	for port := range s.processes {
		if s.address(port) == in.Address {
			s.kill(port)
			return s.startServer(port, s.Primary())
		}
	}
	return fmt.Errorf("no instance at %s", in.Address)
}

// Ready wants all Sentinels to agree, to know each other, and to have nothing against any instance.
func (s *sentinelCluster) Ready() error {
	for port := firstSentinelPort; port < firstSentinelPort+members && s.isWatched(); port++ {
		if s.primaryOf(port) != s.Primary() {
			return errors.New("the Sentinels disagree about the primary")
		}
		for _, want := range []struct {
			subcommand, role string
			count            int
		}{{"MASTER", "master", 1}, {"REPLICAS", "slave", members - 1}, {"SENTINELS", "sentinel", members - 1}} {
			reply, err := s.ask(s.address(port), "SENTINEL", want.subcommand, "bench")
			if err != nil {
				return err
			}
			reply = strings.ReplaceAll(reply, ",master_down", "") // Valkey keeps this flag on Sentinels after a failover
			if strings.Count(reply, " flags "+want.role+" ") != want.count {
				return fmt.Errorf("SENTINEL %s on port %d: %s", want.subcommand, port, reply)
			}
		}
	}
	return nil
}
