package instance

// StandbyTerms make an Origin the source of a standby cluster.
type StandbyTerms struct {
	// KeepData holds the link back until the source is a primary that has all of this
	// instance's data. Meanwhile the instance serves its own stream, which has ended.
	KeepData bool `json:"keepData,omitempty"`
	// Discard is a replication ID whose data KeepData does not protect.
	Discard string `json:"discard,omitempty"`
}

// StandbyState is what the primary of a standby cluster knows of its source.
type StandbyState struct {
	// Waits says why KeepData holds the link back; empty when it does not.
	Waits string `json:"waits,omitempty"`
	// Diverged: it waits because following would lose data.
	Diverged bool `json:"diverged,omitempty"`
	// SourceDemoted: the source has become a standby, and its stream has ended.
	SourceDemoted bool `json:"sourceDemoted,omitempty"`
	// Drained: the source was left with all of that stream.
	Drained bool `json:"drained,omitempty"`
	// LagMillis is how long ago the source last had nothing that this instance lacks; nil when unknown.
	LagMillis *int64 `json:"lagMillis,omitempty"`
	// LagBytes is what this instance lacks of the source's last known offset; nil when unknown.
	LagBytes *int64 `json:"lagBytes,omitempty"`
	// TooSlow begins as SlowLink.String while the lag grows, or while the source defers a full resync for that reason.
	TooSlow string `json:"tooSlow,omitempty"`
}
