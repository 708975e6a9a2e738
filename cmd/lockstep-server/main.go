// Command lockstep-server is the data plane: a Redis-compatible server that
// replicates. It takes a redis.conf-style file and "--directive value"
// arguments, as redis-server does.
package main

import (
	"context"
	"errors"
	"flag"
	"fmt"
	"io"
	"os"
	"strings"
	"time"

	"github.com/lockstep-db/lockstep/internal/cmdline"
	"github.com/lockstep-db/lockstep/internal/timestamp"
	"github.com/lockstep-db/lockstep/server"
	"github.com/lockstep-db/lockstep/server/disk/check"
	"github.com/lockstep-db/lockstep/server/disk/seed"
	"github.com/lockstep-db/lockstep/server/process/config"
)

const usage = `Usage: lockstep-server [/path/to/redis.conf | -] [--directive value ...]
       lockstep-server --seed [--until TIME] [--for NAME] SNAPSHOT|DIRECTORY NEW-DIRECTORY
       lockstep-server check [--repair] [--no-load] DIRECTORY|FILE
       lockstep-server --version
       lockstep-server --help

Examples:
       lockstep-server                              (the default configuration)
       lockstep-server /etc/lockstep.conf
       lockstep-server --port 7777
       lockstep-server --port 7777 --replicaof 127.0.0.1 6379
       lockstep-server /etc/lockstep.conf --loglevel verbose
       echo 'maxclients 500' | lockstep-server -
       lockstep-server check /data                  (what the files of a stopped server hold, and whether they are good)

Directives have Redis' names; CONFIG GET * lists them.
`

const checkUsage = `Usage: lockstep-server check [--repair] [--no-load] DIRECTORY|FILE

Says what the snapshots and append-only files there hold, what is damaged, and at which byte.
With --repair, what is good takes the place of what is damaged, and the original is kept beside
it. No server may be using the files then.

Files that no server is using are also loaded as by a start, which takes as much memory as the
server would. --no-load checks only their format and checksums.
`

const seedUsage = `Usage: lockstep-server --seed [--until TIME] [--for NAME] SNAPSHOT|DIRECTORY NEW-DIRECTORY

Copies a snapshot, or what is in the data directory of another server, into the data directory of a
server that has never run. With --until it gets what the other one had before that time, such as
2026-11-30T02:59:31.5Z; the other one must keep a log (appendonly yes), and may be running.
"lockstep-server check DIRECTORY" says when FLUSHALL or FLUSHDB has emptied it. A directory that was
filled --for the same NAME before stays as it is, whatever has become of the source since.
The SNAPSHOT "-" is read from standard input.
`

func main() {
	cmdline.Conceal(config.SecretArgument)
	os.Exit(run(os.Args[1:], os.Stdin, os.Stdout, os.Stderr))
}

// run is main with all inputs and outputs as arguments; it returns the exit status.
func run(args []string, stdin io.Reader, stdout, stderr io.Writer) int {
	if len(args) == 1 {
		switch args[0] {
		case "-v", "--version":
			fmt.Fprintf(stdout, "Lockstep server v=%s\n", server.Version())
			return 0
		case "-h", "--help":
			fmt.Fprint(stdout, usage)
			return 0
		}
	}
	if len(args) > 0 && (args[0] == "--seed" || args[0] == "seed" && !isConfiguration(args)) {
		return fill(args[1:], stdin, stdout, stderr)
	}
	if len(args) > 0 && (args[0] == "check" || args[0] == "--check") {
		return examine(args[1:], stdout, stderr)
	}
	cfg, err := config.Load(args, stdin)
	if err != nil {
		reportConfig(stderr, err)
		return 1
	}
	if err := serve(cfg, stdout); err != nil {
		status, err := server.ExitStatus(err, cfg)
		fmt.Fprintf(stderr, "lockstep-server: %v\n", err)
		return status
	}
	return 0
}

// isConfiguration reports whether the arguments are a configuration file and directives, whatever the file is called.
func isConfiguration(args []string) bool {
	_, err := config.Load(args, strings.NewReader(""))
	return err == nil
}

// fill begins a data directory with the data of another server.
func fill(args []string, stdin io.Reader, stdout, stderr io.Writer) int {
	flags := flag.NewFlagSet("--seed", flag.ContinueOnError)
	flags.SetOutput(stderr)
	flags.Usage = func() { fmt.Fprint(stderr, seedUsage) }
	var until time.Time
	flags.Func("until", "", func(text string) (err error) {
		until, err = timestamp.Parse(text)
		return err
	})
	owner := flags.String("for", "", "")
	if err := flags.Parse(args); err != nil {
		return 2
	}
	if flags.NArg() != 2 {
		flags.Usage()
		return 2
	}
	var done string
	var err error
	if flags.Arg(0) == "-" && until.IsZero() {
		done, err = seed.Receive(flags.Arg(1), stdin, *owner)
	} else {
		done, err = seed.Fill(flags.Arg(1), flags.Arg(0), until, *owner)
	}
	if err != nil {
		fmt.Fprintf(stderr, "lockstep-server: %v\n", err)
		return 1
	}
	if done != "" {
		fmt.Fprintln(stdout, done)
	}
	return 0
}

// examine looks at a server's files. The exit status is 1 when something is damaged, and 2 when that
// could not be found out.
func examine(args []string, stdout, stderr io.Writer) int {
	flags := flag.NewFlagSet("check", flag.ContinueOnError)
	flags.SetOutput(stderr)
	flags.Usage = func() { fmt.Fprint(stderr, checkUsage) }
	var options check.Options
	flags.BoolVar(&options.Repair, "repair", false, "")
	flags.BoolVar(&options.NoLoad, "no-load", false, "")
	if err := flags.Parse(args); err != nil {
		return 2
	}
	if flags.NArg() != 1 {
		flags.Usage()
		return 2
	}
	switch good, err := options.Run(stdout, flags.Arg(0)); {
	case err != nil:
		fmt.Fprintf(stderr, "lockstep-server check: %v\n", err)
		return 2
	case !good:
		return 1
	}
	return 0
}

// reportConfig says what is wrong with the configuration, where, and what to do.
func reportConfig(w io.Writer, err error) {
	var line *config.LineError
	if errors.As(err, &line) {
		fmt.Fprintf(w, "\n*** FATAL CONFIG FILE ERROR (Lockstep %s) ***\n%v\n", server.Version(), err)
		return
	}
	fmt.Fprintf(w, "Fatal error, %v\n", err)
}

func serve(cfg *config.Config, stdout io.Writer) error {
	if err := os.Chdir(cfg.Dir); err != nil {
		return fmt.Errorf("use directory of the directive dir: %w", err)
	}
	// A relative path starts from the directory in which the server was started.
	// From now on it is an absolute one.
	dir, err := os.Getwd()
	if err != nil {
		return fmt.Errorf("use directory of the directive dir: %w", err)
	}
	cfg.Dir = dir
	srv, err := server.New(server.Options{Config: cfg, Output: stdout})
	if err != nil {
		return err
	}
	defer srv.ObeySignals()()
	return srv.Run(context.Background())
}
