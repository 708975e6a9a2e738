package backup

import (
	"context"
	"encoding/json"
	"net"
	"net/http"
	"net/http/httptest"
	"testing"
	"time"

	"github.com/lockstep-db/lockstep/controllers/objects/desired"
	"github.com/lockstep-db/lockstep/internal/archive/control"
)

// An election takes ArchiveEnd for the end of the archive, and a move deletes keys when ArchivedUntil has passed it.
// test/rig/contract/README.md says what both must mean.

// reportingStory is a story whose archiver answers over a real socket, each time a second after it was asked.
func reportingStory(t *testing.T, report control.Status) *story {
	s := newStory(t)
	report.Archive = desired.ArchiveID(s.c)
	s.says["first"] = &report
	server := httptest.NewTLSServer(http.HandlerFunc(func(w http.ResponseWriter, _ *http.Request) {
		status := s.says["first"]
		if status == nil {
			panic(http.ErrAbortHandler)
		}
		_ = json.NewEncoder(w).Encode(status)
	}))
	t.Cleanup(server.Close)
	transport := server.Client().Transport.(*http.Transport)
	transport.TLSClientConfig.ServerName = "example.com"
	transport.DialContext = func(ctx context.Context, network, _ string) (net.Conn, error) {
		return new(net.Dialer).DialContext(ctx, network, server.Listener.Addr().String())
	}
	s.transport = slowTransport{transport, s}
	return s
}

type slowTransport struct {
	http.RoundTripper
	story *story
}

func (slow slowTransport) RoundTrip(r *http.Request) (*http.Response, error) {
	slow.story.now = slow.story.now.Add(time.Second)
	return slow.RoundTripper.RoundTrip(r)
}

var at800 = control.Status{Source: "replica", Archived: control.Position{ID: "H", Offset: 800}, CurrentAsOf: noon, Pending: true}

func TestContractOfTheEndOfAnArchive(t *testing.T) {
	s := reportingStory(t, at800)
	s.settle()
	// Only a report that was asked for after the primary's loss is final, however late it has arrived.
	want := control.End{Position: at800.Archived, AsOf: noon, Pending: true, AskedAt: s.now.Add(-time.Second)}
	if got := s.ArchiveEnd(s.c); got != want || !s.ArchivedUntil(s.c).Equal(noon) {
		t.Errorf("the end is %+v and the archive current as of %v; want %+v", got, s.ArchivedUntil(s.c), want)
	}
}

func TestContractOfAReportThatProvesNothing(t *testing.T) {
	for name, next := range map[string]func(archive string) *control.Status{
		"the archiver has not read the store yet": func(archive string) *control.Status {
			return &control.Status{Archive: archive, Unproven: true}
		},
		"the archiver writes another archive": func(string) *control.Status {
			return &control.Status{Archive: "other", Archived: control.Position{ID: "H", Offset: 900}, CurrentAsOf: noon.Add(time.Hour)}
		},
		"the archiver does not answer": func(string) *control.Status { return nil },
	} {
		t.Run(name, func(t *testing.T) {
			s := reportingStory(t, at800)
			s.settle()
			want := s.ArchiveEnd(s.c)
			s.says["first"] = next(desired.ArchiveID(s.c))
			s.settle()
			if got := s.ArchiveEnd(s.c); got != want || got.Position != at800.Archived {
				t.Errorf("the end is %+v, want the last proven one with its date: %+v", got, want)
			}
			if until := s.ArchivedUntil(s.c); !until.IsZero() {
				t.Errorf("the archive counts as current as of %v", until)
			}
		})
	}
}

func TestContractOfAReportOnAnotherArchive(t *testing.T) {
	for name, change := range map[string]func(*story){
		"another destination":       func(s *story) { s.c.Spec.Backup.Destination = "s3://elsewhere" },
		"a cluster of the old name": func(s *story) { s.c.UID = "0123456789-another" },
		"no backup any more":        func(s *story) { s.c.Spec.Backup = nil },
	} {
		t.Run(name, func(t *testing.T) {
			s := reportingStory(t, at800)
			s.settle()
			change(s)
			if end, until := s.ArchiveEnd(s.c), s.ArchivedUntil(s.c); end != (control.End{}) || !until.IsZero() {
				t.Errorf("the end is %+v, and the archive current as of %v", end, until)
			}
		})
	}
}
