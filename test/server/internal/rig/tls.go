package rig

import (
	"strconv"
	"testing"

	"github.com/lockstep-db/lockstep/server/servertest"
)

// Encrypted is a server with a TLS port.
type Encrypted struct {
	*servertest.Instance
	Ca   *servertest.Authority
	Port string
}

func StartTLS(t *testing.T, ca *servertest.Authority, name string, directives ...string) Encrypted {
	t.Helper()
	e := Encrypted{Ca: ca, Port: strconv.Itoa(servertest.FreePort(t))}
	e.Instance = servertest.Start(t, append(ca.Directives(name, e.Port), directives...)...)
	return e
}

func (e Encrypted) Dial(t *testing.T, name string) *servertest.Client {
	t.Helper()
	return servertest.DialTLS(t, "127.0.0.1:"+e.Port, e.Ca.Config(t, name))
}

func NewAuthority(t *testing.T, names ...string) *servertest.Authority {
	t.Helper()
	ca := servertest.NewAuthority(t)
	for _, name := range names {
		ca.Issue(t, name)
	}
	return ca
}
