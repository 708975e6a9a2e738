package top

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"io"
	"net"
	"slices"
	"strconv"
	"strings"
	"time"

	apierrors "k8s.io/apimachinery/pkg/api/errors"

	"github.com/lockstep-db/lockstep/api/instance"
	"github.com/lockstep-db/lockstep/api/v1alpha1"
	"github.com/lockstep-db/lockstep/cmd/kubectl-lockstep/internal/console"
)

const (
	firstBackoff   = 250 * time.Millisecond
	longestBackoff = 4 * time.Second
	// keptReadings give the write rate of ten seconds.
	keptReadings = 11
	// slowInPeriod is how many entries of the slow log are fetched, after all of them at first.
	slowInPeriod = 20
	longestName  = 128
)

// errProxied is what a former primary causes: for some seconds it carries connections to its successor.
var errProxied = errors.New("it passes connections on to the new primary")

// worker asks one instance, one question at a time.
type worker struct {
	*collector
	name string
	own  *instanceObservations // guarded by the collector's mu
}

func (w *worker) run(ctx context.Context) {
	for backoff := firstBackoff; ctx.Err() == nil; backoff = min(2*backoff, longestBackoff) {
		answered, err := w.converse(ctx)
		if answered {
			backoff = firstBackoff
		}
		w.update(func(*observations) {
			w.own.problem = explain(err, "connect")
			w.own.overtake()
		})
		w.awaitRetry(ctx, backoff)
	}
}

// awaitRetry waits out a backoff, unless the operator has news of the instance before.
func (w *worker) awaitRetry(ctx context.Context, backoff time.Duration) {
	state := func() (state v1alpha1.MemberState) {
		w.update(func(o *observations) {
			m, _ := findMember(o.cluster.Status.Members, w.name)
			state = m.State
		})
		return state
	}
	for before := state(); backoff > 0 && ctx.Err() == nil && state() == before; backoff -= firstBackoff {
		pause(ctx, firstBackoff)
	}
}

// converse asks through one tunnel until that fails.
func (w *worker) converse(ctx context.Context) (answered bool, _ error) {
	var cluster *v1alpha1.LockstepCluster
	w.update(func(o *observations) { cluster = o.cluster })
	connecting, cancel := context.WithTimeoutCause(ctx, 5*patience, errSilent) // it takes several round trips
	defer cancel()
	session, err := w.kube.Connect(connecting, cluster, w.name)
	if err != nil {
		return false, err
	}
	defer session.Close()
	if a := ask(ctx, session, "CLIENT", "SETNAME", "kubectl-lockstep-top"); a.broken() { // so that its own load has a name
		return false, a.err
	}
	for slowEntries := kept; ctx.Err() == nil; slowEntries = slowInPeriod {
		began := time.Now()
		if err := w.poll(ctx, session, slowEntries); err != nil {
			return answered, err
		}
		answered = true
		pause(ctx, period-time.Since(began))
	}
	return answered, nil
}

// answer is a reply, a refusal, or the end of the session.
type answer struct {
	console.Value
	err error
}

func (a answer) broken() bool { return a.err != nil && !errors.As(a.err, new(console.Refusal)) }

func ask(ctx context.Context, session console.Session, words ...string) answer {
	ctx, cancel := context.WithTimeoutCause(ctx, patience, errSilent)
	defer cancel()
	value, err := session.Ask(ctx, words...)
	return answer{value, err}
}

// poll asks for INFO last. If that still comes from this instance, so have the other replies.
func (w *worker) poll(ctx context.Context, session console.Session, slowEntries int) error {
	var sampled bool
	w.update(func(o *observations) { sampled = !w.paused && o.shownInstance(w.chosen, time.Now()) == w.name })
	var load answer
	if sampled {
		if load = ask(ctx, session, "LOADPROFILE"); load.broken() {
			return load.err
		}
	}
	slow := ask(ctx, session, "SLOWLOG", "GET", strconv.Itoa(slowEntries))
	if slow.broken() {
		return slow.err
	}
	report := ask(ctx, session, "INFO", "server", "replication", "lockstep", "persistence", "stats", "memory", "cpu")
	if report.broken() {
		return report.err
	}
	r := reading{at: time.Now(), info: parseInfo(report.Text())}
	if name := r.info["lockstep_instance_name"]; name != "" && name != w.name {
		return errProxied
	}
	w.update(func(o *observations) {
		w.own.problem, w.own.slowProblem = explain(report.err, "INFO"), explain(slow.err, "SLOWLOG")
		w.own.load, w.own.loadProblem = parseProfile(load.Value, r.at), explain(load.err, "LOADPROFILE")
		if report.err == nil {
			o.noteEpoch(r.info.orZero("lockstep_role_epoch"))
			w.own.add(r)
			o.noteAcknowledged(r)
		}
		o.noteSlow(w.name, r.info["run_id"], slow.Value, r.at)
	})
	return nil
}

// add keeps only readings between which a rate means something: those of one process and one history, without a gap.
func (o *instanceObservations) add(r reading) {
	last := o.latest()
	if !last.fresh(r.at) || last.info["run_id"] != r.info["run_id"] || last.info["master_replid"] != r.info["master_replid"] {
		o.readings = nil
	}
	o.readings = append(o.readings[max(0, len(o.readings)+1-keptReadings):], r)
}

// noteAcknowledged remembers where a primary has last seen its replicas, for when they are away.
func (o *observations) noteAcknowledged(primary reading) {
	if primary.info["lockstep_role"] != string(instance.RolePrimary) {
		return
	}
	for _, m := range o.cluster.Status.Members {
		l, found := o.linkOf(m, primary.info)
		if replica := o.instances[m.Name]; found && l.online && l.offset > 0 && replica != nil {
			replica.acknowledged = &position{history: primary.info["master_replid"], offset: l.offset, at: primary.at.Add(-l.silence)}
		}
	}
}

func (o *observations) noteSlow(instance, runID string, log console.Value, now time.Time) {
	for _, item := range log.Items() {
		host, _, err := net.SplitHostPort(item.At(4).Text())
		if err != nil { // a Unix socket
			host = item.At(4).Text()
		}
		hasNoPeer := host == "" || host == "?" // as while the AOF is replayed
		entry := slowEntry{
			runID: runID, id: item.At(0).Int(), at: time.Unix(item.At(1).Int(), 0), instance: instance,
			took: time.Duration(item.At(2).Int()) * time.Microsecond, command: strings.ToUpper(cut(item.At(3).At(0).Text())),
			client: client{host: host, name: cut(item.At(5).Text()), stream: hasNoPeer},
		}
		known := func(e slowEntry) bool { return e.id == entry.id && e.runID == runID && e.instance == instance }
		if !slices.ContainsFunc(o.slow, known) {
			o.slow = append(o.slow, entry)
		}
	}
	slices.SortFunc(o.slow, func(a, b slowEntry) int {
		return cmp.Or(b.at.Compare(a.at), cmp.Compare(a.instance, b.instance), cmp.Compare(b.id, a.id))
	})
	o.slow = o.slow[:min(len(o.slow), kept)]
	o.nameSlowClients(now)
}

func cut(name string) string { return name[:min(len(name), longestName)] }

// parseProfile is nil for a null.
func parseProfile(reply console.Value, now time.Time) *profile {
	if reply.IsNull() {
		return nil
	}
	costOf := func(v console.Value) cost {
		return cost{time.Duration(v.Field("time-ns").Int()), v.Field("calls").Int()}
	}
	named := func(field string) (entries []namedCost) {
		for _, v := range reply.Field(field).Items() {
			entries = append(entries, namedCost{name: v.Field("name").Text(), database: v.Field("db").Int(), cost: costOf(v)})
		}
		return entries
	}
	p := &profile{
		endedAt: now.Add(-time.Duration(reply.Field("age-ms").Int()) * time.Millisecond),
		window:  time.Duration(max(1, reply.Field("window-ms").Int())) * time.Millisecond,
		total:   costOf(reply), keys: named("keys"), commands: named("commands"),
	}
	for _, v := range reply.Field("clients").Items() {
		who := client{host: v.Field("host").Text(), name: v.Field("name").Text(), user: v.Field("user").Text()}
		who.stream = v.Field("kind").Text() == "replication"
		p.clients = append(p.clients, clientCost{who, costOf(v)})
	}
	return p
}

// explain says in a few words what is missing for a command or a step; nothing for nil.
func explain(err error, what string) string {
	var refusal console.Refusal
	switch {
	case err == nil:
		return ""
	case apierrors.IsForbidden(err) && what == "connect":
		return "connecting needs the role edit, for pods/portforward and the password"
	case apierrors.IsForbidden(err):
		return "you may not " + what
	case errors.Is(err, io.EOF), errors.Is(err, io.ErrClosedPipe), errors.Is(err, io.ErrUnexpectedEOF):
		return "the connection was closed"
	case !errors.As(err, &refusal):
	case strings.HasPrefix(string(refusal), "NOPERM"):
		return fmt.Sprintf("this user may not run %s: give --login with one who has @dangerous", what)
	case strings.HasPrefix(string(refusal), "ERR unknown command"):
		return fmt.Sprintf("this server is older than 0.7.0, and has no %s", what)
	}
	return err.Error()
}
