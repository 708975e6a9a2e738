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
	"github.com/lockstep-db/lockstep/controllers/pki"
)

// cluster is some of our servers in quorum mode, where one replica has to hold each write. This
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
}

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
	primary := c.members[0]
	err = c.promote(primary, 1)
	for _, m := range c.members[1:] {
		err = errors.Join(err, c.follow(m, primary, 1))
	}
	return c, err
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
	pem := keys.ForServer()
	for file, content := range map[string][]byte{"api.crt": pem.Cert, "api.key": pem.Key, "ca.crt": pem.CA} {
		if err := os.WriteFile(filepath.Join(c.certs, file), content, 0o600); err != nil {
			return nil, err
		}
	}
	return instance.ClientTLS(keys.ForOperator(), pki.ServerName(name))
}

// add starts a member, which has no role yet.
func (c *cluster) add(p program, operator *tls.Config) error {
	port, err := freePort()
	if err != nil {
		return err
	}
	p.args = slices.Concat(p.args, []string{"--lockstep-managed", "yes", "--lockstep-cluster", "default/bench",
		"--lockstep-instance-name", fmt.Sprint("bench-", len(c.members)+1), "--repl-diskless-sync-delay", "0", "--shutdown-timeout", "0",
		"--lockstep-api-port", strconv.Itoa(port), "--lockstep-http-port", "0", "--lockstep-api-cert-file", filepath.Join(c.certs, "api.crt"),
		"--lockstep-api-key-file", filepath.Join(c.certs, "api.key"), "--lockstep-api-ca-file", filepath.Join(c.certs, "ca.crt")})
	s, err := start(p)
	if err != nil {
		return err
	}
	m := &node{server: s, api: instance.NewClient(loopback(port), operator)}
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
	terms := &instance.SyncTerms{Replicas: 1}
	for _, other := range c.members {
		if other != m {
			terms.Instances = append(terms.Instances, other.id)
		}
	}
	st, err := m.api.Status(context.Background())
	if err != nil {
		return err
	}
	_, err = m.api.Promote(context.Background(), instance.PromoteRequest{
		Epoch: epoch, Members: len(c.members), LeaseMillis: c.lease.Milliseconds(), BootID: st.BootID, StatusSeq: st.Seq, Sync: terms,
	})
	return err
}

// follow makes m a replica, and waits until it has caught up.
func (c *cluster) follow(m, primary *node, epoch uint64) error {
	st, err := m.api.Status(context.Background())
	if err != nil {
		return err
	}
	if _, err = m.api.Follow(context.Background(), instance.FollowRequest{
		Epoch: epoch, BootID: st.BootID, StatusSeq: st.Seq, LeaseMillis: c.lease.Milliseconds(),
		Primary: instance.Endpoint{Host: "127.0.0.1", Port: primary.port},
	}); err != nil {
		return err
	}
	_, err = m.await("has caught up", func(st *instance.Status) bool {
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
