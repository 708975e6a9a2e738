package needs

import (
	"errors"
	"slices"
	"strconv"
	"strings"
)

const (
	policy    = "maxmemory-policy"
	databases = "databases"
)

// setting is a directive that applications can notice.
type setting struct {
	name, standard string // standard is Lockstep's default
	// changesResults says that another value means other replies, lost keys or missing messages, and not only other timing.
	changesResults bool
	// spell turns the source's value into one that Lockstep takes; nil: it stays.
	spell func(string) string
	// covers reports whether our value serves clients that expect theirs; nil: only the same one does.
	covers func(ours, theirs string) bool
}

var settings = []setting{
	{name: policy, standard: "noeviction", changesResults: true},
	{name: "notify-keyspace-events", changesResults: true, spell: knownEvents, covers: coversEvents},
	{name: databases, standard: "16", changesResults: true, spell: possibleDatabases, covers: atLeast},
	{name: "stream-idmp-duration", standard: "100", changesResults: true, covers: atLeast},
	{name: "stream-idmp-maxsize", standard: "100", changesResults: true, covers: atLeast},
	{name: "stream-node-max-entries", standard: "100"},
	{name: "stream-node-max-bytes", standard: "4096"},
	{name: "maxmemory-samples", standard: "5"},
	{name: "lfu-log-factor", standard: "10"},
	{name: "lfu-decay-time", standard: "1"},
	{name: "timeout", standard: "0"},
	{name: "busy-reply-threshold", standard: "5000"},
	{name: "tracking-table-max-keys", standard: "1000000"},
	{name: "client-output-buffer-limit", standard: "normal 0 0 0 pubsub 33554432 8388608 60", spell: withoutReplicas},
}

func (s setting) serves(ours, theirs string) bool {
	return ours == theirs || (s.covers != nil && s.covers(ours, theirs))
}

// readSettings asks for one directive at a time, as servers before Redis 7.0 need it.
func (n *Needs) readSettings(ask Ask) error {
	for _, s := range settings {
		reply, err := ask("CONFIG", "GET", s.name)
		switch {
		case errors.Is(err, ErrRefused):
			what := "notify-keyspace-events, databases and other directives"
			if n.Settings[policy] == "" {
				what = policy + ", " + what
			}
			n.Unseen = append(n.Unseen, what+": allow +config|get, or compare them yourself")
			return nil
		case err != nil:
			return err
		case len(reply) != 2: // the server is too old to have it
		case s.spell != nil:
			n.Settings[s.name] = s.spell(reply[1])
		default:
			n.Settings[s.name] = reply[1]
		}
	}
	return nil
}

func atLeast(ours, theirs string) bool { return number(ours) >= number(theirs) }

// number is 0 for a text that is none.
func number(text string) int {
	n, _ := strconv.Atoi(text)
	return n
}

func possibleDatabases(value string) string {
	const most = 16384
	return strconv.Itoa(min(number(value), most))
}

// knownEvents leaves out the classes of types that Lockstep lacks.
func knownEvents(letters string) string {
	return strings.Map(func(letter rune) rune {
		if strings.ContainsRune("AKESTIVg$lshzxetdmnoc", letter) {
			return letter
		}
		return -1
	}, letters)
}

// coversEvents allows for more events than at the source. A stands for all classes of changes, and without a letter
// for a kind of channel no event is published.
func coversEvents(ours, theirs string) bool {
	expand := strings.NewReplacer("A", "g$lshzxet", "d", "").Replace // there are no modules
	ours, theirs = expand(ours), expand(theirs)
	isSilent := !strings.ContainsAny(theirs, "KESTIV") || strings.Trim(theirs, "KESTIV") == ""
	return isSilent || strings.Trim(theirs, ours) == ""
}

// withoutReplicas keeps the limits of applications. Those of replicas belong to the topology, which changes.
func withoutReplicas(limits string) string {
	var kept []string
	for class := range slices.Chunk(strings.Fields(limits), 4) {
		if class[0] == "normal" || class[0] == "pubsub" {
			kept = append(kept, class...)
		}
	}
	return strings.Join(kept, " ")
}
