package server

import (
	"bytes"
	"os"
	"path/filepath"
	"testing"

	"github.com/lockstep-db/lockstep/server/process/config"
)

// The name stood before all that the turn had added. Killed between the two, a new primary came back
// with its name and without writes that it had acknowledged as a replica.
func TestTheLogHasTheOldStreamBeforeTheNameOfAPromotion(t *testing.T) {
	s := embeddedServer(t, func(c *config.Config) { c.AppendOnly = true })
	var name string
	onReactor(s, func() {
		perform(s, unreadClient(t, s), 1, "SET", "inherited", "v")
		s.core.Lead()
		name = s.repl.History().ID
	})
	onReactor(s, func() { perform(s, unreadClient(t, s), 1, "SHUTDOWN") })
	<-s.ended
	file, err := os.ReadFile(filepath.Join(s.aof.Where().Dir, "appendonly.aof.1.incr.aof"))
	if err != nil {
		t.Fatal(err)
	}
	if before, _, named := bytes.Cut(file, []byte(name)); !named || !bytes.Contains(before, []byte("inherited")) {
		t.Errorf("the new name is %s, and the log has\n%s", name, file)
	}
}
