package main

import (
	"context"
	"errors"
	"fmt"
	"math/rand/v2"
	"os"
	"runtime"
	"runtime/pprof"
	"slices"

	lockstep "github.com/lockstep-db/lockstep/server"
	directives "github.com/lockstep-db/lockstep/server/process/config"
	"github.com/lockstep-db/lockstep/test/internal/values"
	"github.com/lockstep-db/lockstep/test/rig/respclient"
)

// samplesPerSecond of processor time are up to ten times as many as is usual: most of the time goes by in the kernel, and
// the compiler needs to see what is left.
const samplesPerSecond = 1000

// profile leaves in path where lockstep-server spends its time under the CPU loads. The
// compiler reads that from cmd/lockstep-server/default.pgo and arranges the code for it.
//
// The server runs in this process, since the profiler sees no other; redis-benchmark is a
// process of its own and not in the profile.
func profile(cfg config, path string) error {
	return inThisProcess(func(s *server) error {
		f, err := os.Create(path)
		if err != nil {
			return err
		}
		runtime.SetCPUProfileRate(samplesPerSecond) // StartCPUProfile complains that it cannot set its own, and goes on
		if err := pprof.StartCPUProfile(f); err != nil {
			return errors.Join(err, f.Close())
		}
		err = errors.Join(sendReplicated(), sendLoads(cfg, s), sendCatalog(s))
		pprof.StopCPUProfile()
		if err = errors.Join(err, f.Close()); err != nil {
			return fmt.Errorf("profile: %w", err)
		}
		return nil
	})
}

// inThisProcess runs a server until use returns.
func inThisProcess(use func(*server) error) (err error) {
	dir, err := os.MkdirTemp("", "lockstep-profile")
	if err != nil {
		return err
	}
	defer os.RemoveAll(dir)
	s := &server{name: "the server in this process", dir: dir}
	args, err := s.prepare()
	if err != nil {
		return err
	}
	settings, err := directives.Load(args, nil)
	if err != nil {
		return err
	}
	srv, err := lockstep.New(lockstep.Options{Config: settings, Output: os.Stderr})
	if err != nil {
		return err
	}
	ctx, stop := context.WithCancel(context.Background())
	ended := make(chan error, 1)
	go func() { ended <- srv.Run(ctx) }()
	defer func() {
		stop()
		err = errors.Join(err, <-ended)
	}()
	if err := s.waitReady(); err != nil {
		return err
	}
	return use(s)
}

// sendReplicated exercises the paths that every instance of a cluster takes, and a server without AOF or replicas skips.
func sendReplicated() error {
	return inThisProcess(func(primary *server) error {
		return inThisProcess(func(replica *server) error {
			err := errors.Join(primary.do("CONFIG", "SET", "appendonly", "yes", "repl-diskless-sync-delay", "0"),
				replica.do("CONFIG", "SET", "appendonly", "yes"), replica.do("REPLICAOF", "127.0.0.1", fmt.Sprint(primary.port)))
			const repeats = 150
			for _, b := range bursts {
				requests := b.requests()
				for i := 0; i < repeats && err == nil; i++ {
					_, err = b.cost(primary, requests)
				}
			}
			if err != nil {
				return err
			}
			return sendBetweenZones(primary, replica)
		})
	})
}

// sendBetweenZones exercises a compressed link, which is the default between zones.
func sendBetweenZones(primary, replica *server) error {
	const pipelines = 10_000
	err := errors.Join(primary.do("CONFIG", "SET", "availability-zone", "a"), replica.do("CONFIG", "SET", "availability-zone", "b"))
	if err != nil {
		return err
	}
	c, err := dial(primary.port)
	if err != nil {
		return err
	}
	defer c.close()
	random := rand.New(rand.NewPCG(1, 2))
	var writes [][]byte // made once, since this process is in the profile too
	for i := range pipelines {
		writes = append(writes, respclient.Encode([]string{"SET", key(i), values.JSON(random)}))
	}
	for _, depth := range []int{1, 20} {
		for i := 0; i < pipelines && err == nil; i++ {
			_, err = c.Conn.Write(slices.Concat(writes[i*depth%pipelines:][:depth]...))
			for range depth {
				if err == nil {
					err = respclient.Skip(c.Replies)
				}
			}
		}
	}
	return err
}

func sendLoads(cfg config, s *server) error {
	for _, l := range loads {
		if l.around.idle > 0 {
			continue // this process has both ends of the connections, which are too many for it
		}
		for _, sh := range l.shapes() {
			if _, err := cpuPerCommand(s, l, sh, cfg.commands); err != nil {
				return err
			}
		}
	}
	return nil
}

func sendCatalog(s *server) error {
	stop, companionErr := startCompanions(s)
	defer stop()
	items, err := parseCatalog(catalogText)
	err = errors.Join(err, companionErr)
	for i := 0; i < len(items) && err == nil; i++ {
		err = compareItem(config{rounds: 2}, &report{}, []*server{s}, items[i])
	}
	return err
}
