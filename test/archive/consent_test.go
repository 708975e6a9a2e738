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

func TestASourceThatCannotBeCheckedIsFollowedOnlyWithConsent(t *testing.T) {
	t.Parallel()
	source, l := servertest.StartRedis(t, "--repl-diskless-sync-delay", "0"), newDirectory(t)
	admin := source.Client(t)
	admin.Must("OK", "ACL", "SETUSER", "archiver", "on", ">secret", "+ping", "+replconf", "+psync")
	asUser := "--source=redis://archiver:secret@" + source.Addr
	l.start(asUser).await("+info").kill()
	l.start(asUser, "--allow-full").await("--allow-full --allow-primary").kill()
	if admin.Info()["repl_backlog_active"] != "0" {
		t.Error("the source has a backlog")
	}
	l.start(asUser, "--allow-full", "--allow-primary").await("base complete").stop()
}
