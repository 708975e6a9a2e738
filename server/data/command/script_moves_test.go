package command

const notIn7 = "7.0 lacks it"

// The replies are those of Redis 8.12 and Valkey 9.2. The effects are what Redis 7.0 knows.
var newestScripts = []script{
	{"LMOVEM pushes one by one", []string{
		`RPUSH s a b c d = 4`, `RPUSH d x = 1`, `LMOVEM s d LEFT LEFT COUNT 2 OBO = ["b" "a"]`,
	}, []string{"MULTI", "0: LPOP s 2", "0: LPUSH d a b", "EXEC"}, notIn7},
	{"LMOVEM in each order", []string{
		`RPUSH s a b c d e f g h i j k l m = 13`,
		`LMOVEM s d LEFT LEFT COUNT 2 BULK = ["a" "b"]`, `LMOVEM s d LEFT RIGHT COUNT 2 OBO = ["c" "d"]`,
		`LMOVEM s d RIGHT LEFT COUNT 2 OBO = ["l" "m"]`, `LMOVEM s d RIGHT RIGHT EXACTLY 2 OBO = ["k" "j"]`,
		`LMOVEM s d RIGHT RIGHT EXACTLY 2 BULK = ["h" "i"]`, `LMOVEM s d LEFT RIGHT = ["e"]`,
		`LMOVEM s d LEFT RIGHT EXACTLY 3 BULK = (nil)`, `BLMOVEM s d RIGHT LEFT 0 COUNT 9 BULK = ["f" "g"]`,
		`LMOVEM s d LEFT RIGHT = (nil)`, `LRANGE d 0 -1 = ["f" "g" "l" "m" "a" "b" "c" "d" "k" "j" "h" "i" "e"]`, `EXISTS s = 0`,
	}, nil, notIn7},
	{"LMOVEM within one list keeps its TTL", []string{
		`RPUSH s a b c = 3`, `EXPIRE s 100 = 1`, `LMOVEM s s LEFT RIGHT COUNT 2 BULK = ["a" "b"]`,
		`LMOVEM s s LEFT LEFT COUNT 9 OBO = ["b" "a" "c"]`, `LRANGE s 0 -1 = ["b" "a" "c"]`, `TTL s = 100`,
		`LMOVEM s s LEFT LEFT COUNT 3 BULK = ["b" "a" "c"]`,
	}, []string{"MULTI", "0: RPUSH s b a c", "0: LPOP s 3", "EXEC"}, notIn7},
	{"LMOVEM refuses", []string{
		`RPUSH s a = 1`, `SET k v = OK`, `LMOVEM s d LEFT LEFT COUNT 1 = ERR syntax error`,
		`LMOVEM s d LEFT LEFT COUNT 0 OBO = ERR count should be greater than 0`, `LMOVEM s d LEFT LEFT COUNT 1 ANY = ERR syntax error`,
		`LMOVEM s k LEFT LEFT = WRONGTYPE Operation against a key holding the wrong kind of value`, `LLEN s = 1`,
	}, nil, notIn7},
	{"ZMOVE replaces scores", []string{
		`ZADD s 1 a 2.5 b inf c = 3`, `ZADD d 9 b = 1`, `ZMOVE s d MAX COUNT 2 = [["c" "inf"] ["b" "2.5"]]`,
	}, []string{"MULTI", "0: ZREM s c b", "0: ZADD d +Inf c 2.5 b", "EXEC"}, notIn7},
	{"ZMOVE selects", []string{
		`ZADD s 1 a 2 b 3 c 4 d 5 e 6 f = 6`, `ZMOVE s s MIN = (nil)`, `ZMOVE s d BYSCORE 7 9 = (nil)`,
		`ZMOVE s d MIN COUNT 0 = ERR count should be greater than 0`, `BZMOVE s d MIN 0 COUNT 0 = ERR count should be greater than 0`,
		`EXISTS d = 0`, `ZMOVE s d BYSCORE (1 4 COUNT 1 = [["b" "2"]]`, `ZMOVE s d BYSCORE (1 4 = [["c" "3"] ["d" "4"]]`,
		`ZMOVE s d MIN = [["a" "1"]]`, `BZMOVE s d MAX 0 COUNT 5 = [["f" "6"] ["e" "5"]]`, `EXISTS s = 0`, `ZCARD d = 6`,
		`ZMOVE d s BYSCORE 1 = ERR syntax error`, `ZMOVE d s MIN COUNT -1 = ERR count should be greater than 0`,
	}, nil, notIn7},
	{"ZMOVEMEMBER tests the destination", []string{
		`ZADD s 1 a 2 b 3 NX = 3`, `ZMOVEMEMBER s d XX MEMBERS 1 a = (nil)`, `ZADD d 9 a = 1`,
		`ZMOVEMEMBER s d NX MEMBERS 4 a NX none NX = [["NX" "3"]]`, `ZMOVEMEMBER s d MEMBERS 2 b a XX = [["a" "1"]]`,
		"ZMOVEMEMBER s d MEMBERS 2 b = ERR The `num-members` parameter must match the number of arguments",
		`ZMOVEMEMBER s d NX NX MEMBERS 1 b = ERR syntax error`,
		`ZMOVEMEMBER s d NX MEMBERS 1 b XX = ERR XX and NX options at the same time are not compatible`,
		`ZRANGE d 0 -1 WITHSCORES = ["a" "1" "NX" "3"]`, `ZRANGE s 0 -1 = ["b"]`,
	}, nil, notIn7},
	{"MOVE replaces", []string{
		`RPUSH k old = 1`, `MOVE k 3 REPLACE = 1`, `MOVE k 3 REPLACE = 0`, `SET k new = OK`, `MOVE k 3 = 0`,
		`MOVE k 3 KEEP = ERR syntax error`, `MOVE k 3 REPLACE = 1`,
	}, []string{"MULTI", "3: DEL k", "0: MOVE k 3", "EXEC"}, notIn7},
	{"XSETID lowers what a group has read", []string{
		`XADD x 1-0 a b = "1-0"`, `XADD x 2-0 a b = "2-0"`, `XADD x 3-0 a b = "3-0"`, `XGROUP CREATE x g 3-0 ENTRIESREAD 3 = OK`,
		`XTRIM x MAXLEN 1 = 2`, `XSETID x 3-0 ENTRIESADDED 1 = OK`,
		`XINFO GROUPS x = [["name" "g" "consumers" 0 "pending" 0 "last-delivered-id" "3-0" "entries-read" 1 "lag" 0]]`,
	}, nil, "7.0 keeps the count"},
	{"RESTORE refuses a TTL that overflows, and keeps the key", []string{
		`SET k v = OK`, `RESTORE k 9223372036854775807 any REPLACE = ERR invalid expire time in 'restore' command`, `GET k = "v"`,
	}, nil, "7.0 deletes the key"},
	{"SET takes one kind of condition", []string{
		`SET k a = OK`, `SET k v IFEQ a XX = ERR syntax error`, `SET k v IFNE b NX = ERR syntax error`, `GET k = "a"`,
	}, nil, notIn7},
	{"replicas get a score on which servers disagree", []string{
		`ZADD p 5 a = 1`, `ZADD q inf a 1 b = 2`, `ZINTERSTORE o 2 p q WEIGHTS 1 0 = 1`,
	}, []string{"MULTI", "0: DEL o", "0: zadd o 0 a", "EXEC"}, "7.0 sends the command"},
	{"SUNIONCARD and SDIFFCARD count", []string{
		`SADD a 1 2 3 x = 4`, `SADD b 3 4 = 2`, `SET k v = OK`, `SUNIONCARD 3 a b none = 5`, `SUNIONCARD 2 a b LIMIT 2 = 2`,
		`SUNIONCARD 2 a b APPROX LIMIT 0 = 5`, `SUNIONCARD 1 none = 0`, `SUNIONCARD 2 a a = 4`, `SDIFFCARD 2 a b = 3`,
		`SDIFFCARD 2 a b LIMIT 1 = 1`, `SDIFFCARD 2 a a = 0`, `SDIFFCARD 2 none a = 0`, `SDIFFCARD 1 a APPROX = ERR syntax error`,
		`SDIFFCARD 0 a = ERR numkeys should be greater than 0`, `SUNIONCARD 1 a LIMIT -1 = ERR LIMIT can't be negative`,
		`SUNIONCARD 2 a k LIMIT 1 = WRONGTYPE Operation against a key holding the wrong kind of value`,
	}, nil, notIn7},
	{"XX tells a missing key from an empty result", []string{
		`SISMEMBER s a XX = -1`, `SADD s a = 1`, `SISMEMBER s a XX = 1`, `SISMEMBER s b XX = 0`, `ZRANGE z 0 -1 XX = (nil)`,
		`ZREVRANGEBYSCORE z 1 0 XX = (nil)`, `ZADD z 1 a = 1`, `ZRANGE z 5 6 XX = []`, `ZRANGESTORE d z 0 -1 XX = ERR syntax error`,
	}, nil, notIn7},
	{"MAXCOUNT and MAXSIZE bound a read of several streams", []string{
		`XADD x 1-0 a b = "1-0"`, `XADD x 2-0 a b = "2-0"`, `XADD y 1-0 c d = "1-0"`, `XADD y 2-0 c d = "2-0"`,
		`XREAD MAXCOUNT 3 STREAMS x y 0 0 = [["x" [["1-0" ["a" "b"]] ["2-0" ["a" "b"]]]] ["y" [["1-0" ["c" "d"]]]]]`,
		`XREAD COUNT 1 MAXCOUNT 1 STREAMS x y 0 0 = [["x" [["1-0" ["a" "b"]]]]]`,
		`XREAD MAXSIZE 1 STREAMS x y 0 0 = [["x" [["1-0" ["a" "b"]]]]]`,
		`XREAD COUNT 2 MAXCOUNT 1 STREAMS x 0 = ERR MAXCOUNT must be greater than or equal to COUNT`,
		`XREAD MAXSIZE 0 STREAMS x 0 = ERR MAXSIZE must be a positive integer`, `XGROUP CREATE x g 0 = OK`, `XGROUP CREATE y g 0 = OK`,
		`XREADGROUP GROUP g c MAXSIZE 1 STREAMS x y > > = [["x" [["1-0" ["a" "b"]]]]]`,
		`XREADGROUP GROUP g c MAXCOUNT 2 STREAMS x y > > = [["x" [["2-0" ["a" "b"]]]] ["y" [["1-0" ["c" "d"]]]]]`,
		`XREADGROUP GROUP g c MAXCOUNT 1 STREAMS x y 0 0 = [["x" [["1-0" ["a" "b"]]]]]`,
		`XREADGROUP GROUP g d CLAIM 0 MAXSIZE 1 STREAMS x y > > = [["x" [["1-0" ["a" "b"] 0 2]]]]`, `XLEN x = 2`,
	}, nil, notIn7},
	{"INCREX under a condition", []string{
		`INCREX n XX = [0 0]`, `EXISTS n = 0`, `INCREX n NX BYINT 5 = [5 5]`, `INCREX n NX EX 9 = [5 0]`, `TTL n = -1`,
		`INCREX n NX BYFLOAT 0.5 = ["5" "0"]`, `INCREX n NX XX = ERR syntax error`, `INCREX n XX = [6 1]`,
	}, []string{"0: SET n 6 KEEPTTL"}, notIn7},
}
