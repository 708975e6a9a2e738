package shards

import (
	"errors"
	"os"
	"path/filepath"
	"time"

	"github.com/lockstep-db/lockstep/api/instance"
	"github.com/lockstep-db/lockstep/api/instance/instancetest"
	"github.com/lockstep-db/lockstep/controllers/objects/pki"
	"github.com/lockstep-db/lockstep/test/internal/testoperator"
)

// ShardPassword is that of instance.ShardUser.
const ShardPassword = "between-shards"

// identity is the certificate of a shard's instances.
type identity struct {
	name    string
	cluster testoperator.Cluster
}

func (set *Managed) issue(shard string) identity {
	set.t.Helper()
	cluster, dir := pki.Cluster{Namespace: "default", Name: shard}, set.t.TempDir()
	id := identity{name: pki.ServerName(cluster), cluster: testoperator.Cluster{Name: shard}}
	id.cluster.Files = instance.Files{Cert: filepath.Join(dir, "tls.crt"), Key: filepath.Join(dir, "tls.key"), CA: filepath.Join(dir, "ca.crt")}
	var err error
	if set.material, _, err = pki.Renew(cluster, set.material, time.Now()); err == nil {
		id.cluster.TLS, err = instance.ClientTLS(set.material.ForOperator(), id.name)
	}
	pem := set.material.ForServer()
	for name, content := range map[string][]byte{id.cluster.Files.Cert: pem.Cert, id.cluster.Files.Key: pem.Key, id.cluster.Files.CA: pem.CA} {
		err = errors.Join(err, os.WriteFile(name, content, 0o600))
	}
	if err != nil {
		set.t.Fatal(err)
	}
	return id
}

// admit tells a new process who may log in.
func (m *Member) admit() *instance.Status {
	m.t.Helper()
	o, st := m.shard.set.options, m.Status()
	first := instance.User{Name: instance.DefaultUser, NoPassword: o.Password == "", Rules: []string{"~*", "&*", "+@all"}}
	if o.Password != "" {
		first.Passwords = []string{instancetest.Hash(o.Password)}
	}
	return m.Must(m.API.Users(m.Context(), instance.UsersRequest{
		Epoch: st.Epoch, BootID: st.BootID, StatusSeq: st.Seq, Version: "1", Users: append([]instance.User{first}, o.Users...),
		ReplicationPassword: "within-" + m.shard.Name, ShardPassword: ShardPassword,
	}))
}
