package main

import (
	"context"
	"crypto/tls"
	"errors"
	"fmt"
	"os"
	"path/filepath"
	"slices"
	"strconv"
	"time"

	"github.com/lockstep-db/lockstep/api/instance"
	"github.com/lockstep-db/lockstep/api/instance/instancetest"
	"github.com/lockstep-db/lockstep/controllers/objects/pki"
	"github.com/lockstep-db/lockstep/test/internal/testoperator"
)

// cluster is some of our servers in mode Auto, where one replica has to hold each write. This
// program is their operator.
type cluster struct {
	members []*node
	lease   time.Duration
	certs   string // the directory with the members' certificate
}

// node is an instance of a cluster.
type node struct {
	*server
	api *instance.Client
	id  string
	// endpoint is where replicas reach it.
	endpoint instance.Endpoint
}

func (m *node) orders() testoperator.Orders { return testoperator.Orders{API: m.api} }

// startCluster starts members, of which the first one leads. Call stop also after an error.
func startCluster(p program, members int, lease time.Duration) (*cluster, error) {
	c := &cluster{lease: lease}
	operator, err := c.certify()
	if err != nil {
		return c, err
	}
	for range members {
		if err := c.add(p, operator); err != nil {
			return c, err
		}
	}
	return c, c.assignRoles()
}

func (c *cluster) assignRoles() error {
	primary := c.members[0]
	err := c.promote(primary, 1)
	for _, m := range c.members[1:] {
		err = errors.Join(err, c.follow(m, primary, 1))
	}
	return err
}

func (c *cluster) stop() {
	for _, m := range c.members {
		m.api.Close()
		m.stop()
	}
	_ = os.RemoveAll(c.certs)
}

// certify writes the members' certificate, and returns the operator's.
func (c *cluster) certify() (*tls.Config, error) {
	name := pki.Cluster{Namespace: "default", Name: "bench"}
	keys, _, err := pki.Renew(name, pki.Material{}, time.Now())
	if err != nil {
		return nil, err
	}
	if c.certs, err = os.MkdirTemp("", "lockstep-bench"); err != nil {
		return nil, err
	}
	pem, files := keys.ForServer(), c.files()
	for file, content := range map[string][]byte{files.Cert: pem.Cert, files.Key: pem.Key, files.CA: pem.CA} {
		if err := os.WriteFile(file, content, 0o600); err != nil {
			return nil, err
		}
	}
	return instance.ClientTLS(keys.ForOperator(), pki.ServerName(name))
}

func (c *cluster) files() instance.Files {
	return instance.Files{Cert: filepath.Join(c.certs, "api.crt"), Key: filepath.Join(c.certs, "api.key"), CA: filepath.Join(c.certs, "ca.crt")}
}

// add starts a member, which has no role yet.
func (c *cluster) add(p program, operator *tls.Config) error {
	port, err := freePort()
	if err != nil {
		return err
	}
	p.args = slices.Concat(p.args, testoperator.Directives("bench", fmt.Sprint("bench-", len(c.members)+1), c.files()),
		[]string{"--shutdown-timeout", "0", "--lockstep-api-port", strconv.Itoa(port), "--lockstep-http-port", "0"})
	s, err := start(p)
	if err != nil {
		return err
	}
	m := &node{server: s, api: instance.NewClient(loopback(port), operator)}
	m.endpoint = instance.Endpoint{Host: "127.0.0.1", Port: s.tlsPort, TLS: true}
	if p.plainLinks {
		m.endpoint.Port, m.endpoint.TLS = s.port, false
	}
	c.members = append(c.members, m)
	st, err := m.await("has loaded its data", func(st *instance.Status) bool { return st.Loading == nil })
	if err != nil {
		return err
	}
	m.id = st.InstanceID
	_, err = instancetest.Admit(context.Background(), m.api)
	return err
}

func (c *cluster) promote(m *node, epoch uint64) error {
	terms := &instance.SyncTerms{Replicas: 1, Buffered: true}
	for _, other := range c.members {
		if other != m {
			terms.Instances = append(terms.Instances, other.id)
		}
	}
	_, err := m.orders().Promote(context.Background(), instance.PromoteRequest{
		Epoch: epoch, Members: len(c.members), LeaseMillis: c.lease.Milliseconds(), Sync: terms,
	})
	return err
}

// follow makes m a replica, and waits until it has caught up.
func (c *cluster) follow(m, primary *node, epoch uint64) error {
	if _, err := m.orders().Follow(context.Background(), instance.FollowRequest{
		Epoch: epoch, LeaseMillis: c.lease.Milliseconds(),
		Primary: primary.endpoint,
	}); err != nil {
		return err
	}
	_, err := m.await("has caught up", func(st *instance.Status) bool {
		return st.CaughtUp && st.Upstream != nil && st.Upstream.State == instance.LinkConnected
	})
	return err
}

// await returns the first status that is as wanted. The API need not listen yet.
func (m *node) await(what string, ok func(*instance.Status) bool) (st *instance.Status, err error) {
	if eventually(func() bool {
		st, err = m.api.Status(context.Background())
		return err == nil && ok(st)
	}) {
		return st, nil
	}
	return nil, errors.Join(fmt.Errorf("waited in vain until the instance on port %d %s", m.port, what), err)
}

// eventually reports whether something comes true within half a minute.
func eventually(ok func() bool) bool {
	for deadline := time.Now().Add(30 * time.Second); !ok(); time.Sleep(20 * time.Millisecond) {
		if time.Now().After(deadline) {
			return false
		}
	}
	return true
}
