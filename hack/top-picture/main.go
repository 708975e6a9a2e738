// Command top-picture records "kubectl lockstep top" during a real failover, as an animated SVG. hack/record-top runs it
// in the embedded demo:
//
//	top-picture -address HOST:PORT -kill PID -out FILE -- COMMAND...
//
// It starts a load, runs COMMAND on a terminal, kills the primary's process, and records until the cluster is healthy
// again. The password is in REDISCLI_AUTH.
package main

import (
	"context"
	"flag"
	"fmt"
	"log"
	"os"
	"os/exec"
	"regexp"
	"strings"
	"sync"
	"syscall"
	"time"

	"github.com/redis/go-redis/v9/logging"

	"github.com/lockstep-db/lockstep/test/rig/terminal"
)

const (
	columns, rows = 100, 24
	framePause    = 250 * time.Millisecond
	patience      = 2 * time.Minute
)

func main() {
	address := flag.String("address", "", "of the Service that leads to the primary")
	primary := flag.Int("kill", 0, "the primary's process")
	out := flag.String("out", "", "the SVG file")
	flag.Parse()
	log.SetFlags(0)
	if *address == "" || *primary <= 0 || *out == "" || flag.NArg() == 0 {
		log.Fatal("usage: top-picture -address HOST:PORT -kill PID -out FILE -- COMMAND...")
	}
	logging.Disable()
	frames, err := record(*address, *primary, exec.Command(flag.Arg(0), flag.Args()[1:]...))
	if err == nil {
		err = os.WriteFile(*out, picture(frames), 0o644)
	}
	if err != nil {
		log.Fatal(err)
	}
}

func record(address string, primary int, top *exec.Cmd) ([]frame, error) {
	ctx, stop := context.WithCancel(context.Background())
	var load sync.WaitGroup
	defer load.Wait()
	defer stop()
	if err := startLoad(ctx, &load, address); err != nil {
		return nil, err
	}
	screen, err := terminal.Start(top, columns, rows)
	if err != nil {
		return nil, err
	}
	defer screen.Close()

	var frames []frame
	// watch records until the screen has a pattern, and then for some time more.
	watch := func(pattern string, linger time.Duration) error {
		wanted := regexp.MustCompile(pattern)
		for deadline, seen := time.Now().Add(patience), false; !seen || linger > 0; time.Sleep(framePause) {
			frames = append(frames, screen.Cells())
			seen = seen || wanted.MatchString(screen.Text())
			if seen {
				linger -= framePause
			} else if time.Now().After(deadline) {
				return fmt.Errorf("the screen never had %s:\n%s", pattern, screen.Text())
			}
		}
		return nil
	}
	const settled = `(?s)Healthy.*commands/s.*checkout`
	if err := watch(settled, 2*time.Second); err != nil {
		return nil, err
	}
	// The picture begins with calm frames. A busy machine interrupts them with a true warning about its CPU.
	const calmFrames = 10
	frames = nil
	for deadline := time.Now().Add(patience); len(frames) < calmFrames; time.Sleep(framePause) {
		frames = append(frames, screen.Cells())
		if text := screen.Text(); !strings.Contains(text, "Healthy") || strings.Contains(text, "\n! ") {
			frames = nil
		}
		if time.Now().After(deadline) {
			return nil, fmt.Errorf("the screen is never calm:\n%s", screen.Text())
		}
	}
	if err := syscall.Kill(primary, syscall.SIGKILL); err != nil {
		return nil, err
	}
	if err := watch(`is not ready`, 0); err != nil {
		return nil, err
	}
	err = watch(settled+`.*is ready`, 5*time.Second)
	return frames, err
}
