package keystats

import (
	"github.com/lockstep-db/lockstep/internal/keymetrics"
	"github.com/lockstep-db/lockstep/server/data/store"
)

// mostConsumerGroups bounds the series of one stream. Some applications create a group for each process.
const mostConsumerGroups = 32

type watchedKey struct {
	keymetrics.Key
	warned bool // the log has said that groups are omitted
}

func (s *Stats) setWatched(keys []keymetrics.Key) {
	s.watched = nil
	for _, key := range keys {
		if key.Database >= s.keyspace.Databases() {
			s.host.Warningf("The watched key %q has no metrics: there is no database %d", key.Name, key.Database)
			continue
		}
		s.watched = append(s.watched, watchedKey{Key: key})
	}
}

// Usage returns the numbers of the metrics. Other goroutines may read them.
func (s *Stats) Usage() (usage keymetrics.Usage) {
	if !s.leavesGroupsToReplicas() {
		usage.Groups = s.periodic.last
	}
	if !s.host.Leads() || s.host.Loading() {
		return usage
	}
	for i := range s.watched {
		if key := &s.watched[i]; s.serves(key.Key) {
			usage.Watched = append(usage.Watched, s.read(key))
		}
	}
	return usage
}

// serves is false in a shard that does not have the key's slot. A 0 from there would hide the owner's value.
func (s *Stats) serves(key keymetrics.Key) bool {
	return !s.keyspace.Sharded() || (key.Database == 0 && !s.keyspace.Hides([]byte(key.Name)))
}

// read reports a missing key as empty, because an empty queue does not exist, and alerts need its series.
func (s *Stats) read(key *watchedKey) keymetrics.WatchedKey {
	result := keymetrics.WatchedKey{Database: key.Database, Name: key.Name}
	e, found := s.keyspace.DB(key.Database).Find([]byte(key.Name))
	if !found || e.Expired(s.host.UnixMilli()) {
		return result
	}
	result.Length, result.Bytes = lengthOf(e), int64(e.Size())
	if e.Type() != store.TypeStream {
		return result
	}
	stream := e.Stream()
	if stream.GroupCount() > mostConsumerGroups && !key.warned {
		key.warned = true
		s.host.Warningf("The watched stream %q has %d consumer groups. Only the first %d by name have metrics",
			key.Name, stream.GroupCount(), mostConsumerGroups)
	}
	next := stream.GroupCursor()
	for range min(stream.GroupCount(), mostConsumerGroups) {
		group := next()
		name := group.Name()
		facts := keymetrics.ConsumerGroup{Name: name[:min(len(name), keymetrics.MaxNameBytes)], Pending: int64(group.Pending())}
		if lag, known := stream.Lag(group); known {
			facts.Lag = &lag
		}
		result.Groups = append(result.Groups, facts)
	}
	return result
}
