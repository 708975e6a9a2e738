package server

import (
	"bytes"
	"fmt"
	"os"
	"strings"
	"syscall"
	"testing"
	"time"

	"github.com/lockstep-db/lockstep/server/disk/datadir/live"
	"github.com/lockstep-db/lockstep/server/disk/persist"
	"github.com/lockstep-db/lockstep/server/replication/link"
)

// faultyFiles is a persist.Host whose steps outside the event loop are numbered. The step with the number at fails, or
// has the transfer abandoned while it runs.
type faultyFiles struct {
	persist.Host
	steps, at int
	abandon   func() // nil: the step fails
	pending   int
}

func (h *faultyFiles) OnFiles(work func() error, done func(error)) {
	h.steps++
	if h.steps == h.at && h.abandon == nil {
		work = func() error { return syscall.EIO }
	}
	abandons := h.steps == h.at && h.abandon != nil
	h.pending++
	h.Host.OnFiles(work, func(err error) {
		if abandons {
			h.abandon()
		}
		done(err)
		h.pending--
	})
}

// TestAFullResyncLeavesTheOldDataOrTheNew fails or abandons each step of a full resync, from the check of the snapshot
// to the name of its file.
func TestAFullResyncLeavesTheOldDataOrTheNew(t *testing.T) {
	const oldKeys, newKeys = 3, 5
	arriving, err := os.ReadFile(serverWithSavedKeys(t, "new", newKeys).dataFile.Path())
	if err != nil {
		t.Fatal(err)
	}
	type fault struct {
		Damaged, TailUnwritable       bool
		AbandonsEarly, AbandonsAtStep bool
		Step                          int
	}
	faults := []fault{{}, {Damaged: true}, {TailUnwritable: true}, {AbandonsEarly: true}}
	for step := 1; step <= 2; step++ {
		faults = append(faults, fault{Step: step}, fault{Step: step, AbandonsAtStep: true})
	}
	for _, diskless := range []string{"disabled", "swapdb"} {
		for _, f := range faults {
			t.Run(fmt.Sprintf("%s %+v", diskless, f), func(t *testing.T) {
				s := serverWithSavedKeys(t, "old", oldKeys)
				writes := []byte("*2\r\n$6\r\nSELECT\r\n$1\r\n0\r\n*2\r\n$4\r\nINCR\r\n$1\r\nn\r\n")
				tail := &link.Tail{History: strings.Repeat("a", 40), From: 1, Through: int64(len(writes)), Bytes: writes}
				tailFile := s.dataPath(live.TailName(tail).String())
				if f.TailUnwritable {
					if err := os.Mkdir(tailFile, 0o755); err != nil {
						t.Fatal(err)
					}
				}
				content := bytes.Clone(arriving)
				if f.Damaged {
					content[len(content)-1]++
				}
				host := &faultyFiles{Host: partsHost{linkHost{s}}, at: f.Step}
				var ended, replacing bool
				onReactor(s, func() {
					s.config.ReplDisklessLoad = diskless
					s.repl.Keep()
					s.config.Managed = true // only an instance of a cluster notes where a tail can begin
					s.aof.MarkStream(0)
					s.config.Managed = false
					o := s.persistOptions()
					o.Host = host
					var in link.Intake
					abandon := func() {
						if !replacing && !ended { // there is no way back from Replace
							in.Abandon()
							ended = true
						}
					}
					if f.AbandonsAtStep {
						host.abandon = abandon
					}
					in = persist.NewReceiver(o, &s.saver, &s.loader).Receive(func(error) { abandon() })
					in.Write(content)
					in.Complete(tail, func(err error) {
						if err != nil {
							abandon()
							return
						}
						replacing = true
						in.Replace(func(link.Loaded, error) { ended = true })
					})
					if f.AbandonsEarly {
						abandon()
					}
				})
				inMemory := 0
				for deadline, settled := time.Now().Add(30*time.Second), false; !settled; time.Sleep(time.Millisecond) {
					onReactor(s, func() { settled, inMemory = ended && host.pending == 0, int(s.keyspace.Len()) })
					if time.Now().After(deadline) {
						t.Fatal("the full resync does not end")
					}
				}

				want := oldKeys
				if replacing {
					want = newKeys
				}
				mustFail := f.Damaged || f.TailUnwritable || f.AbandonsEarly || f.Step == 1
				if inMemory != want || replacing == mustFail {
					t.Errorf("%d keys are in memory, want %d; replaced: %v", inMemory, want, replacing)
				}
				if saved, err := os.ReadFile(tailFile); replacing && !bytes.HasSuffix(saved, writes) {
					t.Errorf("the data was replaced, and the saved tail is %q: %v", saved, err)
				}
				onDisk, err := TrySnapshot(s.dataFile.Path())
				if err != nil || (onDisk.Keys != oldKeys && onDisk.Keys != newKeys) {
					t.Errorf("the data file has %d keys: %v", onDisk.Keys, err)
				}
				if f == (fault{}) && onDisk.Keys != newKeys {
					t.Error("a restart would find the old data")
				}
			})
		}
	}
}

func serverWithSavedKeys(t *testing.T, prefix string, keys int) *Server {
	t.Helper()
	s := embeddedServer(t)
	saved := make(chan error, 1)
	onReactor(s, func() {
		for i := range keys {
			set := s.keyspace.DB(0).EditSet(fmt.Appendf(nil, "%s:%d", prefix, i))
			set.Add([]byte("member"))
		}
		s.saver.Save(func(err error) { saved <- err })
	})
	if err := <-saved; err != nil {
		t.Fatal(err)
	}
	return s
}
