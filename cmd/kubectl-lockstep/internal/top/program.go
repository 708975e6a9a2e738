package top

import (
	"context"
	"fmt"
	"io"
	"slices"
	"strings"
	"time"

	tea "charm.land/bubbletea/v2"
	"github.com/charmbracelet/x/ansi"

	"github.com/lockstep-db/lockstep/api/v1alpha1"
)

// redrawPause is shorter than period, so that an answer is on the screen soon after it has come.
const redrawPause = 200 * time.Millisecond

// Subject is what to look at, as it has just been read: a cluster, or a set with its shards.
type Subject struct {
	Cluster  *v1alpha1.LockstepCluster
	Instance string // whose load to show at first; empty: the primary's
	Set      *v1alpha1.LockstepShardSet
	Shards   []v1alpha1.LockstepCluster
}

func (s Subject) collect(ctx context.Context, kube Kubernetes) *collector {
	if s.Set != nil {
		return collectSet(ctx, kube, s.Set, s.Shards)
	}
	return collectCluster(ctx, kube, s.Cluster, time.Now(), s.Instance)
}

// Once returns a model as soon as it has rates and a complete profile, or says why it has not.
func Once(ctx context.Context, kube Kubernetes, subject Subject) (*Model, error) {
	const longestWait = 4 * patience // to connect, to find the primary, and for a window
	c := subject.collect(ctx, kube)
	defer c.stop()
	began := time.Now()
	pause(ctx, period) // for the events, and for a second reading
	for ctx.Err() == nil && time.Since(began) < longestWait && !c.model(time.Now()).complete() {
		pause(ctx, redrawPause)
	}
	if subject.Cluster != nil {
		c.nameClients(ctx)
	}
	return c.model(time.Now()), context.Cause(ctx)
}

func (m *Model) complete() bool {
	unheard := slices.ContainsFunc(m.Instances, func(row Instance) bool { return row.FromStatus && row.Problem == "" })
	lacksRates := m.Primary != nil && m.Primary.CommandsPerSecond == nil
	return m.IsSet || (!unheard && !lacksRates && !m.Load.Pending)
}

// Plain is one frame without colors, for a pipe.
func Plain(m *Model, width int) string {
	const height = 40
	lines := strings.Split(ansi.Strip(render(m, frame{width: width, height: height + len(m.Shards)})), "\n")
	for i, line := range lines {
		lines[i] = strings.TrimRight(line, " ")
	}
	return strings.Join(lines, "\n") + "\n"
}

// Run shows the view on a terminal until the user quits or ctx ends. It does not wait for the collectors to end, because
// a dial of a frozen API server cannot be interrupted, and quitting must not take that long.
func Run(ctx context.Context, kube Kubernetes, subject Subject, in io.Reader, out io.Writer) error {
	collecting, stop := context.WithCancel(ctx)
	defer stop()
	s := &screen{chosen: subject.Instance, root: subject.collect(collecting, kube)}
	s.openShard = func(c *v1alpha1.LockstepCluster, readAt time.Time) *collector {
		return collectCluster(collecting, kube, c, readAt, "")
	}
	s.refresh()
	program := tea.NewProgram(s, tea.WithInput(in), tea.WithOutput(out), tea.WithoutSignalHandler(), tea.WithFPS(20))
	defer context.AfterFunc(ctx, program.Quit)()
	if _, err := program.Run(); err != nil {
		return fmt.Errorf("use the terminal: %w", err)
	}
	return nil
}

// screen is the state of the interactive view. Bubble Tea's goroutine owns it. No key changes the cluster.
type screen struct {
	root      *collector
	shard     *collector // the one that is open; nil: none
	openShard func(c *v1alpha1.LockstepCluster, readAt time.Time) *collector

	model         *Model
	width, height int
	chosen        string // an instance; empty: the primary, whichever that is
	chosenShard   string
	paused        bool
}

type redraw struct{}

func (s *screen) Init() tea.Cmd {
	return tea.Tick(redrawPause, func(time.Time) tea.Msg { return redraw{} })
}

func (s *screen) Update(msg tea.Msg) (tea.Model, tea.Cmd) {
	var next tea.Cmd
	switch msg := msg.(type) {
	case tea.WindowSizeMsg:
		s.width, s.height = msg.Width, msg.Height
	case redraw:
		next = s.Init()
	case tea.KeyPressMsg:
		next = s.press(msg.String())
	}
	s.refresh()
	return s, next
}

func (s *screen) press(key string) tea.Cmd {
	switch key {
	case "q", "ctrl+c":
		return tea.Quit
	case "p", "space":
		s.paused = !s.paused
	case "up", "k":
		s.choose(-1)
	case "down", "j":
		s.choose(1)
	case "enter", "right":
		s.open()
	case "esc", "left":
		if s.shard != nil {
			s.shard.stop()
		}
		s.shard, s.chosen, s.paused = nil, "", false
	}
	return nil
}

func (s *screen) refresh() {
	shown := s.root
	if s.shard != nil {
		shown = s.shard
	}
	shown.look(s.chosen, s.paused)
	if s.paused {
		return
	}
	s.model = shown.model(time.Now())
	if s.model.IsSet {
		s.choose(0) // the chosen shard may be gone
	}
}

// choose moves the selection by so many rows.
func (s *screen) choose(step int) {
	var names []string
	for _, row := range s.model.Instances {
		names = append(names, row.Name)
	}
	for _, row := range s.model.Shards {
		names = append(names, row.Name)
	}
	from := func(name string) string { return names[min(max(slices.Index(names, name)+step, 0), len(names)-1)] }
	switch {
	case len(names) == 0:
	case s.model.IsSet:
		s.chosenShard = from(s.chosenShard)
	default:
		s.chosen, s.paused = from(s.model.Load.Instance), false
	}
}

func (s *screen) open() {
	var shard *v1alpha1.LockstepCluster
	var readAt time.Time
	s.root.update(func(o *observations) { shard, readAt = o.shard(s.chosenShard), o.readAt })
	if shard != nil && s.shard == nil {
		s.shard, s.paused = s.openShard(shard, readAt), false
	}
}

func (s *screen) footer() string {
	const keys = "up/down choose  p pause  q quit   backlog: - disk  = memory  ^ replica"
	switch {
	case s.paused:
		return "PAUSED at " + s.model.Time.Format(time.TimeOnly) + "  p resume  q quit"
	case s.model.IsSet:
		return "up/down choose  enter open the shard  p pause  q quit"
	case s.shard != nil:
		return "esc back  " + keys
	}
	return keys
}

func (s *screen) View() tea.View {
	view := tea.NewView("")
	if s.width > 0 && s.height > 0 {
		view.SetContent(render(s.model, frame{width: s.width, height: s.height, selected: s.chosenShard, footer: s.footer()}))
	}
	view.AltScreen = true
	return view
}
