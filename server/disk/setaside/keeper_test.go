package setaside

import (
	"errors"
	"os"
	"path/filepath"
	"slices"
	"testing"

	"github.com/lockstep-db/lockstep/api/instance"
)

// server does at once whatever it is asked to.
type server struct {
	dir            string
	data           string
	offset, millis int64
	missing        int64 // bytes that the volume lacks
	needsSpace     bool
	saveFails      error
}

func (s *server) Position() (string, int64)                   { return "0123456789abcdef", s.offset }
func (s *server) UnixMilli() int64                            { return s.millis }
func (s *server) Changed()                                    {}
func (s *server) OnFiles(work func() error, done func(error)) { done(work()) }
func (s *server) LacksSpaceToSetAside(freed int64) bool       { return s.missing > freed }
func (s *server) NeedsSpace() bool                            { return s.needsSpace }
func (s *server) Verbosef(string, ...any)                     {}
func (s *server) Noticef(string, ...any)                      {}
func (s *server) Warningf(string, ...any)                     {}

func (s *server) SaveAs(path string, done func(int64, error)) {
	if s.saveFails != nil {
		done(0, s.saveFails)
		return
	}
	done(int64(len(s.data)), os.WriteFile(path, []byte(s.data), 0o600))
}

func (s *server) start() *Keeper { return Open(s, s, s.dir, "id", false) }

func (s *server) setAside(k *Keeper, data string) (err error) {
	s.data = data
	s.offset++
	k.Save(func(failure error) { err = failure })
	return err
}

// mustKeep checks the contents of all files, as a restarted server sees them too.
func (s *server) mustKeep(t *testing.T, want ...string) {
	t.Helper()
	var got []string
	files, _ := filepath.Glob(filepath.Join(s.dir, dirName, "*"))
	for _, file := range files {
		text, _ := os.ReadFile(file)
		got = append(got, string(text))
	}
	read, err := s.start().Reader()
	if !slices.Equal(got, want) || (len(want) == 0) != errors.Is(err, ErrNoFile) {
		t.Fatalf("the volume keeps %q (%v), want %q", got, err, want)
	}
	if err == nil {
		if piece, err := read(1); err != nil || string(piece) != want[0][1:] {
			t.Fatalf("read %q, %v", piece, err)
		}
	}
}

func keeping(t *testing.T, data string) (*server, *Keeper) {
	s := &server{dir: t.TempDir()}
	k := s.start()
	if err := s.setAside(k, data); err != nil || !k.HasPresentData() {
		t.Fatalf("nothing is set aside: %v", err)
	}
	return s, k
}

func TestOneFileIsKeptForAWeek(t *testing.T) {
	s, k := keeping(t, "first")
	if err := s.setAside(k, "second"); err != nil {
		t.Fatal(err)
	}
	s.millis = keptFor.Milliseconds() - 1
	k.Tick()
	s.mustKeep(t, "second")
	s.millis++
	s.start().Tick()
	s.mustKeep(t)
}

func TestTheEarlierFileStaysIfTheNextCannotBeWritten(t *testing.T) {
	for name, trouble := range map[string]func(*server){
		"the disk fails":    func(s *server) { s.saveFails = errors.New("input/output error") },
		"there is no space": func(s *server) { s.missing = 1000 },
	} {
		s, k := keeping(t, "first")
		trouble(s)
		if err := s.setAside(k, "second"); err == nil || k.State().SetAsideError != err.Error() {
			t.Errorf("%s: the error is %v, and the state %+v", name, err, k.State())
		}
		s.mustKeep(t, "first")
	}
}

func TestTheEarlierFileMakesRoomForTheNext(t *testing.T) {
	s, k := keeping(t, "first")
	s.missing = int64(len("first"))
	if err := s.setAside(k, "second"); err != nil || k.State().LacksSpace {
		t.Fatalf("%v, with %+v", err, k.State())
	}
	s.mustKeep(t, "second")
}

func TestTheFileGivesWayAndThatIsRecorded(t *testing.T) {
	s, k := keeping(t, "first")
	s.needsSpace = true
	k.Tick()
	s.mustKeep(t)
	if file := s.start().State().SetAside; !file.GaveWay || file.File == "" {
		t.Errorf("the record has %+v", file)
	}
}

func TestACloneOfAVolumeIsACopyWithItsFindings(t *testing.T) {
	s := &server{dir: t.TempDir()}
	finding := instance.Finding{Verdict: instance.VerdictExcluded}
	s.start().Record(instance.RecordRequest{InstanceID: "id", Finding: finding}, func(refusal *instance.Error) {
		if refusal != nil {
			t.Fatal(refusal)
		}
	})
	Open(s, s, s.dir, "id of the clone", true)
	if k := s.start(); !k.State().Copied || !k.InDoubt() {
		t.Errorf("the clone has %+v", k.State())
	}
}
