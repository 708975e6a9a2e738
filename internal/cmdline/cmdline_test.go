package cmdline

import (
	"strings"
	"testing"
)

func TestWhichArgumentsOfAToolAreSecret(t *testing.T) {
	for line, want := range map[string]string{
		"redis://:secret@old:6379 rediss://u:a@b/c@new":  "redis://*******@old:6379 rediss://*******@new",
		"--source=redis://u:secret@old --to s3://bucket": "--source=redis://********@old --to s3://bucket",
		"u:secret@old:6379 :secret@old":                  "u:******@old:6379 :******@old",
		"--token abc --password=de status":               "--token *** --password=** status",
		"--schedule=@daily old:6379 --match a@b:c":       "--schedule=@daily old:6379 --match a@b:c",
	} {
		args := strings.Fields(line)
		var shown []string
		for i, arg := range args {
			from, to := Passwords(args, i)
			shown = append(shown, arg[:from]+strings.Repeat("*", to-from)+arg[to:])
		}
		if got := strings.Join(shown, " "); got != want {
			t.Errorf("%s is shown as %s", line, got)
		}
	}
}
