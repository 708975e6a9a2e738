package proxy

import (
	"fmt"
	"slices"
	"time"

	"github.com/lockstep-db/lockstep/api/instance"
	"github.com/lockstep-db/lockstep/server/net/resp"
)

// Option is the option of REPLCONF that introduces a client to the successor.
const Option = "lockstep-client"

// Identity is what a client has chosen for its connection, and keeps at the successor.
type Identity struct {
	Peer                       string // for messages; it is not sent
	User                       string
	DB, Proto                  int
	NoEvict, NoTouch, Readonly bool
	Name, LibName, LibVersion  string
	// Held says that the first request has had to wait here, so the client may be about to time out.
	Held bool
}

// introduce appends the request that hands the connection to the client. left is for how long the
// proxy accepts clients. Flags have the letters of CLIENT LIST, which all versions share.
func (id Identity) introduce(to []byte, left time.Duration) []byte {
	var flags []byte
	if id.Held {
		flags = append(flags, 'b')
	}
	if id.NoEvict {
		flags = append(flags, 'e')
	}
	if id.NoTouch {
		flags = append(flags, 'T')
	}
	if id.Readonly {
		flags = append(flags, 'r')
	}
	return resp.AppendCommand(to, []byte("REPLCONF"), []byte(Option), []byte(id.User), fmt.Append(nil, id.DB), fmt.Append(nil, id.Proto),
		flags, []byte(id.Name), []byte(id.LibName), []byte(id.LibVersion), fmt.Append(nil, left.Milliseconds()))
}

// ParseIdentity reads the words after Option. dismissAfter is when the successor must send the client
// away if it waits for keys: when the proxy begins to disconnect, and again before it is done.
func ParseIdentity(words [][]byte, databases int) (id Identity, dismissAfter [2]time.Duration, ok bool) {
	const count = 8
	if len(words) != count {
		return id, dismissAfter, false
	}
	db, ok1 := resp.ParseInt(words[1])
	proto, ok2 := resp.ParseInt(words[2])
	left, ok3 := resp.ParseInt(words[7])
	id = Identity{User: string(words[0]), DB: int(db), Proto: int(proto),
		NoEvict: slices.Contains(words[3], 'e'), NoTouch: slices.Contains(words[3], 'T'), Readonly: slices.Contains(words[3], 'r'),
		Name: string(words[4]), LibName: string(words[5]), LibVersion: string(words[6]), Held: slices.Contains(words[3], 'b')}
	first := time.Duration(left)*time.Millisecond - passingTold
	return id, [2]time.Duration{first, first + passingLongest},
		ok1 && ok2 && ok3 && db >= 0 && db < int64(databases) && (proto == 2 || proto == 3) && id.User != instance.ReplicationUser
}
