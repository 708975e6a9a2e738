package main

import (
	"bufio"
	"context"
	"fmt"
	"net/http"
	"path/filepath"
	"strconv"
	"strings"
)

// startOperators starts one more replica for each installation. They listen on ports from firstPort on.
func (b *bench) startOperators(replicas *[]*process, role string, firstPort int) error {
	for i := range b.installations {
		name, metrics := fmt.Sprint(role, i), fmt.Sprint("127.0.0.1:", firstPort+3*i)
		env := []string{"KUBECONFIG=" + filepath.Join(b.dir, "kubeconfig"), "POD_NAME=" + name, "POD_IP=127.0.0.1", "POD_NAMESPACE=" + namespace(i)}
		args := []string{"--leader-elect", "--instance-image=lockstep:bench", "--namespaces=" + namespace(i),
			"--metrics-address=" + metrics, fmt.Sprint("--health-address=127.0.0.1:", firstPort+3*i+1)}
		if b.pprof {
			args = append(args, fmt.Sprint("--pprof-address=127.0.0.1:", firstPort+3*i+2))
		}
		program := b.operators[i%len(b.operators)]
		p, err := startProcess(filepath.Join(b.dir, name+".log"), env, program, append(args, strings.Fields(b.operatorArgs)...)...)
		if err != nil {
			return err
		}
		p.metrics = metrics
		*replicas = append(*replicas, p)
	}
	if !b.real {
		demoteChildren()
	}
	return nil
}

func (b *bench) startLeaders() error { return b.startOperators(&b.leaders, "leader", 20000) }

// startStandbys first waits until the leaders hold their locks.
func (b *bench) startStandbys(ctx context.Context) error {
	if err := await(ctx, func() error { return b.checkLeaders(ctx) }); err != nil || !b.standby {
		return err
	}
	return b.startOperators(&b.standbys, "standby", 25000)
}

func (b *bench) checkLeaders(ctx context.Context) error {
	leading, err := metric(ctx, b.leaders, "leader_election_master_status")
	if err == nil && int(leading) != len(b.leaders) {
		return fmt.Errorf("%v of %d leaders hold their locks", leading, len(b.leaders))
	}
	return err
}

// stopOperators lets the leaders release their locks, as when their pods are deleted.
func (b *bench) stopOperators() {
	killAll(b.standbys)
	for _, p := range b.leaders {
		p.Terminate(patience)
	}
	b.leaders, b.standbys = nil, nil
}

// reconcilesSeries selects the reconciles of clusters, whatever their result.
const reconcilesSeries = `controller_runtime_reconcile_total{controller="lockstepcluster"`

// metric sums up all series that begin with a name over the operators.
func metric(ctx context.Context, operators []*process, name string) (sum float64, err error) {
	for _, p := range operators {
		one, err := p.metric(ctx, name)
		if err != nil {
			return 0, fmt.Errorf("read metric %s: %w", name, err)
		}
		sum += one
	}
	return sum, nil
}

func (p *process) metric(ctx context.Context, name string) (sum float64, err error) {
	request, err := http.NewRequestWithContext(ctx, http.MethodGet, "http://"+p.metrics+"/metrics", nil)
	if err != nil {
		return 0, err
	}
	answer, err := http.DefaultClient.Do(request)
	if err != nil {
		return 0, err
	}
	defer func() { _ = answer.Body.Close() }() // read only
	lines := bufio.NewScanner(answer.Body)
	for lines.Scan() {
		if line := lines.Text(); strings.HasPrefix(line, name) {
			value, err := strconv.ParseFloat(line[strings.LastIndexByte(line, ' ')+1:], 64)
			if err != nil {
				return 0, err
			}
			sum += value
		}
	}
	return sum, lines.Err()
}
