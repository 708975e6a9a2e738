package slots

import (
	"cmp"
	"fmt"
	"strconv"
	"strings"
)

// Map gives each slot to exactly one shard.
type Map struct {
	Shards []*Shard
	owner  [Count]*Shard
}

// Shard is a primary, its replicas, and their slots.
type Shard struct {
	Nodes  []Address // the primary first
	Ranges Set
	// Epoch is what clients see as the configuration epoch.
	Epoch uint64
}

// Address is where clients reach a server.
type Address struct {
	Host string
	Port int
}

// String does without package net, which the keyspace must not link.
func (a Address) String() string {
	if strings.Contains(a.Host, ":") {
		return fmt.Sprintf("[%s]:%d", a.Host, a.Port)
	}
	return fmt.Sprintf("%s:%d", a.Host, a.Port)
}

// Owner returns the shard of a slot.
func (m *Map) Owner(s Slot) *Shard { return m.owner[s] }

// NewMap returns the map of some shards, which must have every slot once. Some may have none.
func NewMap(shards []*Shard) (*Map, error) {
	m, missing := &Map{Shards: shards}, All()
	for _, s := range shards {
		if twice := s.Ranges.Minus(missing); len(twice) > 0 {
			return nil, fmt.Errorf("slots %s have two shards", twice)
		}
		missing = missing.Minus(s.Ranges)
		for slot := range s.Ranges.Each() {
			m.owner[slot] = s
		}
	}
	if len(missing) > 0 {
		return nil, fmt.Errorf("slots %s have no shard", missing)
	}
	return m, nil
}

// ParseMap reads entries of the form SLOTS PRIMARY [REPLICA ...], such as
// "0-99,200-16383 a:6379 b:6379 100-199 c:6379". A primary may have several entries.
func ParseMap(words []string) (*Map, error) {
	m, shards := &Map{}, map[Address]*Shard{}
	for len(words) > 0 {
		end := 1
		for end < len(words) && strings.Contains(words[end], ":") {
			end++
		}
		if err := m.add(words[0], words[1:end], shards); err != nil {
			return nil, err
		}
		words = words[end:]
	}
	for slot := range Slot(Count) {
		switch s := m.owner[slot]; {
		case s == nil:
			return nil, fmt.Errorf("slot %d has no server; name all from 0 to %d", slot, Count-1)
		case slot > 0 && s == m.owner[slot-1]:
			s.Ranges[len(s.Ranges)-1].Last = slot
		default:
			if s.Ranges = append(s.Ranges, Range{slot, slot}); len(s.Ranges) == 1 {
				m.Shards = append(m.Shards, s)
				s.Epoch = uint64(len(m.Shards)) // tools expect it to be unique
			}
		}
	}
	return m, nil
}

// add takes one entry. shards has those of the addresses so far.
func (m *Map) add(ranges string, addresses []string, shards map[Address]*Shard) error {
	if len(addresses) == 0 || strings.Contains(ranges, ":") {
		return fmt.Errorf("at %.64q: want slots and then HOST:PORT, as in 0-8191 10.0.0.1:6379", ranges)
	}
	var s *Shard
	for i, text := range addresses {
		a, err := ParseAddress(text)
		if err != nil {
			return err
		}
		s = cmp.Or(s, shards[a], &Shard{})
		if shards[a] == nil {
			shards[a], s.Nodes = s, append(s.Nodes, a)
		}
		if shards[a] != s || (s.Nodes[0] == a) != (i == 0) {
			return fmt.Errorf("%s has two roles; a server is a primary, or the replica of one", a)
		}
	}
	for text := range strings.SplitSeq(ranges, ",") {
		r, err := parseRange(text)
		if err != nil {
			return err
		}
		for slot := r.First; slot <= r.Last; slot++ {
			if other := m.owner[slot]; other != nil {
				return fmt.Errorf("slot %d is given to %s and again to %s; name each once", slot, other.Nodes[0], s.Nodes[0])
			}
			m.owner[slot] = s
		}
	}
	return nil
}

// ParseAddress reads HOST:PORT.
func ParseAddress(text string) (Address, error) {
	host, digits, _ := strings.Cut(text, ":")
	if rest, bracketed := strings.CutPrefix(text, "["); bracketed {
		host, digits, _ = strings.Cut(rest, "]:")
	}
	port, err := strconv.ParseUint(digits, 10, 16)
	unfit := func(r rune) bool { return r <= ' ' || r > '~' || strings.ContainsRune(",@[]", r) } // for a line of CLUSTER NODES
	if err != nil || host == "" || port == 0 || strings.ContainsFunc(host, unfit) {
		return Address{}, fmt.Errorf("%.64q is not HOST:PORT, with a port from 1 to 65535", text)
	}
	return Address{strings.ToLower(host), int(port)}, nil
}
