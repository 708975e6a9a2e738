package sim

import (
	"fmt"
	"hash/fnv"
	"math/rand/v2"
	"regexp"
	"slices"
	"strings"
	"time"

	"k8s.io/apimachinery/pkg/api/meta"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"github.com/lockstep-db/lockstep/api/v1alpha1"
	"github.com/lockstep-db/lockstep/test/internal/oracle"
)

// Each instance gets one lasting fault, and the cluster has to do what package oracle says (G17). availability_table_test.go
// lists the cases.

const (
	// betweenFaults outlasts the times after which a disk counts as hung and a replica as stale.
	betweenFaults = 12 * time.Second
	// watchedFor outlasts the time for which a primary without a disk, or without replicas under maxLoss, still accepts writes.
	watchedFor = 7 * time.Second
	// afterChange is how long writes must go on after the last change. An evicted primary has acknowledged some just before its exit.
	afterChange = 3 * time.Second
	// patience is how long an outage lasts before a person reads the status.
	patience = 12 * time.Second
	// mostUnanswered is how many writes the clients have under way, so that a slow quorum slows them down.
	mostUnanswered = 25
)

// situation is a cluster, and a state for each of its instances.
type situation struct {
	durability string // auto, or a key of durabilities
	variant    variant
	primary    state
	replicas   []state
}

// variant says how a cluster differs from the default one.
type variant string

const (
	withoutVolumes variant = "ephemeral"
	asShard        variant = "shard" // the only one of its set
)

var durabilities = map[string]v1alpha1.DurabilitySpec{
	"async":    {Mode: v1alpha1.DurabilityAsync},
	"max-loss": withinBound(5 * time.Second),
	"quorum":   {Mode: v1alpha1.DurabilityQuorum},
}

// auto is no key of durabilities, whose order fixes the samples of the table.
const auto = "auto"

func durabilityOf(name string) v1alpha1.DurabilitySpec {
	if name == auto {
		return v1alpha1.DurabilitySpec{Mode: v1alpha1.DurabilityAuto}
	}
	return durabilities[name]
}

// order says whose faults come first.
type order string

const (
	replicasFirst order = "replicas-first"
	together      order = "together"
	primaryFirst  order = "primary-first"
	// newLeader is replicasFirst with a restart of the operator in between, which then knows only what the status says.
	newLeader order = "new-leader"
)

func (s situation) String() string {
	names := []string{s.durability, s.primary.name}
	if s.variant != "" {
		names[0] += "," + string(s.variant)
	}
	for _, r := range s.replicas {
		names = append(names, r.name)
	}
	return strings.Join(names, " ")
}

// acknowledgements records the pauses between replies to writes.
type acknowledgements struct {
	last         time.Duration
	flowingSince time.Duration // the end of the last pause of over a second
	longestPause time.Duration
}

func (a *acknowledgements) note(now time.Duration) {
	if now-a.last > time.Second {
		a.flowingSince = now
	}
	a.last, a.longestPause = now, max(a.longestPause, now-a.last)
}

// newLastingWorld has a healthy cluster with one operator, on a network without random delays.
func newLastingWorld(s situation, seed uint64) *world {
	durability := durabilityOf(s.durability)
	m := mutation{
		lasting: true, disks: true, outage: true,
		quorum: durability.Mode != v1alpha1.DurabilityAsync, auto: s.durability == auto, bounded: durability.MaxLoss != nil,
	}
	w := newEmptyWorld(rand.New(rand.NewPCG(seed, 7)), m)
	w.smooth, w.settings = true, settings(true, "everysec")
	w.api = newAPIServer(w, int32(1+len(s.replicas)))
	w.api.cluster.Spec.Durability, w.api.cluster.Spec.Storage.Ephemeral = durability, s.variant == withoutVolumes
	write := w.write
	if s.variant == asShard {
		set := newShardSet(seed, 1, template{})
		set.enlist(w, "big-0")
		write = set.write
	}
	w.populate(1+len(s.replicas), 1)
	w.operators[0].skew = 0 // as the kubelet's
	pace := 5 * writeEvery  // writes take most of the time, and only a slow link needs many
	if slices.ContainsFunc(s.replicas, func(r state) bool { return r.lead == lagBuildsUp }) {
		pace = writeEvery
	}
	w.regularly(pace, func() {
		if p := w.clients.primary; p != nil && (!p.alive || p.unanswered() < mostUnanswered) {
			write()
		}
	})
	w.mustSoon("begin", func() bool {
		promised := w.api.cluster.Status.PromisedReplicas()
		if m.auto {
			return w.isWhole() && w.acks.last > 0 && promised == (1+len(s.replicas))/2
		}
		return w.isWhole() && w.acks.last > 0 && (promised > 0) == durability.NeedsReplicas()
	})
	w.run(w.now + 2*time.Second) // until the first writes are synced, and the operator's first lease has run out
	return w
}

func (s *server) unanswered() (replies int) {
	for _, c := range s.connected {
		if c != nil {
			replies += len(c.replies)
		}
	}
	return replies
}

// strike brings all states about. It returns just after the last fault, before any operator can have reacted.
func (w *world) strike(s situation, o order) {
	primary := w.clients.primary
	replicas := slices.DeleteFunc(slices.Clone(w.servers), func(other *server) bool { return other == primary })
	var lead time.Duration
	for n, r := range s.replicas {
		lead = max(lead, r.lead)
		w.showEarlierCrash(r, replicas[n])
	}
	w.showEarlierCrash(s.primary, primary)
	primaryAt, replicasAt := lead, lead
	switch o {
	case replicasFirst:
		primaryAt += betweenFaults
	case primaryFirst:
		primaryAt, replicasAt = 0, betweenFaults+lead
	case newLeader:
		primaryAt += 3 * betweenFaults
		w.after(lead+betweenFaults, func() { w.killOperator(w.operators[0], time.Second) })
	case together:
	}
	begin := func(at time.Duration, state state, victim *server) {
		w.after(at, func() {
			w.say("%s %s: %s", faultMark, victim.name, state.name)
			state.begin(w, victim)
		})
	}
	for n, r := range s.replicas {
		begin(replicasAt-r.lead, r, replicas[n])
	}
	begin(primaryAt, s.primary, primary)
	w.run(w.now + max(primaryAt, replicasAt) + 10*time.Millisecond) // for the bytes that are on their way
}

// showEarlierCrash has a pod's status tell of a restart a while ago, if the state needs one. Only mode Auto heeds that.
func (w *world) showEarlierCrash(state state, s *server) {
	if state.hasCrashed && w.mutation.auto {
		s.restarts, s.endedAt = 1, max(1, s.startedAt)
		w.run(w.now + 2*time.Second)
	}
}

// serves reports whether writes are acknowledged steadily, after no pause longer than a bound.
func (w *world) serves(bound, watch time.Duration) bool {
	began := w.now
	w.acks = acknowledgements{last: began, flowingSince: began}
	changedAt := began - afterChange
	for w.broken == "" && max(w.acks.longestPause, w.now-w.acks.last) <= bound {
		changes := w.api.cluster.Status.Failover != nil || slices.ContainsFunc(w.servers, func(s *server) bool {
			return s.hasPod && s.deleting && s.alive && !s.stopped()
		})
		if changes {
			changedAt = w.now
		}
		steady := w.now-w.acks.last < 500*time.Millisecond && w.now-w.acks.flowingSince >= watch
		if steady && (w.now-changedAt >= afterChange || w.now-began > time.Minute) {
			return true
		}
		w.run(w.now + 250*time.Millisecond)
	}
	return false
}

func (w *world) primaryAvailable() metav1.Condition {
	status, _ := w.reported()
	return *meta.FindStatusCondition(status.Conditions, v1alpha1.ConditionPrimaryAvailable)
}

// meetDuty holds the cluster to what it owes now, and tells in a few words what has happened.
func (w *world) meetDuty(watch time.Duration) string {
	truth := w.truth()
	duty := oracle.Owes(truth)
	w.say("the oracle says %+v of %+v", duty, truth)
	verdict, bound := string(duty.Verdict), duty.Within
	if duty.Verdict != oracle.Serve {
		bound = patience
	}
	if duty.Obstacle != "" {
		verdict += "(" + string(duty.Obstacle) + ")"
	}
	if w.serves(bound, watch) {
		if duty.Verdict == oracle.Down {
			w.fail("writes count as served although no instance can run")
		}
		return verdict + ":served"
	}
	available := w.primaryAvailable()
	if duty.Verdict != oracle.Serve && available.Status == metav1.ConditionTrue { // a new primary has yet to give its replicas up
		if w.serves(bound, watch) {
			return verdict + ":served"
		}
		available = w.primaryAvailable()
	}
	outcome := verdict + ":" + string(w.leadersStep().Why)
	switch {
	case w.broken != "":
	case duty.Verdict == oracle.Serve:
		w.fail("G17: writes are due within %v, and have paused for %v: %s",
			bound, max(w.acks.longestPause, w.now-w.acks.last), available.Message)
	case available.Status == metav1.ConditionTrue:
		w.fail("G17: no write was acknowledged for %v, and PrimaryAvailable is true", bound)
	case duty.Verdict == oracle.Ask:
		outcome += w.runAdvisedCommands()
	}
	return outcome
}

var (
	deleteCommand = regexp.MustCompile(`kubectl delete pod (\S+) -n \S+ --now`)
	asyncCommand  = regexp.MustCompile(`kubectl patch (lsc \S+ -n \S+ --type merge -p '\{"spec":|` +
		`lss \S+ -n \S+ --type merge -p '\{"spec":\{"template":)\{"durability":\{"mode":"Async"`)
)

// runAdvisedCommands is a person who runs the commands in PrimaryAvailable, one wait after the other, until writes are accepted.
// It returns the commands in short.
func (w *world) runAdvisedCommands() (way string) {
	for range 6 {
		message := w.primaryAvailable().Message
		step := ""
		if !slices.ContainsFunc(w.servers, (*server).isAboutToStart) { // kubectl get pods shows that, and the message says to wait
			step = w.runFirstCommand(message)
		}
		if step == "" && w.awaitsOnlyCopy(message) {
			return way + ">repair"
		}
		if step != "" && !strings.HasSuffix(way, ">"+step) {
			way += ">" + step
		}
		if w.serves(patience, watchedFor) || w.broken != "" {
			return way
		}
	}
	w.fail("G17: the advice %q leads to no write: %s", way, w.primaryAvailable().Message)
	return way
}

func (s *server) isAboutToStart() bool {
	i := s.truth()
	return i.Process == oracle.Restarts && i.Disk != oracle.Hangs && (s.deleting || s.startedIn != s.pods)
}

func (w *world) runFirstCommand(message string) string {
	at := strings.Index(message, "kubectl ")
	if at < 0 {
		return ""
	}
	begins := func(command *regexp.Regexp) []string {
		if found := command.FindStringSubmatch(message[at:]); found != nil && strings.HasPrefix(message[at:], found[0]) {
			return found
		}
		return nil
	}
	if found := begins(deleteCommand); found != nil {
		w.say("a person runs: %s", found[0])
		w.server(found[1]).deletePodNow()
		return "delete-pod"
	}
	if begins(asyncCommand) != nil {
		w.clients.answered = nil
		w.api.promise(durabilities["async"])
		return "Async"
	}
	found := begins(annotateCommand)
	if found == nil {
		return ""
	}
	if old := w.clients.primary; strings.Contains(found[1], v1alpha1.AnnotationPrimaryStopped) && old.mayLead() {
		w.say("a person switches the node of %s off", old.name)
		w.powerOff(old)
	}
	w.followAdvice()
	key, _, _ := strings.Cut(strings.TrimSpace(found[1]), "=")
	return strings.TrimPrefix(key, "lockstep.dev/")
}

// awaitsOnlyCopy reports whether the usable instances are empty, and the message names a running instance that has the data.
// The way out that loses least is then the repair of that instance's disk.
func (w *world) awaitsOnlyCopy(message string) bool {
	named := false
	for _, i := range w.truth().Instances {
		hasData := i.Has != oracle.NoData
		if hasData && i.Disk == oracle.Works && (i.Process == oracle.Runs || i.Process == oracle.Restarts) {
			return false
		}
		named = named || (hasData && i.Process == oracle.Runs && strings.Contains(message, i.Name+" has "))
	}
	return named
}

// playSituation returns what has happened, in short. The world says whether that was right.
func playSituation(s situation, o order, seed uint64) (*world, string) {
	hash := fnv.New64a()
	_, _ = fmt.Fprint(hash, s, o) // a hash cannot fail
	w := newLastingWorld(s, hash.Sum64()+seed)
	defer w.end()
	w.strike(s, o)
	outcome := w.meetDuty(watchedFor)
	if w.broken != "" {
		return w, outcome
	}
	w.endLastingFaults()
	if after := w.meetDuty(time.Second); !strings.HasSuffix(after, ":served") {
		outcome += ",then:" + after
	}
	w.mustSoon("recover", func() bool {
		c := w.api.cluster
		return w.isWholeAndMounted() && (!w.mutation.auto || c.Status.SyncReplicas == c.Spec.Instances/2)
	})
	return w, outcome
}

func (w *world) isWholeAndMounted() bool {
	return w.isWhole() && !slices.ContainsFunc(w.servers, func(s *server) bool { return s.hasPod && s.disk.shutDown })
}
