package top

import (
	"cmp"
	"strconv"
	"strings"
	"time"

	"github.com/lockstep-db/lockstep/api/v1alpha1"
)

// observations are what the collectors have seen of a cluster or a shard set.
type observations struct {
	cluster *v1alpha1.LockstepCluster // nil for a set
	set     *v1alpha1.LockstepShardSet
	shards  []v1alpha1.LockstepCluster
	// readAt is when the resource was last read, and apiProblem why the last try has failed.
	readAt     time.Time
	apiProblem string
	// specUnseenSince is since when the status has been older than the spec; zero if it is not.
	specUnseenSince time.Time
	operator        *operatorObservations    // a set shares them with its shards
	watched         map[string]*observations // of a set: those of each shard whose primary is asked

	servedAt  time.Time // when a primary was last seen to serve clients
	epoch     int64     // the highest that the status or an instance has named
	instances map[string]*instanceObservations
	workloads map[string]workload // by IP address
	slow      []slowEntry
	events    []Event
	// eventsProblem says why the resource's events cannot be watched.
	eventsProblem string
}

// instanceObservations are what one instance has said.
type instanceObservations struct {
	// readings are the last INFOs of one process, the newest last.
	readings []reading
	// acknowledged is the last position that a primary has reported of this instance; nil if none has.
	acknowledged *position
	// problem says why the last try to read INFO has failed; slowProblem and loadProblem do so for their commands.
	problem, slowProblem, loadProblem string
	load                              *profile // nil: sampling is off, or its first window is not complete

	askedSince time.Time
	// shutOut says that problem is about the user's rights or credentials, and full that it is maxclients.
	shutOut, full bool
	script        *runningScript // nil unless the last answer was BUSY
}

// runningScript is why an instance answers BUSY. Its slowEntry is zero if the instance does not tell.
type runningScript struct {
	slowEntry
	seenAt      time.Time
	killCommand string
}

// runningScript is nil unless the instance has just answered BUSY.
func (o *instanceObservations) runningScript(now time.Time) *runningScript {
	if o == nil || o.script == nil || now.Sub(o.script.seenAt) > staleAfter {
		return nil
	}
	return o.script
}

// latest is zero if the instance has never answered.
func (o *instanceObservations) latest() reading {
	if o == nil || len(o.readings) == 0 {
		return reading{}
	}
	return o.readings[len(o.readings)-1]
}

// isSilent reports whether the instance has had the time to answer, and has not.
func (o *instanceObservations) isSilent(now time.Time) bool {
	return now.Sub(o.askedSince) > staleAfter && now.Sub(o.latest().at) > staleAfter
}

// window returns the first and the last of up to so many readings. There must be a reading.
func (o *instanceObservations) window(over int) (first, last reading) {
	return o.readings[max(0, len(o.readings)-over)], o.latest()
}

// rate is by how much the sum of some counters of INFO grows in a second, over up to so many readings. It is nil if
// that is not known.
func (o *instanceObservations) rate(over int, counters ...string) *float64 {
	if o == nil || len(o.readings) < 2 {
		return nil
	}
	first, last := o.window(over)
	growth := 0.0
	for _, counter := range counters {
		before, errBefore := strconv.ParseFloat(first.info[counter], 64)
		if _, listed := first.info[counter]; !listed && strings.HasPrefix(counter, errorCounter) { // there was no such error yet
			before, errBefore = 0, nil
		}
		after, errAfter := strconv.ParseFloat(last.info[counter], 64)
		if errBefore != nil || errAfter != nil || after < before { // CONFIG RESETSTAT lets counters fall
			return nil
		}
		growth += after - before
	}
	if !last.at.After(first.at) {
		return nil
	}
	return new(growth / last.at.Sub(first.at).Seconds())
}

// reading is one reply to INFO.
type reading struct {
	at   time.Time
	info info
	// overtaken says that something has happened since which the reading may not know of, however young it is.
	overtaken bool
}

func (r reading) fresh(now time.Time) bool {
	return r.info != nil && !r.overtaken && now.Sub(r.at) <= staleAfter
}

// overtake marks the latest reading, if there is one.
func (o *instanceObservations) overtake() {
	if n := len(o.readings); n > 0 {
		o.readings[n-1].overtaken = true
	}
}

// noteEpoch doubts what primaries of earlier epochs have said before this one began. Otherwise a primary that was killed a
// second ago would seem to accept writes beside its successor. One that really does so says it again.
func (o *observations) noteEpoch(epoch int64) {
	if epoch <= o.epoch {
		return
	}
	o.epoch = epoch
	for _, other := range o.instances {
		if r := other.latest(); r.leads(r.at) && r.info.orZero("lockstep_role_epoch") < epoch {
			other.overtake()
		}
	}
}

// info has the fields of INFO, or those within one of its lines.
type info map[string]string

// errorCounter begins the name of the counter of each kind of error.
const errorCounter = "errorstat_"

// parseInfo reduces the lines about errors and commands to their counts.
func parseInfo(text string) info {
	fields := parsePairs(strings.ReplaceAll(text, "\r", ""), "\n", ":")
	for name, value := range fields {
		if strings.HasPrefix(name, errorCounter) || strings.HasPrefix(name, "cmdstat_") {
			counts := parsePairs(value, ",", "=")
			fields[name] = cmp.Or(counts["count"], counts["calls"])
		}
	}
	return fields
}

// subtract lowers a counter, if there is one of that name.
func (i info) subtract(name string, n int64) {
	if count := i.number(name); count != nil {
		i[name] = strconv.FormatInt(*count-n, 10)
	}
}

func parsePairs(text, between, within string) info {
	pairs := info{}
	for pair := range strings.SplitSeq(text, between) {
		if name, value, found := strings.Cut(pair, within); found {
			pairs[name] = value
		}
	}
	return pairs
}

// number is nil if the field is missing.
func (i info) number(name string) *int64 {
	n, err := strconv.ParseInt(i[name], 10, 64)
	if err != nil {
		return nil
	}
	return &n
}

// orZero is for fields whose absence means none.
func (i info) orZero(name string) int64 {
	if n := i.number(name); n != nil {
		return *n
	}
	return 0
}

// position is where an instance's data ends in a replication stream.
type position struct {
	history string // the replication ID
	offset  int64
	at      time.Time // when that was so; zero if that is not known
}

// link is a replica as its primary sees it.
type link struct {
	instanceID string // empty for a replica from outside
	host       string
	online     bool
	offset     int64 // acknowledged
	silence    time.Duration
}

func (i info) links() (links []link) {
	for n := 0; i["slave"+strconv.Itoa(n)] != ""; n++ {
		fields := parsePairs(i["slave"+strconv.Itoa(n)], ",", "=")
		links = append(links, link{
			instanceID: i["lockstep_link_instance_id"+strconv.Itoa(n)], host: fields["ip"], online: fields["state"] == "online",
			offset: fields.orZero("offset"), silence: time.Duration(fields.orZero("lag")) * time.Second,
		})
	}
	return links
}

// linkOf finds an instance among the replicas in a primary's INFO. One that has reconnected is listed twice for a while.
func (o *observations) linkOf(m v1alpha1.Member, primary info) (newest link, found bool) {
	id := m.InstanceID
	if own := o.instances[m.Name].latest().info["lockstep_instance_id"]; own != "" {
		id = own
	}
	for _, l := range primary.links() {
		byID := l.instanceID != "" && l.instanceID == id
		byAddress := l.instanceID == "" && (o.workloads[l.host].name == "pod/"+m.Name || strings.HasPrefix(l.host, m.Name+"."))
		if byID || byAddress {
			newest, found = l, true
		}
	}
	return newest, found
}

// workload is what has an address.
type workload struct {
	name    string // empty: not known
	expires time.Time
}

// slowEntry is one of a slow log. Of its arguments only the first key is kept.
type slowEntry struct {
	runID    string // of the process; with id it identifies the entry
	id       int64
	at       time.Time // on the server's clock
	endedAt  time.Time // on ours
	instance string
	took     time.Duration
	command  string
	key      *string // nil: it has none
	client   client
	port     string // the client's
	workload string // as soon as it was known, since the pod may be gone long before the entry is
}

type client struct {
	host, name, user string
	stream           bool // the replication stream
}

// profile is a reply to LOADPROFILE.
type profile struct {
	endedAt        time.Time
	window         time.Duration
	total          cost
	clients        []clientCost
	keys, commands []namedCost
}

type cost struct {
	time  time.Duration
	calls int64
}

type clientCost struct {
	client
	cost
}

type namedCost struct {
	name     string
	database int64
	cost
	samples int64
}
