package server_test

import (
	"os"
	"path/filepath"
	"testing"

	"github.com/lockstep-db/lockstep/server/rdb"
	"github.com/lockstep-db/lockstep/server/servertest"
)

// TestALogBeginsWithWhatWasLoadedOfASnapshot: the commands of a log must meet the same data at the next start.
func TestALogBeginsWithWhatWasLoadedOfASnapshot(t *testing.T) {
	snapshotOf := func(entries string) string {
		p := []byte("REDIS0009\xfe\x00" + entries)
		return string(rdb.AppendEOF(p, rdb.Checksum(0, p)))
	}
	const seven, expired = "\x00\x01k\x017", "\xfc\x01\x01\x01\x01\x00\x00\x00\x00"
	for name, tt := range map[string]struct{ file, later, want string }{
		"a key has expired":         {file: snapshotOf(expired + seven), want: "1"},
		"padding follows":           {file: snapshotOf(seven) + "\x00\x00\x00", want: "8"},
		"cp overwrites it in place": {file: snapshotOf(seven), later: snapshotOf(""), want: "8"},
	} {
		t.Run(name, func(t *testing.T) {
			dir := t.TempDir()
			write := func(content string) {
				if err := os.WriteFile(filepath.Join(dir, "dump.rdb"), []byte(content), 0o600); err != nil {
					t.Fatal(err)
				}
			}
			write(tt.file)
			options := []string{"--dir", dir, "--appendonly", "yes", "--save", ""}
			i := servertest.Start(t, options...)
			i.Client(t).Must(tt.want, "INCR", "k")
			i.Stop(t)
			if tt.later != "" {
				write(tt.later)
			}
			servertest.Start(t, options...).Client(t).Must(tt.want, "GET", "k")
		})
	}
}
