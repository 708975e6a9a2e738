package command

import "math"

// SINTERCARD, SUNIONCARD and SDIFFCARD count what their namesakes would return.

func runSInterCard(c *Call) { countMembers(c, intersect, false) }
func runSDiffCard(c *Call)  { countMembers(c, subtract, false) }

// runSUnionCard counts exactly even with APPROX, which only allows an estimate.
func runSUnionCard(c *Call) {
	countMembers(c, func(sets []source, visit func(member []byte) bool) {
		more := true
		c.Keyspace.EachInAny(viewsOf(sets), func(member []byte) { more = more && visit(member) })
	}, true)
}

func countMembers(c *Call, combine func(sets []source, visit func(member []byte) bool), takesApprox bool) {
	numKeys, ok := c.rangeArg(1, 1, math.MaxInt64, errNumKeys)
	if !ok {
		return
	}
	if numKeys > int64(len(c.Args)-2) {
		c.Fail(errManyKeys)
		return
	}
	limit := int64(0)
	for i := 2 + int(numKeys); i < len(c.Args); i++ {
		switch arg := c.Args[i]; {
		case takesApprox && equalFold(arg, "APPROX"):
		case equalFold(arg, "LIMIT") && i+1 < len(c.Args):
			i++
			if limit, ok = c.rangeArg(i, 0, math.MaxInt64, errNegativeLimit); !ok {
				return
			}
		default:
			c.Fail(ErrSyntax)
			return
		}
	}
	sets, ok := findSets(c, c.Args[2:2+numKeys])
	if !ok {
		return
	}
	n := int64(0)
	combine(sets, func([]byte) bool {
		n++
		return n != limit
	})
	c.Out.Int(n)
}
