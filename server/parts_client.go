package server

import (
	"github.com/lockstep-db/lockstep/server/client/accounts"
	"github.com/lockstep-db/lockstep/server/client/acl"
	"github.com/lockstep-db/lockstep/server/client/pubsub"
	"github.com/lockstep-db/lockstep/server/client/tracking"
	"github.com/lockstep-db/lockstep/server/net/proxy"
)

// A connection as the server's parts see it. Their interfaces describe the methods; those that send
// messages are in push.go.
var (
	_ accounts.Client = (*conn)(nil)
	_ pubsub.Client   = (*conn)(nil)
	_ tracking.Client = (*conn)(nil)
	_ proxy.Client    = (*conn)(nil)
)

func (c *conn) ID() int64                      { return c.id }
func (c *conn) User() *acl.User                { return c.user }
func (c *conn) RESP3() bool                    { return c.out.RESP3() }
func (c *conn) InMulti() bool                  { return c.has(flagMulti) }
func (c *conn) Subscriber() *pubsub.Subscriber { return &c.subs }
func (c *conn) Listens() bool                  { return c.subs.Listens() }
func (c *conn) Unsent() int                    { return c.waiting() }
func (c *conn) CloseAfterReply()               { c.server.closeAfterReply(c) }
func (c *conn) Disconnect()                    { c.server.closeConn(c) }

// ReplyAsPush does nothing for a replica, which must get nothing but its stream.
func (c *conn) ReplyAsPush() { c.set(flagPushReply, !c.has(flagReplica)) }

func (c *conn) Identity() proxy.Identity {
	return proxy.Identity{Peer: c.peer, User: c.user.Name(), DB: c.db, Proto: max(c.out.Proto, 2),
		NoEvict: c.has(flagNoEvict), NoTouch: c.has(flagNoTouch), Readonly: c.has(flagReadonly),
		Name: c.name, LibName: c.libName, LibVersion: c.libVer, Held: c.hasPlaceInLine() || c.wasHeldByFormerPrimary()}
}

func (c *conn) TakeInput() (in []byte) {
	in, c.in = c.in, nil
	return in
}

func (c *conn) Deliver(reply []byte) {
	c.out.Buf = append(c.out.Buf, reply...)
	c.server.wantWrite(c)
}

func (c *conn) SetReading(on bool) {
	if on {
		c.server.readOn(c)
	} else {
		c.server.readOff(c)
	}
}

// tracker is c's side of client-side caching; nil: that is off.
func (c *conn) tracker() *tracking.Tracker { return c.server.observers.Tracking.Of(c.id) }
