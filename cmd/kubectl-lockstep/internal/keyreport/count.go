package keyreport

import (
	"context"
	"errors"
	"fmt"
	"slices"
	"strconv"
	"strings"
	"sync"
	"time"

	"golang.org/x/sync/errgroup"

	"github.com/lockstep-db/lockstep/cmd/kubectl-lockstep/internal/console"
	"github.com/lockstep-db/lockstep/cmd/kubectl-lockstep/internal/display"
	"github.com/lockstep-db/lockstep/cmd/kubectl-lockstep/internal/keypatterns"
	"github.com/lockstep-db/lockstep/internal/keymetrics"
)

const (
	// sampleNames are shared out among the shards, but each gives at least leastSample.
	sampleNames = 8192
	leastSample = 64
	atOnce      = 4 // shards

	pollPause = 100 * time.Millisecond
	// patience is how long an instance may take for one reply. It gives a walk up after twice as long.
	patience = 15 * time.Second
)

// Target is a cluster to count, and the way to the instance that is to do it.
type Target struct {
	Source
	Connect func(context.Context) (console.Session, error)
}

// Progress is how far one of the two walks has come.
type Progress struct {
	Sampling bool
	Share    float64 // 0 to 1
	Visited  int64   // keys
}

// Count asks all targets, and learns patterns first if the question says so. A target that fails makes the
// report incomplete; only the end of ctx is an error. progress is called from several goroutines, one at a time.
func Count(ctx context.Context, targets []Target, q Question, progress func(Progress)) (*Report, error) {
	var options []string
	if q.Match != "" {
		options = []string{"MATCH", q.Match}
	}
	if q.Groups == nil || q.LearnMore {
		q.Groups = slices.Concat(q.Groups, learn(ctx, targets, options, q.Groups, progress))
	}
	r := &Report{Kind: reportKind, Complete: true, Match: display.Name(q.Match)}
	r.Patterns, r.Groups, r.Largest = []display.Name{}, []Group{}, []Key{} // JSON has lists then, and no nulls
	for _, glob := range q.Groups {
		r.Patterns = append(r.Patterns, display.Name(glob))
	}
	for i, result := range walkAll(ctx, targets, withGroups(options, q.Groups), false, progress) {
		r.add(targets[i].Source, result)
	}
	r.Time = time.Now().UTC().Truncate(time.Second)
	r.sort()
	return r, context.Cause(ctx)
}

func withGroups(options, groups []string) []string {
	return slices.Concat(options, []string{"GROUPS", strconv.Itoa(len(groups))}, groups)
}

// learn returns patterns for the keys that match none of the known patterns, as many as a server accepts besides those.
func learn(ctx context.Context, targets []Target, options, known []string, progress func(Progress)) []string {
	room := keymetrics.MaxGroups - len(known)
	if room <= 0 {
		return nil
	}
	size := strconv.Itoa(max(sampleNames/max(len(targets), 1), leastSample))
	if len(known) == 0 {
		options = slices.Concat(options, []string{"SAMPLE", size})
	} else {
		options = withGroups(slices.Concat(options, []string{"SAMPLE-OTHER", size}), known)
	}
	var samples []keypatterns.Sample
	// A target that fails now is asked again, and reported then.
	for _, result := range walkAll(ctx, targets, options, true, progress) {
		samples = append(samples, samplesOf(result.reply)...)
	}
	return slices.DeleteFunc(keypatterns.Learn(samples, room), func(glob string) bool { return slices.Contains(known, glob) })
}

type result struct {
	reply console.Value // of KEYSTATS GET, for a complete walk
	err   error
}

func walkAll(ctx context.Context, targets []Target, options []string, sampling bool, progress func(Progress)) []result {
	results, each := make([]result, len(targets)), make([]Progress, len(targets))
	var mu sync.Mutex // guards each
	var walks errgroup.Group
	walks.SetLimit(atOnce)
	for i, target := range targets {
		tell := func(visited, keys int64) {
			mu.Lock()
			defer mu.Unlock()
			each[i] = Progress{Visited: visited, Share: min(1, float64(visited+1)/float64(keys+1))}
			all := Progress{Sampling: sampling}
			for _, p := range each {
				all.Visited, all.Share = all.Visited+p.Visited, all.Share+p.Share/float64(len(each))
			}
			progress(all)
		}
		walks.Go(func() error {
			reply, err := walk(ctx, target, options, tell)
			if errors.As(err, new(interruption)) {
				reply, err = walk(ctx, target, options, tell)
			}
			results[i] = result{reply, err}
			return nil
		})
	}
	_ = walks.Wait() // each error is a result
	return results
}

// interruption ends a walk that has begun. The next one may well succeed.
type interruption struct{ error }

func walk(ctx context.Context, target Target, options []string, tell func(visited, keys int64)) (console.Value, error) {
	if ctx.Err() != nil {
		return console.Value{}, context.Cause(ctx)
	}
	connecting, cancel := context.WithTimeoutCause(ctx, patience, errSilent)
	defer cancel()
	session, err := target.Connect(connecting)
	if err != nil {
		return console.Value{}, err
	}
	defer session.Close()
	id, err := ask(ctx, session, append([]string{"KEYSTATS", "START"}, options...)...)
	if err != nil {
		return console.Value{}, explain(err)
	}
	// Also after Ctrl-C: a walk that goes on would keep the next one out.
	defer func() {
		stopping, cancel := context.WithTimeout(context.WithoutCancel(ctx), time.Second)
		defer cancel()
		_, _ = session.Ask(stopping, "KEYSTATS", "STOP", id.Text()) // or else the walk ends by itself
	}()
	for pause := pollPause / 16; ; pause = min(2*pause, pollPause) {
		select {
		case <-ctx.Done():
			return console.Value{}, context.Cause(ctx)
		case <-time.After(pause):
		}
		reply, err := ask(ctx, session, "KEYSTATS", "GET", id.Text())
		visited := reply.Field("visited").Int()
		switch state := reply.Field("state").Text(); {
		case err != nil:
			return console.Value{}, interruption{err}
		case state == "running":
			tell(visited, reply.Field("keys").Int())
		case state == "done":
			tell(visited, visited)
			return reply, nil
		default:
			return console.Value{}, interruption{fmt.Errorf("the count was given up: %s", reply.Field("reason").Text())}
		}
	}
}

var errSilent = fmt.Errorf("no answer in %v", patience)

// ask gives a reply that is under way a second after ctx has ended, so that the session can still stop its walk.
func ask(ctx context.Context, session console.Session, words ...string) (console.Value, error) {
	asking, cancel := context.WithTimeoutCause(context.WithoutCancel(ctx), patience, errSilent)
	defer cancel()
	defer context.AfterFunc(ctx, func() { time.AfterFunc(time.Second, cancel) })()
	return session.Ask(asking, words...)
}

// explain says what to do about a refusal of KEYSTATS START.
func explain(err error) error {
	var refusal console.Refusal
	switch {
	case !errors.As(err, &refusal):
	case strings.HasPrefix(string(refusal), "NOPERM"):
		return errors.New("this user may not run KEYSTATS, which is @admin and @dangerous: give --login with one who may")
	}
	return err
}

// samplesOf weighs the names of a reply by the keys and bytes that they stand for, so that shards of any size can be mixed.
func samplesOf(reply console.Value) (samples []keypatterns.Sample) {
	keys := int64(0)
	for _, g := range reply.Field("groups").Items() {
		if g.Field("pattern").IsNull() { // only these keys are sampled
			keys += g.Field("keys").Int()
		}
	}
	byCount, bySize := reply.Field("sample-by-count").Items(), reply.Field("sample-by-size").Items()
	for i := 0; i+1 < len(byCount); i += 2 {
		samples = append(samples, keypatterns.Sample{Name: byCount[i].Text(), Keys: float64(2*keys) / float64(len(byCount))})
	}
	threshold := reply.Field("sample-threshold").Int()
	for i := 0; i+1 < len(bySize); i += 2 {
		samples = append(samples, keypatterns.Sample{Name: bySize[i].Text(), Bytes: float64(max(bySize[i+1].Int(), threshold))})
	}
	return samples
}

func amountOf(v console.Value, prefix string) Amount {
	return Amount{Keys: v.Field(prefix + "keys").Int(), Bytes: v.Field(prefix + "bytes").Int()}
}

// add takes in what one source has said.
func (r *Report) add(source Source, result result) {
	if result.err != nil {
		source.Error, r.Complete = result.err.Error(), false
		r.Sources = append(r.Sources, source)
		return
	}
	var counted Amount
	for _, row := range result.reply.Field("groups").Items() {
		g := r.group(display.Name(row.Field("pattern").Text()), row.Field("db").Int())
		g.Amount, g.WithoutTTL = g.plus(amountOf(row, "")), g.WithoutTTL.plus(amountOf(row, "persistent-"))
		for _, kind := range row.Field("types").Items() {
			g.Types = append(g.Types, kind.Text())
		}
		slices.Sort(g.Types)
		g.Types = slices.Compact(g.Types)
		counted = counted.plus(amountOf(row, ""))
	}
	for _, row := range result.reply.Field("largest").Items() {
		key := Key{
			Name: display.Name(row.Field("name").Text()), NameBytes: row.Field("name-bytes").Int(), Cluster: source.Cluster,
			Database: row.Field("db").Int(), Type: row.Field("type").Text(), Length: row.Field("length").Int(),
			Bytes: row.Field("bytes").Int(),
		}
		if ttl := row.Field("pttl").Int(); ttl >= 0 {
			key.TTLMillis = &ttl
		}
		r.Largest = append(r.Largest, key)
	}
	source.Counted = &counted
	r.Sources = append(r.Sources, source)
	r.Total, r.Unseen = r.Total.plus(counted), r.Unseen.plus(amountOf(result.reply, "unseen-"))
}
