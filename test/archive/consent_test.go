package archive_test

import (
	"testing"

	"github.com/lockstep-db/lockstep/server/servertest"
)

// A source near its maxmemory refused writes once the archiver had made it create a backlog.
func TestTheArchiverHarmsItsSourceOnlyWithConsent(t *testing.T) {
	for flag, directives := range map[string][]string{
		"--allow-full":    {"--maxmemory", "12mb", "--repl-backlog-size", "16mb"},
		"--allow-primary": {"--min-replicas-to-write", "1"},
	} {
		t.Run(flag, func(t *testing.T) {
			t.Parallel()
			source, l := servertest.StartRedis(t, append(directives, "--repl-diskless-sync-delay", "0")...), newDirectory(t)
			l.run(source).await(flag).kill()
			if source.Client(t).Info()["repl_backlog_active"] != "0" {
				t.Error("the source has a backlog")
			}
			l.begin(source, flag).stop()
		})
	}
}
