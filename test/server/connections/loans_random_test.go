package connections_test

import (
	"fmt"
	"math/rand/v2"
	"reflect"
	"strconv"
	"testing"

	"github.com/lockstep-db/lockstep/server/servertest"
	"github.com/lockstep-db/lockstep/test/server/internal/rig"
)

// slowReader is a client that asks for much before it reads, and what it must be told.
type slowReader struct {
	*servertest.Client
	due []any
}

// largeStrings is a model of two databases with large strings.
type largeStrings struct {
	t       *testing.T
	rnd     *rand.Rand
	dial    func() *servertest.Client
	writer  *servertest.Client
	dbs     [2]map[string]string
	readers [3]*slowReader
	made    int
}

// TestRandomWorkOnLargeStrings compares every reply to clients that read late with a model, while
// what they have asked for is changed in every way that there is.
func TestRandomWorkOnLargeStrings(t *testing.T) {
	for name, start := range map[string]func(t *testing.T) func() *servertest.Client{
		"plain": func(t *testing.T) func() *servertest.Client {
			i := servertest.Start(t)
			return func() *servertest.Client { return i.Client(t) }
		},
		"encrypted": func(t *testing.T) func() *servertest.Client {
			i := rig.StartTLS(t, rig.NewAuthority(t, "server", "client"), "server")
			return func() *servertest.Client { return i.Dial(t, "client") }
		},
	} {
		t.Run(name, func(t *testing.T) {
			seed := rand.Uint64()
			t.Logf("the seed is %d", seed)
			m := &largeStrings{t: t, rnd: rand.New(rand.NewPCG(seed, 0)), dial: start(t)}
			m.dbs = [2]map[string]string{{}, {}}
			m.writer = m.dial()
			for i := range m.readers {
				m.readers[i] = &slowReader{Client: m.dial()}
			}
			for range 600 {
				m.step()
			}
			for _, r := range m.readers {
				m.read(r, len(r.due))
			}
			m.compareAll()
		})
	}
}

func (m *largeStrings) key() string {
	return [...]string{"a", "b", "c", "a longer key"}[m.rnd.IntN(4)]
}

func (m *largeStrings) value() string {
	m.made++
	sizes := [...]int{5, 12 << 10, 12<<10 - 1, 20_000, 20_001, 150_000, 1 << 20, 1<<20 + 5000}
	return rig.Large(sizes[m.rnd.IntN(len(sizes))], m.made)
}

// found is what GET replies.
func (m *largeStrings) found(key string) any {
	if v, ok := m.dbs[0][key]; ok {
		return v
	}
	return nil
}

// expect has the writer do something and compares the reply.
func (m *largeStrings) expect(want any, args ...string) {
	m.t.Helper()
	if got := m.writer.Do(args...); !reflect.DeepEqual(got, want) {
		m.t.Fatalf("%.60q: the reply is %.60v, want %.60v", args, got, want)
	}
}

func (m *largeStrings) read(r *slowReader, n int) {
	m.t.Helper()
	for _, want := range r.due[:n] {
		if got := r.Receive(); !reflect.DeepEqual(got, want) {
			m.t.Fatalf("a slow reader was told %.80v, want %.80v", got, want)
		}
	}
	r.due = r.due[n:]
}

// executed waits until all that c has sent was executed, without reading c's replies.
func (m *largeStrings) executed(r *slowReader) {
	m.t.Helper()
	r.Send("LPUSH", "executed", "x")
	r.due = append(r.due, int64(1))
	m.expect([]any{"executed", "x"}, "BLPOP", "executed", "0")
}

func (m *largeStrings) step() {
	r := m.readers[m.rnd.IntN(len(m.readers))]
	switch m.rnd.IntN(10) {
	case 0, 1, 2, 3:
		m.change()
	case 4, 5, 6, 7:
		for range 1 + m.rnd.IntN(4) {
			m.ask(r)
		}
		m.executed(r)
	case 8:
		m.read(r, m.rnd.IntN(len(r.due)+1))
	default:
		if m.rnd.IntN(4) == 0 {
			r.Close()
			r.Client, r.due = m.dial(), nil
		}
	}
	for _, r := range m.readers {
		if len(r.due) > 60 {
			m.read(r, 30)
		}
	}
}

// change has the writer change a key or all of them.
func (m *largeStrings) change() {
	db, key, other := m.dbs[0], m.key(), m.key()
	old, exists := db[key]
	switch m.rnd.IntN(16) {
	case 0, 1, 2:
		db[key] = m.value()
		m.expect("OK", "SET", key, db[key])
	case 3:
		v := m.value()
		db[key] = old + v
		m.expect(int64(len(db[key])), "APPEND", key, v)
	case 4:
		if exists {
			at := m.rnd.IntN(len(old))
			changed := []byte(old + "xyz"[:max(0, at+3-len(old))])
			copy(changed[at:], "xyz")
			db[key] = string(changed)
			m.expect(int64(len(changed)), "SETRANGE", key, strconv.Itoa(at), "xyz")
		}
	case 5:
		if exists {
			delete(db, key)
			db[other] = old
			m.expect("OK", "RENAME", key, other)
		}
	case 6:
		if exists && key != other {
			db[other] = old
			m.expect(int64(1), "COPY", key, other, "REPLACE")
		}
	case 7:
		if exists {
			delete(db, key)
			m.expect(int64(1), [...]string{"DEL", "UNLINK"}[m.rnd.IntN(2)], key)
		}
	case 8:
		m.dbs = [2]map[string]string{m.dbs[1], db}
		m.expect("OK", "SWAPDB", "0", "1")
	case 9:
		if m.rnd.IntN(3) == 0 {
			m.dbs = [2]map[string]string{{}, {}}
			m.expect("OK", "FLUSHALL", [...]string{"SYNC", "ASYNC"}[m.rnd.IntN(2)])
		}
	case 10:
		if exists {
			delete(db, key)
			m.expect(int64(1), "PEXPIRE", key, "0")
		}
	case 11:
		if exists {
			m.expect(int64(1), "EXPIRE", key, "10000")
		}
	case 12:
		if _, there := m.dbs[1][key]; exists && !there {
			delete(db, key)
			m.dbs[1][key] = old
			m.expect(int64(1), "MOVE", key, "1")
		}
	case 13:
		m.writer.Do("BGSAVE") // which may be under way
	case 14:
		if exists {
			bit := m.rnd.IntN(len(old) * 8)
			changed := []byte(old)
			was := changed[bit/8] >> (7 - bit%8) & 1
			changed[bit/8] ^= 1 << (7 - bit%8)
			db[key] = string(changed)
			m.expect(int64(was), "SETBIT", key, strconv.Itoa(bit), strconv.Itoa(int(1-was)))
		}
	case 15:
		m.abandon(key)
	}
}

// abandon begins to set a key, and goes away or goes on after the key was changed.
func (m *largeStrings) abandon(key string) {
	c := &slowReader{Client: m.dial()}
	defer c.Close()
	v := m.value()
	request := servertest.Request("SET", key, v)
	sent := m.rnd.IntN(len(request))
	c.Write(request[:sent])
	between := m.value()
	m.dbs[0][key] = between
	m.expect("OK", "SET", key, between)
	if m.rnd.IntN(2) == 0 {
		return
	}
	c.Write(request[sent:])
	m.dbs[0][key], c.due = v, []any{"OK"}
	m.executed(c)
	m.read(c, 2)
}

// ask has a slow reader ask for something.
func (m *largeStrings) ask(r *slowReader) {
	db, key, other := m.dbs[0], m.key(), m.key()
	old := m.found(key)
	switch m.rnd.IntN(12) {
	case 0, 1, 2:
		r.Send("GET", key)
		r.due = append(r.due, old)
	case 3:
		r.Send("MGET", key, "none", other, key)
		r.due = append(r.due, []any{old, nil, m.found(other), old})
	case 4:
		s, _ := old.(string)
		from := m.rnd.IntN(len(s) + 1)
		r.Send("GETRANGE", key, strconv.Itoa(from), "-1")
		r.due = append(r.due, s[from:])
	case 5:
		r.Send("GETDEL", key)
		delete(db, key)
		r.due = append(r.due, old)
	case 6:
		r.Send("GETEX", key, "EX", "10000")
		r.due = append(r.due, old)
	case 7:
		v := m.value()
		r.Send("SET", key, v, "GET")
		db[key] = v
		r.due = append(r.due, old)
	case 8:
		v := m.value()
		for _, q := range [][]string{{"MULTI"}, {"GET", key}, {"SET", key, v}, {"GET", key}, {"APPEND", key, "more"}, {"GET", key}, {"EXEC"}} {
			r.Send(q...)
		}
		db[key] = v + "more"
		r.due = append(r.due, "OK", "QUEUED", "QUEUED", "QUEUED", "QUEUED", "QUEUED", []any{old, "OK", v, int64(len(v) + 4), v + "more"})
	case 9:
		r.Send("CLIENT", "REPLY", "SKIP")
		r.Send("GET", key)
		r.Send("CLIENT", "REPLY", "OFF")
		r.Send("MGET", key, other)
		r.Send("CLIENT", "REPLY", "ON")
		r.due = append(r.due, "OK")
	case 10:
		if old != nil {
			r.Send("EVAL", "local v = redis.call('GET', KEYS[1]); redis.call('SET', KEYS[2], v .. '!'); return v", "2", key, other)
			db[other] = fmt.Sprint(old, "!")
			r.due = append(r.due, old)
		}
	case 11:
		v := m.value()
		r.Send("SETNX", key, v)
		if old == nil {
			db[key] = v
			r.due = append(r.due, int64(1))
		} else {
			r.due = append(r.due, int64(0))
		}
	}
}

func (m *largeStrings) compareAll() {
	for i, db := range m.dbs {
		m.expect("OK", "SELECT", strconv.Itoa(i))
		m.expect(int64(len(db)), "DBSIZE")
		for key, want := range db {
			m.expect(want, "GET", key)
		}
	}
}
