package top

import (
	"context"
	"errors"
	"fmt"
	"io"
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
	// longestGap is how far apart two readings may be for a rate. An instance that long commands block answers seldom.
	longestGap = 30 * time.Second
	// clientName is that of the connections. The server leaves their commands out of its load profile.
	clientName = "kubectl-lockstep-top"
)

// errProxied is what a former primary causes: for some seconds it carries connections to its successor.
var errProxied = errors.New("it passes connections on to the new primary")

// worker asks one instance.
type worker struct {
	*collector
	name string
	own  *instanceObservations // guarded by the collector's mu

	// ownCounts is what the worker's questions have added to the counters of INFO, by their names.
	ownCounts map[string]int64
	conversation
}

// conversation is what lasts as long as one session.
type conversation struct {
	session     Session
	named       bool                     // the connection has clientName
	nextSlowID  int64                    // of the first entry of the slow log that has not been seen
	slowEntries int                      // how many to ask for next
	commands    map[string]console.Value // entries of COMMAND INFO, by name
}

func newWorker(c *collector, name string) *worker {
	return &worker{collector: c, name: name, own: &instanceObservations{askedSince: time.Now()}, ownCounts: map[string]int64{}}
}

func (w *worker) run(ctx context.Context) {
	for backoff := firstBackoff; ctx.Err() == nil; backoff = min(2*backoff, longestBackoff) {
		answered, err := w.converse(ctx)
		if answered {
			backoff = firstBackoff
		}
		w.update(func(*observations) {
			w.own.noteProblem(err, "connect")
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
	w.conversation = conversation{session: session, slowEntries: wholeSlowLog, commands: map[string]console.Value{}}
	for ctx.Err() == nil {
		began := time.Now()
		if err := w.poll(ctx); err != nil {
			return answered, err
		}
		answered = true
		pause(ctx, period-time.Since(began))
	}
	return answered, nil
}

// refusalCode is the first word of an error reply, such as BUSY; empty for any other error.
func refusalCode(err error) string {
	refusal, _ := errors.AsType[console.Refusal](err)
	code, _, _ := strings.Cut(string(refusal), " ")
	return code
}

// ask returns the answers by the commands' first words.
func (w *worker) ask(ctx context.Context, commands ...[]string) (map[string]console.Answer, error) {
	ctx, cancel := context.WithTimeoutCause(ctx, answerPatience, errSilent)
	defer cancel()
	answers, err := w.session.Pipeline(ctx, commands...)
	byName := map[string]console.Answer{}
	for i, a := range answers {
		byName[commands[i][0]] = a
		if a.Err != nil {
			w.ownCounts[errorCounter+refusalCode(a.Err)]++
		} else {
			w.ownCounts["total_commands_processed"]++
		}
	}
	return byName, err
}

// questions has INFO last. If that still comes from this instance, so have the other replies.
func (w *worker) questions() (commands [][]string) {
	if !w.named { // unlike CLIENT SETNAME, every user may send this, and also while a script runs
		commands, w.named = append(commands, []string{"HELLO", "2", "SETNAME", clientName}), true
	}
	w.update(func(o *observations) {
		if !w.paused && o.shownInstance(w.chosen, time.Now()) == w.name {
			commands = append(commands, []string{"LOADPROFILE"})
		}
	})
	return append(commands, []string{"SLOWLOG", "GET", strconv.Itoa(w.slowEntries)},
		strings.Fields("INFO server clients replication lockstep persistence stats memory cpu errorstats commandstats waits"))
}

func (w *worker) poll(ctx context.Context) error {
	answers, err := w.ask(ctx, w.questions()...)
	if err != nil {
		return err
	}
	load, slow, report := answers["LOADPROFILE"], answers["SLOWLOG"], answers["INFO"]
	r := reading{at: time.Now(), info: parseInfo(report.Text())}
	if name := r.info["lockstep_instance_name"]; name != "" && name != w.name {
		return errProxied
	}
	if refusalCode(report.Err) == "BUSY" {
		return w.askAboutScript(ctx, report.Err)
	}
	for counter, own := range w.ownCounts {
		r.info.subtract(counter, own)
	}
	r.info.subtract("total_commands_processed", r.info.orZero("cmdstat_replconf"))
	w.update(func(o *observations) {
		w.own.noteProblem(report.Err, "INFO")
		w.own.slowProblem = explain(slow.Err, "SLOWLOG")
		w.own.load, w.own.loadProblem = parseProfile(load.Value, r.at), explain(load.Err, "LOADPROFILE")
		if report.Err == nil {
			o.noteEpoch(r.info.orZero("lockstep_role_epoch"))
			w.own.add(r)
			o.noteAcknowledged(r)
		}
		if r.servesClients(r.at) {
			o.servedAt = r.at
		}
	})
	entries, err := w.readSlowLog(ctx, slow.Items())
	w.update(func(o *observations) { o.noteSlow(entries, r) })
	return err
}

// askAboutScript follows the refusal BUSY.
func (w *worker) askAboutScript(ctx context.Context, busy error) error {
	answers, err := w.ask(ctx, []string{"LOADPROFILE"})
	if err != nil {
		return err
	}
	script := &runningScript{seenAt: time.Now(), killCommand: "SCRIPT KILL"}
	if strings.Contains(busy.Error(), "FUNCTION KILL") {
		script.killCommand = "FUNCTION KILL"
	}
	if running := answers["LOADPROFILE"].Field("running"); !running.IsNull() {
		script.command, script.took = strings.ToUpper(running.Field("command").Text()), time.Duration(running.Field("time-ns").Int())
		script.client = parseClient(running)
		if key := running.Field("key"); !key.IsNull() {
			script.key = new(key.Text())
		}
	}
	w.update(func(*observations) {
		w.own.noteProblem(busy, "INFO")
		w.own.script, w.own.load = script, nil
		w.own.overtake()
	})
	return nil
}

// noteProblem takes the outcome of a step; nil: it has succeeded.
func (o *instanceObservations) noteProblem(err error, step string) {
	o.problem, o.script, o.full = explain(err, step), nil, errors.Is(err, console.ErrMaxClients)
	o.shutOut = apierrors.IsForbidden(err) || errors.As(err, new(console.LoginError)) || refusalCode(err) != ""
}

// add keeps only readings between which a rate means something: those of one process and one history, without a long gap.
func (o *instanceObservations) add(r reading) {
	last := o.latest()
	if r.at.Sub(last.at) > longestGap || last.info["run_id"] != r.info["run_id"] || last.info["master_replid"] != r.info["master_replid"] {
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

// parseProfile is nil unless the reply has a window.
func parseProfile(reply console.Value, now time.Time) *profile {
	if reply.Field("window-ms").IsNull() {
		return nil
	}
	costOf := func(v console.Value) cost {
		return cost{time.Duration(v.Field("time-ns").Int()), v.Field("calls").Int()}
	}
	named := func(field string) (entries []namedCost) {
		for _, v := range reply.Field(field).Items() {
			entries = append(entries, namedCost{
				name: v.Field("name").Text(), database: v.Field("db").Int(), cost: costOf(v), samples: v.Field("samples").Int(),
			})
		}
		return entries
	}
	p := &profile{
		endedAt: now.Add(-time.Duration(reply.Field("age-ms").Int()) * time.Millisecond),
		window:  time.Duration(max(1, reply.Field("window-ms").Int())) * time.Millisecond,
		total:   costOf(reply), keys: named("keys"), commands: named("commands"),
	}
	for _, v := range reply.Field("clients").Items() {
		p.clients = append(p.clients, clientCost{parseClient(v), costOf(v)})
	}
	return p
}

func parseClient(v console.Value) client {
	return client{
		host: v.Field("host").Text(), name: v.Field("name").Text(), user: v.Field("user").Text(),
		stream: v.Field("kind").Text() == "replication",
	}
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
	case refusalCode(err) == "BUSY":
		return "busy with a script"
	case strings.HasPrefix(string(refusal), "NOPERM"):
		return fmt.Sprintf("this user may not run %s: give --login with one who has @dangerous", what)
	}
	return err.Error()
}
