package proxy

import (
	"bytes"
	"syscall"
	"testing"
	"time"

	"github.com/lockstep-db/lockstep/api/instance"
	"github.com/lockstep-db/lockstep/server/client/parttest"
	"github.com/lockstep-db/lockstep/server/data/command"
	"github.com/lockstep-db/lockstep/server/replication/link"
)

// rig is the host, its one client, and the socket to the successor.
type rig struct {
	*parttest.Host
	proxy                  *Proxy
	client, successor      parttest.Inbox
	dialed                 func(Socket, error)
	readable               func()
	input, answer          string
	reading, closed, ended bool
}

var identity = Identity{User: "app", DB: 3, Proto: 2, NoTouch: true, Name: "n", LibName: "l", LibVersion: "v"}

func (r *rig) DialSuccessor(_ link.Target, then func(Socket, error)) func() {
	r.dialed = then
	return func() {}
}
func (*rig) InstancePassword() string              { return "secret" }
func (*rig) DisconnectIdle()                       {}
func (*rig) Identity() Identity                    { return identity }
func (r *rig) TakeInput() []byte                   { return []byte(r.input) }
func (r *rig) Deliver(b []byte)                    { r.client.Push(b) }
func (*rig) Unsent() int                           { return 0 }
func (r *rig) SetReading(on bool)                  { r.reading = on }
func (r *rig) CloseAfterReply()                    { r.closed = true }
func (r *rig) Disconnect()                         { r.closed = true; r.proxy.End(r) }
func (r *rig) Read(p []byte) (int, syscall.Errno)  { return copy(p, r.answer), 0 }
func (r *rig) Write(p []byte) (int, syscall.Errno) { r.successor.Push(p); return len(p), 0 }
func (*rig) Pending() int                          { return 0 }
func (r *rig) SetReadable(f func()) error          { r.readable = f; return nil }
func (*rig) SetWritable(func()) error              { return nil }
func (r *rig) CloseWrite()                         { r.ended = true }
func (*rig) Close()                                {}
func (r *rig) answers(text string)                 { r.answer = text; r.readable() }

func introduced(t *testing.T) *rig {
	r := &rig{Host: parttest.New(t, 1), input: "second "}
	r.proxy = New(r, r)
	r.proxy.Begin(link.Target{}, time.Second)
	r.proxy.Open(r, [][]byte{[]byte("first")})
	r.dialed(r, nil)
	r.successor.Expect(t, "AUTH "+instance.ReplicationUser+" secret REPLCONF lockstep-client app 3 2 T n l v 1000")
	return r
}

func TestAClientIsCarriedUntilItHasItsReplies(t *testing.T) {
	r := introduced(t)
	r.answers(greetingDone)
	r.proxy.Forward(r, []byte("third"))
	r.successor.Expect(t, "first second third")
	if r.Pass(time.Second + passingBusy); r.reading || r.ended || r.closed || r.proxy.Accepts() {
		t.Fatalf("with a reply owed: %+v", r)
	}
	r.answers("+done")
	if r.Pass(passingQuiet); !r.ended || r.closed {
		t.Fatalf("after the reply: %+v", r)
	}
	r.answers("")
	r.client.Expect(t, "+done")
	if r.Pass(passingQuiet); !r.closed || r.proxy.Active() {
		t.Errorf("at the end: %+v", r)
	}
}

// Its requests would run as the instances' own user.
func TestASuccessorThatRefusesTheClientGetsNoRequest(t *testing.T) {
	r := introduced(t)
	r.answers("+OK\r\n-ERR")
	r.successor.Expect(t, "")
	if r.client.Expect(t, "-"+string(command.ErrReadOnly)); !r.closed || r.proxy.Carries(r) {
		t.Error("the client stays")
	}
}

func TestAnIdentityArrivesAsItWasSent(t *testing.T) {
	identity := identity
	identity.Held = true
	words := bytes.Fields([]byte(parttest.Words(identity.introduce(nil, time.Second))))[2:]
	if got, after, ok := ParseIdentity(words, 4); !ok || got != identity || after[0] != time.Second-passingTold {
		t.Errorf("got %+v, %v, %v", got, after, ok)
	}
	if _, _, ok := ParseIdentity(words, 3); ok {
		t.Error("a database that does not exist is accepted")
	}
}
