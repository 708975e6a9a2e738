package rig

import (
	"context"
	"fmt"
	"testing"

	"github.com/lockstep-db/lockstep/api/instance"
	"github.com/lockstep-db/lockstep/api/instance/instancetest"
	"github.com/lockstep-db/lockstep/server/servertest"
)

// Member is one instance of a cluster without an operator: the test plays it.
type Member struct {
	*servertest.Instance
	t    *testing.T
	Name string
	Api  *instance.Client
}

func StartMembers(t *testing.T, names ...string) []*Member {
	t.Helper()
	ca := instancetest.New(t)
	var all []*Member
	for _, name := range names {
		files := ca.WriteServer(t.TempDir())
		i := servertest.Start(t, "--lockstep-managed", "yes", "--lockstep-cluster", "test/demo", "--lockstep-instance-name", name,
			"--lockstep-http-port", "0", "--repl-diskless-sync-delay", "0", "--lockstep-api-bind", "127.0.0.1",
			"--lockstep-api-cert-file", files.Cert, "--lockstep-api-key-file", files.Key, "--lockstep-api-ca-file", files.CA)
		m := &Member{Instance: i, t: t, Name: name, Api: instance.NewClient(i.Server.APIAddr().String(), ca.ClientTLS())}
		t.Cleanup(m.Api.Close)
		if _, err := instancetest.Admit(t.Context(), m.Api); err != nil {
			t.Fatalf("admit clients to %s: %v", name, err)
		}
		all = append(all, m)
	}
	return all
}

const TestLease = 3000 // milliseconds

func (m *Member) Promote(epoch uint64, members int) {
	m.t.Helper()
	st := m.Status()
	r := instance.PromoteRequest{Epoch: epoch, Members: members, LeaseMillis: TestLease, BootID: st.BootID, StatusSeq: st.Seq}
	if _, err := m.Api.Promote(context.Background(), r); err != nil {
		m.t.Fatalf("promote %s: %v", m.Name, err)
	}
}

func (m *Member) Follow(epoch uint64, primary *Member, source *Member) {
	m.t.Helper()
	st := m.Status()
	r := instance.FollowRequest{Epoch: epoch, BootID: st.BootID, StatusSeq: st.Seq, Primary: instance.Endpoint{Host: "127.0.0.1", Port: primary.Port}, LeaseMillis: TestLease}
	if source != nil {
		r.Source = &instance.Endpoint{Host: "127.0.0.1", Port: source.Port}
	}
	if _, err := m.Api.Follow(context.Background(), r); err != nil {
		m.t.Fatalf("%s follows %s: %v", m.Name, primary.Name, err)
	}
}

func (m *Member) HandOver(epoch uint64, target *instance.Status) {
	m.t.Helper()
	st := m.Status()
	if _, err := m.Api.Handover(context.Background(), instance.HandoverRequest{
		Epoch: epoch, BootID: st.BootID, StatusSeq: st.Seq, TargetInstanceID: target.InstanceID, TimeoutMillis: 500,
	}); err != nil {
		m.t.Fatalf("%s hands over: %v", m.Name, err)
	}
}

func (m *Member) Status() *instance.Status {
	m.t.Helper()
	st, err := m.Api.Status(context.Background())
	if err != nil {
		m.t.Fatalf("status of %s: %v", m.Name, err)
	}
	return st
}

func (m *Member) Write(key, value string) {
	m.t.Helper()
	servertest.Until(m.t, "a write on "+m.Name, func() error {
		if got := fmt.Sprint(servertest.Dial(m.t, m.Addr).Do("SET", key, value)); got != "OK" {
			return fmt.Errorf("SET: %s", got)
		}
		return nil
	})
}

func (m *Member) UntilHas(key, value string) {
	m.t.Helper()
	servertest.Until(m.t, fmt.Sprintf("%s=%s on %s", key, value, m.Name), func() error {
		if got := fmt.Sprint(servertest.Dial(m.t, m.Addr).Do("GET", key)); got != value {
			return fmt.Errorf("GET: %s", got)
		}
		return nil
	})
}

func (m *Member) UntilConnected() *instance.Status {
	m.t.Helper()
	var st *instance.Status
	servertest.Until(m.t, m.Name+" is connected", func() error {
		if st = m.Status(); st.Upstream == nil || st.Upstream.State != instance.LinkConnected {
			return fmt.Errorf("upstream %+v", st.Upstream)
		}
		return nil
	})
	return st
}
