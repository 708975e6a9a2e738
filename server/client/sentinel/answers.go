package sentinel

import (
	"crypto/sha256"
	"fmt"
	"strconv"
	"strings"
)

// answers are the subcommands of SENTINEL that ask about a primary by its name.
var answers = map[string]func(*client, View){
	"get-master-addr-by-name":  (*client).address,
	"get-primary-addr-by-name": (*client).address,
	"master":                   (*client).primary,
	"primary":                  (*client).primary,
	"replicas":                 (*client).replicas,
	"slaves":                   (*client).replicas,
	"sentinels":                (*client).peers,
}

func (c *client) sentinel(args [][]byte) {
	sub := strings.ToLower(string(args[0]))
	switch answer := answers[sub]; {
	case sub == "masters", sub == "primaries": // never an error, or redis-py would not ask the next instance
		c.out.Array(1)
		c.primary(c.look())
	case answer == nil:
		c.out.Error(fmt.Sprintf("ERR unknown subcommand %.64q: the operator manages this cluster; to move the primary, use kubectl lockstep switchover", sub))
	case len(args) != 2:
		c.wrongArity("sentinel|" + sub)
	case string(args[1]) == c.Name:
		answer(c, c.look())
	case strings.HasPrefix(sub, "get-"):
		c.out.NullArray()
	default:
		c.out.Error("ERR No such master with that name")
	}
}

func (c *client) address(v View) {
	if !v.known() {
		c.out.NullArray()
		return
	}
	c.out.Array(2)
	c.strings(v.Primary.Host, strconv.Itoa(v.Primary.Port))
}

// describe appends what clients read of any server, and more pairs.
func (c *client) describe(name string, at Address, flags string, more ...string) {
	c.out.Map(5 + len(more)/2)
	c.strings("name", name, "ip", at.Host, "port", strconv.Itoa(at.Port), "runid", fmt.Sprintf("%.20x", sha256.Sum256([]byte(at.String()))), "flags", flags)
	c.strings(more...)
}

func (c *client) primary(v View) {
	flags := "master"
	if !v.known() {
		flags = "master,s_down,disconnected"
	}
	c.describe(c.Name, v.Primary, flags, "role-reported", "master", "config-epoch", strconv.FormatUint(v.Epoch, 10),
		"num-slaves", strconv.Itoa(len(v.Replicas)), "num-other-sentinels", strconv.Itoa(len(v.Peers)), "quorum", "1")
}

func (c *client) replicas(v View) {
	c.out.Array(len(v.Replicas))
	for _, at := range v.Replicas {
		c.describe(at.String(), at, "slave", "role-reported", "slave", "master-link-status", "ok",
			"master-host", v.Primary.Host, "master-port", strconv.Itoa(v.Primary.Port))
	}
}

func (c *client) peers(v View) {
	c.out.Array(len(v.Peers))
	for _, host := range v.Peers {
		at := Address{host, c.Port}
		c.describe(at.String(), at, "sentinel")
	}
}
