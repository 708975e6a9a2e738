package keyreport

import (
	"bytes"
	"context"
	"errors"
	"net"
	"os"
	"regexp"
	"strings"
	"testing"

	"github.com/lockstep-db/lockstep/cmd/kubectl-lockstep/internal/console"
	"github.com/lockstep-db/lockstep/cmd/kubectl-lockstep/internal/display"
	"github.com/lockstep-db/lockstep/server/servertest"
)

func TestMain(m *testing.M) { servertest.Main(m) }

// direct is a session without a tunnel.
type direct struct {
	*console.Console
	conn  net.Conn
	after func(words []string)
}

func (d direct) Close() { _ = d.conn.Close() }

func (d direct) Ask(_ context.Context, words ...string) (console.Value, error) {
	defer d.after(words)
	return d.Console.Ask(words...)
}

// target calls after behind each question.
func target(name string, server *servertest.Instance, after func(words []string)) Target {
	source := Source{Cluster: name, Instance: name + "-1", Role: "replica"}
	return Target{Source: source, Connect: func(context.Context) (console.Session, error) {
		conn, err := net.Dial("tcp", server.Addr)
		return direct{console.New(conn), conn, after}, err
	}}
}

func nothing([]string) {}

func populated(t *testing.T, count, prefix string) *servertest.Instance {
	server := servertest.Start(t, "--enable-debug-command", "yes")
	server.Client(t).Must("OK", "DEBUG", "POPULATE", count, prefix)
	return server
}

func count(t *testing.T, q Question, targets ...Target) *Report {
	t.Helper()
	r, err := Count(t.Context(), targets, q, func(Progress) {})
	if err != nil {
		t.Fatal(err)
	}
	return r
}

func mustMatch(t *testing.T, text string, patterns ...string) {
	t.Helper()
	for _, pattern := range patterns {
		if !regexp.MustCompile(pattern).MatchString(text) {
			t.Errorf("want %q in:\n%s", pattern, text)
		}
	}
}

func TestShardsAreAddedUpAndOneThatFailsIsNamed(t *testing.T) {
	first, second := populated(t, "20000", "sess"), populated(t, "30", "sess")
	second.Client(t).Do("HSET", "sess:\xff\x1b", "field", strings.Repeat("x", 5000))
	gone := Target{Source: Source{Cluster: "big-2"}, Connect: func(context.Context) (console.Session, error) {
		return nil, errors.New("no route")
	}}
	r := count(t, Question{}, target("big-0", first, nothing), target("big-1", second, nothing), gone)
	r.Name = "big"
	mustMatch(t, r.Text(), `^big \(3 shards\): 20,031 keys take .*\nINCOMPLETE`, `\nsess:\* +0 +mixed +20,031 .* 100% +100%\n`,
		`TTL\n"sess:\\xff\\x1b" +big-1 +hash +1 `, `\nbig-1 +31 `, `\nbig-2 +\? `)
	if r.Complete || r.Sources[2].Error != "no route" {
		t.Errorf("got %+v", r.Sources)
	}
}

func TestASavedReportShowsWhatHasGrownAndWhatHasGone(t *testing.T) {
	server := populated(t, "100", "old\xff")
	c, demo := server.Client(t), target("demo", server, nothing)
	c.Must("OK", "DEBUG", "POPULATE", "50", "sess")
	saved, err := display.JSON(count(t, Question{}, demo))
	earlier, errRead := Read(strings.NewReader(saved))
	if err := errors.Join(err, errRead); err != nil {
		t.Fatal(err)
	}
	c.Must("OK", "FLUSHALL")
	c.Must("OK", "DEBUG", "POPULATE", "80", "sess")
	c.Must("OK", "DEBUG", "POPULATE", "500", "new")
	r := count(t, earlier.Question(), demo)
	r.Compare(earlier)
	mustMatch(t, r.Text(), `KEYS\nnew:\* \(new\) .* \+500\nsess:\* .* \+30\n"old\\xff:\*" +0 +- +0 .* -100\n`)
}

// The files are what the plugin of 20fbb563 has printed for 100 keys "old\xff:N" and 50 keys "sess:N".
func TestReportsOfTheFirstReleaseAreCompared(t *testing.T) {
	demo := target("demo", populated(t, "80", "sess"), nothing)
	for _, name := range []string{"testdata/20fbb563.json", "testdata/20fbb563.yaml"} {
		saved, err := os.ReadFile(name)
		earlier, errRead := Read(bytes.NewReader(saved))
		if err := errors.Join(err, errRead); err != nil {
			t.Fatal(err)
		}
		r := count(t, earlier.Question(), demo)
		r.Compare(earlier)
		mustMatch(t, r.Text(), `KEYS\nsess:\* .* \+30\n"old\\xff:\*" +0 +- +0 .* -100\n`)
	}
}

func TestANewFamilyIsFoundAmongManyKnownKeys(t *testing.T) {
	server := populated(t, "200000", "sess")
	demo := target("demo", server, nothing)
	earlier := count(t, Question{}, demo)
	server.Client(t).Must("OK", "DEBUG", "POPULATE", "30", "upload:tmp")
	r := count(t, earlier.Question(), demo)
	r.Compare(earlier)
	mustMatch(t, r.Text(), `KEYS\nupload:tmp:\* \(new\) .* \+30\nsess:\* .* 0\n`)
}

func TestAnInterruptedWalkIsTriedOnceMore(t *testing.T) {
	server := populated(t, "10", "key")
	for failures, complete := range []bool{true, true, false} {
		c := server.Client(t)
		interrupted := target("demo", server, nothing)
		connect := interrupted.Connect
		interrupted.Connect = func(ctx context.Context) (console.Session, error) {
			session, err := connect(ctx)
			failures--
			if failures >= 0 {
				session = interrupting{session, c}
			}
			return session, err
		}
		if r := count(t, Question{Groups: []string{}}, interrupted); r.Complete != complete {
			t.Errorf("want complete to be %v: %+v", complete, r.Sources)
		}
	}
}

// interrupting has another client stop each walk, before its result can be read.
type interrupting struct {
	console.Session
	other *servertest.Client
}

func (s interrupting) Ask(ctx context.Context, words ...string) (console.Value, error) {
	reply, err := s.Session.Ask(ctx, words...)
	if err == nil && words[1] == "START" {
		s.other.Must("OK", "KEYSTATS", "STOP", reply.Text())
	}
	return reply, err
}

func TestCtrlCStopsTheWalk(t *testing.T) {
	ctx, cancel := context.WithCancel(t.Context())
	var asked []string
	demo := target("demo", populated(t, "10", "key"), func(words []string) {
		asked = append(asked, words[1])
		cancel()
	})
	if _, err := Count(ctx, []Target{demo}, Question{}, func(Progress) {}); err == nil || asked[len(asked)-1] != "STOP" {
		t.Errorf("got %v after %v", err, asked)
	}
}

func TestRefusalsSayWhatToDo(t *testing.T) {
	renamed := servertest.Start(t, "--rename-command", "keystats", "")
	strict := servertest.Start(t)
	strict.Client(t).Must("OK", "ACL", "SETUSER", "default", "-@dangerous")
	r := count(t, Question{}, target("renamed", renamed, nothing), target("strict", strict, nothing))
	mustMatch(t, r.Sources[0].Error+r.Sources[1].Error, "unknown command.*--login")
}

func FuzzOnlyReportsAreRead(f *testing.F) {
	for _, text := range []string{
		"", "PATTERN  DB", "{", `{"kind": "LockstepCluster"}`, "[1]", `{"kind": "LockstepKeyReport", "patterns": [""]}`,
		`{"kind": "LockstepKeyReport", "patterns": ["a", {"base64": "/w=="}], "groups": [{"keys": -1}]}`,
	} {
		f.Add(text)
	}
	f.Fuzz(func(t *testing.T, text string) {
		earlier, err := Read(strings.NewReader(text))
		if err != nil {
			return
		}
		r := &Report{}
		r.Compare(earlier)
		if earlier.Kind != reportKind || earlier.Question().Check() != nil || strings.Contains(r.Text(), "\x1b") {
			t.Errorf("%q is read as %+v", text, earlier)
		}
	})
}
