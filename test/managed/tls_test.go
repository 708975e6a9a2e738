package managed

import (
	"crypto/tls"
	"fmt"
	"net"
	"strconv"
	"strings"
	"sync/atomic"
	"testing"
	"time"

	"github.com/lockstep-db/lockstep/api/instance/instancetest"
	"github.com/lockstep-db/lockstep/server/servertest"
)

// Clusters whose clients encrypt, and whose instances then do so among themselves.

// startEncrypted runs a member whose port for clients speaks TLS, with the certificate that
// clients has issued as name.
func (c *cluster) startEncrypted(name string, clients *servertest.Authority, more ...string) *member {
	c.t.Helper()
	port := servertest.FreePort(c.t)
	directives := []string{"--port", "0", "--tls-port", strconv.Itoa(port), "--tls-auth-clients", "no",
		"--tls-cert-file", clients.File(name + ".pem"), "--tls-key-file", clients.File(name + ".key")}
	m := c.startProcess(name, append(directives, more...)...)
	m.Port, m.Addr = port, net.JoinHostPort("127.0.0.1", strconv.Itoa(port))
	return m
}

func newClientAuthority(t *testing.T) *servertest.Authority {
	t.Helper()
	ca := servertest.NewAuthority(t)
	ca.Issue(t, "demo-1")
	ca.Issue(t, "demo-2")
	return ca
}

// TestInstancesFollowEachOtherWhileTLSIsTurnedOnOrOff: a rolling update replaces one after the
// other, so for a while some encrypt and others do not.
func TestInstancesFollowEachOtherWhileTLSIsTurnedOnOrOff(t *testing.T) {
	t.Parallel()
	for _, tt := range []struct{ primary, replica bool }{{true, true}, {true, false}, {false, true}} {
		t.Run(fmt.Sprintf("primary %v, replica %v", tt.primary, tt.replica), func(t *testing.T) {
			c, ca := newCluster(t, longLease), newClientAuthority(t)
			start := func(name string, encrypted bool) *member {
				if encrypted {
					return c.startEncrypted(name, ca)
				}
				return c.startProcess(name)
			}
			primary, replica := start("demo-1", tt.primary), start("demo-2", tt.replica)
			if got := primary.status().TLS; got != tt.primary {
				t.Errorf("the status says TLS: %v", got)
			}
			primary.lead(replica)
			primary.encryptedOrNot(ca).Must("OK", "SET", "key", "value")
			replica.caughtUp(primary)
			replica.encryptedOrNot(ca).Must("value", "GET", "key")
		})
	}
}

// encryptedOrNot is a client of m, which encrypts if m does.
func (m *member) encryptedOrNot(ca *servertest.Authority) *servertest.Client {
	m.t.Helper()
	if m.status().TLS {
		return servertest.DialTLS(m.t, m.Addr, ca.Config(m.t, ""))
	}
	return m.Client(m.t)
}

// TestNobodyPassesForAnInstance: who asks for the name of the instances is taken for one of
// them, and needs their certificate, even if clients need none.
func TestNobodyPassesForAnInstance(t *testing.T) {
	t.Parallel()
	c, ca := newCluster(t, longLease), newClientAuthority(t)
	m := c.startEncrypted("demo-1", ca)
	m.promote(1, 1)
	for name, certificates := range map[string][]tls.Certificate{
		"without a certificate":        nil,
		"with that of a client":        ca.Config(t, "demo-2").Certificates,
		"with that of an operator":     c.authority.ClientTLS().Certificates,
		"with that of another cluster": instancetest.New(t).ClientTLS().Certificates,
	} {
		conn, err := tls.Dial("tcp", m.Addr, &tls.Config{ServerName: instancetest.Name, InsecureSkipVerify: true, Certificates: certificates})
		if err == nil { // a client learns of the refusal when it reads
			_ = conn.SetDeadline(time.Now().Add(servertest.Deadline))
			_, _ = conn.Write(servertest.Request("PING"))
			_, err = conn.Read(make([]byte, 10))
			conn.Close()
		}
		if err == nil {
			t.Errorf("%s: somebody was answered", name)
		}
	}
}

// TestClientsChangeOverOneAfterTheOther: one port serves both kinds.
func TestClientsChangeOverOneAfterTheOther(t *testing.T) {
	t.Parallel()
	c, ca := newCluster(t, longLease), newClientAuthority(t)
	m := c.startEncrypted("demo-1", ca, "--lockstep-tls-plaintext", "yes")
	m.promote(1, 1)
	silent := m.Client(t) // it has connected, and waits with its first command
	for range 3 {
		m.Client(t).Must("OK", "SET", "key", "value")
		servertest.DialTLS(t, m.Addr, ca.Config(t, "")).Must("value", "GET", "key")
	}
	silent.Must("value", "GET", "key")
	strict := c.startEncrypted("demo-2", ca)
	plain := strict.Client(t)
	plain.Send("PING")
	if said := plain.AwaitClose(); strings.Contains(said, "PONG") {
		t.Errorf("a server that insists on TLS has answered %q", said)
	}
}

// TestRenewedCertificatesDisturbNobody: connections stay, and new ones see the new certificate.
func TestRenewedCertificatesDisturbNobody(t *testing.T) {
	t.Parallel()
	const renewals = 100
	c, ca := newCluster(t, longLease), newClientAuthority(t)
	primary, replica := c.startEncrypted("demo-1", ca), c.startEncrypted("demo-2", ca)
	primary.lead(replica)
	config := ca.Config(t, "")
	var written atomic.Int64
	lasting := servertest.DialTLS(t, primary.Addr, config)
	stop := steady(time.Millisecond, func() {
		lasting.Must("OK", "SET", "key", fmt.Sprint(written.Add(1)))
		fresh := servertest.DialTLS(t, primary.Addr, config)
		fresh.Must("PONG", "PING")
		fresh.Close()
	})
	admin := servertest.DialTLS(t, primary.Addr, config)
	shown := map[string]bool{}
	for n := range renewals {
		// The server looks at its files every second. Other names have it look at once.
		name := fmt.Sprintf("renewed-%d", n%2)
		ca.Issue(t, name)
		admin.Must("OK", "CONFIG", "SET", "tls-cert-file", ca.File(name+".pem"), "tls-key-file", ca.File(name+".key"))
		conn, err := tls.Dial("tcp", primary.Addr, config)
		if err != nil {
			t.Fatal(err)
		}
		shown[conn.ConnectionState().PeerCertificates[0].SerialNumber.String()] = true
		conn.Close()
	}
	stop()
	if len(shown) != renewals {
		t.Errorf("clients have seen %d certificates, %d were issued", len(shown), renewals)
	}
	replica.caughtUp(primary)
	if up := replica.status().Upstream; up.FullSyncs != 1 || up.PartialSyncs != 0 {
		t.Errorf("the replica's link did not last: %+v", up)
	}
	t.Logf("%d writes during %d renewals", written.Load(), renewals)
}

// TestARenewedCertificateIsFoundInItsFiles, without anybody telling the server.
func TestARenewedCertificateIsFoundInItsFiles(t *testing.T) {
	t.Parallel()
	c, ca := newCluster(t, longLease), newClientAuthority(t)
	m := c.startEncrypted("demo-1", ca)
	serial := func() string {
		conn, err := tls.Dial("tcp", m.Addr, ca.Config(t, ""))
		if err != nil {
			t.Fatal(err)
		}
		defer conn.Close()
		return conn.ConnectionState().PeerCertificates[0].SerialNumber.String()
	}
	before := serial()
	ca.Issue(t, "demo-1")
	servertest.Until(t, "the new certificate is shown", func() error {
		if now := serial(); now == before {
			return fmt.Errorf("still %s", now)
		}
		return nil
	})
}

// TestManyClientsWithoutTLSAreProxiedOverIt, as in a default cluster. They are more than may shake hands at once.
func TestManyClientsWithoutTLSAreProxiedOverIt(t *testing.T) {
	t.Parallel()
	c, ca := newCluster(t, longLease), newClientAuthority(t)
	old := c.startEncrypted("demo-1", ca, "--lockstep-tls-plaintext", "yes")
	next := c.startEncrypted("demo-2", ca) // which refuses plain text
	old.lead(next)
	next.caughtUp(old)
	old.replicaOnline()
	clients := make([]*servertest.Client, 50)
	for i := range clients {
		clients[i] = old.Client(t)
		clients[i].Must("PONG", "PING")
	}
	changePrimary(old, next)
	for i, client := range clients {
		client.Send("SADD", "proxied", strconv.Itoa(i))
	}
	for _, client := range clients {
		expectReplies(t, client, "1")
	}
	next.encryptedOrNot(ca).Must(strconv.Itoa(len(clients)), "SCARD", "proxied")
}
