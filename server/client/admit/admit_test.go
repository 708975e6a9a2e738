package admit

import (
	"testing"

	"github.com/lockstep-db/lockstep/server/data/command"
	"github.com/lockstep-db/lockstep/server/data/script"
)

var (
	set     = Command{Class: Writes, Flags: command.Write | command.DenyOOM}
	del     = Command{Class: Writes | FreesDisk, Flags: command.Write}
	get     = Command{Class: Reads, Flags: command.ReadOnly}
	ownGet  = Command{Class: Reads | OwnSlot, Flags: command.ReadOnly}
	ping    = Command{Class: Ping | ForSubscribers}
	eval    = Command{Class: ForPrimary, Flags: command.MayReplicate | command.NoScript | command.Stale}
	multi   = Command{Class: Immediate | BeginsMulti | ForPrimary}
	brpop   = Command{Class: Writes, Flags: command.Write | command.Blocking}
	publish = Command{Class: Publishes | ForPrimary, Flags: command.PubSub | command.MayReplicate}
)

func (c Command) by(s Session) Command { c.Session = s; return c }
func (c Command) at(e Entry) Command   { c.Entry = e; return c }

const (
	replica = Managed | Replica | Following | Passive
	yielded = Managed | Fenced | Passive | HandedOver
	expired = Managed | LeaseExpired
)

func TestVerdicts(t *testing.T) {
	for _, tt := range []struct {
		name   string
		cmd    Command
		state  State
		action Action
		reason Reason
		reply  Need
	}{
		{"without an operator a write needs no lease", set, 0, Run, 0, 0},
		{"in a cluster it does", set, Managed, Run, 0, Lease},
		{"so does a message", publish, Managed, Run, 0, Lease},
		{"but not a replica's", publish, replica, Run, 0, 0},
		{"an asynchronous read needs none", get, expired, Run, 0, 0},
		{"a quorum read waits for what it shows", get, Managed | Quorum, Run, 0, Lease | Revealed},
		{"and is refused without the lease", get, expired | Quorum | Unconfirmed, Refuse, MayBeStale, 0},
		{"a writer is sent away then", set, expired, Disconnect, NoLease, 0},
		{"unless acknowledgements are unread", set, expired | LeasePending, Wait, NoLease, 0},
		{"a script that may write waits as well", eval, expired | LeasePending, Wait, NoLease, 0},
		{"a stream never waits", eval.by(FromStream), expired | LeasePending | WritesPaused | AllPaused, Run, 0, 0},
		{"a slow script is the real reason", set, expired | Busy, Refuse, ScriptBusy, 0},
		{"a stranger learns nothing of the state", set.by(Anonymous), replica | OutOfMemory, Refuse, NoAuth, 0},
		{"memory comes before the disk", set, OutOfMemory | AOFFailed, Refuse, NoMemory, 0},
		{"but not in a script", set.at(ScriptCall), OutOfMemory | AOFFailed, Refuse, NoDisk, 0},
		{"a full volume takes deletions", del, VolumeFull, Run, 0, 0},
		{"unless replicas are missing", del, VolumeFull | FewReplicas, Refuse, NoDisk, 0},
		{"Sentinel learns of the disk", ping, SaveFailed, Refuse, NoDisk, 0},
		{"a write pause lets reads through", get, WritesPaused, Run, 0, 0},
		{"but no script that may write: the successor of a switchover would lack that", eval, Managed | WritesPaused, Wait, Pause, 0},
		{"and no message, which is in the stream too", publish, Managed | WritesPaused, Wait, Pause, 0},
		{"no transaction begins in a switchover", multi, Managed | HandingOver | WritesPaused, Wait, Pause, 0},
		{"but in another pause", multi, Managed | WritesPaused, Run, 0, 0},
		{"a write waits behind one that has waited long", set, Managed | Quorum | RepliesLag, Wait, Pause, 0},
		{"a plain script begins then", eval, Managed | RepliesLag, Run, 0, 0},
		{"and waits at its first write", Script{Restartable: true}.Calls(set.at(ScriptCall)), Managed | RepliesLag, Wait, Pause, 0},
		{"a message does not wait", publish, Managed | Quorum | RepliesLag, Run, 0, Lease},
		{"silent replicas have a write refused", set, Managed | Quorum | QuorumLost, Refuse, NoQuorum, 0},
		{"but not a blocking one", brpop, Managed | Quorum | QuorumLost, Wait, NoQuorum, 0},
		{"nor a message, which stays out of the stream", publish, Managed | Quorum | QuorumLost, Run, 0, 0},
		{"a write waits for growth", set, Managed | AwaitsGrowth, Wait, Growth, 0},
		{"also before a transaction queues it", set.by(InMulti), Managed | AwaitsGrowth, Wait, Growth, 0},
		{"and after it was blocked", set.at(Unblocked), Managed | AwaitsGrowth, Wait, Growth, 0},
		{"a script without flags begins", eval, Managed | AwaitsGrowth, Run, 0, 0},
		{"unless scripts have taken too much", Command{Class: Overdraws, Flags: eval.Flags}, Managed | AwaitsGrowth, Wait, Growth, 0},
		{"it waits when it needs memory", Script{Restartable: true}.Calls(set.at(ScriptCall)), Managed | AwaitsGrowth, Wait, Growth, 0},
		{"but not for a deletion", Script{Restartable: true}.Calls(del.at(ScriptCall)), Managed | AwaitsGrowth, Run, 0, Lease},
		{"a script that has had an effect does not wait for growth", set.at(ScriptCall), Managed | AwaitsGrowth, Run, 0, Lease},
		{"nor does a deletion", del, Managed | AwaitsGrowth, Run, 0, Lease},
		{"nor a message", publish, Managed | AwaitsGrowth, Run, 0, Lease},
		{"nor a stream", set.by(FromStream), Managed | AwaitsGrowth, Run, 0, 0},
		{"a write that is refused anyway does not wait for growth", set, expired | AwaitsGrowth, Disconnect, NoLease, 0},
		{"a transaction queues", set.by(InMulti), 0, Queue, 0, 0},
		{"a replica redirects", get.by(FollowsRedirects), replica, Redirect, AtPrimary, 0},
		{"except after READONLY", get.by(FollowsRedirects | ReadsReplicas), replica, Run, 0, 0},
		{"a write waits for the successor", set.by(Portable), yielded, Wait, PrimaryUnknown, 0},
		{"and then goes there", set.by(Portable), replica | Proxying, Proxy, 0, 0},
		{"a blocked read does not", get.by(Portable).at(Unblocked), yielded | Quorum | Unconfirmed, Refuse, MayBeStale, 0},
		{"a blocked command is refused before it is paused", set.at(Unblocked), WritesPaused | OutOfMemory, Refuse, NoMemory, 0},
		{"and waits for the address as a request does", get.by(FollowsRedirects).at(Unblocked), Following | FailingOver, Wait, PrimaryUnknown, 0},
		{"MIGRATE keeps its keys in a pause", del.at(MigrateEnd), WritesPaused, Wait, Pause, 0},
		{"but not for back pressure", del.at(MigrateEnd), Throttled, Run, 0, 0},
		{"a script's message disconnects as a client's does", publish.at(ScriptCall), expired, Disconnect, NoLease, 0},
		{"a script that has written goes on", set.at(ScriptRest), expired | OutOfMemory, Run, 0, Lease},
		{"within its rights", set.at(ScriptRest).by(Forbidden), 0, Refuse, NoPermission, 0},
		{"a *_RO command starts no script that writes", Script{ReadOnly: true}.Start(0), 0, Refuse, ScriptMayNotWrite, 0},
		{"another shard's message outlasts a slow script", publish.by(FromShard), Busy, Wait, ScriptBusy, 0},
		{"a replica reads after READONLY", ownGet.by(ReadsReplicas), replica, Run, 0, 0},
		{"but not before it has the data", ownGet.by(ReadsReplicas), Following | Unsynced, Redirect, Moved, 0},
		{"nor when its data is too old", ownGet.by(ReadsReplicas), replica | Outdated, Redirect, Moved, 0},
		{"an instance without a copy answers no read", get, replica | Unproven, Refuse, NoCopy, 0},
		{"one that is too far behind sends its readers away", get, replica | Outdated, Disconnect, TooOld, 0},
		{"also those of a script", get.at(ScriptCall), replica | Outdated, Disconnect, TooOld, 0},
		{"but it answers what needs no data", ping, replica | Outdated, Run, 0, 0},
		{"a primary that was only busy lets a read wait", get, expired | Outdated | LeasePending, Wait, TooOld, 0},
		{"it keeps a client that has dialed it", ownGet, replica, Redirect, Moved, 0},
		{"but not one that would be redirected in a circle", ownGet.by(ByService), replica, Disconnect, Moved, 0},
		{"allow-oom holds for the calls", Script{Flags: script.AllowOOM}.Calls(set.at(ScriptCall)), OutOfMemory, Run, 0, 0},
	} {
		if v := Decide(tt.cmd, tt.state); v.Action != tt.action || v.Reason != tt.reason || v.Reply != tt.reply {
			t.Errorf("%s: got %+v, want action %d, reason %d, reply %d", tt.name, v, tt.action, tt.reason, tt.reply)
		}
	}
}

func TestNoEntryAcknowledgesAWriteWithoutTheRole(t *testing.T) {
	for entry := range Entries {
		for _, role := range []State{Unassigned, Fenced, Replica, Relay, LeaseExpired} {
			for by := Session(0); by < 2*Portable; by += 4 { // all clients but streams and replicas
				v := Decide(del.at(entry).by(by), Managed|role|VolumeFull)
				if begun := entry == Queued || entry == ScriptRest; v.Action == Run && (!begun || v.Reply&Lease == 0) {
					t.Fatalf("entry %d, role %b, client %b: %+v", entry, role, by, v)
				}
				if entry.Nested() && v.Action != Run && v.Action != Refuse && v.Action != Disconnect {
					t.Fatalf("the nested entry %d cannot carry out %+v", entry, v)
				}
			}
		}
	}
}

func TestNoEntryRunsACommandOfAnotherShard(t *testing.T) {
	for entry := range Entries {
		for _, c := range []Command{get, set, publish} {
			c.Class |= ForeignSlot
			if v := Decide(c.at(entry), 0); v.Reason != Moved || (v.Action == Redirect) == entry.Nested() {
				t.Errorf("%+v: %+v", c.at(entry), v)
			}
		}
	}
}

func TestNoEntryRunsACommandWhoseSlotIsHeld(t *testing.T) {
	for entry := range Entries {
		for _, c := range []Command{get, set, publish} {
			c.Class |= HeldSlot
			if v := Decide(c.at(entry), Managed); v.Reason != SlotHeld || (v.Action == Wait) == entry.Nested() {
				t.Errorf("%+v: %+v", c.at(entry), v)
			}
		}
	}
}

func TestOnlyAClientThatFollowsRedirectsIsDismissedWithOne(t *testing.T) {
	for session, want := range map[Session]Reason{0: RoleEnded, FollowsRedirects: AtPrimary} {
		if got := Dismiss(set.by(session), Replica|Following); got.Reason != want {
			t.Errorf("session %v gets %+v", session, got)
		}
	}
}
