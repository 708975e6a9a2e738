package archive_test

import (
	"bytes"
	"strings"
	"testing"

	"github.com/lockstep-db/lockstep/internal/archive/sealedlog"
)

func TestTheLogOfAReaderNamesNoKey(t *testing.T) {
	t.Parallel()
	l, source := newDirectory(t), startServer(t)
	l.archiveKeys(source, "session:", 3)
	l.run(source, "--backup", "full").await("base complete").stop()
	key, err := sealedlog.NewKey()
	must(t, err)
	l.env = map[string]string{sealedlog.EnvKey: key.Public()}
	for _, line := range []string{
		"restore-keys --backup=full --match=* --values --dry-run --into=redis://" + source.Addr,
		"search --since=session:", // an error
	} {
		log, _ := l.command(append(strings.Fields(line), "--from", l.url)...).CombinedOutput() // the output tells
		var opened bytes.Buffer
		must(t, key.Open(&opened, bytes.NewReader(log)))
		if bytes.Contains(log, []byte("session:")) || !strings.Contains(opened.String(), "session:") {
			t.Errorf("%s has logged %q, which opens as %q", line, log, &opened)
		}
	}
}
