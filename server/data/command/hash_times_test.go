package command

import (
	"fmt"
	"slices"
	"testing"
)

const redis8 = "Redis 7.0 does not have it"

var fieldTimeScripts = []script{
	{"HEXPIRE replies for each field, and tells replicas the time of those that have got it", []string{"HSET h a 1 b 2 = 2", "HEXPIRE h 100 FIELDS 3 a none b = [1 -2 1]", "HTTL h FIELDS 3 a b none = [100 100 -2]"},
		nil, redis8},
	{"HEXPIRE becomes a time", []string{"HSET h a 1 b 2 = 2", "HEXPIRE h 100 FIELDS 3 a none b = [1 -2 1]"}, []string{"0: HPEXPIREAT h @100000 FIELDS 2 a b"}, redis8},
	{"HEXPIRE of a missing key", []string{"HEXPIRE none 100 FIELDS 2 a b = [-2 -2]"}, nil, redis8},
	{"conditions on the time that a field has", []string{"HSET h a 1 = 1", "HEXPIREAT h 20000000000 XX FIELDS 1 a = [0]", "HEXPIREAT h 20000000000 GT FIELDS 1 a = [0]",
		"HEXPIREAT h 20000000000 LT FIELDS 1 a = [1]", "HEXPIREAT h 20000000001 NX FIELDS 1 a = [0]", "HEXPIREAT h 20000000000 GT FIELDS 1 a = [0]", "HEXPIREAT h 20000000001 GT FIELDS 1 a = [1]",
		"HPEXPIRETIME h FIELDS 1 a = [20000000001000]"}, nil, redis8},
	{"options may follow the fields", []string{"HSET h a 1 = 1", "HEXPIRE h 100 FIELDS 1 a NX = [1]", "HSETEX h FIELDS 1 b 2 EX 50 = 1", `HGETEX h FIELDS 1 b PERSIST = ["2"]`, "HTTL h FIELDS 2 a b = [100 -1]"}, nil, redis8},
	{"a time in the past removes the field", []string{"HSET h a 1 b 2 = 2", "HEXPIRE h 0 FIELDS 2 a none = [2 -2]", "HGETALL h = [\"b\" \"2\"]", "HEXPIREAT h 1 FIELDS 1 b = [2]", "EXISTS h = 0"},
		[]string{}, redis8},
	{"a time in the past is an HDEL", []string{"HSET h a 1 b 2 = 2", "HEXPIREAT h 1 FIELDS 2 a b = [2 2]"}, []string{"0: HDEL h a b"}, redis8},
	{"HPERSIST", []string{"HSET h a 1 b 2 = 2", "HEXPIRE h 100 FIELDS 1 a = [1]", "HPERSIST h FIELDS 3 a b none = [1 -1 -2]"},
		[]string{"0: HSET h a 1"}, redis8},
	{"a field named twice is treated in order", []string{"HSET h a 1 = 1", "HEXPIRE h 100 FIELDS 1 a = [1]", "HPERSIST h FIELDS 2 a a = [1 -1]", `HGETDEL h FIELDS 2 a a = ["1" (nil)]`, "EXISTS h = 0"}, nil, redis8},
	{"HSETEX is an HSET and a time", []string{"HSETEX h EX 100 FIELDS 2 a 1 b 2 = 1"}, []string{"MULTI", "0: HSET h a 1 b 2", "0: HPEXPIREAT h @100000 FIELDS 2 a b", "EXEC"}, redis8},
	{"HSETEX without a time is an HSET", []string{"HSETEX h FNX FIELDS 1 a 1 = 1", "HSETEX h FNX FIELDS 2 b 1 a 2 = 0", "HSETEX h FXX FIELDS 2 b 1 a 2 = 0", "HSETEX h FXX FIELDS 1 a 2 = 1"}, []string{"0: HSET h a 2"}, redis8},
	{"HSETEX keeps times, and replicas do", []string{"HSETEX h EX 100 FIELDS 1 a 1 = 1", "HSETEX h KEEPTTL FIELDS 2 b 1 a 2 = 1"}, []string{"MULTI", "0: HSET h b 1 a 2", "0: HPEXPIREAT h @100000 FIELDS 1 a", "EXEC"}, redis8},
	{"HSETEX with a time in the past", []string{"HSETEX h EXAT 1 FIELDS 1 a 1 = 1", "EXISTS h = 0", "HSET h a 1 b 1 = 2", "HSETEX h EXAT 1 FIELDS 1 a 1 = 1"}, []string{"0: HDEL h a"}, redis8},
	{"HSETEX with a condition on the key, as in Valkey", []string{"HSETEX h XX FIELDS 1 a 1 = 0", "HSETEX h NX FIELDS 1 a 1 = 1", "HSETEX h NX FIELDS 1 b 1 = 0"}, nil, redis8},
	{"HGETEX", []string{"HSET h a 1 = 1", `HGETEX h EX 100 FIELDS 2 a none = ["1" (nil)]`}, []string{"0: HPEXPIREAT h @100000 FIELDS 1 a"}, redis8},
	{"HGETEX without an option changes nothing", []string{"HSET h a 1 = 1", "HEXPIRE h 100 FIELDS 1 a = [1]", `HGETEX h FIELDS 1 a = ["1"]`, "HTTL h FIELDS 1 a = [100]", "HGETEX none EX 5 FIELDS 1 a = [(nil)]"}, nil, redis8},
	{"HGETDEL", []string{"HSET h a 1 b 2 = 2", `HGETDEL h FIELDS 2 a none = ["1" (nil)]`}, []string{"0: HDEL h a"}, redis8},
	{"HSET takes the time away, HINCRBY leaves it", []string{"HSETEX h EX 100 FIELDS 2 a 1 b 1 = 1", "HSET h a 2 = 0", "HINCRBY h b 1 = 2", "HTTL h FIELDS 2 a b = [-1 100]"}, nil, redis8},
	{"HINCRBYFLOAT leaves the time to replicas as well", []string{"HSETEX h EX 100 FIELDS 1 a 1 = 1", `HINCRBYFLOAT h a 1.5 = "2.5"`}, []string{"MULTI", "0: HSET h a 2.5", "0: HPEXPIREAT h @100000 FIELDS 1 a", "EXEC"}, redis8},
	{"times go where their hash goes", []string{"HSETEX h EX 100 FIELDS 1 a 1 = 1", "COPY h c = 1", "RENAME h r = OK", "HTTL c FIELDS 1 a = [100]", "HTTL r FIELDS 1 a = [100]", "MOVE r 1 = 1", "SELECT 1 = OK", "HTTL r FIELDS 1 a = [100]"}, nil, redis8},
	{"the form of a hash with times", []string{"HSETEX h EX 100 FIELDS 1 a 1 = 1", `OBJECT ENCODING h = "listpackex"`, "HPERSIST h FIELDS 1 a = [1]", `OBJECT ENCODING h = "listpackex"`}, nil, redis8},
	{"what is no hash", []string{"SET s v = OK", "HEXPIRE s 10 FIELDS 1 a = " + string(ErrWrongType), "HTTL s FIELDS 1 a = " + string(ErrWrongType), "HPERSIST s FIELDS 1 a = " + string(ErrWrongType),
		"HSETEX s FIELDS 1 a 1 = " + string(ErrWrongType), "HGETEX s FIELDS 1 a = " + string(ErrWrongType), "HGETDEL s FIELDS 1 a = " + string(ErrWrongType)}, nil, redis8},
	{"mistakes in HEXPIRE", []string{"HSET h f v g w = 2", "HEXPIRE h 100 NX NX FIELDS = ERR FIELDS requires at least numfields and one field argument", "HEXPIRE h 100 XX FIELDS 1 f NX = ERR Multiple condition flags specified",
		"HEXPIRE h 100 NX f g h = ERR unknown argument: f", "HEXPIRE h 100 FIELDS 1 f FIELDS 1 g = ERR FIELDS keyword specified multiple times", "HEXPIRE h x FIELDS 1 f = ERR value is not an integer or out of range",
		"HEXPIRE h -1 FIELDS 1 f = ERR invalid expire time, must be >= 0", "HEXPIRE h 999999999999999 FIELDS 1 f = ERR invalid expire time in 'hexpire' command", "HEXPIRE h 9223372036854775807 FIELDS 1 f = ERR invalid expire time in 'hexpire' command",
		"HEXPIRE h 1 FIELDS 0 f = ERR Parameter `numFields` should be greater than 0", "HEXPIRE h 1 FIELDS 2 f = ERR wrong number of arguments", "HEXPIRE h 1 FIELDS 1 f g = ERR unknown argument: g"}, nil, redis8},
	{"mistakes in the others", []string{"HSET h f v g w = 2", "HTTL h FOO 1 f = ERR Mandatory argument FIELDS is missing or not at the right position", "HPERSIST h FIELDS 1 f g = ERR The `numfields` parameter must match the number of arguments",
		"HGETDEL h FIELDS 0 f = ERR Number of fields must be a positive integer", "HSETEX h FIELDS 1 f v EX = ERR missing expire time", "HSETEX h FIELDS 2 f v g = ERR wrong number of arguments", "HSETEX h FNX FXX FIELDS 1 f v = ERR Only one of FXX or FNX arguments can be specified",
		"HSETEX h EX 1 KEEPTTL FIELDS 1 f v = ERR Only one of EX, PX, EXAT, PXAT or KEEPTTL arguments can be specified", "HGETEX h EX 1 PERSIST FIELDS 1 f = ERR Only one of EX, PX, EXAT, PXAT or PERSIST arguments can be specified",
		"HGETEX h EX 10 f g = ERR unknown argument: f", "HGETEX h FIELDS x f = ERR invalid number of fields", "HGETEX h EX 1 PX 1 = ERR Only one of EX, PX, EXAT, PXAT or PERSIST arguments can be specified"}, nil, redis8},
}

// overAt is a hash with a field that lives and one whose time passes, and a hash without
// any other.
func overAt(t *testing.T) (s *subject, now *int64) {
	s = newSubject(t)
	now = new(int64)
	*now = scriptTime
	s.now = func() int64 { return *now }
	for _, line := range []string{"HSET h lives 1 over 5", fmt.Sprint("HPEXPIREAT h ", scriptTime+10, " FIELDS 1 over"), fmt.Sprint("HSETEX all PXAT ", scriptTime+10, " FIELDS 1 over 1")} {
		s.do(words(t, line)...)
	}
	s.prepare()
	s.takeEffects()
	return s, now
}

func TestAFieldWhoseTimeIsOverIsNotThereForAnybody(t *testing.T) {
	for _, mode := range []ExpiryMode{ExpireDelete, ExpireHide} {
		s, now := overAt(t)
		s.call.Expiry = mode
		*now += 11
		for _, row := range [][2]string{
			{"HGET h over", "(nil)"}, {"HMGET h over lives", `[(nil) "1"]`}, {"HLEN h", "1"}, {"HGETALL h", `["lives" "1"]`}, {"HKEYS h", `["lives"]`}, {"HVALS h", `["1"]`},
			{"HEXISTS h over", "0"}, {"HSTRLEN h over", "0"}, {"HSCAN h 0", `["0" ["lives" "1"]]`}, {"HRANDFIELD h", `"lives"`}, {"HRANDFIELD h 5", `["lives"]`}, {"HTTL h FIELDS 1 over", "[-2]"},
			{"TYPE all", "none"}, {"EXISTS all", "0"}, {"HLEN all", "0"}, {"KEYS *", `["h"]`}, {"HGETALL all", "[]"},
		} {
			if got := spellReply(t, s.do(words(t, row[0])...)); got != row[1] {
				t.Errorf("mode %d: %s replied %s; want %s", mode, row[0], got, row[1])
			}
		}
		if effects := s.takeEffects(); mode == ExpireHide && len(effects) > 0 {
			t.Errorf("a replica sends %q", effects)
		}
	}
}

func TestACommandThatWritesAFieldWhoseTimeIsOverFindsNone(t *testing.T) {
	for _, row := range []struct {
		line, reply string
		effects     []string
	}{
		{"HINCRBY h over 2", "2", []string{"0: HDEL h over", "0: HINCRBY h over 2"}},
		{"HINCRBYFLOAT h over 2", `"2"`, []string{"0: HDEL h over", "0: HSET h over 2"}},
		{"HSET h over 2", "1", []string{"0: HDEL h over", "0: HSET h over 2"}},
		{"HSETNX h over 2", "1", []string{"0: HDEL h over", "0: HSETNX h over 2"}},
		{"HDEL h over", "0", []string{"0: HDEL h over"}},
		{"HGETDEL h FIELDS 1 over", "[(nil)]", []string{"0: HDEL h over"}},
		{"HPERSIST h FIELDS 1 over", "[-2]", []string{"0: HDEL h over"}},
		{"HEXPIRE h 100 FIELDS 1 over", "[-2]", []string{"0: HDEL h over"}},
		{"HINCRBY all over 2", "2", []string{"0: DEL all", "0: HINCRBY all over 2"}},
		{"HSET h other 2", "1", []string{"0: HSET h other 2"}},
	} {
		t.Run(row.line, func(t *testing.T) {
			s, now := overAt(t)
			*now += 11
			if got := spellReply(t, s.do(words(t, row.line)...)); got != row.reply {
				t.Errorf("replied %s; want %s", got, row.reply)
			}
			want := row.effects
			if len(want) > 1 {
				want = append(append([]string{"MULTI"}, want...), "EXEC")
			}
			if got := s.takeEffects(); !slices.Equal(got, want) {
				t.Errorf("effects %q; want %q", got, want)
			}
			if want[0] != "0: HSET h other 2" && s.events[0] != `0: hexpired "h"` && s.events[0] != `0: hexpired "all"` {
				t.Errorf("events %q", s.events)
			}
		})
	}
}

// What a payload says of times is for Redis 8; replicas may be older.
func TestRestoringTimesTellsReplicasOfThemApart(t *testing.T) {
	s := newSubject(t)
	s.now = func() int64 { return scriptTime }
	s.do(words(t, fmt.Sprint("HSETEX h PXAT ", scriptTime+10, " FIELDS 1 a 1"))...)
	node, _, err := parseReply(s.do(words(t, "DUMP h")...))
	if err != nil {
		t.Fatal(err)
	}
	s.takeEffects()
	s.do([]byte("RESTORE"), []byte("r"), []byte("0"), []byte(node.text))
	if got := spellReply(t, s.do(words(t, "HPTTL r FIELDS 1 a")...)); got != "[10]" {
		t.Errorf("the field has %s ms left", got)
	}
	effects := s.takeEffects()
	if len(effects) != 4 || effects[2] != fmt.Sprintf("0: HPEXPIREAT r %d FIELDS 1 a", scriptTime+10) {
		t.Fatalf("effects %q", effects)
	}
}
