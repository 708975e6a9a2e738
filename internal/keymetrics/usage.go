package keymetrics

import "time"

// Usage are the numbers of the keys and the groups of keys that the configuration names.
type Usage struct {
	Watched []WatchedKey
	Groups  *Groups // nil: this server has not counted any
}

// WatchedKey describes one key. A missing key has the length 0.
type WatchedKey struct {
	Database      int
	Name          string
	Length, Bytes int64
	Groups        []ConsumerGroup // of a stream
}

// ConsumerGroup is a consumer group of a watched stream.
type ConsumerGroup struct {
	Name    string
	Pending int64
	Lag     *int64 // nil: not known
}

// Groups is the result of one complete walk through all keys.
type Groups struct {
	Completed time.Time
	Groups    []Group
}

// Group sums up the keys of one database for which a pattern is the first that matches.
type Group struct {
	Database                     int
	Pattern                      string
	Keys, Bytes, PersistentBytes int64
}
