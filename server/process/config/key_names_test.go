package config

import (
	"strings"
	"testing"
)

func TestListsOfKeyNamesAreReadAsTheyAreMeant(t *testing.T) {
	const groups, keys = "lockstep-key-groups", "lockstep-watched-keys"
	for _, row := range []struct {
		directive, lines string
		args             []string
		want             string // or a part of the error
	}{
		{groups, `NAME "my orders*" b:*`, nil, "my%20orders* b:*"},
		{groups, `NAME "a:* b:*"`, nil, "a:* b:*"},
		{groups, `NAME "my orders*"`, nil, "write my%20orders* for one"},
		{keys, `NAME "0:my  orders" 1:b`, nil, "0:my%20%20orders 1:b"},
		{keys, "NAME 0:a\nNAME 0:b 0:a", nil, "0:a 0:b"},
		{keys, "NAME 0:a\nNAME \"\"\nNAME 0:b", nil, "0:b"},
		{keys, "NAME 0:a", []string{"--" + keys, "0:b", "--" + keys, "0:c"}, "0:b 0:c"},
	} {
		file := write(t, "lockstep.conf", strings.ReplaceAll(row.lines, "NAME", row.directive))
		c, err := Load(append([]string{file}, row.args...), nil)
		if err != nil {
			if !strings.Contains(err.Error(), row.want) || !strings.Contains(err.Error(), "line 1") {
				t.Errorf("%q: %v", row.lines, err)
			}
		} else if got := value(c, row.directive); got != row.want {
			t.Errorf("%q gives %q, want %q", row.lines, got, row.want)
		}
	}
}
