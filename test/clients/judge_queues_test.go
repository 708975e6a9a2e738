package clients

import (
	"context"
	"fmt"
	"os"
	"os/exec"
	"path/filepath"
	"strconv"
	"strings"
	"sync"
	"sync/atomic"
	"syscall"
	"testing"
	"time"

	"github.com/redis/go-redis/v9"

	"github.com/lockstep-db/lockstep/test/rig"
)

// Each library has a producer and a worker. The producer adds BACKLOG jobs at once, and then ten a second. When the file FINISH
// exists, the producer exits, and jobs take no time. Both find the server at REDIS_URL, and write these lines:
//
//	added NUMBER SECONDS
//	failed NUMBER ERROR
//	ran NUMBER

const (
	backlog = 250
	// mostInFlight is how many replies to pops a crash can take with it: Sidekiq has so many threads.
	mostInFlight = 10
	// libraryTimeout is the shortest default timeout of the libraries, in seconds. Sidekiq then sends its write again.
	libraryTimeout = 5
	// workerHangs is far longer than any fault.
	workerHangs = 30 * time.Second
	// queueRests is after how long without a job the worker of an empty queue counts as done, although jobs are missing.
	queueRests = 8 * time.Second
)

// library is how to run the programs of a job queue.
type library struct {
	producer, worker []string
	// waiting is the list of the jobs that no worker has taken yet.
	waiting string
	// parked is a command that counts the jobs which the library delivers again if their worker has not finished them.
	parked []any
}

func startQueues(t *testing.T, address string) map[string]application {
	ruby, python := must[string](t, "find the job")(filepath.Abs("ruby/jobs.rb")), pythonWith(t, "redis", "celery")
	node := nodeScript(t, "jobs.mjs")
	libraries := map[string]library{
		"Sidekiq": {
			producer: []string{require(t, "ruby"), ruby}, worker: []string{require(t, "sidekiq"), "-r", ruby}, waiting: "queue:default",
		},
		"Celery": { // by default a worker has a process for each processor
			producer: []string{python, "-m", "jobs"}, worker: []string{python, "-m", "celery", "-A", "jobs", "worker", "-c", "2"},
			waiting: "celery", parked: []any{"HLEN", "unacked"},
		},
		"BullMQ": {
			producer: []string{"node", node}, worker: []string{"node", node, "work"},
			waiting: "bull:jobs:wait", parked: []any{"LLEN", "bull:jobs:active"},
		},
	}
	apps := map[string]application{}
	for name, l := range libraries {
		apps[name] = startQueue(t, name, l, address)
	}
	return apps
}

// queue is a running producer, and a worker that is started again when it ends, as in a Deployment.
type queue struct {
	library
	t       *testing.T
	name    string
	address string
	dir     string
	lines   rig.Output   // of all its processes
	log     rig.Output   // their standard error
	adding  *rig.Process // the producer

	ended, hung atomic.Int64 // workers
}

func startQueue(t *testing.T, name string, l library, address string) *queue {
	q := &queue{library: l, t: t, name: name, address: address, dir: t.TempDir()}
	q.adding = must[*rig.Process](t, "start a producer")(q.launch(l.producer))
	var supervising sync.WaitGroup
	supervising.Go(func() { q.supervise(t.Context()) })
	t.Cleanup(func() {
		q.adding.Kill()
		supervising.Wait()
		if t.Failed() {
			log := q.log.String()
			t.Logf("the log of %s ends with:\n%s", name, log[max(0, len(log)-3000):])
		}
	})
	return q
}

func (q *queue) launch(command []string) (*rig.Process, error) {
	python, err := filepath.Abs("python")
	if err != nil {
		return nil, err
	}
	cmd := exec.Command(command[0], command[1:]...)
	cmd.Dir, cmd.Stdout, cmd.Stderr = q.dir, &q.lines, &q.log
	cmd.Env = append(os.Environ(), "REDIS_URL=redis://"+q.address, "FINISH="+filepath.Join(q.dir, "finish"),
		fmt.Sprint("BACKLOG=", backlog), "PYTHONPATH="+python, "PYTHONDONTWRITEBYTECODE=1")
	cmd.SysProcAttr, cmd.WaitDelay = &syscall.SysProcAttr{Setpgid: true}, time.Second // a worker of Celery has children
	return rig.Launch(cmd, "")
}

func (q *queue) supervise(ctx context.Context) {
	const mostStarts = 10
	for range mostStarts {
		process, err := q.launch(q.worker)
		if err != nil {
			q.t.Errorf("start a worker of %s: %v", q.name, err)
			return
		}
		q.watch(ctx, process)
		_ = syscall.Kill(-process.Cmd.Process.Pid, syscall.SIGKILL) // the group may be empty
		_ = process.Wait()                                          // reports the signal
		if ctx.Err() != nil {
			return
		}
	}
}

// watch returns when a worker has ended, or has left jobs undone for workerHangs, as a liveness probe would notice.
func (q *queue) watch(ctx context.Context, worker *rig.Process) {
	jobs, probe := q.progress(), time.NewTicker(time.Second)
	defer probe.Stop()
	for lastJob := (time.Time{}); lastJob.IsZero() || time.Since(lastJob) < workerHangs; {
		select {
		case <-worker.Ended():
			q.ended.Add(1)
			return
		case <-ctx.Done():
			return
		case <-probe.C:
		}
		hasRunAllJobs := !lastJob.IsZero() && q.count().lost == 0
		if now := q.progress(); now > jobs || hasRunAllJobs {
			jobs, lastJob = now, time.Now()
		}
	}
	q.hung.Add(1)
}

func (q *queue) progress() int { return strings.Count(q.lines.String(), "ran ") }

func (q *queue) finish() harm {
	if err := os.WriteFile(filepath.Join(q.dir, "finish"), nil, 0o600); err != nil {
		q.t.Error(err)
	}
	select {
	case <-q.adding.Ended():
	case <-time.After(limit):
		q.t.Errorf("the producer of %s does not end", q.name)
	}
	q.drain()
	h := q.count()
	if q.parked != nil && h.lost > 0 {
		h.parked = min(q.ask(q.parked...), h.lost)
	}
	h.lost, h.ended, h.hung = h.lost-h.parked, int(q.ended.Load()), int(q.hung.Load())
	return h
}

// drain returns when every job has run, or when the queue is empty and the worker rests.
// A job that still waits is not lost: its worker may be starting again.
func (q *queue) drain() {
	for lastJob := time.Now(); q.count().lost > 0; {
		before := q.progress()
		if within(queueRests, func() bool { return q.progress() > before }) {
			lastJob = time.Now()
			continue
		}
		waiting := q.ask("LLEN", q.waiting)
		if waiting == 0 {
			return
		}
		if time.Since(lastJob) > 2*workerHangs {
			q.t.Errorf("no worker of %s takes the %d jobs that wait", q.name, waiting)
			return
		}
	}
}

// ask returns the server's answer to a command that counts jobs.
func (q *queue) ask(command ...any) int {
	client := redis.NewClient(&redis.Options{Addr: q.address})
	jobs, err := client.Do(q.t.Context(), command...).Int()
	_ = client.Close() // the answer is there
	if err != nil {
		q.t.Errorf("count the jobs of %s with %v: %v", q.name, command, err)
	}
	return jobs
}

// count judges the lines so far.
func (q *queue) count() (h harm) {
	runs, outcomes := map[string]int{}, map[string][]string{}
	for line := range strings.Lines(q.lines.String()) {
		switch words := strings.SplitN(strings.TrimSpace(line), " ", 3); {
		case words[0] == "ran" && len(words) == 2:
			runs[words[1]]++
		case (words[0] == "added" || words[0] == "failed") && len(words) == 3:
			outcomes[words[1]] = words
		}
	}
	for job, words := range outcomes {
		wasAdded, detail := words[0] == "added", words[2]
		seconds, _ := strconv.ParseFloat(detail, 64) // 0 for an error
		further := max(0, runs[job]-1)
		h.done, h.doubled = h.done+min(1, runs[job]), h.doubled+further
		switch {
		case wasAdded && runs[job] == 0:
			h.lost++
		case seconds >= libraryTimeout:
			h.timedOut += further
		case strings.Contains(detail, "not executed") && runs[job] > 0:
			h.misled++
		}
	}
	return h
}
