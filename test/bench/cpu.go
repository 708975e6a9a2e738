package main

import (
	"fmt"
	"os/exec"
	"slices"
	"strconv"
	"strings"
)

// measureCPU runs all servers side by side, idle while one of them works, and goes from one
// to the next round by round.
func measureCPU(cfg config, r *report) error {
	servers, err := startAll(cfg)
	defer stopAll(servers)
	if err != nil {
		return err
	}
	for _, l := range loads {
		for _, s := range l.shapes() {
			if !cfg.rows.MatchString(l.title(s)) {
				continue
			}
			if err := compareCPU(cfg, r, servers, l, s); err != nil {
				return err
			}
		}
	}
	gc := servers[0].gc()
	r.rows = append(r.rows,
		row{name: "garbage collection, longest pause", unit: "ms", ours: gc.longestPauseMillis},
		row{name: "garbage collection, share of CPU since the start", unit: "%", ours: gc.cpuPercent})
	r.notes = append(r.notes,
		"CPU is the server process's own time per command, user and system, sent by 50 clients with a million random numbers in keys and members; from 4 KiB on by 20 clients to 100 keys. Commands that add to a collection add to one large key.",
		"The kernel's part is that of Lockstep's time, and no server can do without it. Where it is most of the time, the table also says how many reads, writes and polls there are for each command, first those of Lockstep and then those of the fastest other server. Servers count them themselves in INFO, polls as turns of their loop; Redis 7.0 does not.")
	return nil
}

// cost is what a load took of a server.
type cost struct {
	micros float64 // a command
	kernel float64 // share of the kernel in it, 0 to 1
	calls  calls   // a command
}

// mostlyKernel is the share of the kernel from which on its calls are what a command costs.
const mostlyKernel = 0.7

// compareCPU compares ours, the first server, with the one of the others that needs least.
func compareCPU(cfg config, r *report, servers []*server, l load, s shape) error {
	counted := map[*server]calls{} // of the last round
	var kernel float64
	costs, err := alternate(cfg.rounds, servers, func(on *server) (float64, error) {
		c, err := cpuPerCommand(on, l, s, cfg.commands)
		if counted[on] = c.calls; on == servers[0] {
			kernel += c.kernel / float64(cfg.rounds)
		}
		return c.micros, err
	})
	if err != nil {
		return err
	}
	best := r.compare(row{name: "CPU: " + l.title(s), unit: "µs"}, servers, costs)
	r.explain(kernel, counted[servers[0]], counted[servers[best]])
	return nil
}

// explain adds the kernel's share to the last row, and the system calls if that is most of the time.
func (r *report) explain(kernel float64, ours, theirs calls) {
	last := &r.rows[len(r.rows)-1]
	if last.kernel = kernel; kernel >= mostlyKernel {
		last.calls = fmt.Sprintf("%v / %v", ours, theirs)
	}
}

// alternate measures each server once a round, and returns the values by server and round. The machine
// speeds up and slows down, so each server is the first in some round.
func alternate[T any](rounds int, servers []*server, measure func(*server) (T, error)) ([][]T, error) {
	values := make([][]T, len(servers))
	for round := range rounds {
		for i := range servers {
			at := (round + i) % len(servers)
			value, err := measure(servers[at])
			if err != nil {
				return nil, fmt.Errorf("%s: %w", servers[at].name, err)
			}
			values[at] = append(values[at], value)
		}
	}
	return values, nil
}

// compare adds a row, and returns which of the servers is the best of the others. values are by
// server and round; the first server is ours, and less is better. The ratio is the median of the
// rounds' ratios, since the machine's speed changes from round to round.
func (r *report) compare(row row, servers []*server, values [][]float64) (best int) {
	if len(servers) == 1 {
		row.ours = median(values[0])
		r.rows = append(r.rows, row)
		return 0
	}
	best = 1
	for i := range values[1:] {
		if median(values[i+1]) < median(values[best]) {
			best = i + 1
		}
	}
	ratios := make([]float64, len(values[0]))
	for i, ours := range values[0] {
		ratios[i] = ours / values[best][i]
	}
	row.ours, row.theirs, row.ratio, row.peer = median(values[0]), median(values[best]), median(ratios), servers[best].name
	r.rows = append(r.rows, row)
	return best
}

// compareRates is compare for values of which more is better. The ratio is theirs to ours, so that
// less is better in all rows.
func (r *report) compareRates(row row, servers []*server, rates [][]float64) {
	times := make([][]float64, len(rates))
	for i := range rates {
		for _, rate := range rates[i] {
			times[i] = append(times[i], 1/rate)
		}
	}
	row.name += " (ratio of times)"
	r.compare(row, servers, times)
	added := &r.rows[len(r.rows)-1]
	added.ours, added.theirs = 1/added.ours, 1/added.theirs
}

func size(bytes int) string {
	switch {
	case bytes >= 1<<20:
		return fmt.Sprintf("%d MiB", bytes>>20)
	case bytes >= 1<<10:
		return fmt.Sprintf("%d KiB", bytes>>10)
	}
	return fmt.Sprintf("%d bytes", bytes)
}

// cpuPerCommand begins and ends with an empty server, since what is left of one
// load would be part of the next one's cost.
func cpuPerCommand(s *server, l load, sh shape, plain int) (cost, error) {
	n := l.commands(sh, plain)
	if l.fill != nil {
		if err := s.benchmark(spell(l.fill, max(sh.value, 32)), n, sh, 16, surroundings{}); err != nil {
			return cost{}, err
		}
	}
	if err := fill(s.port, len(l.data), func(i int) []string { return l.data[i] }); err != nil {
		return cost{}, fmt.Errorf("prepare %s on %s: %w", l.name, s.name, err)
	}
	leave, err := surround(s, l.around)
	defer leave()
	if err != nil {
		return cost{}, fmt.Errorf("%s on %s: %w", l.name, s.name, err)
	}
	used, err := s.costOf(func() (int, error) { return n, s.benchmark(spell(l.args, sh.value), n, sh, sh.depth, l.around) })
	if err != nil {
		return cost{}, err
	}
	return used, s.do("FLUSHALL")
}

// costOf is what each command of a load takes. The load returns how many it has sent.
func (s *server) costOf(load func() (int, error)) (cost, error) {
	made, err := s.calls()
	if err != nil {
		return cost{}, err
	}
	before, err := s.cpu()
	if err != nil {
		return cost{}, err
	}
	n, err := load()
	if err != nil {
		return cost{}, err
	}
	after, err := s.cpu()
	if err != nil {
		return cost{}, err
	}
	now, err := s.calls()
	if err != nil {
		return cost{}, err
	}
	used := cost{micros: (after.micros - before.micros) / float64(n), calls: now.perCommand(made, n)}
	if ticks := after.ticks - before.ticks; ticks > 0 {
		used.kernel = (after.kernelTicks - before.kernelTicks) / ticks
	}
	return used, nil
}

// benchmark has redis-benchmark send a command n times.
func (s *server) benchmark(args []string, n int, sh shape, depth int, around surroundings) error {
	options := []string{"-p", strconv.Itoa(s.port), "-n", strconv.Itoa(n), "-c", strconv.Itoa(sh.clients),
		"-P", strconv.Itoa(depth), "-r", strconv.Itoa(sh.keys), "-q"}
	if around.tls {
		options[1] = strconv.Itoa(s.tlsPort)
		options = append(options, "--tls", "--insecure")
	}
	if around.reconnect {
		options = append(options, "-k", "0")
	}
	out, err := exec.Command("redis-benchmark", append(options, request(args)...)...).CombinedOutput()
	if err != nil || strings.Contains(string(out), "Error from server") {
		return fmt.Errorf("run redis-benchmark (%s) against %s: %w\n%.1000s", args[0], s.name, err, out)
	}
	return nil
}

// longestArgument is what the kernel lets a process be started with, per argument.
const longestArgument = 128<<10 - 1

// request has redis-benchmark make a value itself that cannot be handed to it. Its own
// SET is the same as ours.
func request(args []string) []string {
	if last := args[len(args)-1]; args[0] == "SET" && len(last) > longestArgument {
		return []string{"-t", "set", "-d", strconv.Itoa(len(last))}
	}
	return args
}

func median(xs []float64) float64 {
	s := slices.Sorted(slices.Values(xs))
	return s[len(s)/2]
}
