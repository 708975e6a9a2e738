package keyrestore

import (
	"context"
	"fmt"
	"io"
	"os"
	"time"

	"github.com/lockstep-db/lockstep/internal/archive"
	"github.com/lockstep-db/lockstep/internal/archive/control"
	"github.com/lockstep-db/lockstep/internal/slots"
	"github.com/lockstep-db/lockstep/server/disk/aof"
	"github.com/lockstep-db/lockstep/server/disk/snapshot"
	"github.com/lockstep-db/lockstep/server/replication"
)

// sendSetAside sends the chosen keys of the data that an instance has set aside.
func (s *sender) sendSetAside(ctx context.Context) (control.Result, error) {
	dir, err := os.MkdirTemp(s.Scratch, "lockstep-keys-")
	if err != nil {
		return control.Result{}, err
	}
	defer os.RemoveAll(dir)
	log, preview, err := s.fetchSetAside(ctx, dir)
	if err != nil {
		return control.Result{}, fmt.Errorf("read the data that %s has set aside: %w", s.SetAside.Address, err)
	}
	s.asOf, s.origin = preview.Created.UnixMilli(), "the data that was set aside"
	s.archived = slots.All() // only those are sent that the server has now
	return s.report(ctx, control.Result{Outcome: control.Restored, Time: preview.Created}, s.sendLog(ctx, log))
}

// fetchSetAside downloads the snapshot as the base of an AOF, which is the form that the server's code loads on trial.
func (s *sender) fetchSetAside(ctx context.Context, dir string) (*aof.Stored, snapshot.Preview, error) {
	where := aof.Where{FS: aof.Disk{}, Dir: dir, Name: "appendonly.aof"}
	noCommands := func(func([]byte, time.Time) error) error { return nil }
	start := aof.Position{History: replication.NewHistory(archive.RestoredID(s.SetAside.Address))} // any valid ID will do
	log, err := where.Import(start, func(to io.Writer) error { return s.download(ctx, to) }, noCommands)
	if err != nil {
		return nil, snapshot.Preview{}, err
	}
	file, err := os.Open(log.Base())
	if err != nil {
		return nil, snapshot.Preview{}, err
	}
	defer file.Close()
	preview, err := snapshot.Peek(file)
	return log, preview, err
}

// download copies the file. If the instance replaces it meanwhile, the checksum fails before any key is sent.
func (s *sender) download(ctx context.Context, to io.Writer) error {
	client := s.connectTo(*s.SetAside, 0)
	defer client.Close()
	for offset := 0; ; {
		piece, err := client.Do(ctx, "REPLCHECK", "SETASIDE", offset).Text()
		if err != nil || piece == "" {
			return err
		}
		if _, err := io.WriteString(to, piece); err != nil {
			return err
		}
		offset += len(piece)
	}
}
