package archive_test

import (
	"encoding/hex"
	"errors"
	"fmt"
	"math/rand/v2"
	"os/exec"
	"strings"
	"testing"
	"time"

	"github.com/lockstep-db/lockstep/internal/archive/control"
	"github.com/lockstep-db/lockstep/server"
	"github.com/lockstep-db/lockstep/server/disk/aof"
	"github.com/lockstep-db/lockstep/server/servertest"
	"github.com/lockstep-db/lockstep/test/internal/values"
	"github.com/lockstep-db/lockstep/test/rig"
)

// peakMiB is the most resident memory that the process has had, its program included; 0 once it has exited.
func (p *process) peakMiB() float64 {
	peak, err := rig.PeakBytes(p.cmd.Process.Pid)
	if !errors.Is(err, rig.ErrExited) {
		must(p.t, err)
	}
	return float64(peak) / (1 << 20)
}

// cpuTicks is the user and system time of a process.
func cpuTicks(t testing.TB, pid int) float64 {
	user, system, err := rig.CPUTicks(pid)
	must(t, err)
	return float64(user + system)
}

func TestAValueMayBeLargerThanTheArchiversMemory(t *testing.T) {
	const size = 160 << 20
	source, l := startServer(t, "--appendonly", "no", "--repl-backlog-size", "256mb", "--rdbcompression", "no"), newDirectory(t)
	c := source.Client(t)
	c.Do("SETRANGE", "base", fmt.Sprint(size), "x")
	a := l.begin(source)
	c.Must("OK", "SET", "log", strings.Repeat("x", size))
	l.settle(c)
	if peak := a.peakMiB(); peak > 128 {
		t.Errorf("the archiver needed %.0f MiB", peak)
	}
}

// BenchmarkArchive archives values of 1 kB, and then small writes at full rate.
func BenchmarkArchive(b *testing.B) {
	for _, megabytes := range []int{300, 3000} {
		b.Run(fmt.Sprint(megabytes, "MB"), func(b *testing.B) {
			source, l := servertest.StartProcess(b, "--repl-diskless-sync-delay", "0"), newDirectory(b)
			c := source.Client(b)
			for i := range megabytes {
				command := []string{"MSET"}
				for j := range 1000 {
					command = append(command, fmt.Sprint(i, ":", j), hex.EncodeToString([]byte(noise(500))))
				}
				c.Must("OK", command...)
			}
			a := l.run(source, "--interval", "1s")
			for deadline := time.Now().Add(10 * time.Minute); len(l.objects("base/*/*/manifest.json")) == 0; time.Sleep(100 * time.Millisecond) {
				must(b, unless(time.Now().Before(deadline), "there is no base"))
			}
			archiverTicks, serverTicks := cpuTicks(b, a.cmd.Process.Pid), cpuTicks(b, source.PID())
			must(b, exec.Command("redis-benchmark", "-h", "127.0.0.1", "-p", fmt.Sprint(source.Port), "-t", "set", "-P", "16", "-r", "100000", "-n", "3000000").Run())
			written := time.Now()
			b.ReportMetric(float64(len(l.settle(source.Client(b)).Ranges)-1), "gaps")
			b.ReportMetric(time.Since(written).Seconds(), "s-behind")
			b.ReportMetric((cpuTicks(b, a.cmd.Process.Pid)-archiverTicks)/(cpuTicks(b, source.PID())-serverTicks), "cpu/primary")
			b.ReportMetric(a.peakMiB(), "peak-MiB")
			a.stop()
			source.Kill()

			dir, began := b.TempDir(), time.Now()
			l.expect(control.Restored, "", "restore", dir)
			restored := time.Now()
			log, err := aof.WhereOf(aof.ManifestsIn(dir)[0]).Find()
			must(b, err)
			_, err = server.TryLog(log)
			must(b, err)
			b.ReportMetric(restored.Sub(began).Seconds(), "s-restore")
			b.ReportMetric(time.Since(restored).Seconds(), "s-load")
		})
	}
}

// BenchmarkStream has the archiver catch up with a stream, in a store that takes 150 ms for each request.
func BenchmarkStream(b *testing.B) {
	const mebibytes, steps = 500, 10
	for _, kind := range []string{"json", "random"} {
		b.Run(kind, func(b *testing.B) {
			source := servertest.StartProcess(b, "--repl-backlog-size", "1gb", "--client-output-buffer-limit", "replica 0 0 0", "--repl-diskless-sync-delay", "0")
			c, sources := source.Client(b), []control.Source{{Address: source.Addr}}
			operator := (&fakeS3{latency: 150 * time.Millisecond}).start(b).startManaged("--interval", control.DefaultInterval.String())
			operator.Assignment = control.Assignment{Sources: sources, SnapshotOnPrimary: true}
			operator.until("it has a base", func(s control.Status) bool { return s.LastBase != nil && s.Source != "" })
			operator.Sources = nil // so that the writer does not compete for the CPU
			operator.until("it has disconnected", func(s control.Status) bool { return s.Source == "" })

			start := offsetOf(b, c)
			writeStream(c, values.Kinds[kind], (mebibytes+8)<<20) // the last segment waits for the interval
			operator.Sources = sources
			operator.until("it follows", func(s control.Status) bool { return s.Source != "" })
			began, ticks := time.Now(), cpuTicks(b, operator.cmd.Process.Pid)
			for i := range int64(steps) { // each has a deadline of its own
				operator.until("the writes are archived", func(s control.Status) bool { return s.Archived.Offset >= start+(i+1)*mebibytes<<20/steps })
			}
			b.ReportMetric(0, "ns/op")
			b.ReportMetric(mebibytes/time.Since(began).Seconds(), "MiB/s")
			b.ReportMetric(mebibytes*100/(cpuTicks(b, operator.cmd.Process.Pid)-ticks), "MiB/cpu-s")
			b.ReportMetric(operator.peakMiB(), "peak-MiB")
		})
	}
}

// writeStream writes at least so many bytes. A value comes again only after more than one object holds.
func writeStream(c *servertest.Client, value values.Maker, bytes int) {
	const commands = 10_000
	var pipeline []byte
	random := rand.New(rand.NewPCG(1, 2))
	for i := range commands {
		pipeline = append(pipeline, servertest.Request("SET", fmt.Sprint("key:", i), value(random))...)
	}
	for ; bytes > 0; bytes -= len(pipeline) {
		c.Write(pipeline)
		for range commands {
			c.Receive()
		}
	}
}
