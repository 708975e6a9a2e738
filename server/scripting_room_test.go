package server

import (
	"strings"
	"testing"
)

// A script could take 1 GB, whatever the container had.
func TestAScriptThatHasNotWrittenFailsBeforeItFillsTheContainer(t *testing.T) {
	s, _ := serverWithAList(t) // of 40 MB
	const collect = "local r = {} for i = 1, ARGV[1] do r[i] = redis.call('GET', 'k') end "
	for _, tt := range []struct{ name, script, count, want string }{
		{"values that fit", collect + "return #r", "2000", ":2000"},
		{"garbage", "for i = 1, ARGV[1] do redis.call('GET', 'k') end return 1", "30000", ":1"},
		{"too many values", collect + "return #r", "20000", "its values are too large for the free memory"},
		{"one large call", "return #redis.call('LRANGE', 'l', 0, -1)", "0", "reply of lrange is too large for the free memory"},
		{"a large reply", "local v, r = redis.call('GET', 'k'), {} for i = 1, ARGV[1] do r[i] = v end return r", "20000",
			"reply of the script is too large for the free memory"},
		{"a script that has written goes on", "redis.call('SET', 'w', 1) " + collect + "return #r", "20000", ":20000"},
	} {
		onReactor(s, func() {
			defer inContainer(s, 128<<20)()
			s.boundHeap()
			c := unreadClient(t, s)
			defer s.closeConn(c)
			perform(s, c, 1, "EVAL", tt.script, "0", tt.count)
			if reply := string(c.out.Buf); !strings.Contains(reply, tt.want) {
				t.Errorf("%s: the reply is %.200q", tt.name, reply)
			}
		})
	}
}
