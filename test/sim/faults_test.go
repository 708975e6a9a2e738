package sim

import (
	"fmt"
	"math/rand/v2"
	"slices"
	"strings"
	"syscall"
	"time"

	"github.com/lockstep-db/lockstep/server/servertest"
)

// fault is something that is done to the world. It stands in the transcript as a line that replay_test.go reads.
type fault struct {
	at            time.Duration
	kind          string
	victim, other string
	lasts         time.Duration
}

// faultMark begins such a line, behind its time.
const faultMark = "!"

// serverFaults are those that strike one server, which is alive.
var serverFaults = map[string]func(w *world, s *server, lasts time.Duration){
	"kill":       func(w *world, s *server, _ time.Duration) { w.crashServer(s, servertest.Kill) },
	"lose-pod":   func(w *world, s *server, _ time.Duration) { w.crashServer(s, servertest.PodLoss) },
	"lose-power": func(w *world, s *server, _ time.Duration) { w.crashServer(s, servertest.PowerLoss) },
	"isolate":    func(w *world, s *server, d time.Duration) { w.isolate(s.name, d) },
	"reject":     (*world).reject,
	"corrupt":    (*world).corrupt,
	"stall-disk": func(w *world, s *server, d time.Duration) { s.disk.stalledUntil = w.now + d },
	"fail-writes": onLog(func(w *world, l *servertest.ModelLog, d time.Duration) {
		l.WriteErr = syscall.EIO
		w.after(d, func() { l.WriteErr = nil })
	}),
	"fill-disk": onLog(func(w *world, l *servertest.ModelLog, d time.Duration) {
		l.Space = w.rng.Int64N(20 * writeSize)
		w.after(d, func() { l.Space = -1 })
	}),
	"fail-sync":      onLog(func(_ *world, l *servertest.ModelLog, _ time.Duration) { l.SyncErr = syscall.EIO }),
	"hang-disk":      (*world).hangDisk,
	"crawl-disk":     (*world).crawlDisk,
	"shut-down-disk": (*world).shutDownDisk,
	"switch-fsync":   func(_ *world, s *server, _ time.Duration) { s.thread().run(s.switchFsync) },
}

func onLog(strike func(*world, *servertest.ModelLog, time.Duration)) func(*world, *server, time.Duration) {
	return func(w *world, s *server, d time.Duration) {
		if s.aof != nil {
			strike(w, s.aof, d)
		}
	}
}

func (s *server) switchFsync() {
	s.config.AppendFsync = map[string]string{"always": "everysec", "everysec": "always"}[s.config.AppendFsync]
	s.terms++
	s.core.Reconfigured()
}

// randomFaults has each kind as often as it is to come.
var randomFaults = strings.Fields(`kill kill lose-pod lose-power freeze freeze partition partition freeze-operator kill-operator
	isolate isolate reject reject stall-disk fail-writes fill-disk fail-sync switch-fsync`)

// nextFaults brings the faults that are due: those of a kept transcript, or perhaps a random one.
func (w *world) nextFaults() {
	for script := &w.mutation.script; len(*script) > 0 && (*script)[0].at <= w.now; *script = (*script)[1:] {
		w.inflict((*script)[0])
	}
	// Faults have dice of their own, so that everything else happens in the same way when they come from a transcript.
	if dice := w.faultDice; w.mutation.script == nil && w.now < peaceFrom && w.now >= w.quietUntil && dice.IntN(100) >= w.calm {
		w.inflict(w.randomFault(dice))
	}
	if dice := w.faultDice; w.mutation.script == nil && w.now < peaceFrom && w.mutation.corrupts && dice.IntN(40) == 0 {
		w.inflict(fault{kind: "corrupt", victim: w.servers[dice.IntN(int(w.api.cluster.Spec.Instances))].name})
	}
}

func (w *world) randomFault(dice *rand.Rand) fault {
	kinds := randomFaults
	switch {
	case w.mutation.disks && dice.IntN(3) == 0:
		kinds = randomDiskFaults
	case w.mutation.leaders:
		kinds = randomLeaderFaults
	case w.mutation.starves:
		kinds = randomStarvationFaults
	case !w.mutation.disasters && dice.IntN(4) == 0:
		kinds = randomPlatformFaults
	}
	f := fault{kind: kinds[dice.IntN(len(kinds))], victim: w.servers[dice.IntN(len(w.servers))].name,
		lasts: time.Duration(dice.IntN(6000)) * time.Millisecond}
	switch all := w.processes(); {
	case f.kind == "partition":
		if f.victim, f.other = all[dice.IntN(len(all))].name, all[dice.IntN(len(all))].name; f.other == f.victim {
			f.other = apiName
		}
	case strings.HasSuffix(f.kind, "-operator"), f.kind == "slow-api":
		f.victim = w.operators[dice.IntN(len(w.operators))].name
	case w.clients.primary != nil && (w.mutation.leaders || f.kind == "starve-leader" || dice.IntN(2) == 0):
		f.victim = w.clients.primary.name
	}
	return f
}

func (w *world) inflict(f fault) {
	w.say("%s", strings.TrimSpace(fmt.Sprintln(faultMark, f.kind, f.lasts, f.victim, f.other)))
	w.occursInDispute(f.kind)
	all := w.processes()
	i := slices.IndexFunc(all, func(p *process) bool { return p.name == f.victim })
	strike := serverFaults[f.kind]
	if strike == nil {
		strike = platformFaults[f.kind]
	}
	switch {
	case i < 0:
		w.fail("there is no process %q", f.victim)
	case f.kind == "partition":
		w.cutPair(f.victim, f.other, f.lasts)
	case !all[i].alive:
	case f.kind == "freeze", f.kind == "freeze-operator":
		w.freeze(all[i], f.lasts)
	case f.kind == "kill-operator":
		w.killOperator(w.operators[i-len(w.servers)], f.lasts/2)
	case f.kind == "stop-operator":
		o := w.operators[i-len(w.servers)]
		o.terminate()
		w.after(f.lasts/2, o.start)
	case f.kind == "starve-operator":
		w.operators[i-len(w.servers)].starve(f.lasts)
	case f.kind == "slow-api":
		w.operators[i-len(w.servers)].slowAPI = slowLink{requests: w.upTo(f.lasts / 2), answers: w.upTo(f.lasts / 2), until: w.now + f.lasts}
	case leaderFaults[f.kind] != nil:
		if leader := w.leader(); leader != nil {
			leaderFaults[f.kind](w, w.servers[i], leader, f.lasts)
		}
	case strike == nil:
		w.fail("there is no fault %q", f.kind)
	default:
		strike(w, w.servers[i], f.lasts)
	}
}

// crashServer ends a process and starts it again, in most cases with what is on its disk.
func (w *world) crashServer(s *server, how servertest.Crash) {
	if !s.alive {
		return
	}
	s.crash(how)
	w.after(20*time.Millisecond+w.upTo(w.upTo(4*time.Second)), func() {
		if s.alive || !s.hasPod {
			return
		}
		if w.chance(20) {
			w.say("the data files of %s are lost", s.name)
			s.disk.snapshot, s.disk.aof = nil, servertest.ModelDisk{}
		}
		s.start()
	})
}

// reject puts a firewall before a server that answers for it: it resets what is open
// and refuses what is new. The process lives on.
func (w *world) reject(s *server, d time.Duration) {
	w.say("a firewall rejects what comes to %s", s.name)
	for _, r := range w.servers {
		if r != s {
			s.resetLinks(r)
			w.cutPair(s.name, r.name, d)
		}
	}
	for _, o := range w.operators {
		o.rejected(s)
		w.cutPair(s.name, o.name, d)
	}
}

func (w *world) freeze(p *process, d time.Duration) {
	if p.alive && !p.stopped() {
		w.say("%s is stopped for %v", p.name, d.Round(time.Millisecond))
		p.frozen = w.now + d
	}
}

// isolate cuts one process from all or most others.
func (w *world) isolate(name string, d time.Duration) {
	for _, p := range w.processes() {
		if p.name != name && w.chance(85) {
			w.cutPair(name, p.name, d)
		}
	}
}

func (w *world) cutPair(a, b string, d time.Duration) {
	if w.cut[pair(a, b)] >= w.now+d {
		return
	}
	w.say("%s and %s cannot reach each other for %v", a, b, d.Round(time.Millisecond))
	w.cut[pair(a, b)] = w.now + d
}

func (w *world) heal(a, b string) { delete(w.cut, pair(a, b)) }

func (w *world) killOperator(o *operator, lasts time.Duration) {
	w.say("%s is killed", o.name)
	o.alive = false
	w.after(lasts, o.start)
}

// split divides the network in two. The primary is left alone, or with a few replicas.
func (w *world) split(primary *server, d time.Duration) {
	with := map[string]bool{primary.name: true}
	for _, s := range w.servers {
		if w.chance(30) {
			with[s.name] = true
		}
	}
	for i, p := range w.processes() {
		for _, q := range w.processes()[:i] {
			if with[p.name] != with[q.name] {
				w.cutPair(p.name, q.name, d)
			}
		}
	}
}
