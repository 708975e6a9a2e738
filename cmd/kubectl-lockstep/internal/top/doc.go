// Package top is "kubectl lockstep top": a live view of what clients experience, of replication and of load. It only reads. The
// subcommand status takes its headline from here too.
//
// It has three parts. Collectors (collect*.go) ask the API server and each instance, each in a goroutine of its own, so
// that none that is frozen holds up another. They write observations, with the time of each. Pure functions turn
// those and the present time into a Model (model*.go) with findings (diagnose*.go), and a Model and a terminal's size into
// text (render*.go). program.go joins the three with Bubble Tea.
//
// Unknown is never 0, and what is older than staleAfter shows its age. The operator's Healthy is repeated only when the
// primary has confirmed it.
package top

import (
	"context"
	"time"

	corev1 "k8s.io/api/core/v1"

	"github.com/lockstep-db/lockstep/api/v1alpha1"
	"github.com/lockstep-db/lockstep/cmd/kubectl-lockstep/internal/console"
)

const (
	// period is the time between two questions to the same party.
	period = time.Second
	// patience is how long a party may take for one answer.
	patience = 2 * time.Second
	// answerPatience is how long an instance may take. One that runs a script is silent for busy-reply-threshold, by default
	// five seconds, before it says so.
	answerPatience = 6 * time.Second
	// staleAfter is the age from which a value is no longer shown as the present one.
	staleAfter = 3 * time.Second
	// kept is the number of slow commands, and of events, that are remembered.
	kept = 100
)

// Kubernetes is what the collectors need of the API server, within one namespace.
type Kubernetes interface {
	Cluster(ctx context.Context, name string) (*v1alpha1.LockstepCluster, error)
	// Set returns a shard set, and those of its shards that exist.
	Set(ctx context.Context, name string) (*v1alpha1.LockstepShardSet, []v1alpha1.LockstepCluster, error)
	// WatchEvents passes on the events of a resource, first those that exist, until the watch or ctx ends.
	WatchEvents(ctx context.Context, kind, name string, seen func(*corev1.Event)) error
	// Workload names what has an IP address, as in "deploy/checkout" or "pod/demo-1". The name is empty unless exactly
	// one running pod has the address.
	Workload(ctx context.Context, ip string) (string, error)
	// LeaseRenewal returns when a Lease in any namespace was last renewed.
	LeaseRenewal(ctx context.Context, namespace, name string) (time.Time, error)
	// Connect returns a session that is logged in. ctx bounds only that.
	Connect(ctx context.Context, c *v1alpha1.LockstepCluster, instance string) (Session, error)
}

// Session is a connection to an instance. It takes several commands at a time, because on a saturated server each round trip queues
// behind the requests of all clients.
type Session interface {
	// Pipeline returns an answer to each command. After an error the session has ended, and so it has when ctx ends first.
	Pipeline(ctx context.Context, commands ...[]string) ([]console.Answer, error)
	Close()
}
