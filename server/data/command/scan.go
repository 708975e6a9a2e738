package command

import (
	"bytes"
	"strconv"

	"github.com/lockstep-db/lockstep/internal/slots"
	"github.com/lockstep-db/lockstep/server/data/store"
)

func runKeys(c *Call) {
	pattern, all := newGlob(c.Args[1]), string(c.Args[1]) == "*"
	mark, n := c.Out.Mark(), 0
	c.DB.Each(func(e store.Entry) bool {
		if (all || pattern.matches(e.Key())) && !c.expired(e) && !c.Keyspace.Hides(e.Key()) {
			c.Out.Bulk(e.Key())
			n++
		}
		return true
	})
	c.Out.InsertArray(mark, n)
}

type scanOptions struct {
	count    int64
	pattern  []byte
	typeName []byte
	noValues bool         // NOVALUES, NOSCORES
	slots    *slots.Range // of CLUSTERSCAN; nil: all
}

// parseScan reads the options of SCAN, HSCAN, SSCAN and ZSCAN, which begin at
// argument number from.
func parseScan(c *Call, from int) (o scanOptions, ok bool) {
	o.count = 10
	for i := from; i < len(c.Args); i += 2 {
		arg := c.Args[i]
		if noValues, noScores := equalFold(arg, "NOVALUES"), equalFold(arg, "NOSCORES"); noValues || noScores {
			switch {
			case noValues && c.Spec.Name != "hscan":
				c.Fail(errNoValuesElsewhere)
				return o, false
			case noScores && c.Spec.Name != "zscan":
				c.Fail(errNoScoresElsewhere)
				return o, false
			}
			o.noValues = true
			i--
			continue
		}
		if i+1 == len(c.Args) {
			c.Fail(ErrSyntax)
			return o, false
		}
		switch value := c.Args[i+1]; {
		case equalFold(arg, "COUNT"):
			if o.count, ok = c.intArg(i + 1); !ok {
				return o, false
			}
			if o.count < 1 {
				c.Fail(ErrSyntax)
				return o, false
			}
		case equalFold(arg, "MATCH"):
			o.pattern = value
			if string(value) == "*" {
				o.pattern = nil
			}
		case equalFold(arg, "TYPE") && (c.Spec.Name == "scan" || c.Spec.Name == "clusterscan"):
			o.typeName = value
		case equalFold(arg, "SLOT") && c.Spec.Name == "clusterscan":
			slot, ok := c.rangeArg(i+1, 0, slots.Count-1, errScanSlot)
			if !ok {
				return o, false
			}
			o.slots = &slots.Range{First: slots.Slot(slot), Last: slots.Slot(slot)}
		default:
			c.Fail(ErrSyntax)
			return o, false
		}
	}
	return o, true
}

// scanEffort bounds how many groups of elements one SCAN visits for each element it was
// asked for, so that a nearly empty table does not make it long.
const scanEffort = 10

// walk has scan visit one group of elements after the other, from a cursor on, until as many were
// visited as COUNT says. It returns the next cursor.
func (o *scanOptions) walk(cursor uint64, visited *int64, scan func(cursor uint64) (next uint64)) uint64 {
	groups := o.count
	if groups < 1<<40 {
		groups *= scanEffort
	}
	for {
		cursor = scan(cursor)
		groups--
		if cursor == 0 || groups <= 0 || *visited >= o.count {
			return cursor
		}
	}
}

func runScan(c *Call) {
	cursor, ok := parseCursor(c.Args[1])
	if !ok {
		c.Fail(errInvalidCursor)
		return
	}
	opts, ok := parseScan(c, 2)
	if !ok {
		return
	}
	it, ok := c.resume(cursor)
	if !ok {
		return
	}
	c.left.separate = true
	mark := c.Out.Mark()
	next, keys := c.scanPage(it.position, opts)
	c.Out.InsertArray(mark, keys)
	c.Out.InsertBulk(mark, strconv.AppendUint(nil, it.cursor(next), 10))
	c.Out.InsertArray(mark, 2)
}

// scanPage replies the keys of one page, and returns the next cursor and how many there were.
func (c *Call) scanPage(cursor uint64, o scanOptions) (next uint64, keys int) {
	var due [][]byte // to be removed when nobody visits entries any more: that ends their validity
	visited, pattern, wanted := int64(0), newGlob(o.pattern), typeNamed(o.typeName)
	visit := func(e store.Entry) {
		visited++
		if o.pattern != nil && !pattern.matches(e.Key()) || c.Keyspace.Hides(e.Key()) {
			return
		}
		if o.slots != nil && !inRange(slots.Of(e.Key()), *o.slots) {
			return
		}
		// Redis removes the expired before it filters by type, too.
		if c.expired(e) {
			if c.Expiry == ExpireDelete {
				due = append(due, bytes.Clone(e.Key()))
			}
			return
		}
		if o.typeName == nil || e.Type() == wanted {
			c.Out.Bulk(e.Key())
			keys++
		}
	}
	next = o.walk(cursor, &visited, func(cursor uint64) uint64 {
		if o.typeName == nil {
			return c.DB.Scan(cursor, visit)
		}
		cursor, skipped := c.DB.ScanFor(wanted, cursor, visit)
		visited += int64(skipped)
		return cursor
	})
	for _, key := range due {
		c.expire(c.DB, key)
	}
	return next, keys
}

// typeNamed is the type that TYPE calls so, in any case; 0 if there is none.
func typeNamed(name []byte) store.Type {
	for t := store.TypeString; t <= store.TypeStream; t++ {
		if equalFold(name, t.String()) {
			return t
		}
	}
	return 0
}

// RANDOMKEY gives up when it has drawn so many expired keys: a database full of them must not keep the loop busy.
const (
	mostDrawnHidden = 100
	// mostDrawnRemoved takes about 0.2 s, far less than a lease. All of 20 million keys would take 40 s, after which
	// the operator replaces a primary.
	mostDrawnRemoved = 100_000
)

func runRandomKey(c *Call) {
	c.left.separate = true
	most := mostDrawnHidden
	if c.Expiry == ExpireDelete {
		most = mostDrawnRemoved
	}
	for range most {
		e, ok := c.DB.RandomEntry(c.Rand())
		if !ok {
			break
		}
		if c.Keyspace.Hides(e.Key()) {
			continue
		}
		if !c.expired(e) {
			c.Out.Bulk(e.Key())
			return
		}
		if c.Expiry == ExpireDelete {
			c.expire(c.DB, append([]byte(nil), e.Key()...))
		}
	}
	c.Out.Null()
}

// parseCursor reads a number as Redis has done since version 8: Redis 7 took a sign, and
// nothing at all, for one, too.
func parseCursor(b []byte) (cursor uint64, ok bool) {
	for _, ch := range b {
		d := uint64(ch - '0')
		if d > 9 || cursor > (1<<64-1-d)/10 {
			return 0, false
		}
		cursor = cursor*10 + d
	}
	return cursor, len(b) > 0
}
