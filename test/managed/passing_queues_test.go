package managed

import "testing"

// What a worker of Celery needs to lose no job in a switchover.

func TestAPipelinedTransactionOutlivesASwitchover(t *testing.T) {
	t.Parallel()
	c := newCluster(t, longLease)
	old, next := c.start("demo-1"), c.start("demo-2")
	old.lead(next)
	admin := old.Client(t)
	old.HandOver(1, next.Member)
	early := old.send("MULTI; INCR n; EXEC")
	admin.AwaitBlocked(1)
	next.fence(2)
	next.promote(2, 2)
	old.follow(2, next)
	receives(t, early, "OK", "QUEUED", "[1]")
	receives(t, old.send("MULTI; INCR n; EXEC"), "OK", "QUEUED", "[2]")
}

func TestNothingIsPoppedForAHostWhoseSubscriptionASwitchoverEnds(t *testing.T) {
	t.Parallel()
	c := newCluster(t, longLease)
	old, next := c.start("demo-1"), c.start("demo-2")
	old.lead(next)
	receives(t, old.send("SUBSCRIBE control"), "[subscribe")
	worker := old.send("BRPOP jobs 0")
	old.Client(t).AwaitBlocked(1)
	changePrimary(old, next)
	next.Client(t).Must("1", "LPUSH", "jobs", "job")
	if told := worker.AwaitClose(); told != "" {
		t.Errorf("the worker was told %q", told)
	}
	next.Client(t).Must("1", "LLEN", "jobs")
}
