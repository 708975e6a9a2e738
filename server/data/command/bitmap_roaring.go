package command

// Redis 8.12 tells its replicas which bitmaps it keeps in the Roaring format. Here every bitmap is a string, so only
// what these commands do to the bits remains. Like Redis, the server takes them from no client.

// RoaringSpecs returns those commands, for Table.AddInternal.
func RoaringSpecs() []*Spec {
	return []*Spec{
		{Name: "bitconvert", Arity: 2, Flags: Write | DenyOOM | NoScript, FirstKey: 1, LastKey: 1, Run: runBitConvert},
		{Name: "bitroarop", Arity: -4, Flags: Write | DenyOOM | NoScript, Run: runBitOp,
			KeySpecs: []KeySpec{KeyAt(2, 0, 1, KeyOW|KeyUpdate), KeyAt(3, -1, 1, KeyRO|KeyAccess)}},
	}
}

// runBitConvert makes an empty bitmap of a missing key.
func runBitConvert(c *Call) {
	key := c.Args[1]
	_, found, failed := c.findStringToWrite(key)
	if failed {
		return
	}
	if !found {
		c.access(c.DB.SetString(key, nil, 0))
		c.Changed(1)
		c.Touch(key)
		c.Rewrite(setCommand, key, []byte{})
	}
	c.Out.OK()
}
