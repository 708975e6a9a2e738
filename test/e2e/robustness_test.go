package e2e

import (
	"fmt"
	"os"
	"os/exec"
	"slices"
	"strings"
	"sync"
	"testing"
	"time"

	coordinationv1 "k8s.io/api/coordination/v1"
	corev1 "k8s.io/api/core/v1"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/lockstep-db/lockstep/test/internal/robustness"
)

// Every event in every condition: see test/internal/robustness/README.md. Package robustness has the plan, the clients and the judge.
// The files robustness_*_test.go do what needs Kubernetes.

// These are set by make test-robustness. make test-e2e sets envSample to a text that chooses a few episodes.
const (
	envResults    = "ROBUSTNESS_RESULTS"
	envOnly       = "ROBUSTNESS_ONLY"
	envSample     = "ROBUSTNESS_SAMPLE"
	envSeed       = "ROBUSTNESS_SEED"
	envAgain      = "ROBUSTNESS_AGAIN"
	envSideBySide = "ROBUSTNESS_SIDE_BY_SIDE"
)

// mostPlays is how often an episode is played that fails on an overloaded machine. The record keeps both plays.
const mostPlays = 2

func TestRobustness(t *testing.T) {
	results := robustness.Results(os.Getenv(envResults))
	if results == "" {
		t.Skip("takes an hour: run make test-robustness")
	}
	plan, err := robustness.Plan(uint64(number(t, envSeed, 1)), os.Getenv(envOnly))
	succeed(t, err)
	sideBySide := number(t, envSideBySide, 3)
	if text := os.Getenv(envSample); text != "" {
		plan = robustness.Sample(plan, text, sideBySide)
	}
	due := slices.DeleteFunc(slices.Clone(plan), func(e robustness.Episode) bool {
		return os.Getenv(envAgain) == "" && recordOf(t, results, e) != nil
	})
	t.Logf("%d of %d episodes are to be played; the records are in %s", len(due), len(plan), results)

	for play := 1; play <= mostPlays; play++ {
		earlier := map[robustness.Episode]*robustness.Record{}
		for _, e := range due {
			if play > 1 {
				earlier[e] = recordOf(t, results, e)
			}
		}
		independent, rounds := robustness.Arrange(due, sideBySide)
		playIndependent(t, results, independent, sideBySide)
		for _, episodes := range rounds {
			playRound(t, results, episodes)
		}
		for e, first := range earlier {
			record := recordOf(t, results, e)
			record.Earlier = first
			succeed(t, results.Save(record))
		}
		due = slices.DeleteFunc(due, func(e robustness.Episode) bool {
			record := recordOf(t, results, e)
			return record == nil || !robustness.DeservesReplay(record, robustness.Judge(record))
		})
		sideBySide = 1
	}

	for _, e := range plan {
		record := recordOf(t, results, e)
		if record == nil {
			t.Errorf("%s could not be played; to repeat it: %s", e.Name(), e.Command())
		} else if violations := robustness.Judge(record); len(violations) > 0 {
			t.Errorf("%s\n%v\n%sThe logs are in %s. To repeat it: %s",
				record.Summary(), violations, record.Timeline(), results.Path(e, ".log"), e.Command())
		}
	}
}

func recordOf(t *testing.T, results robustness.Results, e robustness.Episode) *robustness.Record {
	t.Helper()
	record, err := results.Load(e)
	succeed(t, err)
	return record
}

// round is what the episodes share that run side by side.
type round struct {
	node       string        // has every primary
	second     string        // has a replica of every cluster, and never the leading operator
	besideLead bool          // that node has the leading operator too
	moment     time.Duration // how far into a second of the clock the event strikes
	size       int

	mu       sync.Mutex // guards what follows
	meetings map[string]*meeting
	left     int // episodes that have ended, and so come to no further meeting
	changed  *sync.Cond
}

// meeting is a point that all episodes of a round reach before any goes on.
type meeting struct {
	arrived int
	once    sync.Once
}

// meet waits for the other episodes. Then one of them calls shared, which may be nil, and all wait for that.
func (r *round) meet(name string, shared func()) {
	r.mu.Lock()
	if r.meetings[name] == nil {
		r.meetings[name] = &meeting{}
	}
	m := r.meetings[name]
	m.arrived++
	r.changed.Broadcast()
	for m.arrived+r.left < r.size {
		r.changed.Wait()
	}
	r.mu.Unlock()
	if shared != nil {
		m.once.Do(shared)
	}
}

func (r *round) leave() {
	r.mu.Lock()
	defer r.mu.Unlock()
	r.left++
	r.changed.Broadcast()
}

// newRound chooses the node and the moment for episodes.
func newRound(t *testing.T, episodes ...robustness.Episode) *round {
	dice := episodes[0].Dice()
	r := &round{size: len(episodes), meetings: map[string]*meeting{}, moment: time.Duration(dice.Int64N(int64(time.Second)))}
	r.changed = sync.NewCond(&r.mu)
	leaderNode := operatorLeader(t).Spec.NodeName
	others, drawn := otherWorkers(leaderNode), dice.IntN(len(workers)-1)
	r.node, r.second = others[drawn], others[1-drawn]
	r.besideLead = slices.Contains(episodes[0].Conditions(), "beside-leader")
	if r.besideLead {
		r.node = leaderNode
	}
	return r
}

// playIndependent begins each episode as soon as another one has ended, because their lengths differ by minutes.
func playIndependent(t *testing.T, results robustness.Results, episodes []robustness.Episode, sideBySide int) {
	waitNodesSettled(t)
	spreadOperators(t)
	free := make(chan int, sideBySide)
	for place := range sideBySide {
		free <- place
	}
	var running sync.WaitGroup
	defer running.Wait()
	for _, planned := range episodes {
		place := <-free
		r := newRound(t, planned)
		running.Go(func() {
			r.play(t, results, place, planned)
			free <- place
		})
	}
}

func playRound(t *testing.T, results robustness.Results, episodes []robustness.Episode) {
	waitNodesSettled(t)
	spreadOperators(t)
	r := newRound(t, episodes...)
	var running sync.WaitGroup
	for place, planned := range episodes {
		running.Go(func() { r.play(t, results, place, planned) })
	}
	running.Wait()
}

// play runs one episode as a subtest. Episodes that run at the same time have different places.
func (r *round) play(t *testing.T, results robustness.Results, place int, planned robustness.Episode) {
	t.Run(planned.Name(), func(t *testing.T) {
		defer r.leave()
		began := time.Now()
		e := newEpisode(t, fmt.Sprint("episode-", place), planned, r)
		setUp := time.Since(began)
		record := e.play(results)
		succeed(t, results.Save(record))
		violations := robustness.Judge(record)
		t.Logf("%s; set up in %.0f s, played in %.0f s %v", record.Summary(), setUp.Seconds(), record.End.Seconds(), violations)
		if len(violations) > 0 {
			e.keepLogs(results.Path(planned, ".log"))
		}
	})
}

// waitNodesSettled returns when Kubernetes has noticed the end of the last fault. Until then it may still evict a node's pods.
func waitNodesSettled(t *testing.T) {
	t.Helper()
	began := time.Now()
	defer func() { t.Logf("the nodes have settled after %.0f s", time.Since(began).Seconds()) }()
	eventually(t, settle, "all nodes to be ready and without taints", func() (bool, string) {
		nodes := &corev1.NodeList{}
		succeed(t, kube.List(t.Context(), nodes))
		for _, node := range nodes.Items {
			lease := &coordinationv1.Lease{}
			succeed(t, kube.Get(t.Context(), client.ObjectKey{Namespace: corev1.NamespaceNodeLease, Name: node.Name}, lease))
			// A kubelet renews its lease after a quarter of the lease's duration.
			heartbeat := time.Duration(*lease.Spec.LeaseDurationSeconds)*time.Second/4 + time.Second/2
			if heardAgo := time.Since(lease.Spec.RenewTime.Time); len(node.Spec.Taints) > 0 || heardAgo > heartbeat {
				return false, fmt.Sprintf("%s was heard %v ago, and has the taints %v", node.Name, heardAgo, node.Spec.Taints)
			}
		}
		return true, ""
	})
}

// spreadOperators waits for a standby, and moves it if drains have left it on the leader's node.
func spreadOperators(t *testing.T) {
	t.Helper()
	waitStandby(t)
	leader := operatorLeader(t)
	for _, pod := range operatorPods(t) {
		if pod.Name != leader.Name && pod.Spec.NodeName == leader.Spec.NodeName {
			succeed(t, kube.Delete(t.Context(), &pod))
		}
	}
	waitStandby(t)
}

// nodes are the workers, in the order in which a cluster's instances get them.
func (r *round) nodes() []string {
	third := slices.DeleteFunc(otherWorkers(r.node), func(node string) bool { return node == r.second })
	return []string{r.node, r.second, third[0]}
}

var workers = []string{"w1", "w2", "w3"}

func otherWorkers(node string) []string {
	return slices.DeleteFunc(slices.Clone(workers), func(other string) bool { return other == node })
}

// keepLogs writes what a person would look at first. What cannot be had is missing, with its error.
func (e *episode) keepLogs(path string) {
	var all strings.Builder
	for _, command := range []string{
		"get lockstepclusters,pods --output wide --namespace " + e.namespace,
		"get events --sort-by .lastTimestamp --namespace " + e.namespace,
		"logs --prefix --tail 300 --selector app.kubernetes.io/name --namespace " + e.namespace,
		"logs --prefix --since 5m --tail -1 --selector app.kubernetes.io/component=operator --namespace " + operatorNamespace,
	} {
		out, err := exec.Command("kubectl", strings.Fields(command)...).CombinedOutput()
		fmt.Fprintf(&all, "$ kubectl %s\n%s(error: %v)\n\n", command, out, err)
	}
	succeed(e.t, os.WriteFile(path, []byte(all.String()), 0o644))
}
