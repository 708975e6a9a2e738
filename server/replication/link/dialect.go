package link

import (
	"strconv"
	"strings"

	"github.com/lockstep-db/lockstep/server/disk/rdb"
	"github.com/lockstep-db/lockstep/server/replication"
)

// Replicas of different families read times of hash fields in different dialects, and a
// replica that meets a dialect that it does not know stops there. So as soon as a data
// set has such times, a replica's introduction decides which snapshot it gets.

// fieldTimes says in which dialects a replica can read times of hash fields.
type fieldTimes uint8

const (
	noFieldTimes     fieldTimes = iota // Redis before 7.4 and Valkey before 9.0, or unknown
	timesAsRedis                       // Redis from 8.0 on
	timesAsValkey                      // Valkey from 9.0 on
	timesInAnyManner                   // this server
	timesUnwanted                      // an export that does without them
)

// learnCapability handles REPLCONF capa. Redis does not send its version, but only Redis
// from 8.0 on has the capability rdb-channel-repl.
func (f *Feed) learnCapability(name string) {
	switch strings.ToLower(name) {
	case "eof":
		f.eof = true
	case "psync2":
		f.psync2 = true
	case "rdb-channel-repl":
		f.fieldTimes = timesAsRedis
	case replication.ReadsAllDialects:
		f.fieldTimes = timesInAnyManner
	case replication.TellsFreshness:
		f.wantsFreshness = true
	case replication.TellsPosition:
		f.wantsPosition = true
	case replication.DropsFieldTTLs:
		f.fieldTimes = timesUnwanted
	}
}

// learnVersion handles REPLCONF version, which Valkey sends from 8.0 on.
func (f *Feed) learnVersion(version string) {
	major, _, _ := strings.Cut(version, ".")
	if n, err := strconv.Atoi(major); err == nil && n >= 9 && f.fieldTimes == noFieldTimes {
		f.fieldTimes = timesAsValkey
	}
}

// dialect is the one in which the replica gets the most data.
func (f *Feed) dialect() rdb.Dialect {
	isExport := f.rdbOnly || f.legacy // no stream follows that would delete the fields
	switch {
	case f.fieldTimes == timesAsRedis:
		return rdb.ForRedis
	case f.fieldTimes == timesAsValkey:
		return rdb.ForValkey
	case f.fieldTimes == noFieldTimes && isExport:
		return f.node.FileDialect()
	}
	return rdb.Common
}

// FileDialect is that of a snapshot of the present data whose reader is unknown. Other servers skip the times in the
// common dialect, and would keep the fields for ever. In any other they keep the times, or refuse the file.
func (n *Node) FileDialect() rdb.Dialect {
	switch format := n.Host.Config().FieldTTLFormat; {
	case !n.Host.HasFieldTimes(), format == "none":
		return rdb.Common
	case format == "valkey":
		return rdb.ForValkey
	}
	return rdb.ForRedis
}

// takes reports whether a replica gets all that it can hold from a snapshot in a dialect.
// timed says that the snapshot has times of hash fields; without them every replica does.
func (f *Feed) takes(d rdb.Dialect, timed bool) bool {
	return !timed || f.fieldTimes == timesInAnyManner || f.dialect() == d
}

// nextDialect is the dialect of the next snapshot: that of the replica that has waited
// longest and needs a certain one.
func (n *Node) nextDialect() rdb.Dialect {
	if n.Host.HasFieldTimes() {
		for _, f := range n.feeds {
			if f.progress.Phase == replication.WaitingSnapshot && f.fieldTimes != timesInAnyManner {
				return f.dialect()
			}
		}
	}
	return n.FileDialect() // a Lockstep replica keeps the snapshot as its own file
}

// FollowedByOthers reports whether a replica that is not a Lockstep server has ever
// followed this server. It may not know the newest commands, and it may come back for the
// part of the stream that is written now.
func (n *Node) FollowedByOthers() bool { return n.others }
