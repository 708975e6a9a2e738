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
	// HealthOnly leaves out the events and the load profile.
	HealthOnly bool
}

func (s Subject) collect(ctx context.Context, kube Kubernetes) *collector {
	if s.Set != nil {
		return collectSet(ctx, kube, s)
	}
	return collectCluster(ctx, kube, s, time.Now())
}

// Watch keeps looking at a subject, and shows nothing.
type Watch struct{ c *collector }

// Begin returns as soon as the model has rates and a complete profile, or can say why it has not. The Watch ends with ctx.
func Begin(ctx context.Context, kube Kubernetes, subject Subject) (Watch, error) {
	const longestWait = 20 * time.Second // on a saturated server, each of half a dozen round trips may take seconds
	c, began := subject.collect(ctx, kube), time.Now()
	if !subject.HealthOnly {
		pause(ctx, period) // for the events
	}
	for ctx.Err() == nil && time.Since(began) < longestWait && !c.settled(time.Now()) {
		pause(ctx, redrawPause)
	}
	if subject.Cluster != nil {
		c.nameClients(ctx)
	}
	return Watch{c}, context.Cause(ctx)
}

// Model is the present one.
func (w Watch) Model() *Model { return w.c.model(time.Now()) }

// Once returns the first complete model.
func Once(ctx context.Context, kube Kubernetes, subject Subject) (*Model, error) {
	ctx, stop := context.WithCancel(ctx)
	defer stop()
	watch, err := Begin(ctx, kube, subject)
	return watch.Model(), err
}

// settled reports whether every party has either answered in full or failed.
func (c *collector) settled(now time.Time) bool {
	m := c.model(now)
	c.mu.Lock()
	defer c.mu.Unlock()
	settled := c.seen.hasHeardAll(now) && !slices.Contains(m.Findings, pending)
	for _, shard := range c.seen.watched {
		settled = settled && shard.hasHeardAll(now)
	}
	awaitsProfile := !c.paused && m.Load != nil && m.Load.Pending && m.Load.Usage != nil
	return settled && !awaitsProfile
}

// hasHeardAll gives a silent primary more time than a replica, since it may be about to say BUSY.
func (o *observations) hasHeardAll(now time.Time) bool {
	for name, own := range o.instances {
		silent := own.isSilent(now)
		if name == o.cluster.Status.Primary {
			silent = now.Sub(own.askedSince) > answerPatience+period && now.Sub(own.latest().at) > answerPatience
		}
		if len(own.readings) < 2 && own.problem == "" && !silent {
			return false
		}
	}
	return true
}

// Plain is one frame without colors, for a terminal of that size. A width of 0 stands for a pipe, in which no line is cut.
func Plain(m *Model, width, height int) string {
	f := frame{width: width, height: height - 1} // the prompt follows
	if width == 0 {
		f = frame{width: 120, height: 40 + len(m.Warnings), endless: true}
	}
	f.height += len(m.Shards)
	lines := strings.Split(ansi.Strip(render(m, f)), "\n")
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
		return collectCluster(collecting, kube, Subject{Cluster: c}, readAt)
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
	// messages says that the page with all warnings and events is open, and scrolled by how many lines.
	messages bool
	scrolled int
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
	if s.messages && s.pressOnMessages(key) {
		return nil
	}
	switch key {
	case "q", "ctrl+c":
		return tea.Quit
	case "w":
		s.messages, s.scrolled = true, 0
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

func (s *screen) pressOnMessages(key string) (handled bool) {
	switch key {
	case "up", "k":
		s.scrolled = max(s.scrolled-1, 0)
	case "down", "j":
		_, most := renderMessages(s.model, s.frame(), 0)
		s.scrolled = min(s.scrolled+1, most)
	case "w", "esc", "left", "enter", "right":
		s.messages = false
	default:
		return false
	}
	return true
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
	const keys = "up/down choose  w warnings  p pause  q quit   - disk = memory ^ replica"
	switch {
	case s.paused:
		return "PAUSED at " + s.model.Time.Format(time.TimeOnly) + "  p resume  q quit"
	case s.messages:
		return "up/down scroll  esc back  p pause  q quit"
	case s.model.IsSet:
		return "up/down choose  enter open the shard  w warnings  p pause  q quit"
	case s.shard != nil:
		return "esc back " + keys
	}
	return keys
}

func (s *screen) frame() frame {
	return frame{width: s.width, height: s.height, selected: s.chosenShard, footer: s.footer()}
}

func (s *screen) View() tea.View {
	view := tea.NewView("")
	switch {
	case s.width <= 0 || s.height <= 0:
	case s.messages:
		page, _ := renderMessages(s.model, s.frame(), s.scrolled)
		view.SetContent(page)
	default:
		view.SetContent(render(s.model, s.frame()))
	}
	view.AltScreen = true
	return view
}
