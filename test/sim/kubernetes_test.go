package sim

import (
	"context"
	"time"

	"github.com/lockstep-db/lockstep/api/v1alpha1"
	"github.com/lockstep-db/lockstep/controllers/decide"
)

// An operator's connection to the API server.

// apiTimeout is how long an operator waits for the API server.
const apiTimeout = 2 * time.Second

// slowLink holds up what an operator and the API server send each other, each direction by itself.
type slowLink struct {
	requests, answers time.Duration
	until             time.Duration
}

// callAPI has the API server run request, and the operator what that returns. The request may be lost or come
// arbitrarily late, and so may the answer.
func (o *operator) callAPI(late time.Duration, request func() (answer func())) {
	w, boot := o.world, o.boots
	if !w.reachable(o.name, apiName) {
		return
	}
	if w.now < o.slowAPI.until {
		late += o.slowAPI.requests
	}
	w.after(late+w.delay(), func() {
		if w.reachable(o.name, apiName) {
			o.fromAPI(boot, request())
		}
	})
}

func (o *operator) fromAPI(boot int, f func()) {
	w := o.world
	if !w.reachable(o.name, apiName) {
		return
	}
	late := w.delay()
	if w.now < o.slowAPI.until {
		late += o.slowAPI.answers
	}
	w.after(late, func() { w.arrive(apiName, &o.process, boot, func() { o.whenScheduled(readingAnswers, f) }) })
}

// awaitAPI is callAPI for a task, which gets the request's error or a timeout.
func (o *operator) awaitAPI(late time.Duration, request func() error) (live *v1alpha1.LockstepCluster, err error) {
	o.await(func(done func()) {
		ended := false
		end := func(c *v1alpha1.LockstepCluster, failed error) {
			if !ended {
				ended, live, err = true, c, failed
				done()
			}
		}
		o.later(apiTimeout, func() { end(nil, context.DeadlineExceeded) })
		o.callAPI(late, func() func() {
			failed := request()
			c := o.world.api.cluster
			return func() {
				o.see(c)
				end(c, failed)
			}
		})
	})
	return live, err
}

// watch sends the operator the cluster as it is stored now.
func (o *operator) watch() {
	c := o.world.api.cluster
	o.fromAPI(o.boots, func() { o.see(c) })
}

// see takes in a version of the cluster. Every replica observes then, also one that does not lead.
func (o *operator) see(c *v1alpha1.LockstepCluster) {
	if o.cached == nil || versionOf(c) > versionOf(o.cached) {
		o.cached = c
		o.observe(c)
	}
}

// Store implements failover.Kubernetes.
func (o *operator) Store(next *v1alpha1.LockstepCluster) error { return o.store(next, 0, func() {}) }

// StoreStep implements failover.Kubernetes. The world learns of a step at the moment at which the API server has
// it: the operator may hear of that much later, when it is not the truth any more.
func (o *operator) StoreStep(next *v1alpha1.LockstepCluster) error {
	w, step := o.world, o.Decision.Step
	switch step.Kind {
	case decide.StepElect:
		late, stored := w.electionSent(o)
		return o.store(next, late, stored)
	case decide.StepCommit:
		return o.store(next, 0, func() {
			w.committed(step)
			w.chosen(w.server(step.Choice.Name))
		})
	case decide.StepComplete:
		return o.store(next, 0, func() { w.completed(next) })
	default:
		return o.Store(next)
	}
}

func (o *operator) store(next *v1alpha1.LockstepCluster, late time.Duration, stored func()) error {
	// The product reports them on its own. A promotion reads the IDs of instances there.
	next.Status.Members = decide.Reported(next, o.Obs, decide.Decision{}, nil, o.Now()).Status.Members
	return o.write(late, func() error {
		err := o.world.api.update(next)
		if err == nil {
			stored()
		}
		return err
	})
}

func (o *operator) write(late time.Duration, request func() error) error {
	written, err := o.awaitAPI(late, request)
	if err == nil {
		o.Cluster = written
	}
	return err
}

// ReadLive implements failover.Kubernetes.
func (o *operator) ReadLive() (*v1alpha1.LockstepCluster, error) {
	return o.awaitAPI(0, func() error { return nil })
}

func (o *operator) dropAnnotation(name string) {
	api, seen := o.world.api, o.Cluster
	_ = o.write(0, func() error { // the next reconcile tries again
		if versionOf(seen) != versionOf(api.cluster) {
			return errConflict
		}
		api.change(func(c *v1alpha1.LockstepCluster) { delete(c.Annotations, name) })
		return nil
	})
}
