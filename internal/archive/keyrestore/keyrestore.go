// Package keyrestore brings keys back into a running server, from an archive or from data that was set aside.
//
// A key's value can depend on any other, as by RENAME or SUNIONSTORE, so it loads the whole
// past state with the server's own code. Then it sends the chosen keys by RESTORE, which
// creates a key atomically or leaves an existing one alone. It deletes nothing, and
// unless it is told to, it sends nothing for which the server would have to evict.
package keyrestore

import (
	"bytes"
	"cmp"
	"context"
	"crypto/tls"
	"errors"
	"fmt"
	"iter"
	"math"
	"os"
	"runtime/debug"
	"strings"
	"time"

	"github.com/lockstep-db/lockstep/internal/archive"
	"github.com/lockstep-db/lockstep/internal/archive/control"
	"github.com/lockstep-db/lockstep/internal/archive/preview"
	"github.com/lockstep-db/lockstep/internal/archive/restore"
	"github.com/lockstep-db/lockstep/internal/human"
	"github.com/lockstep-db/lockstep/internal/slots"
	"github.com/lockstep-db/lockstep/server"
	"github.com/lockstep-db/lockstep/server/data/dataset"
	"github.com/lockstep-db/lockstep/server/data/store"
	"github.com/lockstep-db/lockstep/server/disk/aof"
	"github.com/lockstep-db/lockstep/server/disk/rdb"
)

// Job is one restore of keys.
type Job struct {
	// SetAside is the instance whose replaced data to take instead of From and Target; nil: none.
	SetAside *control.Source

	From    restore.Location
	Target  restore.Target
	Keys    restore.Keys
	Scratch string // a directory with space for one restore; empty: the system's

	Into control.Source
	TLS  *tls.Config // nil: none

	// As is the name that keys get, in which the first * stands for their own; empty: they keep it.
	As string
	// Values has the result show what the first keys held.
	Values bool

	DryRun    bool
	Replace   bool // keys that exist
	ShiftTTLs bool // by the time that has passed since the target
	// AllowEviction sends keys that do not fit below the server's maxmemory.
	AllowEviction bool
}

// Run may be interrupted and repeated. Once it has begun to send, the result has its counts also after a failure.
func (j Job) Run(ctx context.Context) (control.Result, error) {
	if err := j.checkNames(); err != nil {
		return control.Result{}, err
	}
	taken, err := j.checkServer(ctx) // before a download that may take long
	if err != nil {
		return control.Result{}, fmt.Errorf("connect to %s: %w", j.Into.Address, err)
	}
	s := &sender{Job: j, taken: taken}
	if err := s.watchMemory(ctx); err != nil {
		return control.Result{}, fmt.Errorf("connect to %s: %w", j.Into.Address, err)
	}
	if j.SetAside != nil {
		return s.sendSetAside(ctx)
	}
	parts, err := j.From.Parts(ctx, j.Target)
	if err != nil {
		return control.Result{}, err
	}
	var result control.Result
	for _, part := range parts {
		s.archived = part.Slots
		mayHaveKeys := len(part.Slots.Intersect(taken)) > 0 || j.As != "" // a new name has another slot
		if mayHaveKeys && err == nil {
			err = s.sendPart(ctx, part, &result)
		}
	}
	if result.Archive == "" {
		return control.Result{}, cmp.Or(err, fmt.Errorf("%s serves none of the slots that were archived at that time", j.Into.Address))
	}
	return s.report(ctx, result, err)
}

// report completes the result of a run that has ended with a failure, or with nil.
func (s *sender) report(ctx context.Context, result control.Result, failure error) (control.Result, error) {
	matched := s.counts != (control.KeyCounts{})
	evicted, err := s.countEvictions(ctx)
	s.counts.Evicted = evicted
	result.Keys, result.Values, result.Message = &s.counts, s.values, s.summary(result)
	result.Warnings = append(result.Warnings, s.warnings...)
	if s.taken.Len() < slots.Count {
		result.Message += fmt.Sprintf("; only keys of the %d slots that this shard serves", s.taken.Len())
	}
	if s.refused > 0 {
		err = errors.Join(err, fmt.Errorf("the server refused %s, first %w", human.Count(s.refused, "key", "keys"), s.firstRefusal))
	}
	if evicted > 0 && !s.AllowEviction && failure == nil {
		err = errors.Join(err, errors.New("the server has reached its maxmemory"))
	}
	if err := errors.Join(failure, err); err != nil {
		return result, fmt.Errorf("%w; %s", err, result.Message)
	}
	switch elsewhere := s.elsewhereText(); {
	case elsewhere != "" && !matched:
		return result, errors.New("nothing was restored: " + elsewhere)
	case elsewhere != "":
		result.Warnings = append(result.Warnings, elsewhere)
	case !matched && s.elsewhere == 0:
		result.Warnings = append(result.Warnings, fmt.Sprintf("no key matched %q at that time", s.Keys.Patterns))
	}
	return result, nil
}

// elsewhereText names the matching keys that the server could not take. It is empty for a set, which is restored
// into one shard after the other.
func (s *sender) elsewhereText() string {
	if s.elsewhere == 0 || s.From.Set != "" {
		return ""
	}
	return fmt.Sprintf("%s in slots that %s does not serve: "+
		"repeat the command for the primaries of the other shards, or give kubectl lockstep the set's name",
		human.Count(s.elsewhere, "matching key is", "matching keys are"), s.Into.Address)
}

// sendPart loads the data of one archive, sends its keys, and adds the archive to result.
func (s *sender) sendPart(ctx context.Context, part restore.Part, result *control.Result) error {
	dir, err := os.MkdirTemp(s.Scratch, "lockstep-keys-")
	if err != nil {
		return err
	}
	defer os.RemoveAll(dir)
	log, fetched, err := part.Fetch(ctx, dir)
	if err != nil {
		return err
	}
	if result.Archive != "" {
		fetched.Archive, fetched.Warnings = result.Archive+", "+fetched.Archive, append(result.Warnings, fetched.Warnings...)
		debug.FreeOSMemory() // the pod is sized for one data set
	}
	*result, s.asOf, s.origin = fetched, fetched.Time.UnixMilli(), "archive "+fetched.Archive
	return s.sendLog(ctx, log)
}

// sendLog loads the data of an AOF, and sends its keys.
func (s *sender) sendLog(ctx context.Context, log *aof.Stored) error {
	return server.VisitLog(log, func(past *store.Keyspace) error {
		if err := s.checkFit(ctx, past); err != nil {
			return err
		}
		for db := range s.databases(past) {
			if err := s.sendDB(ctx, db); err != nil {
				return fmt.Errorf("database %d: %w", db.Index(), err)
			}
		}
		return nil
	})
}

// databases are those that may have chosen keys.
func (s *sender) databases(past *store.Keyspace) iter.Seq[*store.DB] {
	return func(yield func(*store.DB) bool) {
		for i := range past.Databases() {
			if db := past.DB(i); db.Len() > 0 && s.Keys.InDB(i) && !yield(db) {
				return
			}
		}
	}
}

// matches reports whether a key was asked for, and was alive at the target.
func (s *sender) matches(e store.Entry) bool {
	return s.Keys.Match(e.Key()) && s.archived.Has(slots.Of(e.Key())) && !expired(e, s.asOf)
}

// chosen reports whether a key matches, and belongs on this server.
func (s *sender) chosen(e store.Entry) bool { return s.matches(e) && s.belongsHere(e) }

func (s *sender) belongsHere(e store.Entry) bool { return s.taken.Has(slots.Of(s.nameOf(e.Key()))) }

func (s *sender) summary(r control.Result) string {
	verb, c := "restored", s.counts
	if s.DryRun {
		verb = "dry run: would restore"
	}
	text := fmt.Sprintf("%s %s of %s as of %s", verb, human.Count(c.Created+c.Replaced, "key", "keys"), s.origin,
		archive.FormatTime(s.asOf))
	if r.Flush != nil {
		text += ", just before a " + r.Flush.Command
	}
	if len(s.examples) > 0 {
		introduction := ", such as "
		if int64(len(s.examples)) == c.Created+c.Replaced {
			introduction = ": "
		}
		text += introduction + strings.Join(s.examples, ", ")
	}
	if c.Replaced > 0 {
		text += "; " + human.Count(c.Replaced, "replaces an existing key", "of them replace existing keys")
	}
	if c.Kept > 0 {
		text += fmt.Sprintf("; %s (see --%s)", human.Count(c.Kept, "exists and is kept", "exist and are kept"), control.FlagReplace)
	}
	if c.Expired > 0 {
		text += fmt.Sprintf("; %s expired since (see --%s)", human.Count(c.Expired, "has", "have"), control.FlagShiftTTLs)
	}
	if c.Evicted > 0 {
		text += fmt.Sprintf("; the server evicted %s meanwhile", human.Count(c.Evicted, "key", "keys"))
	}
	return text
}

// sendDB sends the chosen keys that were alive at the target.
func (s *sender) sendDB(ctx context.Context, db *store.DB) (err error) {
	s.client = s.connect(db.Index())
	defer s.client.Close()
	var shift int64
	if s.ShiftTTLs {
		shift = max(0, time.Now().UnixMilli()-s.asOf)
	}
	var encoder rdb.Encoder
	send := func(e store.Entry) error {
		at, volatile := e.ExpireAt()
		if volatile {
			at += min(shift, math.MaxInt64-at)
		}
		if now := time.Now().UnixMilli(); volatile && at <= now || hasFieldTTLs(e) && e.AllFieldsExpired(now) {
			s.counts.Expired++ // RESTORE REPLACE would delete a key that exists
			return nil
		}
		payload := string(dataset.Dump(&encoder, e))
		return s.add(ctx, item{key: string(s.nameOf(e.Key())), expireAt: at, size: int64(e.Size()), payload: payload})
	}
	var toShift [][]byte // a hash cannot be changed during the walk
	db.Each(func(e store.Entry) bool {
		if s.Values && len(s.values) < shownValues && s.chosen(e) {
			shown := control.Value{DB: db.Index(), Key: preview.Word(e.Key()), Type: e.Type().String(), Value: preview.Value(e, s.asOf)}
			s.values = append(s.values, shown)
		}
		switch {
		case !s.matches(e):
		case !s.belongsHere(e):
			s.elsewhere++
		case shift > 0 && hasFieldTTLs(e):
			toShift = append(toShift, bytes.Clone(e.Key()))
		default:
			err = send(e)
		}
		return err == nil
	})
	for i := 0; i < len(toShift) && err == nil; i++ {
		err = send(shiftFields(db, toShift[i], shift))
	}
	if err != nil {
		return err
	}
	return s.flush(ctx)
}

func hasFieldTTLs(e store.Entry) bool { return e.Type() == store.TypeHash && e.Hash().TimedLen() > 0 }

func expired(e store.Entry, at int64) bool {
	return e.Expired(at) || hasFieldTTLs(e) && e.AllFieldsExpired(at)
}

func shiftFields(db *store.DB, key []byte, millis int64) store.Entry {
	times := map[string]int64{}
	e, _ := db.Find(key)
	e.Hash().EachTime(func(field []byte, at int64) bool {
		times[string(field)] = min(at+millis, store.MaxFieldTime)
		return true
	})
	hash := db.EditHash(key)
	for field, at := range times {
		hash.SetTime([]byte(field), at)
	}
	e, _ = db.Find(key)
	return e
}
