package sentinel

import (
	"bytes"
	"fmt"
	"strconv"
	"strings"
	"time"
)

const errNoAuth = "NOAUTH Authentication required. Give the client the cluster's password for Sentinel too, or set spec.services.sentinel.anonymous."

// commands are all that this port serves, with the least number of their arguments.
var commands = map[string]struct {
	least int
	open  bool // it needs no login
	run   func(c *client, args [][]byte)
}{
	"auth":         {1, true, (*client).auth},
	"hello":        {0, true, (*client).hello},
	"quit":         {0, true, func(c *client, _ [][]byte) { c.quits = true; c.out.OK() }},
	"ping":         {0, false, (*client).ping},
	"client":       {1, false, (*client).client},
	"role":         {0, false, (*client).role},
	"info":         {0, false, (*client).info},
	"sentinel":     {1, false, (*client).sentinel},
	"subscribe":    {1, false, func(c *client, args [][]byte) { c.subscribe("subscribe", channels, args) }},
	"psubscribe":   {1, false, func(c *client, args [][]byte) { c.subscribe("psubscribe", patterns, args) }},
	"unsubscribe":  {0, false, func(c *client, args [][]byte) { c.unsubscribe("unsubscribe", channels, args) }},
	"punsubscribe": {0, false, func(c *client, args [][]byte) { c.unsubscribe("punsubscribe", patterns, args) }},
}

func (c *client) execute(name string, args [][]byte) {
	switch cmd, known := commands[name]; {
	case !known:
		c.out.Error(fmt.Sprintf("ERR unknown command %.64q: this port only says where the data is", name))
	case len(args) < cmd.least:
		c.wrongArity(name)
	case !cmd.open && !c.loggedIn:
		c.out.Error(errNoAuth)
	default:
		cmd.run(c, args)
	}
}

func (c *client) wrongArity(name string) {
	c.out.Error("ERR wrong number of arguments for '" + name + "' command")
}

func (c *client) login(user string, password []byte) bool {
	if !c.Instance.Admits(user, append([]byte{}, password...)) {
		c.out.Error("WRONGPASS invalid username-password pair or user is disabled.")
		return false
	}
	c.loggedIn = true
	_ = c.conn.SetReadDeadline(time.Time{}) // a broken connection fails at the next read
	return true
}

func (c *client) auth(args [][]byte) {
	user := "default"
	if len(args) > 1 {
		user, args = string(args[0]), args[1:]
	}
	if len(args) > 1 {
		c.wrongArity("auth")
	} else if c.login(user, args[0]) {
		c.out.OK()
	}
}

func (c *client) hello(args [][]byte) {
	proto := c.out.Proto
	if len(args) > 0 {
		if proto, _ = strconv.Atoi(string(args[0])); proto != 2 && proto != 3 {
			c.out.Error("NOPROTO unsupported protocol version")
			return
		}
		args = args[1:]
	}
	for len(args) > 0 {
		switch option := strings.ToLower(string(args[0])); {
		case option == "setname" && len(args) >= 2:
			c.name, args = string(args[1]), args[2:]
		case option != "auth" || len(args) < 3:
			c.out.Error(fmt.Sprintf("ERR Syntax error in HELLO option %.64q", option))
			return
		case c.login(string(args[1]), args[2]):
			args = args[3:]
		default:
			return
		}
	}
	if !c.loggedIn {
		c.out.Error(errNoAuth)
		return
	}
	c.out.Proto = proto
	c.out.Map(6)
	c.strings("server", "redis", "version", c.Version, "proto")
	c.out.Int(int64(proto))
	c.strings("id")
	c.out.Int(1)
	c.strings("mode", "sentinel", "modules")
	c.out.Array(0)
}

func (c *client) ping(args [][]byte) {
	switch {
	case c.subscriptions() > 0 && !c.out.RESP3():
		c.out.Array(2)
		c.strings("pong", string(bytes.Join(args, nil)))
	case len(args) > 0:
		c.out.Bulk(args[0])
	default:
		c.out.Simple("PONG")
	}
}

func (c *client) client(args [][]byte) {
	switch sub := strings.ToLower(string(args[0])); {
	case sub == "setname" && len(args) == 2:
		c.name = string(args[1])
		c.out.OK()
	case sub == "getname":
		c.strings(c.name)
	case sub == "setinfo":
		c.out.OK()
	default:
		c.out.Error(fmt.Sprintf("ERR unknown subcommand %.64q", sub))
	}
}

func (c *client) role([][]byte) {
	c.out.Array(2)
	c.strings("sentinel")
	c.out.Array(1)
	c.strings(c.Name)
}

func (c *client) info([][]byte) {
	v := c.look()
	status := "ok"
	if !v.known() {
		status = "sdown"
	}
	c.out.Verbatim("txt", fmt.Sprintf("# Server\r\nredis_version:%s\r\nredis_mode:sentinel\r\ntcp_port:%d\r\n\r\n"+
		"# Sentinel\r\nsentinel_masters:1\r\nmaster0:name=%s,status=%s,address=%s,slaves=%d,sentinels=%d\r\n%s:%s\r\n",
		c.Version, c.Port, c.Name, status, v.Primary, len(v.Replicas), len(v.Peers)+1, replicasField, formatAddresses(v.Replicas)))
}
