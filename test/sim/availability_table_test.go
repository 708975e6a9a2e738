package sim

import (
	"flag"
	"math/rand/v2"
	"os"
	"regexp"
	"runtime"
	"slices"
	"strings"
	"sync"
	"testing"
)

var (
	everyNth       = flag.Int("situations-every", 40, "play every so-manieth situation of lasting faults; 1 plays all")
	oneSituation   = flag.String("situation", "", "play this situation alone, and print its transcripts, as in \"quorum killed well lags\"")
	situationsLike = flag.String("situations-like", "", "play all situations that match this expression, as in \"^auto .*pending\"")
	updateTable    = flag.Bool("update-table", false, "play all situations, or those of -situations-like, into "+availabilityTable)
)

const availabilityTable = "testdata/availability.table"

const tableHeading = `# What a cluster does when each instance has one lasting fault. Written by "make availability-table".
#
# A line has the durability, the state of the primary and the states of the replicas. Then comes a result for each order of the
# faults: the replicas' first, all together, and the primary's first. A planned move has only the first order.
#
# A result is the oracle's verdict with its obstacle, a colon, and what has happened: "served", or the reason of the operator's wait.
# Each ">" is a command that the status has advised. ",then:" is a further wait after the faults have ended. "!" is a disagreement.
`

// situations lists all of two and three instances, and a sample of those with five, with ephemeral storage and of a shard.
func situations() []situation {
	return append(situationsOf(sortedKeys(durabilities)...), situationsOf(auto)...)
}

func situationsOf(modes ...string) (all []situation) {
	dice := rand.New(rand.NewPCG(17, 17))
	draw := func(states []state) state { return states[dice.IntN(len(states))] }
	// Without a volume there is nothing to mount again, and a new pod would lose the data that the kubelet's back-off holds up.
	needsVolume := func(s state) bool { return s.name == "shut-down" || s.name == "backed-off" || s.name == "pending" }
	ofEphemeral := func(states []state) []state { return slices.DeleteFunc(slices.Clone(states), needsVolume) }
	for _, durability := range modes {
		for _, primary := range slices.Concat(statesOfAnyInstance, plannedMoves) {
			for n, first := range statesOfAReplica {
				all = append(all, situation{durability: durability, primary: primary, replicas: []state{first}})
				for _, second := range statesOfAReplica[n:] {
					all = append(all, situation{durability: durability, primary: primary, replicas: []state{first, second}})
				}
			}
		}
		for n, first := range statesOfAReplica {
			for _, second := range statesOfAReplica[n:] {
				all = append(all, situation{durability: durability, primary: scaleDown, replicas: []state{first, second}})
			}
		}
		for range 30 {
			five := []state{well, draw([]state{well, draw(statesOfAReplica)}), draw(statesOfAReplica), draw(statesOfAReplica)}
			all = append(all, situation{durability: durability, primary: draw(statesOfAnyInstance), replicas: five})
			three := []state{draw(ofEphemeral(statesOfAReplica)), draw(ofEphemeral(statesOfAReplica))}
			all = append(all, situation{durability, withoutVolumes, draw(ofEphemeral(statesOfAnyInstance)), three})
		}
	}
	for _, durability := range modes {
		for range 30 {
			replicas := []state{draw([]state{well, draw(statesOfAReplica)}), draw(statesOfAReplica)}
			all = append(all, situation{durability, asShard, draw(statesOfAnyInstance), replicas})
		}
	}
	return all
}

func (s situation) orders() []order {
	isPlanned := func(move state) bool { return move.name == s.primary.name }
	if isPlanned(scaleDown) || slices.ContainsFunc(plannedMoves, isPlanned) {
		return []order{replicasFirst}
	}
	return []order{replicasFirst, together, primaryFirst}
}

// line plays a situation in each order, and returns its line of the table.
func (s situation) line(t *testing.T) string {
	line := s.String()
	for _, o := range s.orders() {
		w, outcome := playSituation(s, o, 0)
		if *oneSituation != "" {
			t.Logf("%s\n%s", o, strings.Join(w.transcript, "\n"))
		}
		if w.broken != "" {
			t.Errorf("%s, %s: %s: %.600s", s, o, outcome, w.broken)
			outcome = "!" + outcome
		}
		line += " | " + outcome
	}
	return line
}

// inSituation plays a line of the table. The seed chooses the order, and varies the timing.
func inSituation(name string) func(seed uint64) *world {
	return func(seed uint64) *world {
		all := situations()
		s := all[slices.IndexFunc(all, func(s situation) bool { return s.String() == name })]
		w, _ := playSituation(s, s.orders()[seed%uint64(len(s.orders()))], seed)
		return w
	}
}

func chosenSituations() (chosen []situation) {
	like, every := regexp.MustCompile(*situationsLike), *everyNth
	if *updateTable || *situationsLike != "" {
		every = 1
	}
	for n, s := range situations() {
		isSampled := *oneSituation == "" && n%every == 0 && like.MatchString(s.String())
		if isSampled || s.String() == *oneSituation {
			chosen = append(chosen, s)
		}
	}
	return chosen
}

// writeTable writes the lines of the situations that were played, and keeps those of all others.
func writeTable(t *testing.T, played []string) {
	lineOf := map[string]string{}
	for _, line := range slices.Concat(readTable(t), played) {
		name, _, _ := strings.Cut(line, " |")
		lineOf[strings.Join(strings.Fields(name), " ")] = line
	}
	table := tableHeading + "\n"
	for _, s := range situations() {
		table += lineOf[s.String()] + "\n"
	}
	if err := os.WriteFile(availabilityTable, []byte(table), 0o644); err != nil {
		t.Fatal(err)
	}
}

func TestWritesReturnWheneverTheyCan(t *testing.T) {
	chosen := chosenSituations()
	if len(chosen) == 0 {
		t.Fatalf("%s has no situation %q", availabilityTable, *oneSituation)
	}
	lines, next := make([]string, len(chosen)), make(chan int)
	var players sync.WaitGroup
	for range runtime.GOMAXPROCS(0) {
		players.Go(func() {
			for n := range next {
				lines[n] = chosen[n].line(t)
			}
		})
	}
	for n := range chosen {
		next <- n
	}
	close(next)
	players.Wait()

	if *updateTable {
		writeTable(t, lines)
		return
	}
	table := readTable(t)
	for _, line := range lines {
		if !slices.Contains(table, line) {
			t.Errorf("%s lacks this line; if the change is meant, run make availability-table and read the diff:\n%s",
				availabilityTable, line)
		}
	}
}

func readTable(t *testing.T) []string {
	table, err := os.ReadFile(availabilityTable)
	if err != nil {
		t.Fatal(err)
	}
	return strings.Split(string(table), "\n")
}
