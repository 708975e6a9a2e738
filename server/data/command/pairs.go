package command

import "github.com/lockstep-db/lockstep/server/net/resp"

// pairReply is a reply of elements, each followed by its value or score if that is wanted. Version
// 2 of the protocol has all of them in one array, version 3 an array for each pair.
type pairReply struct {
	out    *resp.Writer
	both   bool // the value or score is wanted
	nested bool // each pair is an array
}

func (c *Call) pairReply(both bool) pairReply {
	return pairReply{out: c.Out, both: both, nested: both && c.Out.RESP3()}
}

// begin replies with the header for n elements.
func (r *pairReply) begin(n int) {
	if r.both && !r.nested {
		n *= 2
	}
	r.out.Array(n)
}

func (r *pairReply) withValue(element, value []byte) {
	if r.nested {
		r.out.Array(2)
	}
	r.out.Bulk(element)
	if r.both {
		r.out.Bulk(value)
	}
}

// withScore always returns true, so that it can visit a whole range of members.
func (r *pairReply) withScore(member []byte, score float64) bool {
	if r.nested {
		r.out.Array(2)
	}
	r.out.Bulk(member)
	if r.both {
		r.out.Double(score)
	}
	return true
}
