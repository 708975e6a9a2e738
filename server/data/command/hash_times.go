package command

// The commands on fields with times. Their functions are in hash_expire.go and
// hash_extended.go.

func fieldTimeSpecs() []*Spec {
	var (
		field    = NewArg("field", ArgString).Many()
		fields   = Block("fields", NewArg("numfields", ArgInteger), field).After("FIELDS")
		pairs    = Block("fields", NewArg("numfields", ArgInteger), Block("data", NewArg("field", ArgString), NewArg("value", ArgString)).Many()).After("FIELDS")
		perField = "O(N) for N fields"
	)
	expire := func(name string, run func(*Call), summary string, when Arg) *Spec {
		return &Spec{Name: name, Arity: -6, Flags: Write | Fast, KeySpecs: []KeySpec{KeyAt(1, 0, 1, KeyRW|KeyUpdate)}, Run: run, Doc: Doc{
			Since: "7.4.0", Complexity: perField, Summary: summary,
			Args: []Arg{Key(), when, OneOf("condition", Token("NX"), Token("XX"), Token("GT"), Token("LT")).Opt(), fields},
		}}
	}
	get := func(name string, run func(*Call), summary string, tips []string) *Spec {
		return &Spec{Name: name, Arity: -5, Flags: ReadOnly | Fast, FirstKey: 1, LastKey: 1, Run: run, Doc: Doc{
			Since: "7.4.0", Complexity: perField, Summary: summary, Tips: tips, Args: []Arg{Key(), fields},
		}}
	}
	expiration := func(last string) Arg {
		return OneOf("expiration", NewArg("seconds", ArgInteger).After("EX"), NewArg("milliseconds", ArgInteger).After("PX"),
			NewArg("unix-time-seconds", ArgUnixTime).After("EXAT"), NewArg("unix-time-milliseconds", ArgUnixTime).After("PXAT"), Token(last)).Opt()
	}
	return []*Spec{
		expire("hexpire", runHExpire, "Lets fields of a hash expire after so many seconds", NewArg("seconds", ArgInteger)),
		expire("hpexpire", runHPExpire, "Lets fields of a hash expire after so many milliseconds", NewArg("milliseconds", ArgInteger)),
		expire("hexpireat", runHExpireAt, "Lets fields of a hash expire at a time in seconds", NewArg("unix-time-seconds", ArgUnixTime)),
		expire("hpexpireat", runHPExpireAt, "Lets fields of a hash expire at a time in milliseconds", NewArg("unix-time-milliseconds", ArgUnixTime)),
		get("httl", runHTTL, "Returns how many seconds fields of a hash have left", unstable),
		get("hpttl", runHPTTL, "Returns how many milliseconds fields of a hash have left", unstable),
		get("hexpiretime", runHExpireTime, "Returns the times in seconds at which fields of a hash expire", nil),
		get("hpexpiretime", runHPExpireTime, "Returns the times in milliseconds at which fields of a hash expire", nil),
		{Name: "hpersist", Arity: -5, Flags: Write | Fast, KeySpecs: []KeySpec{KeyAt(1, 0, 1, KeyRW|KeyUpdate)}, Run: runHPersist, Doc: Doc{
			Since: "7.4.0", Complexity: perField,
			Summary: "Takes the expiry times of fields of a hash away", Args: []Arg{Key(), fields},
		}},
		{Name: "hsetex", Arity: -6, Flags: Write | DenyOOM | Fast, KeySpecs: []KeySpec{KeyAt(1, 0, 1, KeyRW|KeyUpdate)}, Run: runHSetEX, Doc: Doc{
			Since: "8.0.0", Complexity: perField,
			Summary: "Sets fields of a hash and the time at which they expire",
			Args: []Arg{Key(), OneOf("key-condition", Token("NX"), Token("XX")).Opt(), OneOf("condition", Token("FNX"), Token("FXX")).Opt(),
				expiration("KEEPTTL"), pairs},
		}},
		{Name: "hgetex", Arity: -5, Flags: Write | Fast, KeySpecs: []KeySpec{KeyAt(1, 0, 1, KeyRW|KeyAccess|KeyUpdate)}, Run: runHGetEX, Doc: Doc{
			Since: "8.0.0", Complexity: perField,
			Summary: "Returns the values of fields of a hash, and changes the time at which they expire",
			Args:    []Arg{Key(), expiration("PERSIST"), fields},
		}},
		{Name: "hgetdel", Arity: -5, Flags: Write | Fast, KeySpecs: []KeySpec{KeyAt(1, 0, 1, KeyRW|KeyAccess|KeyDelete)}, Run: runHGetDel, Doc: Doc{
			Since: "8.0.0", Complexity: perField,
			Summary: "Returns the values of fields of a hash and removes them", Args: []Arg{Key(), fields},
		}},
	}
}
