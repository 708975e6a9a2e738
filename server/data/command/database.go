package command

import "github.com/lockstep-db/lockstep/server/data/store"

func databaseSpecs() []*Spec {
	how := []Arg{OneOf("flush-type", Token("ASYNC").From("4.0.0"), Token("SYNC").From("6.2.0")).Opt()}
	history := []Change{{"4.0.0", "Option `ASYNC`."}, {"6.2.0", "Option `SYNC`."}}
	specs := []*Spec{
		{Name: "flushdb", Arity: -1, Flags: Write, Categories: CatDangerous, Run: runFlushDB, Doc: Doc{
			Since: "1.0.0", Complexity: "O(N) for N keys in the database",
			Summary: "Removes all keys of the current database", History: history, Tips: allShardsOK, Args: how,
		}},
		{Name: "flushall", Arity: -1, Flags: Write, Categories: CatDangerous, Run: runFlushAll, Doc: Doc{
			Since: "1.0.0", Complexity: "O(N) for N keys in all databases",
			Summary: "Removes all keys of all databases", History: history, Tips: allShardsOK, Args: how,
		}},
		{Name: "dbsize", Arity: 1, Flags: ReadOnly | Fast, Run: runDBSize, Doc: Doc{
			Since: "1.0.0", Complexity: "O(1)",
			Summary: "Returns the number of keys in the current database",
			Tips:    []string{"request_policy:all_shards", "response_policy:agg_sum"},
		}},
		{Name: "swapdb", Arity: 3, Flags: Write | Fast, Categories: CatDangerous, Run: runSwapDB, Doc: Doc{
			Since: "4.0.0", Complexity: "O(N) for N clients that watch or wait for keys of either database",
			Summary: "Lets two databases trade their keys",
			Args:    []Arg{NewArg("index1", ArgInteger), NewArg("index2", ArgInteger)},
		}},
	}
	for _, s := range specs {
		s.Group = "server"
		s.Categories |= CatKeyspace
	}
	return specs
}

// parseFlush only checks the option. Both ways do the same here: emptying takes constant time,
// and the store frees the memory in small steps.
func parseFlush(c *Call) bool {
	if len(c.Args) == 1 ||
		(len(c.Args) == 2 && (equalFold(c.Args[1], "SYNC") || equalFold(c.Args[1], "ASYNC"))) {
		return true
	}
	c.Fail(ErrSyntax)
	return false
}

// Replicas get both commands even if there was nothing to remove, because a replica might have
// something.

func runFlushDB(c *Call) {
	if !parseFlush(c) {
		return
	}
	c.emptying(c.DB)
	c.DB.Clear()
	c.flushed()
	c.ForceEffect()
	c.Out.OK()
}

func runFlushAll(c *Call) {
	if !parseFlush(c) {
		return
	}
	if c.FlushingAll != nil {
		c.FlushingAll()
	}
	for i := range c.Keyspace.Databases() {
		c.emptying(c.Keyspace.DB(i))
	}
	c.Keyspace.FlushAll() // during a snapshot each Clear would look at all databases
	c.flushed()
	c.ForceEffect()
	c.Out.OK()
}

// emptying is called before a database loses its keys.
func (c *Call) emptying(db *store.DB) {
	if c.Emptied != nil {
		c.Emptied(db.Index())
	}
	c.Changed(db.Len())
}

func (c *Call) flushed() {
	if c.Flushed != nil {
		c.Flushed()
	}
}

// databases is how many a command may name. A stream may select any: clients from before the server became a shard
// can still publish in theirs.
func (c *Call) databases() int64 {
	if c.Keyspace.Sharded() && !c.FromPrimary {
		return 1
	}
	return int64(c.Keyspace.Databases())
}

// countAtOnce is how many keys DBSIZE counts for a shard that has just started, in a few milliseconds.
const countAtOnce = 32 << 10

const errStillCounting ReplyError = "LOADING This shard is still counting its keys after a start. Try again in a moment."

func runDBSize(c *Call) {
	if !c.Keyspace.Counted() {
		c.Keyspace.Step(countAtOnce)
	}
	if !c.Keyspace.Counted() { // keys that a move has left behind would count
		c.Fail(errStillCounting)
		return
	}
	c.Out.Int(int64(c.DB.Len() - c.DB.HiddenLen()))
}

func runSwapDB(c *Call) {
	a, ok := c.swapArg(1, errSwapFirst)
	if !ok {
		return
	}
	b, ok := c.swapArg(2, errSwapSecond)
	if !ok {
		return
	}
	n := c.databases()
	if a < 0 || a >= n || b < 0 || b >= n {
		c.Fail(ErrDBOutOfRange)
		return
	}
	if a != b {
		c.Keyspace.Swap(int(a), int(b))
		if c.Swapped != nil {
			c.Swapped(int(a), int(b))
		}
		c.flushed()
	}
	c.Changed(1)
	c.Out.OK()
}

func (c *Call) swapArg(i int, err ReplyError) (int64, bool) {
	n, ok := parseInt(c.Args[i])
	if !ok || n != int64(int32(n)) {
		c.Fail(err)
		return 0, false
	}
	return n, true
}
