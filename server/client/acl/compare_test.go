package acl_test

import (
	"strings"
	"testing"
)

func TestRulesAreComparedByWhatTheyPermit(t *testing.T) {
	all := newUsers()
	user, err := all.Stage("jobs", strings.Fields("on >secret ~queue:* %R~stats &done -@all +@list -lpop +get"))
	if err != nil {
		t.Fatal(err)
	}
	for rules, want := range map[string]bool{
		"%R~stats ~queue:* &done +GET +@list -lpop":                 true,
		"~queue:* %R~stats &done -@all +@list -lpop +get +lpush":    true,
		"~queue:* %R~stats &done -@all +@list +get":                 false,
		"~queue:* ~stats &done -@all +@list -lpop +get":             false,
		"~queue:* %R~stats -@all +@list -lpop +get":                 false,
		"~queue:* %R~stats &done db=0 -@all +@list -lpop +get":      false,
		"~queue:* %R~stats &done -@all +@list -lpop +get (~* +set)": false,
		"~queue:* %R~stats &done -@all +@list -lpop +get +unknown":  false,
	} {
		if got := all.Permits(user, strings.Fields(rules)); got != want {
			t.Errorf("%s: %t", rules, got)
		}
	}
}
