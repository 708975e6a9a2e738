package shards

import (
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"strconv"
	"sync"
	"syscall"
	"testing"
	"time"

	"github.com/lockstep-db/lockstep/api/instance"
	"github.com/lockstep-db/lockstep/internal/slots"
	"github.com/lockstep-db/lockstep/server/servertest"
)

// Member is an instance of a shard. Like a pod, it has a new address after each start.
type Member struct {
	*servertest.Instance
	Name string
	API  *instance.Client

	t        testing.TB
	shard    *Shard
	id       string
	away     bool   // killed or frozen
	endLease func() // stops the renewals
}

func (m *Member) start(dir string) {
	m.t.Helper()
	set, files := m.shard.set, m.shard.identity.files
	apiPort, tlsPort := strconv.Itoa(servertest.FreePort(m.t)), servertest.FreePort(m.t)
	args := []string{
		"--lockstep-managed", "yes", "--lockstep-cluster", "default/" + m.shard.Name, "--lockstep-instance-name", m.Name,
		"--lockstep-api-bind", "127.0.0.1", "--lockstep-api-port", apiPort, "--lockstep-http-port", "0",
		"--lockstep-api-cert-file", files.Cert, "--lockstep-api-key-file", files.Key, "--lockstep-api-ca-file", files.CA,
		"--dir", dir, "--enable-debug-command", "yes", "--repl-diskless-sync-delay", "0",
		"--shutdown-timeout", "0", // a primary would wait for a successor
	}
	if set.options.AOF {
		args = append(args, "--appendonly", "yes")
	}
	if ca := set.CA; ca != nil {
		args = append(args, "--port", "0", "--tls-port", strconv.Itoa(tlsPort), "--tls-auth-clients", "no",
			"--tls-cert-file", ca.File("server.pem"), "--tls-key-file", ca.File("server.key"))
	}
	if args = append(args, set.options.Directives...); set.options.Program == "" {
		m.Instance = servertest.StartProcess(m.t, args...)
	} else {
		m.Instance = servertest.StartBinary(m.t, set.options.Program, args...)
	}
	if set.CA != nil {
		m.Port, m.Addr = tlsPort, fmt.Sprint("127.0.0.1:", tlsPort)
	}
	m.API, m.away, m.endLease = instance.NewClient("127.0.0.1:"+apiPort, m.shard.identity.operator), false, func() {}
	m.t.Cleanup(m.API.Close)
	process := m.Instance
	m.t.Cleanup(func() {
		if process.Kill(); m.t.Failed() {
			m.t.Logf("log of %s at %s:\n%s", m.Name, process.Addr, process.Log())
		}
	})
	m.id = m.admit().InstanceID
}

// Client connects and logs in.
func (m *Member) Client() (c *servertest.Client) {
	m.t.Helper()
	if ca := m.shard.set.CA; ca != nil {
		c = servertest.DialTLS(m.t, m.Addr, ca.Config(m.t, ""))
	} else {
		c = servertest.Dial(m.t, m.Addr)
	}
	if password := m.shard.set.options.Password; password != "" {
		c.Must("OK", "AUTH", password)
	}
	return c
}

// Endpoint is where other servers reach it.
func (m *Member) Endpoint() *instance.Endpoint {
	return &instance.Endpoint{Host: "127.0.0.1", Port: m.Port, TLS: m.shard.set.options.TLS, Name: m.shard.identity.name}
}

// Status returns the last one that it has made.
func (m *Member) Status() *instance.Status {
	m.t.Helper()
	return m.must(m.API.Status(m.context()))
}

// Until waits for a status, and returns it.
func (m *Member) Until(what string, ok func(*instance.Status) bool) (st *instance.Status) {
	m.t.Helper()
	servertest.Until(m.t, m.Name+": "+what, func() error {
		if st = m.Status(); !ok(st) {
			text, _ := json.Marshal(st) // it came as JSON
			return fmt.Errorf("the status is %s", text)
		}
		return nil
	})
	return st
}

// watch is Until for work on millions of keys: it waits longer, and costs the server less than polling.
func (m *Member) watch(what string, ok func(*instance.Status) bool) (last *instance.Status) {
	m.t.Helper()
	ctx, cancel := context.WithTimeout(m.t.Context(), time.Minute)
	defer cancel()
	err := m.API.Watch(ctx, servertest.Deadline, func(st *instance.Status) error {
		if last = st; ok(st) {
			return errors.New("seen")
		}
		return nil
	})
	if last == nil || !ok(last) {
		text, _ := json.Marshal(last) // it came as JSON
		m.t.Fatalf("%s: waiting until %s: %v; the status is %s", m.Name, what, err, text)
	}
	return last
}

// Ledger is that of Status.
func (m *Member) Ledger() slots.Ledger {
	m.t.Helper()
	return m.ledgerIn(m.Status())
}

func (m *Member) ledgerIn(st *instance.Status) slots.Ledger {
	m.t.Helper()
	if st.Shard == nil {
		m.t.Fatalf("%s, of version %s, cannot be part of a shard", m.Name, st.Version)
	}
	l, err := slots.ParseLedger(st.Shard.Ledger)
	if err != nil {
		m.t.Fatal(err)
	}
	return l
}

// offset asks INFO, since the last status may lack the last writes.
func (m *Member) offset() int64 {
	m.t.Helper()
	c := m.Client()
	defer c.Close()
	offset, err := strconv.ParseInt(c.Info("replication")["master_repl_offset"], 10, 64)
	if err != nil {
		m.t.Fatal(err)
	}
	return offset
}

// Kill sends SIGKILL. Nobody takes its place before Shard.Failover.
func (m *Member) Kill() {
	m.Instance.Kill()
	m.endLease()
	m.away = true
}

// Freeze sends SIGSTOP.
func (m *Member) Freeze() {
	m.t.Helper()
	m.endLease()
	m.Signal(m.t, syscall.SIGSTOP)
	m.away = true
}

// Thaw sends SIGCONT. It learns of a failover that it has missed only by Rejoin.
func (m *Member) Thaw() {
	m.t.Helper()
	m.Signal(m.t, syscall.SIGCONT)
	if m.away = false; m == m.shard.Primary {
		m.keepLease()
	}
}

// Restart kills it, starts it on its volume, and has it Rejoin.
func (m *Member) Restart() {
	m.t.Helper()
	m.Kill()
	m.start(m.Dir)
	m.Rejoin()
}

// Replace is Restart on an empty volume. It counts for a quorum from the next promotion on.
func (m *Member) Replace() {
	m.t.Helper()
	m.Dir = m.t.TempDir()
	m.Restart()
}

// Rejoin sends it the map, and has it follow the primary if one acts. Otherwise it waits for Shard.Failover.
func (m *Member) Rejoin() {
	m.t.Helper()
	m.shard.set.SendMap()
	if primary := m.shard.Primary; m != primary && !primary.away && primary.Status().Role == instance.RolePrimary {
		m.follow()
	}
}

func (m *Member) follow() {
	m.t.Helper()
	s, st := m.shard, m.Status()
	m.must(m.API.Follow(m.context(), instance.FollowRequest{
		Epoch: s.Epoch, BootID: st.BootID, StatusSeq: st.Seq, Primary: *s.Primary.Endpoint(), LeaseMillis: s.set.options.Lease.Milliseconds(),
	}))
	m.Until("it is connected", func(st *instance.Status) bool {
		return st.Upstream != nil && st.Upstream.Address == s.Primary.Addr && st.Upstream.State == instance.LinkConnected
	})
}

// keepLease renews the lease of the present epoch until endLease.
func (m *Member) keepLease() {
	m.endLease()
	ctx, cancel := context.WithCancel(context.Background())
	api, epoch, ticks := m.API, m.shard.Epoch, time.Tick(m.shard.set.options.Lease/8)
	var renewing sync.WaitGroup
	renewing.Go(func() {
		for ctx.Err() == nil {
			if st, err := api.Status(ctx); err == nil {
				_, _ = api.Lease(ctx, instance.LeaseRequest{Epoch: epoch, BootID: st.BootID, StatusSeq: st.Seq}) // a deposed primary refuses
			}
			select {
			case <-ticks:
			case <-ctx.Done():
			}
		}
	})
	m.endLease = func() { cancel(); renewing.Wait() }
	m.t.Cleanup(m.endLease)
}

func (m *Member) context() context.Context {
	ctx, cancel := context.WithTimeout(context.Background(), servertest.Deadline)
	m.t.Cleanup(cancel)
	return ctx
}

func (m *Member) must(st *instance.Status, err error) *instance.Status {
	m.t.Helper()
	if err != nil {
		m.t.Fatalf("%s: %v", m.Name, err)
	}
	return st
}
