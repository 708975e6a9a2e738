package controllers

import (
	"context"
	"errors"
	"testing"

	"github.com/lockstep-db/lockstep/api/instance"
	"github.com/lockstep-db/lockstep/api/v1alpha1"
	"github.com/lockstep-db/lockstep/controllers/decide"
	"github.com/lockstep-db/lockstep/controllers/decide/failover"
)

// The operator's next renewal may come before the promotion. The new primary would then let nobody log in.
func TestAnInstanceThatCouldNotBeToldItsUsersIsNotPrepared(t *testing.T) {
	c, obs := wellCluster()
	obs.Members[0].View.Status.Users = &instance.UsersState{}
	p := passOver(c, obs)
	p.Fleet.Track(p.Key, []Target{{Name: "demo-1"}})
	p.Fleet.Note(p.Key, "demo-1", func(v *decide.View) { *v = obs.Members[0].View })
	users := p.users()
	users.Store = func(context.Context, *v1alpha1.LockstepCluster) error { return nil }
	if err := users.Ensure(t.Context()); err != nil {
		t.Fatal(err)
	}
	p.Leadership = NewLeadership(failover.LockDuration, p.Now)
	if err := (host{p, t.Context()}).Prepare("demo-1"); !errors.Is(err, failover.ErrMayBeDeposed) {
		t.Errorf("an operator without the lock has prepared the instance: %v", err)
	}
}
