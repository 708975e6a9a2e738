package plugin

import (
	"archive/zip"
	"cmp"
	"context"
	"errors"
	"fmt"
	"io"
	"slices"
	"strings"
	"time"

	"github.com/spf13/cobra"
	corev1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	"k8s.io/apimachinery/pkg/runtime"
	"k8s.io/client-go/discovery"
	"sigs.k8s.io/controller-runtime/pkg/client"
	"sigs.k8s.io/yaml"

	"github.com/lockstep-db/lockstep/api/instance"
	"github.com/lockstep-db/lockstep/api/v1alpha1"
	"github.com/lockstep-db/lockstep/cmd/kubectl-lockstep/internal/console"
	"github.com/lockstep-db/lockstep/cmd/kubectl-lockstep/internal/top"
)

const (
	reportedLines int64 = 5000 // of each log
	// partTimeout keeps a lost node from holding up the report.
	partTimeout = 20 * time.Second
	redacted    = "REDACTED"
)

// part is one file of a report.
type part struct {
	name  string
	write func(context.Context, io.Writer) error
}

func (p *plugin) reportCommand() *cobra.Command {
	var path string
	cmd := p.verb("report NAME", "Collect resources, events, logs and INFO for a bug report, without secrets", p.onCluster(func(ctx context.Context, c *v1alpha1.LockstepCluster, _ []string) error {
		path = cmp.Or(path, nameOfNow(c.Name+"-report")+".zip")
		if err := createFile(path, func(to io.Writer) error { return p.report(ctx, c, to) }); err != nil {
			return err
		}
		p.say("Done: %s. The file contains names and addresses of your installation, so review it before you share it.", path)
		return nil
	}), "report demo", "report demo --to-file demo.zip")
	cmd.Flags().StringVar(&path, "to-file", "", "the zip file to write; by default NAME-report-TIME.zip")
	return cmd
}

// report notes in each part what it could not get: it is needed most when things are broken.
func (p *plugin) report(ctx context.Context, c *v1alpha1.LockstepCluster, to io.Writer) error {
	archive := zip.NewWriter(to)
	for _, part := range p.parts(c) {
		p.say("  %s", part.name)
		file, err := archive.CreateHeader(&zip.FileHeader{Name: part.name, Method: zip.Deflate, Modified: time.Now()})
		if err := cmp.Or(err, context.Cause(ctx)); err != nil {
			return err
		}
		ctx, cancel := context.WithTimeout(ctx, partTimeout)
		if err := part.write(ctx, file); err != nil {
			fmt.Fprintf(io.MultiWriter(file, p.ErrOut), "# incomplete: %v\n", err)
		}
		cancel()
	}
	return archive.Close()
}

func (p *plugin) writeStatus(ctx context.Context, w io.Writer, c *v1alpha1.LockstepCluster) error {
	silenceClientGo()
	seen, err := top.Once(ctx, &topVerb{plugin: p}, top.Subject{Cluster: c, HealthOnly: true})
	for i, finding := range seen.Findings {
		seen.Findings[i].Message = finding.Cause + ": " + finding.Impact // a message may name a key
	}
	return cmp.Or(err, describe(w, c, seen))
}

func (p *plugin) parts(c *v1alpha1.LockstepCluster) []part {
	own := client.MatchingLabels{v1alpha1.LabelCluster: c.Name}
	logs := func(previous bool) func(context.Context, io.Writer) error {
		return func(ctx context.Context, w io.Writer) error {
			return p.mergeLogs(ctx, w, own, corev1.PodLogOptions{TailLines: new(reportedLines), Previous: previous})
		}
	}
	objects := func(version, kind string) part {
		return part{strings.ToLower(kind) + "s.yaml", func(ctx context.Context, w io.Writer) error {
			list := &unstructured.UnstructuredList{Object: map[string]any{"apiVersion": version, "kind": kind + "List"}}
			if err := p.client.List(ctx, list, client.InNamespace(c.Namespace), own); err != nil {
				return err
			}
			return writeRedacted(w, list)
		}}
	}
	parts := []part{
		{"versions.txt", p.writeVersions},
		{"status.txt", func(ctx context.Context, w io.Writer) error { return p.writeStatus(ctx, w, c) }},
		{"cluster.yaml", func(_ context.Context, w io.Writer) error { return writeRedacted(w, c) }},
		objects("v1", "Pod"), objects("v1", "PersistentVolumeClaim"), objects("v1", "Service"), objects("v1", "ConfigMap"),
		objects("discovery.k8s.io/v1", "EndpointSlice"), objects("policy/v1", "PodDisruptionBudget"),
		{"events.txt", func(ctx context.Context, w io.Writer) error { return p.writeEvents(ctx, w, c) }},
		{"pods.log", logs(false)}, {"pods-previous.log", logs(true)},
		{"operator.log", func(ctx context.Context, w io.Writer) error { return p.writeOperatorLog(ctx, w, c) }},
	}
	if c.ShardSet() != "" {
		parts = append(parts, part{"shardset.yaml", func(ctx context.Context, w io.Writer) error {
			set, err := p.getSet(ctx, c.ShardSet())
			if err != nil {
				return err
			}
			return writeRedacted(w, set)
		}})
	}
	for _, name := range instanceNames(c) {
		parts = append(parts, part{"info-" + name + ".txt", func(ctx context.Context, w io.Writer) error {
			return p.withConsole(ctx, c, login{instance: name}, func(server *console.Console) error { return server.Run(w, "INFO", "everything") })
		}})
	}
	return parts
}

func (p *plugin) writeVersions(_ context.Context, w io.Writer) error {
	fmt.Fprintln(w, "kubectl-lockstep", instance.Version)
	version, err := discovery.NewDiscoveryClient(p.core.RESTClient()).ServerVersion()
	if err == nil {
		fmt.Fprintln(w, "kubernetes", version)
	}
	return err
}

func (p *plugin) writeEvents(ctx context.Context, w io.Writer, c *v1alpha1.LockstepCluster) error {
	list := &corev1.EventList{}
	if err := p.client.List(ctx, list, client.InNamespace(c.Namespace)); err != nil {
		return err
	}
	slices.SortStableFunc(list.Items, func(a, b corev1.Event) int { return a.CreationTimestamp.Compare(b.CreationTimestamp.Time) })
	for _, e := range list.Items {
		if about := e.InvolvedObject; strings.HasPrefix(about.Name+"-", c.Name+"-") {
			fmt.Fprintf(w, "%s %s %s/%s %s: %s\n", moment(&e.CreationTimestamp), e.Type, about.Kind, about.Name, e.Reason, e.Message)
		}
	}
	return nil
}

// writeOperatorLog keeps the lines that name the cluster: the others may be about other tenants.
func (p *plugin) writeOperatorLog(ctx context.Context, w io.Writer, c *v1alpha1.LockstepCluster) error {
	operator := *p
	if operator.namespace, _, _ = strings.Cut(c.Status.Operator, "/"); operator.namespace == "" {
		return errors.New("the status does not say where the operator runs")
	}
	pods, err := operator.pods(ctx, client.MatchingLabels{"app.kubernetes.io/name": "lockstep", "app.kubernetes.io/component": "operator"})
	for _, pod := range pods {
		fmt.Fprintln(w, "#", pod.Name, pod.Spec.Containers[0].Image)
		source := logSource{pod: pod.Name, container: pod.Spec.Containers[0].Name}
		err = errors.Join(err, operator.readLog(ctx, source, corev1.PodLogOptions{TailLines: new(10 * reportedLines)}, func(l logLine) {
			words := strings.FieldsFunc(l.text, func(r rune) bool { return strings.ContainsRune(`"=/ `, r) })
			if slices.Contains(words, c.Namespace) && slices.Contains(words, c.Name) {
				fmt.Fprintln(w, l.text)
			}
		}))
	}
	return err
}

func writeRedacted(w io.Writer, object runtime.Object) error {
	fields, err := runtime.DefaultUnstructuredConverter.ToUnstructured(object)
	if err != nil {
		return err
	}
	redact(fields)
	text, err := yaml.Marshal(fields)
	if err == nil {
		_, err = w.Write(text)
	}
	return err
}

// redact removes the free text into which people put secrets: values of variables and headers,
// command lines, and annotations other than Lockstep's.
func redact(node any) {
	switch node := node.(type) {
	case []any:
		for _, item := range node {
			redact(item)
		}
	case map[string]any:
		delete(node, "managedFields")
		annotations, _ := node["annotations"].(map[string]any)
		for name := range annotations {
			if !strings.HasPrefix(name, v1alpha1.GroupVersion.Group+"/") {
				annotations[name] = redacted
			}
		}
		for name, value := range node {
			if name == "value" || name == "args" || name == "command" {
				node[name] = redacted
			} else {
				redact(value)
			}
		}
	}
}
