// Package plugin is "kubectl lockstep". A verb that changes a cluster only edits its resource and
// then watches: the operator does the work, so an interrupted command leaves nothing half done.
// Verbs that need a server reach it through the API server, with the user's own permissions.
// Verbs that read an archive do so in a pod, so the store's keys stay in Kubernetes.
package plugin

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"io"
	"net"
	"path/filepath"
	"slices"
	"strings"
	"time"

	"github.com/spf13/cobra"
	coordinationv1 "k8s.io/api/coordination/v1"
	corev1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/runtime"
	"k8s.io/cli-runtime/pkg/genericclioptions"
	"k8s.io/cli-runtime/pkg/genericiooptions"
	"k8s.io/cli-runtime/pkg/printers"
	coreclient "k8s.io/client-go/kubernetes/typed/core/v1"
	_ "k8s.io/client-go/plugin/pkg/client/auth" // whatever kubectl can log in with, such as oidc
	"k8s.io/client-go/rest"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/lockstep-db/lockstep/api/instance"
	"github.com/lockstep-db/lockstep/api/v1alpha1"
)

// plugin is one invocation.
type plugin struct {
	genericiooptions.IOStreams
	kubeFlags *genericclioptions.ConfigFlags
	output    string // empty, json or yaml
	kind      kind   // of NAME
	wait      bool
	timeout   time.Duration
	// carry takes a connection to a pod's client port.
	carry func(ctx context.Context, pod string, local net.Conn) error

	// Set by connect.
	namespace string
	config    *rest.Config
	client    client.Client
	core      coreclient.CoreV1Interface
}

// Run executes a command line, whose first word is the program, and returns the exit status.
func Run(ctx context.Context, argv []string, streams genericiooptions.IOStreams) int {
	p := &plugin{IOStreams: streams}
	p.carry = p.tunnel
	return p.execute(ctx, argv)
}

func (p *plugin) execute(ctx context.Context, argv []string) int {
	args := append([]string{}, argv[1:]...)                             // for nil, cobra would read os.Args
	if strings.HasPrefix(filepath.Base(argv[0]), "kubectl_complete-") { // how kubectl asks a plugin for completions
		args = slices.Insert(args, 0, cobra.ShellCompRequestCmd)
	}
	root := p.root()
	root.SetArgs(args)
	if err := root.ExecuteContext(ctx); err != nil {
		fmt.Fprintln(p.ErrOut, "kubectl-lockstep:", err)
		return 1
	}
	return 0
}

func (p *plugin) root() *cobra.Command {
	root := &cobra.Command{
		Use: "kubectl-lockstep", Short: "Inspect and operate Lockstep clusters",
		Annotations:  map[string]string{cobra.CommandDisplayNameAnnotation: "kubectl lockstep"},
		SilenceUsage: true, SilenceErrors: true,
	}
	root.SetOut(p.Out)
	root.SetErr(p.ErrOut)
	p.kubeFlags = genericclioptions.NewConfigFlags(true)
	p.kubeFlags.AddFlags(root.PersistentFlags())
	group := func(title string, verbs ...*cobra.Command) {
		root.AddGroup(&cobra.Group{ID: title, Title: title + ":"})
		for _, verb := range verbs {
			verb.GroupID = title
			root.AddCommand(verb)
		}
	}
	group("Inspect", p.statusCommand(), p.topCommand(), p.keysCommand(), p.verifyCommand(), p.lostWritesCommand(), p.logsCommand(),
		p.reportCommand())
	group("Connect", p.cliCommand(), p.portForwardCommand())
	group("Operate", p.switchoverCommand(), p.restartCommand(), p.resyncCommand(), p.fenceCommand(), p.unfenceCommand(), p.hibernateCommand(), p.wakeCommand())
	group("Back up and migrate", p.backupCommand(), p.archivesCommand(), p.searchCommand(), p.restoreKeysCommand(), p.restoreCommand(),
		p.demoteCommand(), p.promoteCommand(), p.cutoverCommand())
	root.AddCommand(&cobra.Command{Use: "version", Short: "Print the plugin's version", Run: func(*cobra.Command, []string) {
		fmt.Fprintln(p.Out, "kubectl-lockstep", instance.Version)
	}})
	return root
}

// verb makes a command. use says which arguments it takes: NAME, then any that are required,
// [optional] or [repeated...]. Each example is what follows "kubectl lockstep".
func (p *plugin) verb(use, short string, run func(ctx context.Context, args []string) error, examples ...string) *cobra.Command {
	most := len(strings.Fields(use)) - 1
	required, _, _ := strings.Cut(use, "[")
	return &cobra.Command{
		Use: use, Short: short, Example: "  kubectl lockstep " + strings.Join(examples, "\n  kubectl lockstep "),
		ValidArgsFunction: p.complete,
		Args: func(_ *cobra.Command, args []string) error {
			switch {
			case len(args) == 0:
				return fmt.Errorf("which cluster? give its name: kubectl lockstep %s", use)
			case len(args) < len(strings.Fields(required))-1:
				return fmt.Errorf("an argument is missing: kubectl lockstep %s", use)
			case len(args) > most && !strings.Contains(use, "..."):
				return fmt.Errorf("argument %q is not understood: kubectl lockstep %s", args[most], use)
			case p.output != "" && p.output != "json" && p.output != "yaml":
				return fmt.Errorf("--output %q: want json or yaml", p.output)
			}
			return nil
		},
		RunE: func(cmd *cobra.Command, args []string) error {
			var err error
			if p.kind, args[0], err = splitKind(args[0]); err != nil {
				return err
			}
			if err := p.connect(); err != nil {
				return err
			}
			ctx := cmd.Context()
			if p.timeout > 0 {
				var cancel context.CancelFunc
				ctx, cancel = context.WithTimeoutCause(ctx, p.timeout, fmt.Errorf("not done after %v", p.timeout))
				defer cancel()
			}
			return run(ctx, args)
		},
	}
}

// onCluster looks up the cluster that the first argument names, and passes the other arguments on.
func (p *plugin) onCluster(run func(context.Context, *v1alpha1.LockstepCluster, []string) error) func(context.Context, []string) error {
	return p.onEither(run, needsAShard)
}

func (p *plugin) withOutput(cmd *cobra.Command) *cobra.Command {
	cmd.Flags().StringVarP(&p.output, "output", "o", "", "print the resource as json or yaml")
	cobra.CheckErr(cmd.RegisterFlagCompletionFunc("output", cobra.FixedCompletions([]string{"json", "yaml"}, cobra.ShellCompDirectiveNoFileComp)))
	return cmd
}

// action adds the flags of a verb that waits for the operator.
func (p *plugin) action(cmd *cobra.Command) *cobra.Command {
	cmd.Flags().BoolVar(&p.wait, "wait", true, "show the steps until the operator is done")
	cmd.Flags().DurationVar(&p.timeout, "timeout", 0, "stop waiting after this long, such as 5m; the operator continues")
	return p.withOutput(cmd)
}

func newScheme() (*runtime.Scheme, error) {
	scheme := runtime.NewScheme()
	return scheme, errors.Join(corev1.AddToScheme(scheme), coordinationv1.AddToScheme(scheme), v1alpha1.AddToScheme(scheme))
}

func (p *plugin) connect() (err error) {
	if p.namespace, _, err = p.kubeFlags.ToRawKubeConfigLoader().Namespace(); err != nil {
		return fmt.Errorf("find the namespace: %w", err)
	}
	if p.config, err = p.kubeFlags.ToRESTConfig(); err != nil {
		return fmt.Errorf("find the Kubernetes API server: %w", err)
	}
	p.config.QPS, p.config.Burst = 50, 100
	p.config.WarningHandler = rest.NewWarningWriter(p.ErrOut, rest.WarningWriterOptions{Deduplicate: true})
	scheme, err := newScheme()
	if err == nil {
		p.core, err = coreclient.NewForConfig(p.config)
	}
	if err == nil && p.client == nil {
		// With an older CRD, a field would be dropped and the verb would wait for ever.
		p.client, err = client.New(p.config, client.Options{Scheme: scheme, FieldValidation: "Strict"})
	}
	if err != nil {
		return fmt.Errorf("connect to the API server: %w", err)
	}
	return nil
}

func (p *plugin) key(name string) client.ObjectKey {
	return client.ObjectKey{Namespace: p.namespace, Name: name}
}

func get(ctx context.Context, c client.Reader, key client.ObjectKey) (*v1alpha1.LockstepCluster, error) {
	cluster := &v1alpha1.LockstepCluster{}
	if err := c.Get(ctx, key, cluster); err != nil {
		return nil, fmt.Errorf("get cluster %s: %w", key, err)
	}
	return cluster, nil
}

// complete offers clusters and shard sets, and then the instances of a cluster.
func (p *plugin) complete(cmd *cobra.Command, args []string, prefix string) (names []string, _ cobra.ShellCompDirective) {
	list := &v1alpha1.LockstepClusterList{}
	if p.connect() != nil || p.client.List(cmd.Context(), list, client.InNamespace(p.namespace)) != nil {
		return nil, cobra.ShellCompDirectiveError
	}
	for _, c := range list.Items {
		if len(args) == 0 {
			names = append(names, c.Name, cmp.Or(c.ShardSet(), c.Name))
		} else if len(args) == 1 && c.Name == args[0] && strings.Contains(cmd.Use, "INSTANCE") {
			names = instanceNames(&c)
		}
	}
	slices.Sort(names)
	return slices.DeleteFunc(slices.Compact(names), func(name string) bool { return !strings.HasPrefix(name, prefix) }), cobra.ShellCompDirectiveNoFileComp
}

// progress is where sentences go: out of the way of json and yaml.
func (p *plugin) progress() io.Writer {
	if p.output != "" {
		return p.ErrOut
	}
	return p.Out
}

func (p *plugin) say(format string, args ...any) { fmt.Fprintf(p.progress(), format+"\n", args...) }

// printer prints resources as --output asks; nothing without it.
func (p *plugin) printer() printers.ResourcePrinter {
	var format printers.ResourcePrinter = &printers.YAMLPrinter{}
	switch p.output {
	case "":
		return printers.NewDiscardingPrinter()
	case "json":
		format = &printers.JSONPrinter{}
	}
	return printers.NewTypeSetter(p.client.Scheme()).ToPrinter(&printers.OmitManagedFieldsPrinter{Delegate: format})
}
