package plugin

import (
	"bufio"
	"context"
	"errors"
	"fmt"
	"io"
	"slices"
	"strings"
	"sync"
	"time"

	"github.com/spf13/cobra"
	corev1 "k8s.io/api/core/v1"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/lockstep-db/lockstep/api/v1alpha1"
	"github.com/lockstep-db/lockstep/controllers/objects/desired"
)

// logSource is one run of one of the operator's containers.
type logSource struct{ pod, container, id string }

type logLine struct {
	at   time.Time
	text string
}

// logSources leaves out sidecars, and containers that have no such log.
func logSources(pods []corev1.Pod, previous bool) (sources []logSource) {
	own := []string{desired.ContainerName, desired.SeedContainerName, desired.ComponentArchiver, desired.ComponentDrill}
	for _, pod := range pods {
		for _, s := range slices.Concat(pod.Status.InitContainerStatuses, pod.Status.ContainerStatuses) {
			if slices.Contains(own, s.Name) && s.ContainerID != "" && (!previous || s.LastTerminationState.Terminated != nil) {
				sources = append(sources, logSource{pod.Name, s.Name, s.ContainerID})
			}
		}
	}
	return sources
}

func (p *plugin) logsCommand() *cobra.Command {
	var options corev1.PodLogOptions
	var tail int64
	var since time.Duration
	show := func(ctx context.Context, labels client.MatchingLabels) error {
		if tail >= 0 {
			options.TailLines = &tail
		}
		if since > 0 {
			options.SinceSeconds = new(max(1, int64(since.Seconds())))
		}
		if options.Follow {
			return unlessInterrupted(ctx, p.followLogs(ctx, labels, options))
		}
		return p.mergeLogs(ctx, p.Out, labels, options)
	}
	cmd := p.verb("logs NAME [INSTANCE]", "Print the logs of a cluster's pods, merged by time", p.onEither(func(ctx context.Context, c *v1alpha1.LockstepCluster, args []string) error {
		labels := client.MatchingLabels{v1alpha1.LabelCluster: c.Name}
		if len(args) > 0 {
			m, err := member(c, args[0])
			if err != nil {
				return err
			}
			labels[v1alpha1.LabelInstance] = m.Name
		}
		return show(ctx, labels)
	}, func(ctx context.Context, set *v1alpha1.LockstepShardSet, args []string) error {
		if len(args) > 0 {
			return needsAShard(ctx, set, args)
		}
		return show(ctx, client.MatchingLabels{v1alpha1.LabelShardSet: set.Name})
	}), "logs demo --since 10m", "logs demo -f", "logs demo demo-2 --previous")
	cmd.Flags().BoolVarP(&options.Follow, "follow", "f", false, "keep printing new lines, also of new pods")
	cmd.Flags().BoolVarP(&options.Previous, "previous", "p", false, "print the logs from before the last restart")
	cmd.Flags().Int64Var(&tail, "tail", -1, "lines of each pod; -1 for all")
	cmd.Flags().DurationVar(&since, "since", 0, "only lines newer than this, such as 10m")
	cmd.MarkFlagsMutuallyExclusive("follow", "previous")
	return cmd
}

func (p *plugin) readLog(ctx context.Context, from logSource, options corev1.PodLogOptions, each func(logLine)) error {
	options.Container, options.Timestamps = from.container, true
	stream, err := p.core.Pods(p.namespace).GetLogs(from.pod, &options).Stream(ctx)
	if err != nil {
		return fmt.Errorf("read the log of %s: %w", from.pod, err)
	}
	defer stream.Close()
	lines := bufio.NewScanner(stream)
	lines.Buffer(nil, 16<<20)
	for lines.Scan() {
		stamp, text, _ := strings.Cut(lines.Text(), " ")
		at, err := time.Parse(time.RFC3339Nano, stamp)
		if err != nil { // a remark of the kubelet
			text = lines.Text()
		}
		each(logLine{at, "[" + from.pod + "] " + text})
	}
	return lines.Err()
}

// mergeLogs prints what it can get: the log that is missing is often that of the lost node.
func (p *plugin) mergeLogs(ctx context.Context, out io.Writer, labels client.MatchingLabels, options corev1.PodLogOptions) error {
	pods, err := p.pods(ctx, labels)
	var lines []logLine
	for _, source := range logSources(pods, options.Previous) {
		err = errors.Join(err, p.readLog(ctx, source, options, func(l logLine) { lines = append(lines, l) }))
	}
	slices.SortStableFunc(lines, func(a, b logLine) int { return a.at.Compare(b.at) })
	for _, l := range lines {
		fmt.Fprintln(out, l.text)
	}
	return err
}

func (p *plugin) followLogs(ctx context.Context, labels client.MatchingLabels, options corev1.PodLogOptions) error {
	var readers sync.WaitGroup
	defer readers.Wait()
	ctx, cancel := context.WithCancel(ctx)
	defer cancel()
	var output sync.Mutex
	show := func(to io.Writer, line any) {
		output.Lock()
		defer output.Unlock()
		fmt.Fprintln(to, line)
	}
	for followed := map[logSource]bool{}; ctx.Err() == nil; pause(ctx, time.Second) {
		pods, err := p.pods(ctx, labels)
		if err != nil {
			return err
		}
		asked := options
		options.TailLines = nil // a container that starts later is shown whole
		for _, source := range slices.DeleteFunc(logSources(pods, false), func(s logSource) bool { return followed[s] }) {
			followed[source] = true
			readers.Go(func() {
				if err := p.readLog(ctx, source, asked, func(l logLine) { show(p.Out, l.text) }); unlessInterrupted(ctx, err) != nil {
					show(p.ErrOut, err)
				}
			})
		}
	}
	return nil
}
