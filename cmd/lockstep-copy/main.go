// Command lockstep-copy copies the keys of one Redis, Valkey or Lockstep to another with
// SCAN, DUMP and RESTORE, for services that let nobody replicate from them. It also copies from
// an RDB file, and checks whether a source can be migrated.
package main

import (
	"bufio"
	"context"
	"errors"
	"flag"
	"fmt"
	"os"
	"os/signal"
	"strings"
	"syscall"
	"time"

	"golang.org/x/term"

	"github.com/lockstep-db/lockstep/api/instance"
	"github.com/lockstep-db/lockstep/internal/cmdline"
	"github.com/lockstep-db/lockstep/internal/keycopy"
)

const usage = `usage: lockstep-copy [flags] FROM TO
       lockstep-copy -check [flags] FROM

Copies every key of FROM, with its time to live, and the function libraries to TO,
which has to be empty unless -replace is given. Both are URLs, such as
redis://:PASSWORD@HOST:6379 or, encrypted, rediss://USER:PASSWORD@HOST:6379.
All databases are copied, so the URLs name none. On either side, one node of a Redis
Cluster or of a set of shards stands for all shards; these have only database 0.
LOCKSTEP_COPY_FROM_PASSWORD and LOCKSTEP_COPY_TO_PASSWORD in the environment keep
passwords out of the URLs. At the end both sides are compared: the exit status
is 0 only if TO has every key of FROM, with the same value.

What is written to FROM meanwhile may be missing. Copy once with -best-effort while clients
write, to see how long it takes, and once more with -replace -prune when they have stopped.

FROM may also be the path of an RDB file.

With -check, FROM is only read. The report names the keys, function libraries and commands
in use that Lockstep cannot take, and says how large the pods must be. The exit status is 1
if there are any, or if FROM refuses to show something that has to be checked.

`

func main() {
	cmdline.Conceal(cmdline.Passwords)
	flag.Usage = func() {
		fmt.Fprint(os.Stderr, usage)
		flag.PrintDefaults()
	}
	o := keycopy.Options{FromPassword: os.Getenv("LOCKSTEP_COPY_FROM_PASSWORD"), ToPassword: os.Getenv("LOCKSTEP_COPY_TO_PASSWORD")}
	flag.BoolVar(&o.Replace, "replace", false, "accept that TO has keys or function libraries, and replace those of the same name")
	flag.BoolVar(&o.BestEffort, "best-effort", false, "exit with 0 although clients write to FROM, or a part cannot be read or compared")
	flag.BoolVar(&o.SingleShard, "single-shard", false, "of a Redis Cluster, copy and prune only the slots of the node FROM")
	flag.BoolVar(&o.KeepExisting, "keep-existing", false, "of an RDB file, copy only the keys and function libraries that TO lacks")
	check := flag.Bool("check", false, "copy nothing, and report whether FROM can be migrated to Lockstep")
	batch := flag.Int64("batch-mib", keycopy.DefaultBatchBytes>>20,
		"MiB of values to hold at once, from 1 to 1024; less if FROM is nearly full")
	period := flag.Duration("progress", 2*time.Second, "how often to show progress on standard error; 0: never")
	flag.BoolVar(&o.Prune, "prune", false, "at the end, delete the keys and function libraries of TO that FROM does not have")
	yes := flag.Bool("yes", false, "let -prune delete nearly all keys of TO without asking")
	version := flag.Bool("version", false, "print the version and exit")
	flag.Parse()
	if *version {
		fmt.Println("lockstep-copy", instance.Version)
		return
	}
	addresses := 2
	if *check {
		addresses = 1
	}
	if flag.NArg() != addresses || (*check && (o.Prune || o.KeepExisting || o.Replace || o.BestEffort)) || *batch < 1 || *batch > 1024 {
		flag.Usage()
		os.Exit(2)
	}
	ctx, stop := signal.NotifyContext(context.Background(), os.Interrupt, syscall.SIGTERM)
	defer stop()
	if *yes {
		o.Confirm = func(string) bool { return true }
	} else if term.IsTerminal(int(os.Stdin.Fd())) && term.IsTerminal(int(os.Stderr.Fd())) {
		o.Confirm = func(doubt string) bool { return confirm(ctx, doubt) }
	}
	begin := time.Now()
	o.From, o.To, o.BatchBytes, o.Progress = flag.Arg(0), flag.Arg(1), *batch<<20, showEvery(*period, *check)
	if *check {
		runCheck(ctx, o)
		return
	}
	done, err := keycopy.Run(ctx, o)
	fmt.Printf("%d keys copied, %d deleted, in %v\n", done.Copied, done.Deleted, time.Since(begin).Round(time.Millisecond))
	if done.Compared > 0 {
		fmt.Fprintf(os.Stderr, "%d keys match on both sides\n", done.Compared)
	}
	if done.Kept > 0 {
		fmt.Fprintf(os.Stderr, "%d keys of the target were kept\n", done.Kept)
	}
	finish(done.Warnings, err)
}

// runCheck prints the report of an incomplete check only if it has found something: otherwise it would look like a good result.
func runCheck(ctx context.Context, o keycopy.Options) {
	report, err := keycopy.Check(ctx, o)
	switch {
	case err == nil:
		fmt.Print(report)
	case report.HasObstacles():
		fmt.Print("The check is incomplete. So far:\n", report)
	}
	switch {
	case err != nil, report.Migratable():
	case report.HasObstacles():
		err = errors.New("the source uses types, commands or function libraries that Lockstep cannot take")
	default:
		err = errors.New("the check is incomplete: give the source's user the permissions that the report names")
	}
	finish(report.Warnings, err)
}

// finish exits with status 1 if there is an error.
func finish(warnings []string, err error) {
	for _, warning := range warnings {
		fmt.Fprintln(os.Stderr, "lockstep-copy: warning:", warning)
	}
	if err != nil {
		fmt.Fprintln(os.Stderr, "lockstep-copy:", err)
		os.Exit(1)
	}
}

// confirm asks on the terminal. Ctrl-C, which ends ctx, means no.
func confirm(ctx context.Context, doubt string) bool {
	fmt.Fprintf(os.Stderr, "lockstep-copy: %s. Go on? [y/N] ", doubt)
	answered := make(chan string, 1)
	go func() {
		line, _ := bufio.NewReader(os.Stdin).ReadString('\n') // no answer means no
		answered <- strings.ToLower(strings.TrimSpace(line))
	}()
	select {
	case answer := <-answered:
		return answer == "y" || answer == "yes"
	case <-ctx.Done():
		return false
	}
}

func showEvery(period time.Duration, check bool) func(keycopy.Result) {
	shown := time.Now()
	return func(r keycopy.Result) {
		if period <= 0 || time.Since(shown) < period {
			return
		}
		shown = time.Now()
		of := ""
		if r.Expected > 0 {
			of = fmt.Sprintf(" of about %d", r.Expected)
		}
		if check {
			fmt.Fprintf(os.Stderr, "checked %d%s keys\n", r.Compared, of)
			return
		}
		fmt.Fprintf(os.Stderr, "copied %d%s keys (%.1f MiB), deleted %d, compared %d\n", r.Copied, of, float64(r.Bytes)/(1<<20), r.Deleted, r.Compared)
	}
}
