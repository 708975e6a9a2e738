package script

import (
	"strings"
	"testing"
)

func TestPlainNumbersAreReadLikeAllOthers(t *testing.T) {
	for _, s := range strings.Fields("0 007, 1. 1.5.5 1e3 1.5E 0x1F -1 inf 999999999999999 9007199254740993 18446744073709551617 " + strings.Repeat("9", 400)) {
		got, length := plainNumber(s)
		if want, wantLength := numberPrefix(s); length > 0 && (got != want || length != wantLength) {
			t.Errorf("%s: got %v in %d bytes, want %v in %d", s, got, length, want, wantLength)
		}
	}
}

func TestDocumentsLeaveNoTraceInLaterOnes(t *testing.T) {
	const body = `local text = cjson.encode(cmsgpack.unpack(cmsgpack.pack(cjson.decode(ARGV[1]))))
		cjson.encode('uses the same buffer')
		return text`
	e := newTestEngine()
	for _, c := range [][2]string{
		{`[{"a":1,"a":2} , {"a" : 3,"\u0061":"x\ny"}]`, `[{"a":2},{"a":"x\ny"}]`},
		{`{"a" 1}`, "Expected colon but found T_NUMBER at character 6"},
		{`{"a":1,}`, "Expected object key string but found T_OBJ_END at character 8"},
		{`[1 2]`, "Expected comma or array end but found T_NUMBER at character 4"},
		{`[1,"a`, "Expected value but found unexpected end of string at character 6"},
		{`{"":{"":[""]}}`, `{"":{"":[""]}}`},
	} {
		if got := eval(t, e, body, c[0]); !strings.Contains(got, c[1]) {
			t.Errorf("%s: got %q, want %s", c[0], got, c[1])
		}
	}
}
