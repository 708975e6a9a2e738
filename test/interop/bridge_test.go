package interop

import (
	"fmt"
	"maps"
	"os/exec"
	"slices"
	"strings"
	"testing"
)

// peer is a real server at one end of the bridge.
type peer struct {
	kind string // of node
	// newer are the groups of newerTemplates whose commands it knows.
	newer []string
}

// bridged are the servers that tests with real ones are run against. The first three stay as they
// are, in a stable Debian or in conda-forge, and in the short tests there are no others.
var bridged = []peer{
	{real, nil},
	{"valkey81", []string{"conditions"}},
	{"redis88", []string{"times of fields", "times of sums", "taken fields", "conditions", "many keys", "comparisons", "references",
		"idempotence", "bounds", "released entries", "short times in copies"}},
	{"redis80", []string{"times of fields", "taken fields", "short times in copies"}},
	{"valkey91", []string{"times of fields", "times of sums", "taken fields", "conditions", "many keys", "polygons"}},
	{"redis86", []string{"times of fields", "times of sums", "taken fields", "conditions", "many keys", "comparisons", "references",
		"idempotence", "short times in copies"}},
}

// upcoming are servers that few machines have yet. They join the table in the documentation once they have passed.
var upcoming = []peer{
	{"redis810", slices.Concat(bridged[2].newer, []string{"list moves"})},
	{"redis812", slices.Concat(bridged[2].newer, []string{"list moves", "sorted set moves"})},
	{"valkey92", slices.Concat(bridged[4].newer, []string{"conditional counters"})},
}

func bridgedNow() []peer {
	if testing.Short() {
		return bridged[:3]
	}
	return slices.Concat(bridged, upcoming)
}

// ours is what Lockstep knows. It tells replicas of all of it in words of Redis 7.0.
var ours = peer{lockstep, []string{"times of fields", "taken fields", "conditions", "many keys", "comparisons", "references",
	"idempotence", "polygons", "bounds", "released entries", "list moves", "sorted set moves", "conditional counters",
	"short times in copies"}}

func (p peer) knowsFieldTimes() bool { return slices.Contains(p.newer, "times of fields") }

func (p peer) groups() []string { return append(slices.Sorted(maps.Keys(templates)), p.newer...) }

// version is how a server names itself, such as "Redis 7.0.15".
func (p peer) version(t *testing.T) string {
	t.Helper()
	binary := binaryOf(t, p.kind)
	out, err := exec.Command(binary, "--version").Output()
	if err != nil {
		t.Fatalf("%s --version: %v", binary, err)
	}
	words := strings.Fields(string(out))
	for _, w := range words {
		if v, ok := strings.CutPrefix(w, "v="); ok {
			return words[0] + " " + v
		}
	}
	t.Fatalf("%s --version says %q", binary, out)
	return ""
}

// Every server can be followed, and can follow: with data of all types, while clients write
// all the time, through a cut link, a backlog that is overrun, and two switches of roles.
func TestBridge(t *testing.T) {
	table := newBridgeTable(t)
	for _, p := range bridgedNow() {
		for _, pair := range [][2]peer{{p, ours}, {ours, p}} {
			t.Run(pair[0].kind+" feeds "+pair[1].kind, func(t *testing.T) {
				version := p.version(t)
				t.Parallel()
				cross(t, pair[0], pair[1])
				table.equal(version, pair[0].kind == lockstep, p.knowsFieldTimes())
			})
		}
	}
}

// Lockstep passes the bytes of its primary on, so here a server writes what the last one
// knows.
func TestBridgeFromOneFamilyToAnother(t *testing.T) {
	for _, first := range bridgedNow() {
		for _, last := range bridgedNow() {
			if first.kind == last.kind {
				continue
			}
			t.Run(first.kind+" feeds "+last.kind, func(t *testing.T) {
				t.Parallel()
				top, middle, bottom := start(t, first.kind), start(t, lockstep), start(t, last.kind)
				fillTypes(t, top)
				l := startLoad(t, top, first.sharedWith(last)...)
				middle.follow(top.port)
				bottom.follow(middle.port)
				l.untilAllAccepted(top)
				l.halt()
				middle.caughtUp(top)
				bottom.holdsTheSame(top, first.knowsFieldTimes() && last.knowsFieldTimes())
			})
		}
	}
}

// sharedWith returns the groups of templates whose effects another server knows, too.
func (p peer) sharedWith(other peer) []string {
	groups := slices.DeleteFunc(slices.Sorted(maps.Keys(templates)), func(g string) bool {
		// RESTORE travels with its payload, which others refuse. Redis 8 tells its replicas
		// of HINCRBYFLOAT as an HSETEX.
		return g == "payloads" || g == "sums" && strings.HasPrefix(p.kind, "redis8") && !other.knowsFieldTimes()
	})
	for _, g := range p.newer {
		anyReplicaWithTimesTakesIt := g == "short times in copies" && other.knowsFieldTimes()
		if slices.Contains(other.newer, g) || anyReplicaWithTimesTakesIt {
			groups = append(groups, g)
		}
	}
	return groups
}

func cross(t *testing.T, first, second peer) {
	options := []string{"--repl-backlog-size", "256mb", "--repl-ping-replica-period", "3600"}
	primary, replica := start(t, first.kind, options...), start(t, second.kind, options...)
	fieldTimes := first.knowsFieldTimes() && second.knowsFieldTimes()
	fillTypes(t, primary)
	link := newProxy(t, primary)
	l := startLoad(t, primary, first.groups()...)
	more := func(n *node) {
		t.Helper()
		before := l.count()
		n.until("work to be done", func() (bool, string) { return t.Failed() || l.count() > before+300, fmt.Sprint(l.count()) })
	}
	more(primary)
	replica.follow(link.Port())
	more(primary)

	before := primary.counters()
	link.Cut()
	replica.untilField("master_link_status", "down")
	more(primary)
	link.Heal()
	replica.untilField("master_link_status", "up")
	primary.assertSyncs(before, 0, 1)

	primary.do("CONFIG", "SET", "repl-backlog-size", "16kb")
	link.Cut()
	replica.untilField("master_link_status", "down")
	end := primary.number("master_repl_offset")
	primary.until("a window that has moved on", func() (bool, string) {
		at := primary.number("repl_backlog_first_byte_offset")
		return at > end+64<<10, fmt.Sprint(at, " of ", end)
	})
	link.Heal()
	replica.untilField("master_link_status", "up")
	primary.assertSyncs(before, 1, 1)
	primary.do("CONFIG", "SET", "repl-backlog-size", "256mb")
	l.untilAllAccepted(primary)
	l.halt()
	replica.holdsTheSame(primary, fieldTimes)

	for range 2 {
		if first.knowsFieldTimes() && !second.knowsFieldTimes() {
			primary.expireShortLivedFields(replica)
		}
		l = startLoad(t, primary, unblocked...)
		more(primary)
		primary.handOverTo(replica)
		l.halt()
		primary, replica, first, second = replica, primary, second, first
		l = startLoad(t, primary, first.groups()...)
		more(primary)
		l.halt()
		replica.holdsTheSame(primary, fieldTimes)
	}
}

// unblocked are groups of templates without commands that wait, because a waiting client
// is disconnected when its primary becomes a replica.
var unblocked = []string{"strings", "hashes", "sketches", "scripts", "keys"}
