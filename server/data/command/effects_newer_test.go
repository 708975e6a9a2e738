package command

import (
	"bytes"
	"testing"
)

func TestOnlyTheTTLsOfFieldsAreTakenOutOfTheirScript(t *testing.T) {
	space := []byte(" ")
	for effect, isTaken := range map[string]bool{"HPEXPIREAT h 99 FIELDS 2 a b": true, "XCFGSET s IDMP-MAXSIZE 5": false} {
		for call := range Tolerated(bytes.Split([]byte(effect), space)) {
			want := string(bytes.Join(call, space))
			if isTaken {
				want = effect
			}
			if got := bytes.Join(Untolerated(call), space); string(got) != want {
				t.Errorf("got %q, want %q", got, want)
			}
		}
	}
	const usersOwn = "EVAL return 1 h HPEXPIREAT 99 FIELDS 1 a"
	if got := bytes.Join(Untolerated(bytes.Split([]byte(usersOwn), space)), space); string(got) != usersOwn {
		t.Errorf("another script has become %q", got)
	}
}
