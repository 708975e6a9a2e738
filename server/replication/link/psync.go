package link

import (
	"strconv"
	"strings"

	"github.com/lockstep-db/lockstep/server/net/resp"
	"github.com/lockstep-db/lockstep/server/replication"
)

// Refusals, as Redis spells them.
const (
	notInteger = "ERR value is not an integer or out of range"
	syntax     = "ERR syntax error"
)

func (n *Node) serverState() replication.ServerState {
	return replication.ServerState{History: n.history, Window: n.reach(), IsReplica: n.Follows(), LinkUp: !n.Stale(), FailingOver: n.FailingOver}
}

// feedsClusterWithoutLink reports whether this server is the primary of a cluster that follows an origin, and has data to pass on
// while that origin is down. It may hold the last copy then, so its own replicas must not wait for the link.
func (n *Node) feedsClusterWithoutLink() bool {
	u := n.uplink
	return n.Role != nil && u != nil && u.to.Hello == nil && u.phase != copying && n.resumable && n.Whole()
}

// TakesOver reports whether ask hands the primary's role to this server, which has to
// Promote then before it answers.
func (n *Node) TakesOver(ask replication.Ask) bool {
	answer, _ := replication.AnswerPSYNC(n.serverState(), ask)
	return answer == replication.AnswerPromoteThenDecide
}

// PSync answers a replica that asks for the stream from a byte on: the replica either
// continues with its present data, or gets a full copy. If neither is possible, refusal
// is the error for the replica.
func (f *Feed) PSync(ask replication.Ask) (refusal string) {
	n := f.node
	if h := f.hello; h != nil {
		// What the hello was answered with is out of date if an election has come between the two.
		if answer, ours := n.Role.Introduced(h.Epoch, h.InstanceID); answer == HelloStale {
			return "STALEEPOCH " + strconv.FormatUint(ours, 10)
		}
	}
	state := n.serverState()
	state.LinkUp = state.LinkUp || (f.hello != nil && n.feedsClusterWithoutLink())
	answer, why := replication.AnswerPSYNC(state, ask)
	switch answer {
	case replication.AnswerContinue:
		if !f.takeShortcut() {
			f.goOn(ask, why)
		}
	case replication.AnswerFull:
		if f.archiver && !f.rdbOnly { // it may prefer another server for the snapshot
			return "ERR The stream cannot be continued (" + why.String() + ")"
		}
		if refusal := f.resyncDeferred(); refusal != "" {
			return refusal
		}
		f.resynced = true
		n.Logger.Noticef("Replica %s asks for synchronization with history %s from byte %d: %s", f, ask.ID, ask.Next, why)
		if why != replication.FullAsked {
			n.Stats.Refused++
		}
		f.awaitSnapshot()
	default:
		return answer.Error()
	}
	return ""
}

// Sync answers SYNC, the synchronization from before PSYNC: a snapshot and then the
// stream, without a history and without acknowledgements.
func (f *Feed) Sync() (refusal string) {
	if a, _ := replication.AnswerPSYNC(f.node.serverState(), replication.Ask{ID: "?", Next: -1}); a.Error() != "" {
		return a.Error()
	}
	f.legacy, f.progress.NeverAcks = true, true
	f.node.Logger.Noticef("Replica %s asks for synchronization (SYNC)", f)
	f.awaitSnapshot()
	return ""
}

// goOn lets a replica continue with its present data. It forces no SELECT, because the
// replica remembers its database.
func (f *Feed) goOn(ask replication.Ask, why replication.Continuation) {
	n := f.node
	cursor, err := n.log.Cursor(ask.Next)
	inMemory := err == nil
	if !inMemory && n.disk == nil {
		// The window was asked a moment ago; should it disagree, everything is right.
		f.awaitSnapshot()
		return
	}
	n.Stats.Partial++
	f.attach()
	f.missedThrough = n.Offset()
	f.measureCatchUp()
	if inMemory {
		f.cursor = cursor
	} else {
		f.lookBack(ask.Next)
	}
	f.head = replication.AppendContinue(f.head, n.history, f.psync2)
	f.framed = true
	f.goOnline()
	from := "backlog"
	if !inMemory {
		from = "the log on disk"
	}
	n.Logger.Noticef("Partial resynchronization request from %s accepted (%s). Sending %d bytes of %s starting from offset %d.",
		f, why, n.Offset()-ask.Next+1, from, ask.Next)
	f.Send()
}

// Filtered reports whether the replica has asked for a filtered snapshot, whose size is
// not known beforehand, but does not understand such snapshots.
func (f *Feed) Filtered() bool { return f != nil && f.noData && !f.eof }

// Introduce handles REPLCONF before PSYNC, by which a replica introduces itself. words
// are the arguments, and reply is the status line that answers them.
func (f *Feed) Introduce(words [][]byte) (reply, refusal string) {
	if len(words) == 3 && string(words[0]) == "lockstep-hello" { // no other spelling: the host has checked who sends this one
		return f.hear(string(words[1]), string(words[2]))
	}
	if len(words)%2 != 0 {
		return "", syntax
	}
	for i := 0; i < len(words); i += 2 {
		if refusal := f.option(string(words[i]), words[i+1]); refusal != "" {
			return "", refusal
		}
	}
	if n := f.node; f.wantsPosition && n.Freshness != nil {
		f.wantsPosition = false
		return "OK " + replication.SpellLineage(n.history, n.Offset()) + replication.SpellFreshness(n.Freshness.Left(n.Clock.Now())), ""
	}
	return "OK", ""
}

// option handles one pair of REPLCONF. It accepts unknown capabilities, because a
// capability is only used when both sides have it.
func (f *Feed) option(name string, value []byte) (refusal string) {
	n, isInt := resp.ParseInt(value)
	switch strings.ToLower(name) {
	case "listening-port":
		if !isInt {
			return notInteger
		}
		f.port = int(n)
	case "ip-address":
		f.ip = string(value)
	case "capa":
		f.learnCapability(string(value))
		f.offer.Learn(string(value))
	case "rdb-only":
		if !isInt {
			return notInteger
		}
		f.rdbOnly = n == 1
	case "rdb-filter-only":
		return f.filter(string(value))
	case "version":
		f.learnVersion(string(value))
	default:
		return "ERR Unrecognized REPLCONF option: " + name
	}
	return ""
}

// filter handles rdb-filter-only, which lists the wanted kinds of data. Snapshots for
// replicas have only keys, so a replica that wants certain other kinds gets no data.
func (f *Feed) filter(kinds string) (refusal string) {
	f.noData = false
	for _, k := range strings.Fields(kinds) {
		if !strings.EqualFold(k, "functions") {
			return "ERR Unsupported rdb-filter-only option: " + k
		}
		f.noData = true
	}
	return ""
}

// hear passes another instance's introduction to the role. If the two may work together,
// the reply describes this server's stream.
func (f *Feed) hear(epoch, id string) (reply, refusal string) {
	n := f.node
	theirs, err := strconv.ParseUint(epoch, 10, 64)
	if n.Role == nil || err != nil {
		return "", "ERR Unrecognized REPLCONF option: lockstep-hello"
	}
	switch answer, ours := n.Role.Introduced(theirs, id); answer {
	case HelloNewer:
		return "", "FENCED epoch " + strconv.FormatUint(theirs, 10) + " is newer"
	case HelloStale:
		return "", "STALEEPOCH " + strconv.FormatUint(ours, 10)
	}
	f.hello = &replication.Hello{Epoch: theirs, InstanceID: id}
	reply = "OK " + replication.SpellLineage(n.leadersHistory(), n.Offset())
	if f.wantsFreshness && n.Freshness != nil {
		reply += replication.SpellFreshness(n.Freshness.Left(n.Clock.Now()))
	}
	return reply, ""
}

// leadersHistory is the stream's history as the server knows it that writes the stream. A former primary that takes
// its copy here learns from it which of its writes are lost. A replica's own history would make them too many: it
// leaves the old name where the replica was at the failover, or does not have that name at all.
func (n *Node) leadersHistory() replication.History {
	if u := n.uplink; u != nil && u.primaryHistory.ID == n.history.ID {
		return u.primaryHistory
	}
	return n.history
}

// Acknowledge handles REPLCONF ACK offset [FACK offset] [LEASE received]. words are the
// arguments after ACK. It never has a reply.
func (f *Feed) Acknowledge(words [][]byte) {
	if !f.Attached() || len(words) == 0 {
		return
	}
	offset, ok := resp.ParseInt(words[0])
	if !ok {
		return
	}
	opened := f.progress.Ack(offset, f.node.Clock.Now())
	for i := 1; i+1 < len(words); i += 2 {
		n, ok := resp.ParseInt(words[i+1])
		switch word := string(words[i]); {
		case !ok:
		case strings.EqualFold(word, "lease"):
			f.received = max(f.received, n)
			f.leaseAcked(n)
		case strings.EqualFold(word, "fack"):
			f.diskNext = max(f.diskNext, n+1)
		}
	}
	if hasNewWrites, wasNeeded := f.node.countAck(f); hasNewWrites {
		f.judgeAck(wasNeeded)
	}
	if opened {
		f.kick()
	}
}
