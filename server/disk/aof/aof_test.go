package aof

import (
	"bytes"
	"errors"
	"hash/crc32"
	"math/rand/v2"
	"os"
	"slices"
	"strings"
	"syscall"
	"testing"
	"testing/synctest"
	"time"

	"github.com/lockstep-db/lockstep/server/net/resp"
	"github.com/lockstep-db/lockstep/server/replication"
	"github.com/lockstep-db/lockstep/test/rig/costcheck"
)

func set(key, value string) []byte {
	return resp.AppendCommand(nil, []byte("SET"), []byte(key), []byte(value))
}

func origin() Position {
	return Position{History: replication.NewHistory(strings.Repeat("a", 40)), Offset: 100}
}

// written makes a log of some commands, each in a frame of its own that was synced.
func written(t *testing.T, commands ...[]byte) Where {
	t.Helper()
	w := Where{FS: Disk{}, Dir: t.TempDir() + "/appendonlydir", Name: "appendonly.aof"}
	l := New(Options{Where: w, Policy: Always, Retry: time.Millisecond, MaxWaiting: 64 << 20}, nil)
	l.Restart("", origin(), func(err error) {
		if err != nil {
			t.Errorf("restart: %v", err)
		}
	})
	at := origin().Offset
	for _, c := range commands {
		l.Append(c)
		l.Commit()
		at += int64(len(c))
		for l.Progress().Synced < at && l.Progress().Err == nil {
			time.Sleep(100 * time.Microsecond)
		}
	}
	if err := l.Close(); err != nil {
		t.Fatal(err)
	}
	return w
}

// replayed is what a start would execute.
func replayed(t *testing.T, w Where) (string, End, error) {
	t.Helper()
	found, err := w.Find()
	if err != nil || found == nil {
		t.Fatalf("find: %v, %v", found, err)
	}
	var all bytes.Buffer
	end, err := found.Replay(0, func(p Piece) error {
		all.Write(p.Commands)
		return nil
	})
	return strings.ReplaceAll(all.String(), string(appendSelect(nil, 0)), ""), end, err
}

func edit(t *testing.T, path string, change func([]byte) []byte) {
	t.Helper()
	p, err := os.ReadFile(path)
	if err != nil {
		t.Fatal(err)
	}
	if err := os.WriteFile(path, change(p), 0o644); err != nil {
		t.Fatal(err)
	}
}

func TestTheStreamComesBackWithItsOffsets(t *testing.T) {
	w := written(t, set("a", "1"), set("b", "2"))
	got, end, err := replayed(t, w)
	want := string(set("a", "1")) + string(set("b", "2"))
	if err != nil || got != want || end.Offset != 100+int64(len(want)) || end.History != origin().History || end.Torn != nil {
		t.Errorf("replayed %q up to %+v, %v", got, end, err)
	}
}

// TestAWriteIsSyncedWithinASecond: with appendfsync everysec, WAITAOF took up to two.
func TestAReplayReusesTheMemoryOfPieces(t *testing.T) {
	var commands [][]byte
	for round := range 3 {
		// Frames that share a piece, that fill one, and that do not fit the reader's buffer.
		for i, size := range []int{10, pieceBytes / 3, pieceBytes + 1, 10, 1<<20 + 1} {
			commands = append(commands, set("k", strings.Repeat(string(rune('a'+5*round+i)), size)))
		}
	}
	found, err := written(t, commands...).Find()
	if err != nil {
		t.Fatal(err)
	}
	memory, offset := make([]byte, 2<<20), origin().Offset
	spares := [][]byte{memory[:0], bytes.Clone(memory)} // one is filled while the other is still a piece
	var got []byte
	_, err = found.ReplayReusing(0, func() (spare []byte) {
		spare, spares = spares[0], spares[1:]
		return spare
	}, func(p Piece) error {
		if cap(p.Commands) < len(memory) {
			t.Errorf("a piece of %d bytes has new memory", len(p.Commands))
		}
		if p.Offset >= 0 {
			if p.Offset != offset+int64(len(got)) {
				t.Errorf("a piece has the offset %d, want %d", p.Offset, offset+int64(len(got)))
			}
			got = append(got, p.Commands...)
		}
		clear(p.Commands)
		spares = append(spares, p.Commands)
		return nil
	})
	if want := bytes.Join(commands, nil); err != nil || !bytes.Equal(got, want) {
		t.Errorf("the replay has %d bytes, want these %d: %v", len(got), len(want), err)
	}
}

func TestAWriteIsSyncedWithinASecond(t *testing.T) {
	where := Where{FS: Disk{}, Dir: t.TempDir() + "/appendonlydir", Name: "appendonly.aof"}
	synctest.Test(t, func(t *testing.T) { // so the times are exact
		l := New(Options{Where: where, Policy: EverySecond, Retry: time.Millisecond, MaxWaiting: 64 << 20}, nil)
		l.Restart("", origin(), func(err error) {
			if err != nil {
				t.Errorf("restart: %v", err)
			}
		})
		time.Sleep(300 * time.Millisecond)
		at := origin().Offset
		for n := range 4 {
			c, began := set("a", "1"), time.Now()
			l.Append(c)
			l.Commit()
			at += int64(len(c))
			for l.Progress().Synced < at {
				time.Sleep(time.Millisecond)
			}
			if took := time.Since(began); took > syncPeriod+10*time.Millisecond {
				t.Errorf("write %d was synced after %v", n, took)
			}
		}
		if err := l.Close(); err != nil {
			t.Error(err)
		}
	})
}

func TestATornTailIsCutAtTheLastWholeCommand(t *testing.T) {
	w := written(t, set("a", "1"), set("b", "2"))
	edit(t, w.path(w.tailName(1)), func(p []byte) []byte { return p[:bytes.Index(p, []byte(sealMark))-3] })
	got, end, err := replayed(t, w)
	if err != nil || got != string(set("a", "1")) || end.Torn == nil {
		t.Errorf("replayed %q up to %+v, %v", got, end, err)
	}
}

// TestDamageToWhatWasSafeIsNoTornTail: cutting there would throw away what clients were
// promised, and everything behind it.
func TestDamageToWhatWasSafeIsNoTornTail(t *testing.T) {
	w := written(t, set("a", "1"), set("b", "needle"), set("c", "3"))
	edit(t, w.path(w.tailName(1)), func(p []byte) []byte { return bytes.Replace(p, []byte("needle"), []byte("needlE"), 1) })
	_, _, err := replayed(t, w)
	var damage *DamageError
	if !errors.As(err, &damage) || damage.File != w.path(w.tailName(1)) {
		t.Fatalf("replay: %v", err)
	}
	p, _ := os.ReadFile(damage.File)
	if !bytes.HasPrefix(p[damage.At:], []byte(frameMark)) || !bytes.Contains(p[damage.At:], []byte("needlE")) || bytes.Contains(p[:damage.At], []byte("needlE")) {
		t.Errorf("byte %d is not where the damaged frame begins", damage.At)
	}
}

// TestDamageToTheLastWritesOfAClosedLogIsNoTornTail: no later frame says that they were synced, and a
// start cut them off.
func TestDamageToTheLastWritesOfAClosedLogIsNoTornTail(t *testing.T) {
	w := written(t, set("a", "1"), set("b", "needle"))
	edit(t, w.path(w.tailName(1)), func(p []byte) []byte { return bytes.Replace(p, []byte("needle"), []byte("needlE"), 1) })
	var damage *DamageError
	if _, end, err := replayed(t, w); !errors.As(err, &damage) {
		t.Errorf("replay: %v, %v", end.Torn, err)
	}
}

// TestAFirstTailThatAStartHasDroppedIsNoGap: it held nothing, and the next one follows a file before the base.
func TestAFirstTailThatAStartHasDroppedIsNoGap(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		l, _ := withBacklog(t)
		for range 3 {
			if err := l.Close(); err != nil {
				t.Fatal(err)
			}
			_, end, err := replayed(t, l.o.Where)
			if err != nil || end.Offset != l.end {
				t.Fatalf("replayed to %d, want %d: %v", end.Offset, l.end, err)
			}
			found, _ := l.o.Find() // it was found for the replay
			l = New(l.o, found)
			l.SetLimits(1<<20, 1<<20)
			l.Continue(end, end.Position, func(error) {})
		}
		_ = l.Close() // only to end its goroutine
	})
}

func TestCommandsOfOtherServers(t *testing.T) {
	multi, exec := resp.AppendCommand(nil, []byte("MULTI")), resp.AppendCommand(nil, []byte("EXEC"))
	whole := "#TS:1700000000\r\n" + string(multi) + "#TS:1700000001\r\n" + string(set("a", "1")) + string(exec)
	for name, test := range map[string]struct {
		file, want string
		cut        bool
		damaged    bool
	}{
		"a transaction with notes of the time": {file: whole, want: string(multi) + string(set("a", "1")) + string(exec)},
		"a transaction without its end":        {file: string(set("b", "2")) + string(multi) + string(set("a", "1")), want: string(set("b", "2")), cut: true},
		"a command without its end":            {file: string(set("b", "2")) + "*2\r\n$3\r\nDE", want: string(set("b", "2")), cut: true},
		"something else":                       {file: string(set("b", "2")) + "hello\r\n" + string(set("b", "2")), damaged: true},
	} {
		t.Run(name, func(t *testing.T) {
			w := written(t)
			edit(t, w.path(w.tailName(1)), func([]byte) []byte { return []byte(test.file) })
			got, end, err := replayed(t, w)
			var damage *DamageError
			if errors.As(err, &damage) != test.damaged {
				t.Fatalf("replay: %v", err)
			}
			if !test.damaged && (got != test.want || (end.Torn != nil) != test.cut || end.History.ID != "") {
				t.Errorf("replayed %q up to %+v", got, end)
			}
		})
	}
}

func TestManifest(t *testing.T) {
	const redis = "file appendonly.aof.2.base.rdb seq 2 type b\nfile appendonly.aof.1.incr.aof seq 1 type h\nfile \"my log.aof.3.incr.aof\" seq 3 type i startoffset 77\n"
	m, err := parseManifest([]byte(redis))
	if err != nil || len(m) != 3 || m[2] != (entry{"my log.aof.3.incr.aof", 3, tail, false}) {
		t.Fatalf("%v, %v", m, err)
	}
	if again, err := parseManifest(m.append(nil)); err != nil || len(again) != 3 || again[2] != m[2] {
		t.Errorf("written and read again: %v, %v", again, err)
	}
	for _, bad := range []string{
		"", "file a seq 1 type b", "file a seq 1\n", "file ../a seq 1 type b\n", "file a seq 1 type x\n", "file a seq x type b\n",
		"file a seq 1 type b\nfile b seq 2 type b\n", "file a seq 2 type i\nfile b seq 2 type i\n", "*1\r\n$1\r\na\r\n",
	} {
		if m, err := parseManifest([]byte(bad)); err == nil {
			t.Errorf("%q is read as %v", bad, m)
		}
	}
}

// TestASnapshotThatWasJustCopiedSurvivesAPowerLoss: the log began with it, and the kernel still had its
// content in memory.
func TestASnapshotThatWasJustCopiedSurvivesAPowerLoss(t *testing.T) {
	beginWithSnapshotAndLosePower(t, func(m FS) FS { return m })
}

func TestASnapshotThatCannotBeLinkedIsCopiedIntoTheLog(t *testing.T) {
	for _, why := range []error{syscall.EPERM, syscall.EXDEV, syscall.EOPNOTSUPP} {
		beginWithSnapshotAndLosePower(t, func(m FS) FS { return withoutLinks{m, why} })
	}
}

type withoutLinks struct {
	FS
	why error
}

func (w withoutLinks) Link(_, _ string) error { return w.why }

func beginWithSnapshotAndLosePower(t *testing.T, volume func(FS) FS) {
	t.Helper()
	for seed := range uint64(20) { // what a power loss leaves is a matter of luck
		m := newMemFS(rand.New(rand.NewPCG(seed, 1)))
		copied, err := m.Create("/d/dump.rdb")
		if err == nil {
			_, err = copied.Write([]byte("a snapshot"))
		}
		if err != nil {
			t.Fatal(err)
		}
		w := Where{FS: volume(m), Dir: "/d", Name: "a"}
		l, begun := New(Options{Where: w}, nil), make(chan error, 1)
		l.Restart("/d/dump.rdb", origin(), func(err error) { begun <- err })
		if err := errors.Join(<-begun, l.Close()); err != nil {
			t.Fatal(err)
		}
		left := m.crash(true)
		if got := string(left.names[w.path(w.baseName(1))].now); got != "a snapshot" {
			t.Fatalf("the log begins with %q", got)
		}
	}
}

// TestAFullDiskHoldsBackAndGoesOn: nothing is lost or written twice when there is room again.
func TestAFullDiskHoldsBackAndGoesOn(t *testing.T) {
	m := newMemFS(rand.New(rand.NewPCG(1, 1)))
	w := Where{FS: m, Dir: "/d", Name: "a"}
	l := New(Options{Where: w, Policy: Always, Retry: time.Microsecond, MaxWaiting: 64 << 20}, nil)
	l.Restart("", origin(), func(error) {})
	await := func(what string, ok func(Progress) bool) {
		t.Helper()
		for deadline := time.Now().Add(20 * time.Second); !ok(l.Progress()); time.Sleep(50 * time.Microsecond) {
			if time.Now().After(deadline) {
				t.Fatalf("not %s: %+v", what, l.Progress())
			}
		}
	}
	await("complete", func(p Progress) bool { return p.Complete })
	full := func(err error) {
		m.mu.Lock()
		m.fail = func(op string) error {
			if op == "write" {
				return err
			}
			return nil
		}
		m.mu.Unlock()
	}
	full(errFull)
	l.Append(set("a", "1"))
	l.Commit()
	await("failing", func(p Progress) bool { return errors.Is(p.Err, errFull) && p.Written == 100 })
	full(nil)
	await("written", func(p Progress) bool { return p.Err == nil && p.Synced > 100 })
	if err := l.Close(); err != nil {
		t.Fatal(err)
	}
	if got, end, err := replayed(t, w); got != string(set("a", "1")) || end.Torn != nil || err != nil {
		t.Errorf("replayed %q, %+v, %v", got, end, err)
	}
}

// TestADiskThatHangsDoesNotFillTheMemory: what waits for it is forgotten above a limit, the owner
// is told, and the log is whole again with its next base.
func TestADiskThatHangsDoesNotFillTheMemory(t *testing.T) {
	const maxWaiting = 16 << 20
	m := newMemFS(rand.New(rand.NewPCG(1, 1)))
	w := Where{FS: m, Dir: "/d", Name: "a"}
	l := New(Options{Where: w, Policy: Never, Retry: time.Microsecond, MaxWaiting: maxWaiting}, nil)
	started := make(chan error, 1)
	l.Restart("", origin(), func(err error) { started <- err })
	if err := <-started; err != nil {
		t.Fatal(err)
	}
	hangs, answers := make(chan struct{}), make(chan struct{})
	m.mu.Lock()
	m.fail = func(op string) error {
		if op == "write" {
			close(hangs)
			<-answers
			m.fail = nil
		}
		return nil
	}
	m.mu.Unlock()

	position := origin()
	add := func(command []byte) {
		l.Append(command)
		l.Commit()
		position.Offset += int64(len(command))
	}
	first := set("a", "1")
	add(first)
	<-hangs
	rewrite := l.BeginRewrite(position)
	rewrite.End(false, func(error) {})
	large := set("b", strings.Repeat("x", 1<<20))
	for range 3 * maxWaiting >> 20 {
		add(large)
		l.mu.Lock()
		queued := l.queued
		l.mu.Unlock()
		if queued > maxWaiting+int64(2*len(large)) {
			t.Fatalf("%d bytes wait for the disk", queued)
		}
	}
	if p := l.Progress(); p.Complete || p.Err == nil {
		t.Errorf("the owner is told %+v", p)
	}
	close(answers)

	again := make(chan error, 1)
	l.Restart("", position, func(err error) { again <- err })
	if err := <-again; err != nil {
		t.Fatal(err)
	}
	last := set("c", "3")
	add(last)
	if err := l.Close(); err != nil {
		t.Fatal(err)
	}
	if got, end, err := replayed(t, w); got != string(last) || end.Offset != position.Offset || err != nil {
		t.Errorf("replayed %d bytes up to offset %d, want %d, %v", len(got), end.Offset, position.Offset, err)
	}
}

// FuzzReplay: whatever a file holds, it is read to an end or refused.
func FuzzReplay(f *testing.F) {
	f.Add([]byte("*1\r\n$4\r\nPING\r\n"))
	h := heading{Position: origin(), salt: 7}
	f.Add(appendHeading(nil, h))
	c := set("a", "1")
	fr := frame{offset: h.Offset, length: int64(len(c)), sum: crc32.Update(7, castagnoli, c)}
	f.Add(append(appendFrame(appendHeading(nil, h), fr, 7), c...))
	f.Add([]byte("*1\r\n$9223372036854775807\r\nPING\r\n"))
	f.Add([]byte("*1\r\n$9999999\r\nPING\r\n"))
	// Damage for which the file is read again.
	f.Add([]byte("0"))
	f.Add([]byte("#*2\r\n0"))
	f.Fuzz(func(t *testing.T, content []byte) {
		costcheck.Proportional(t, len(content), func() {
			m := newMemFS(rand.New(rand.NewPCG(1, 1)))
			m.names["/d/a"] = &memData{now: content}
			s := &Stored{Where: Where{FS: m, Dir: "/d", Name: "log"}, files: manifest{{"a", 1, tail, false}}}
			total := 0
			end, err := s.Replay(0, func(p Piece) error {
				total += len(p.Commands)
				return nil
			})
			if total > len(content)+100 {
				t.Errorf("%d bytes of commands from a file of %d", total, len(content))
			}
			if err == nil && end.Torn != nil && end.Torn.At+end.Torn.Bytes != int64(len(content)) {
				t.Errorf("of %d bytes: %v", len(content), end.Torn)
			}
		})
	})
}

// TestRotationsDoNotPileUp: while the disk hung, the server asked for another file ten times a second.
func TestRotationsDoNotPileUp(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		l, _ := withBacklog(t)
		before, end, disk := len(l.window().files), commit(l, 10), make(chan struct{})
		l.do(func() { <-disk })
		for range 100 {
			l.Rotate(end)
		}
		close(disk)
		synctest.Wait()
		if added := len(l.window().files) - before; added != 1 {
			t.Errorf("%d new files, want 1", added)
		}
	})
}

// TestALogWithoutABaseKeepsItsFailure: after a start on a full disk, the first heartbeat that fitted into a file
// ended the failure. The server then answered writes that no start would find.
func TestALogWithoutABaseKeepsItsFailure(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		m := newMemFS(rand.New(rand.NewPCG(1, 1)))
		m.fail = func(string) error { return errFull }
		l := New(Options{Where: Where{FS: m, Dir: "/d", Name: "a"}, Policy: Always, MaxWaiting: 64 << 20}, nil)
		defer l.Close()
		l.Restart("", origin(), func(error) {})
		synctest.Wait()
		m.fail = nil
		rewrite := l.BeginRewrite(origin())
		l.Append(replication.Ping)
		l.Commit()
		rewrite.End(false, func(error) {})
		synctest.Wait()
		if p := l.Progress(); p.Complete || !errors.Is(p.Err, errFull) {
			t.Errorf("%+v", p)
		}
	})
}

// failWrites has the writes fail for want of room that follow the next so many.
func (m *memFS) failWrites(after int) {
	m.mu.Lock()
	defer m.mu.Unlock()
	m.fail = func(op string) error {
		if op == "write" {
			if after--; after < 0 {
				return syscall.ENOSPC
			}
		}
		return nil
	}
}

func (m *memFS) mend() {
	m.mu.Lock()
	defer m.mu.Unlock()
	m.fail = nil
}

// TestAManifestThatFindsNoRoomLeavesTheLogWhole: the log was given up, and then needed room for a whole base.
func TestAManifestThatFindsNoRoomLeavesTheLogWhole(t *testing.T) {
	// A rewrite writes a heading, a manifest, the snapshot, and another manifest.
	for name, writes := range map[string]int{"at the beginning of a rewrite": 1, "at its end": 3} {
		t.Run(name, func(t *testing.T) {
			synctest.Test(t, func(t *testing.T) {
				m := newMemFS(rand.New(rand.NewPCG(1, 1)))
				w := Where{FS: m, Dir: "/d", Name: "a"}
				l := New(Options{Where: w, Policy: Always, MaxWaiting: 64 << 20}, nil)
				defer l.Close()
				l.Restart("", origin(), func(error) {})
				synctest.Wait()
				m.failWrites(writes)
				rewrite := l.BeginRewrite(origin())
				saved := rewrite.AwaitListed(t.Context()) == nil && (&story{fs: m}).save(rewrite.Path(), mark) == nil
				var failure error
				rewrite.End(saved, func(err error) { failure = err })
				synctest.Wait()
				if p := l.Progress(); !NoRoom(failure) || !p.Complete || p.Err != nil {
					t.Fatalf("the rewrite has ended with %v, and left %+v", failure, p)
				}
				m.mend()
				l.Append(set("a", "1"))
				l.Commit()
				synctest.Wait()
				if got, _, err := replayed(t, w); got != string(set("a", "1")) || err != nil {
					t.Errorf("replayed %q, %v", got, err)
				}
				found, _ := w.Find()
				names, _ := m.List(w.Dir)
				for _, name := range names {
					if _, is := w.partNumber(name); is && !slices.Contains(found.Files(), w.path(name)) {
						t.Errorf("%s is left behind", name)
					}
				}
			})
		})
	}
}

// TestAStartWaitsForRoom: the log was given up because a heading did not fit, and then needed room for a whole base.
func TestAStartWaitsForRoom(t *testing.T) {
	for name, c := range map[string]struct {
		writes int // that succeed
		lacks  Lack
	}{
		"for what shared memory had": {0, LacksRoomForWrites},
		"for a heading":              {1, LacksRoomToGoOn},
		"for a manifest":             {2, LacksRoomToGoOn},
	} {
		t.Run(name, func(t *testing.T) {
			synctest.Test(t, func(t *testing.T) {
				m := newMemFS(rand.New(rand.NewPCG(1, 1)))
				o := Options{Where: Where{FS: m, Memory: newMemMemory(), Dir: "/d", Name: "a"}, Retry: time.Second, MaxWaiting: 64 << 20}
				l := New(o, nil)
				l.Restart("", origin(), func(error) {})
				for _, key := range []string{"a", "b"} { // the second one stays in shared memory
					l.Append(set(key, "1"))
					l.Commit()
					synctest.Wait()
				}
				m = m.crash(false)
				_ = l.Close() // it can only end its goroutine

				o.FS = m
				found, _ := o.Find()
				_, end, _ := replayed(t, o.Where)
				m.failWrites(c.writes)
				l = New(o, found)
				defer l.Close()
				var told []error
				l.Continue(end, end.Position, func(err error) { told = append(told, err) })
				l.Append(replication.Ping)
				l.Commit()
				synctest.Wait()
				if p := l.Progress(); p.Complete || !NoRoom(p.Err) || p.Start != c.lacks {
					t.Errorf("on the full disk: %+v", p)
				}
				time.Sleep(5 * o.Retry / 2)
				m.mend()
				time.Sleep(o.Retry)
				if p := l.Progress(); !p.Complete || p.Err != nil || p.Start != LacksNothing || len(told) != 1 || !NoRoom(told[0]) {
					t.Fatalf("with room: %+v, and the owner was told %v", p, told)
				}
				want := string(set("a", "1")) + string(set("b", "1")) + string(replication.Ping)
				if got, end, err := replayed(t, o.Where); got != want || end.Torn != nil || err != nil {
					t.Errorf("replayed %q, %+v, %v", got, end, err)
				}
			})
		})
	}
}

func TestAReaderAtTheEndOfAClosedLogIsToldSo(t *testing.T) {
	l := New(Options{Where: Where{FS: Disk{}, Dir: t.TempDir() + "/d", Name: "a"}, MaxWaiting: 64 << 20}, nil)
	l.Restart("", origin(), func(error) {})
	l.Append(set("a", "1"))
	if err := l.Close(); err != nil {
		t.Fatal(err)
	}
	past, read := l.Reader(origin().Offset+1), 0
	defer past.Close()
	count := func(p []byte) error { read += len(p); return nil }
	if err := past.More(count); err != nil || read != len(set("a", "1")) {
		t.Fatalf("read %d bytes: %v", read, err)
	}
	if err := past.More(count); !errors.Is(err, ErrGone) {
		t.Errorf("at the end: %v", err)
	}
}

// onFullDisk is a new log whose disk has just run out of room. It is for a bubble of synctest.
func onFullDisk(maxWaiting int64) (*Log, *memFS) {
	m := newMemFS(rand.New(rand.NewPCG(1, 1)))
	l := New(Options{Where: Where{FS: m, Dir: "/d", Name: "a"}, Retry: time.Second, MaxWaiting: maxWaiting}, nil)
	l.Restart("", origin(), func(error) {})
	synctest.Wait()
	m.failWith(func(string) error { return syscall.ENOSPC })
	return l, m
}

// TestAFullDiskIsNotCalledSlow: when a replica's stream had outgrown the queue, the reason that people saw no longer
// said that the volume was full, nor how much room it needed.
func TestAFullDiskIsNotCalledSlow(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		l, _ := onFullDisk(100)
		defer l.Close()
		for n := range 7 { // the fifth finds too much in the queue, and the seventh leaves too much again
			l.Append(set("k", strings.Repeat("v", 60)))
			l.Commit()
			synctest.Wait()
			if err := l.Progress().Err; !NoRoom(err) {
				t.Errorf("after write %d: %v", n+1, err)
			}
		}
		time.Sleep(2 * time.Second)
		if p := l.Progress(); p.Complete || !NoRoom(p.Err) {
			t.Errorf("when the log is given up: %+v", p)
		}
	})
}

// TestAWriteThatFailsIsStillPending: the server reckoned the next base without it, and so had the log give it up for a
// base that could not fit.
func TestAWriteThatFailsIsStillPending(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		l, m := onFullDisk(0)
		defer l.Close()
		write := set("k", "v")
		l.Append(write)
		l.Commit()
		synctest.Wait()
		if p := l.Progress(); !NoRoom(p.Err) || p.PendingBytes != int64(len(write)) {
			t.Errorf("while the disk is full: %+v", p)
		}
		m.failWith(nil)
		time.Sleep(2 * time.Second)
		if p := l.Progress(); p.Err != nil || p.PendingBytes != 0 {
			t.Errorf("when it has room: %+v", p)
		}
	})
}
