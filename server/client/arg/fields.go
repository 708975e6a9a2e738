package arg

import "github.com/lockstep-db/lockstep/server/net/resp"

// TextField writes one pair of a reply that is a map.
func TextField(out *resp.Writer, name, value string) {
	out.BulkString(name)
	out.BulkString(value)
}

// IntField is TextField for a number.
func IntField(out *resp.Writer, name string, value int64) {
	out.BulkString(name)
	out.Int(value)
}
