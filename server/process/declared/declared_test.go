package declared

import (
	"slices"
	"strings"
	"testing"

	"github.com/lockstep-db/lockstep/api/instance"
	"github.com/lockstep-db/lockstep/server/process/config"
)

// server has a running and a declared configuration.
type server struct {
	running  *config.Config
	declared *Config
}

func start(t *testing.T, file string, args ...string) *server {
	t.Helper()
	running, err := config.Load(append([]string{"-"}, args...), strings.NewReader(file))
	if err != nil {
		t.Fatal(err)
	}
	return &server{running, New(file, running)}
}

func (s *server) set(p config.Pair) error {
	next, _, err := s.running.Set([]config.Pair{p}, false)
	if err == nil {
		s.running = next
	}
	return err
}

func (s *server) declare(seq uint64, file string) *instance.ConfigState {
	s.declared.Declare(instance.ConfigRequest{StatusSeq: seq, File: file}, s.set)
	return s.declared.State(s.running)
}

func TestOnlyWhatTheFileChangesIsApplied(t *testing.T) {
	s := start(t, "timeout 5\nhz 20\nport 6379", "--port", "7000")
	state := s.declare(1, "hz 30\nport 6379\ndatabases 2\ntls-auth-clients no")
	if c := s.running; c.Timeout != 0 || c.Hz != 30 || c.Port != 7000 || len(state.Drift) > 0 {
		t.Errorf("timeout %d, hz %d, port %d, drift %v; want the default, the new value, the command line's, none", c.Timeout, c.Hz, c.Port, state.Drift)
	}
	if want := []string{"databases", "tls-auth-clients"}; !slices.Equal(state.PendingRestart, want) {
		t.Errorf("pending %v, want %v", state.PendingRestart, want)
	}
	if state := s.declare(2, "hz 30"); len(state.PendingRestart) > 0 {
		t.Errorf("taken back, and still pending: %v", state.PendingRestart)
	}
}

func TestDriftStaysUntilTheFileChangesThatDirective(t *testing.T) {
	s := start(t, "hz 20")
	for _, p := range []config.Pair{{Name: "lua-time-limit", Value: "7"}, {Name: "masterauth", Value: "secret"}} {
		if err := s.set(p); err != nil {
			t.Fatal(err)
		}
	}
	want := []instance.Drift{{Name: "busy-reply-threshold", Running: "7", Declared: "5000"}, {Name: "masterauth", Running: "(hidden)", Declared: "(hidden)"}}
	if got := s.declare(1, "hz 30").Drift; !slices.Equal(got, want) {
		t.Errorf("drift %v, want %v", got, want)
	}
	if got := s.declare(2, "busy-reply-threshold 7").Drift; !slices.Equal(got, want[1:]) {
		t.Errorf("drift %v, want %v", got, want[1:])
	}
}

func TestLateAndInvalidFilesChangeNothing(t *testing.T) {
	s := start(t, "hz 20")
	if state := s.declare(5, "hz 30\ntimeout soon"); !strings.Contains(state.Error, "timeout soon") {
		t.Errorf("error %q", state.Error)
	}
	if s.declare(4, "hz 40"); s.running.Hz != 20 {
		t.Errorf("hz %d, want 20", s.running.Hz)
	}
}
