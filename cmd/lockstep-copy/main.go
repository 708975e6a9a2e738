// Command lockstep-copy copies the keys of one Redis, Valkey or Lockstep to another with
// SCAN, DUMP and RESTORE, for services that let nobody replicate from them.
package main

import (
	"context"
	"flag"
	"fmt"
	"os"
	"os/signal"
	"syscall"
	"time"
)

const usage = `usage: lockstep-copy [-prune] FROM TO

Copies every key of FROM, with its time to live, and the function libraries to TO,
where it replaces keys of the same name. Both are URLs, such as
redis://:PASSWORD@HOST:6379 or, encrypted, rediss://USER:PASSWORD@HOST:6379.
All databases are copied, so the URLs name none.

What is written to FROM meanwhile may be missing. Copy once while clients write, to
see how long it takes, and once more when they have stopped.

`

func main() {
	flag.Usage = func() {
		fmt.Fprint(os.Stderr, usage)
		flag.PrintDefaults()
	}
	prune := flag.Bool("prune", false, "at the end, delete the keys of TO that FROM does not have")
	flag.Parse()
	if flag.NArg() != 2 {
		flag.Usage()
		os.Exit(2)
	}
	ctx, stop := signal.NotifyContext(context.Background(), os.Interrupt, syscall.SIGTERM)
	defer stop()
	begin := time.Now()
	done, err := copyAll(ctx, flag.Arg(0), flag.Arg(1), *prune)
	fmt.Printf("%d keys copied, %d deleted, in %v\n", done.copied, done.deleted, time.Since(begin).Round(time.Millisecond))
	if err != nil {
		fmt.Fprintln(os.Stderr, "lockstep-copy:", err)
		os.Exit(1)
	}
}
