package sim

import (
	"fmt"
	"os"
	"regexp"
	"slices"
	"strings"
	"testing"
)

// A check that cannot fail proves nothing. So for each guarantee at least one fault is planted in the code that
// carries the operator's decisions out, by the mechanism of shard_mistakes_test.go, and a history has to break that
// very guarantee.

// plantedFault is one of them. from is where it was caught before, so that the test need not search for long.
type plantedFault struct {
	guarantee, name, what string
	play                  func(seed uint64) *world
	from                  uint64
}

var (
	inAsync   = scenario(mutation{})
	inQuorum  = scenario(mutation{quorum: true})
	inLeaders = scenario(mutation{leaders: true})

	inCorruption    = scenario(mutation{corrupts: true})
	inCorruptQuorum = scenario(mutation{corrupts: true, quorum: true})
)

func inShards(seed uint64) *world { return shardHistory(seed).world }

var plantedFaults = []plantedFault{
	{"G1", "any-boot", "a promotion names no process, so a restarted one obeys it", inAsync, 115},
	{"G2", "unstored-commit", "a primary is promoted although the write that commits it has failed", inAsync, 1},
	{"G3", "own-grants", "an election does not wait out the leases that this operator has granted", inLeaders, 4},
	{"G3", "late-renewal", "a renewal of the lock counts from its answer", inLeaders, 28},
	{"G3", "whole-seconds", "the renewals of the lock within one second look alike", inLeaders, 45},
	{"one leader", "deposed-orders", "a leader gives orders after its lock has expired", inLeaders, 41},
	{"G3", "unclear-election", "leases are granted again after an election's write had no answer", inLeaders, 19},
	{"G3", "last-leaders-election", "a new leader grants leases while its predecessor's election is under way", inLeaders, 6},
	{"G3", "unknown-successor", "a replaced leader promotes before it has seen the lock again", inLeaders, 18},
	{"G3", "replaced-elects", "a replaced leader stores an election while its successor grants leases", inLeaders, 229},
	{"G3", "forgotten-replica", "the last acknowledgement of a deleted replica is not waited out", joiningReplicaIsDeleted, 1},
	{"G3", "trusted-reset", "a firewall's reset is taken for the exit of a process", inAsync, 55},
	{"G3", "voter-first", "a voter is stored although the primary has not accepted it", inAsync, 162},
	{"G4", "no-quorum-wait", "the primary replies before its replicas have the write", inQuorum, 1},
	{"G4", "unasked-first-election", "a cluster that is created again does not ask before it loses writes", recreation, 10},
	{"G5", "early-end", "the loss is counted only until the primary became suspect", inAsync, 3},
	{"G6", "parted-continues", "a replica with writes that the new primary lacks resyncs partially", inAsync, 77},
	{"G7", "no-full-resync", "a replica that needs a full resync is not told to follow", inAsync, 2},
	{"G8", "forgotten-history", "a restarted server does not resume its replication ID", restart, 1},
	{"G9", "hasty-handover", "a primary hands over before the target has every write", inAsync, 1},
	{"G9", "drain-as-crash", "a primary that has shut down with more data is awaited only for a time", moveWhileReplicasLag, 1},
	{"G9", "writers-unpaced", "writers are not slowed for a successor that lags", moveWhileReplicasLag, 3},
	{"G9", "budget-counts-pods", "the budget leaves it to Kubernetes to count the ready pods", upgradedPool, 1},
	{"G9", "lag-holds-drain", "writers are not slowed for the replica that a drain waits for", upgradedPool, 1},
	{"G9", "cordon-ignored", "the primary stays on a cordoned node", spotNotice, 1},
	{"G9", "no-turns", "only the first of two cordoned replicas may be evicted", drainBesideCordon, 3},
	{"G9", "any-other-node", "the primary also moves from one cordoned node to another", upgradedPool, 1},
	{"G9", "crowd-ignored", "the primary stays on a node with a majority", sharedNode, 1},
	{"G9", "unready-evicted", "the budget lets any pod go that is not ready", drainOfUnreadyPods, 1},
	{"G9", "unready-stuck", "the budget stays open while no pod is ready, and so lets none go", drainOfUnreadyPods, 1},
	{"G9", "surplus-uncounted", "the budget overlooks the pods that a scale-down has yet to delete", drainInScaleDown, 1},
	{"G9", "moved-again", "a replica's move that did not help is repeated", spreadAgain, 1},
	{"G9", "moved-at-any-time", "a replica moves while another instance is away", spreadAgain, 1},
	{"G9", "last-copy-untold", "a primary without a volume is not told so", deletedWithoutVolume, 1},
	{"G10", "outsider-told", "an instance with foreign data is sent requests that name the epoch", foreignVolume, 1},
	{"G10", "unheard-fenced", "a new pod is fenced before it has said what its volume holds", foreignVolume, 177},
	{"G10", "peer-tells-outsider", "a replica that dials its former primary gives the epoch to foreign data", foreignVolume, 15},
	{"G10", "unguarded-standby", "a standby takes any full resync", scenario(mutation{disasters: true}), 7},
	{"G10", "hasty-claim", "a rebuilt replica's claim is deleted although the other copies were lost meanwhile", inVolumes, 17},
	{"G10", "deleted-claim-stays", "a deleted claim is believed to outlive its pod", inVolumes, 100},
	{"G10", "archive-left-out", "a cluster that is created again compares only its volumes", recreation, 4},
	{"G11", "first-difference", "a replica is repaired after one check", inCorruption, 58},
	{"G11", "primary-is-right", "a replica is repaired although no majority agrees with the primary", inCorruption, 25},
	{"G11", "excluded-elected", "elections ignore an exclusion", inCorruption, 243},
	{"G11", "exclusion-forgotten", "an exclusion ends when the replica restarts", inCorruption, 626},
	{"G11", "needed-replica", "a replica is repaired although the quorum needs it", inCorruptQuorum, 755},
	{"G11", "no-repair", "an excluded replica is never told to take a full resync", inCorruption, 135},
	{"G11", "copy-is-witness", "a copy of the primary's data counts towards its majority", inCorruption, 11},
	{"G11", "question-lapses", "a later majority settles what a person was asked", inDispute, 183},
	{"G11", "records-ignored", "what only the volumes know of their data is forgotten", inDispute, 553},
	{"G11", "update-in-dispute", "a rolling update moves the primary during a dispute", inDispute, 60},
	{"G12", "doubt-ignored", "data that a volume knows to differ is not set aside", inDispute, 27},
	{"G12", "tail-ignored", "writes that are neither in the new data nor in a saved tail are not set aside", inAsync, 7},
	{"slow is not dead", "silent-by-clock", "an overdue status counts as silence although the stream is open", inStarvation, 1},
	{"slow is not dead", "late-is-evidence", "the operator's own slow handshake counts against the instance", inStarvation, 70},
	{"slow is not dead", "leader-by-clock", "a leader counts as cut off although no dial has failed", inStarvation, 9},
	{"G13", "unfiled-is-safe", "a write counts as safe while only shared memory has it", boundedLag, 6},
	{"G13", "never-overdue", "replies to unsafe writes leave however old the oldest is", boundedLag, 4},
	{"G13", "fresh-grace", "each promotion begins another grace period", boundedLag, 15},
	{"G13", "unsettled-bound", "a stricter bound is stored before earlier writes keep it", boundedLag, 14},
	{"G13", "uncounted-holders", "elections under a bound do not count the holders of writes", boundedLag, 21},
	{"G14", "stale-elected", "an election does not wait for the old primary", staleReplicas, 4},
	{"G15", "lone-successor", "a replica that can accept no write is promoted", awayForGood, 8},
	{"G16", "short-memory", "an election knows only one earlier history", earlierHistory, 1},
	{"G16", "no-last-resort", "a person cannot name an instance with other data", awayForGood, 5},
	{"G16", "word-ignored", "a person cannot vouch that the primary is stopped", awayForGood, 1},
	{"G17", "blocked-stays", "a primary that can accept no write is never replaced", inSituation("quorum well cut-off cut-off"), 1},
	{"G17", "laggard-awaited", "a blocked primary of five waits for a lagging replica, although another replica could lead",
		inSituation("max-loss killed well crash-loop cut-off lags"), 2},
	{"G17", "no-remount", "only a sound primary has volumes mounted again", inSituation("async shut-down shut-down shut-down"), 1},
	{"G17", "young-pod-rests", "writes wait until a pod is old enough for a new mount", storageFailsAgain, 1},
	{"G17", "errors-unawaited", "a primary hands over before the replicas can have found that their disks fail too", storageFailsAgain, 2},
	{"G17", "new-pod-asks", "a new pod's AOF is no evidence under a bound", inSituation("max-loss backed-off backed-off backed-off"), 1},
	{"G17", "only-primary-awaited", "a stale replica is promoted while another one restarts", freshReplicaRestarts, 1},
	{"G17", "blocked-at-any-loss", "plain Async replaces a running primary at a loss", inSituation("async disk-hangs cut-off"), 1},
	{"G17", "only-memory-goes", "a pod is replaced although only its memory has some writes", inSituation("async node-off shut-down"), 2},
	{"G17", "back-off-awaited", "writes wait for the kubelet's shorter back-offs", replicasKeepCrashing, 1},
	{"G17", "shared-memory-goes", "a back-off is skipped at the cost of the AOF's last writes", allKeepCrashing, 1},
	{"G17", "clock-ends-wait", "the wait for the old primary ends before the kubelet's restart", lateRestart, 1},
	{"G17", "past-vetoes", "old bytes on a slow link count as a sign of the primary's life", inSituation("async frozen well lags"), 1},
	{"G9", "move-forgotten", "a repeated election forgets the writes of a planned move", successorFails, 1},
	{"G9", "load-is-empty", "an instance counts as empty while it loads its data", successorIsLost, 1},
	{"G9", "unseen-is-empty", "an instance that the operator has never heard counts as empty", successorIsLost, 2},
	{"G17", "empty-primary-holds", "a primary that is back without data counts as a holder of all writes", primaryReturnsEmpty, 1},
	{"G3", "no-node-never-voted", "the last acknowledgement of a voter without a node is not waited out", lastVoterLosesItsNode, 1},
	{"G3", "silent-is-gone", "a silent replica counts as one that has exited", inAsync, 12},
	{"G3", "new-volume-is-proof", "another volume in the primary's place counts as its exit", replacedWhileCutOff, 1},
	{"G4", "early-ceiling", "a ceiling from before a replica's last acknowledgement counts", lastHoldersFail, 1},
	{"G4", "unfenced-word", "a replica's last status counts although it may have acknowledged more", lastHoldersFail, 1},
	{"G13", "any-files", "the primary's AOF counts as whole after a power loss", powerLossUnderBound, 1},
	{"G18", "alone-unsynced", "a primary that is alone does not wait for its sync", aloneAndBack, 1},
	{"G18", "held-replies-escape", "replies that have waited for replicas leave before the sync", aloneAndBack, 1},
	{"G18", "alone-too-early", "the primary goes on alone before the status says so", aloneAndBack, 1},
	{"G18", "unstored-target", "the number of replicas is chosen anew in each decision, and not stored", aloneAndBack, 1},
	{"G18", "memory-unclaimed", "a new pod vouches for its files although shared memory has counted", primaryLosesItsPod, 1},
	{"G18", "counted-memory-goes", "a long back-off is skipped at the cost of acknowledged writes", primaryKeepsCrashing, 1},
	{"G18", "hasty-consent", "the operator accepts a loss while a holder may return", inAuto, 1},
	{"G18", "unbounded-consent", "the operator accepts the loss of a lone primary's volume", inAuto, 1},
	{"a hanging disk", "hung-elected", "only a disk that answers with an error is passed over", hangingReplica, 12},
	{"a slow disk", "long-is-hung", "a disk is judged by one call, whatever it completes meanwhile", crawlingDisks, 1},
	{"S1", "doubted-served", "the source's successor serves slots that it may have handed over", inShards, 33},
	{"S2", "heir-receives", "the target's successor goes on with a transfer that it has only a part of", inShards, 25},
	{"S3", "early-drop", "the source deletes its keys as soon as the target has taken the slots", inShards, 3},
	{"S4", "arriving-served", "the target shows keys that are still arriving", inShards, 1},
}

// faultPlantings has by file the texts to replace. In a replacement, $ stands for that text.
var faultPlantings = map[string][][2]string{
	"controllers/decide/failover/steps.go": {
		{`BootID:      c.Status.PrimaryBootID,`, `BootID: map[bool]string{false: c.Status.PrimaryBootID}[planted("any-boot")],`},
		{`if err := d.storeStep(decide.Committed(d.Cluster, step, d.Obs, d.times().fenced, d.Host.Now())); err != nil {`, `
			now := d.Host.Now()
			if planted("early-end") { now = d.Cluster.Status.Failover.StartedAt.Time }
			next := decide.Committed(d.Cluster, step, d.Obs, d.times().fenced, now)
			if err := d.storeStep(next); err != nil && planted("unstored-commit") { d.Cluster = next; return d.promote(step) } else if err != nil {`},
		{`if !apierrors.IsConflict(err)`, `$ && !planted("unclear-election")`},
	},
	"controllers/decide/failover/driver.go": {
		{`self.GrantedFrom = d.Host.Grants().From()`, `if !planted("own-grants") { $ }`},
		// A voter without a node has also lost its last pod, and each of the two waits would hide the lack of the other.
		{`if c.peerLeftAt.After(self.GrantedFrom)`, `$ && !planted("forgotten-replica", "no-node-never-voted")`},
		{`if !lock.LedAt(storedBy)`, `$ && !planted("unknown-successor")`},
		{`return d.mayElect()`, `$ || planted("replaced-elects", "unknown-successor")`},
		{`return d.Host.Lock().MayOrder(d.Host.Now())`, `$ || planted("deposed-orders", "unknown-successor")`},
		{`m := d.Memory`, `$; if planted("last-leaders-election") && d.Obs.At.IsZero() { m.noPendingElection = true }`},
		{`if unheard &&`, `$ !planted("unheard-fenced") &&`},
		{`if !d.mayLearnEpoch(name)`, `$ && !planted("outsider-told")`},
	},
	"controllers/decide/failover/deletion.go": {
		{`if !d.dueWithViews(others, due)`, `$ && !planted("hasty-claim")`},
	},
	"controllers/decide/failover/lock.go": {
		{`l.holder, l.renewed, l.patience.stored = record.Holder, sent, record.Duration`,
			`$; if planted("late-renewal") { l.renewed = sent.Add(l.patience.slowest) }`},
		{`l.self, l.holder = self, record.Holder`, `$; if planted("whole-seconds") { record.RenewMicros /= 1e6 }`},
		{`&& l.dialFailed`, `&& (l.dialFailed || planted("leader-by-clock"))`},
	},
	"controllers/decide/liveness/verdict.go": {
		{`case e.failed() &&`, `case (e.failed() || planted("silent-by-clock")) &&`},
	},
	"controllers/decide/liveness/confirm.go": {
		{`failure != instance.FailureLate`, `($ || planted("late-is-evidence"))`},
	},
	"controllers/decide/failover/contact.go": {
		{`instance.KernelClosed(err)`, `$ || planted("trusted-reset") && instance.Severed(err)`},
	},
	"controllers/decide/failover/orders.go": {
		{`!d.sendTerms(*want.Terms)`, `$ && !planted("voter-first")`},
		{`order := orders[i]`, `$; if order.Full && planted("no-full-resync") && d.epoch() > 1 { return }`},
	},
	"controllers/decide/consistency/results.go": {
		{`m.checks().Differences >= confirmations`, `$ || planted("first-difference")`},
	},
	"controllers/decide/consistency/repair.go": {
		{`slices.Contains(check.Majority, check.Primary)`, `($ || planted("primary-is-right"))`},
		{`st != nil && st.InstanceID != r.InstanceID`, `$ || planted("exclusion-forgotten") && st != nil && st.Check.Last == nil`},
		{`n := c.Status.PromisedReplicas()`, `if planted("needed-replica") { return 0 }; $`},
		{`if r := s.nextRepair(); r != nil`, `$ && !planted("no-repair")`},
	},
	"controllers/decide/consistency/dispute.go": {
		{`case !s.answered() || `, `case (!s.answered() && !planted("question-lapses")) || `},
	},
	"controllers/decide/consistency/records.go": {
		{`!m.copyState().Copied`, `$ || planted("copy-is-witness")`},
		{`if st == nil || st.Copy == nil`, `$ || planted("records-ignored")`},
	},
	"internal/copyrecord/record.go": {
		{`&& !keptAlready`, `$ && !planted("doubt-ignored")`},
	},
	"controllers/decide/consistency.go": {
		{`m.Name != b.pardoned`, `$ && !planted("excluded-elected")`},
	},
	"controllers/decide/disks.go": {
		{`s.DiskVerdict() != instance.DiskSlow`, `$ && !planted("hung-elected")`},
		{`if insisted ||`, `$ planted("hung-elected") ||`},
	},
	"server/replication/commit/log_progress.go": {
		{`if sinceProgress == 0`, `$ || planted("long-is-hung")`},
	},
	"controllers/decide/first_primary.go": {
		{`|| !recreated`, `$ || planted("unasked-first-election")`},
	},
	"controllers/decide/handover.go": {
		{`mayFailToo :=`, `$ !planted("errors-unawaited") &&`},
		{`!el.addressMayBeCached() && !el.facts.disputed()`,
			`!el.addressMayBeCached() && (!el.facts.disputed() || planted("update-in-dispute"))`},
	},
	"controllers/decide/redundancy.go": {
		{`case !blocked`, `$ || planted("budget-counts-pods")`},
		{`m.Pod.NotReadySince.IsZero()`, `($ || planted("unready-stuck"))`},
		{`case len(mayBeDrained) > 0`, `$ && !planted("no-turns")`},
		{`all += oneIf(counts(m) || hasLivePod(m))`, `all += oneIf(counts(m) || (hasLivePod(m) && !planted("surplus-uncounted")))`},
	},
	"controllers/objects/desired/disruption.go": {
		{`if stay.IntVal == 0`, `$ || planted("unready-evicted")`},
	},
	"controllers/decide/spread.go": {
		{`if !rd.lastMoveFailed()`, `$ || planted("moved-again")`},
		{`	if !rd.facts.allReady()`, `$ && !planted("moved-at-any-time")`},
		{`(podChanges || m.Pod.NodeCordoned || m.Pod.NodeLost)`, `$ && !planted("moved-at-any-time")`},
		{`rd.canSpare(m) && uk.othersSuffice(m)`, `($ || planted("moved-at-any-time"))`},
	},
	"controllers/decide/placement.go": {
		{`if lacking == 0 ||`, `$ planted("lag-holds-drain") ||`},
		{`leavesCordon := el.primary.Pod.NodeCordoned`, `$ && !planted("cordon-ignored")`},
		{`isSound && !m.Pod.NodeCordoned`, `isSound && (!m.Pod.NodeCordoned || planted("any-other-node"))`},
		{`if wasChosen ||`, `$ planted("crowd-ignored") ||`},
	},
	"controllers/decide/failover/planned.go": {
		{`if !d.dataGoesWithPod(d.Cluster.Status.Primary)`, `$ || planted("last-copy-untold")`},
	},
	"controllers/decide/weigh.go": {
		{`case h.answered && w.isAhead(h):`, `case h.ahead == gapAheadButExcluded && planted("excluded-holder"): continue; $`},
		{`return w.reaches(w.end.byFiles) ||`, `$ planted("uncounted-holders") ||`},
		{`if h.mayReturn ||`, `if h.mayReturn && !planted("hasty-consent") ||`},
		{`(lostVolumes <= w.promised ||`, `$ planted("unbounded-consent", "hasty-consent") ||`},
		{`if kept == nil ||`, `$ planted("drain-as-crash") ||`},
		{`followers < w.replicasForWrites`, `$ && !planted("lone-successor")`},
		{`if !isStale ||`, `$ planted("stale-elected") ||`},
		{`step != nil && w.isAhead(h)`, `$ && !planted("only-primary-awaited")`},
		{`if !w.replacesBlocked ||`, `$ planted("blocked-at-any-loss") ||`},
	},
	"controllers/decide/account.go": {
		{`if st.Offset != nil ||`, `$ planted("load-is-empty") ||`},
		{`h.unseen = seen == nil`, `$ && !planted("unseen-is-empty")`},
		{`isFinal && v.Ceiling.AskedAt.After(at)`, `$ || planted("early-ceiling")`},
		{`isComplete && Obeys(st, b.Epoch)`, `isComplete && (Obeys(st, b.Epoch) || planted("unfenced-word"))`},
	},
	"controllers/decide/last_write.go": {
		{`(filesSuffice && st.FilesIntact)`, `(filesSuffice && (st.FilesIntact && !planted("new-pod-asks") || planted("any-files")))`},
	},
	"controllers/decide/acknowledgements.go": {
		{`return v.NoNodeAt, true`, `if planted("no-node-never-voted") { return self.OthersUntil, true }; $`},
		{`case v.Exit.Proof != EndedUnknown && v.MadeAfter.After(self.OthersUntil):`,
			`case planted("silent-is-gone") && v.Status != nil && !v.Open(): return v.LostAt, true; $`},
	},
	"controllers/decide/blocked_primary.go": {
		{`if el.obs.Self.Ending ||`, `$ planted("blocked-stays") ||`},
		{`|| anotherIsSooner`, `$ && !planted("laggard-awaited")`},
	},
	"controllers/decide/veto.go": {
		{`isBehind && pastFrom.Before(until)`, `$ && !planted("past-vetoes")`},
	},
	"controllers/decide/expectation.go": {
		{`if el.startIsDue(m.Pod, lostAt)`, `$ && !planted("clock-ends-wait")`},
	},
	"controllers/decide/repairs.go": {
		{`&& uk.facts.memoryIsSpare(m)`, `&& (uk.facts.memoryIsSpare(m) || planted("only-memory-goes"))`},
		{`return hasItsWrites ||`, `$ planted("empty-primary-holds") ||`},
		{`(m.heard() && uk.writesNeedARepair())`, `($ && !planted("young-pod-rests"))`},
		{`!uk.electionNeedsMemoryOf(m)`, `($ || planted("counted-memory-goes"))`},
		{`return hasTold &&`, `$ !planted("no-remount") &&`},
		{`&& uk.sharedMemoryIsSpare(m)`, `&& (uk.sharedMemoryIsSpare(m) || planted("shared-memory-goes")) && !planted("back-off-awaited")`},
	},
	"controllers/decide/transition.go": {
		{`unfinished.KeepOffset, unfinished.ElectedByConsent`, `$; if planted("move-forgotten") { f.KeepOffset = nil }`},
	},
	"controllers/decide/ancestors.go": {
		{`if len(chain) == 0 ||`, `$ planted("short-memory") ||`},
	},
	"controllers/decide/last_resort.go": {
		{`if i < 0 ||`, `$ planted("no-last-resort") ||`},
	},
	"controllers/decide/revocation.go": {
		{`last != nil && last.BootID == old.BootID && proof != EndedReplaced {`,
			`planted("new-volume-is-proof") { return EndedReplaced } else if $`},
		{`&& ballot.stoppedByWord`, `$ && !planted("word-ignored")`},
	},
	"server/replication/commit/catch_up.go": {
		{`return u != nil &&`, `$ !planted("writers-unpaced") &&`},
	},
	"server/replication/commit/alone.go": {
		{`if c.alone() && c.Quorum()`, `$ && !planted("held-replies-escape")`},
	},
	"server/replication/commit/log_claim.go": {
		{`case c.node.Sync().Buffered`, `$ && !planted("memory-unclaimed")`},
		{`c.log.claim.stored <= ClaimsInPod`, `($ || planted("memory-unclaimed"))`},
		{`c.node.OwesSyncs(), c.alone():`, `c.node.OwesSyncs(), c.alone() && !planted("alone-unsynced"):`},
		{`cfg.AppendFsync == "always", c.alone():`, `cfg.AppendFsync == "always", c.alone() && !planted("alone-unsynced"):`},
	},
	"controllers/decide/auto.go": {
		{`if stored == nil || want != stored.Replicas {`, `
			if stored != nil && want == 0 && planted("alone-too-early") { return }
			if stored != nil && planted("unstored-target") { return }; $`},
	},
	"controllers/decide/promise.go": {
		{`return promise{replicas: int(target.Replicas)}`, `
			if planted("unstored-target") && fs.primaryActs() {
				in := fs.primary.View.Status.Sync
				if in != nil { return promise{replicas: upkeep{input: fs.input, facts: fs}.replicasInReach(in.Replicas)} }
			}; $`},
	},
	"controllers/decide/quorum.go": {
		{`return uk.syncTermsOf(promised.and(want),`, `
			if planted("alone-too-early") && uk.replicasInReach(in.Replicas) == 0 { return uk.syncTermsOf(promise{}, "", nil) }; $`},
		{`&& uk.writesAreSettled():`, `&& (uk.writesAreSettled() || planted("unsettled-bound")):`},
	},
	"server/replication/commit/bound.go": {
		{`if !reliedOn ||`, `$ planted("unfiled-is-safe") ||`},
		{`overdue := c.beyondBound(c.safe(), now)`, `$ && !planted("never-overdue")`},
	},
	"server/replication/commit/write_times.go": {
		{`return t < w.old.through`, `$ && !planted("fresh-grace")`},
	},
	"controllers/decide/recovery.go": {
		{`return !ds.facts.followsOrigin() &&`, `$ !(planted("archive-left-out") && ds.facts.firstElection()) &&`},
	},
	"controllers/decide/stop.go": {
		{`|| m.Claim == ClaimDeleted`, `$ && !planted("deleted-claim-stays")`},
	},
	"server/replication/link/quorum.go": {
		{`func (n *Node) Held() int64 {`, `$ if planted("no-quorum-wait") { return n.Offset() }`},
	},
	"server/replication/commit/fencing.go": {
		{`case seen == 0`, `$ && !planted("peer-tells-outsider")`},
	},
	"server/replication/commit/handover.go": {
		{`case hasCaughtUp && (late ||`, `case planted("hasty-handover"), hasCaughtUp && (late ||`},
	},
	"server/replication/history.go": {
		{`return FullPastSecondHistory`, `if !planted("parted-continues") { $ }`},
	},
	"server/replication/link/disk.go": {
		{`func (n *Node) ResumeFrom(h replication.History, offset int64, db int, ownFrom int64) {`, `$ if planted("forgotten-history") { h.ID = "" }`},
	},
	"server/replication/link/ancestry.go": {
		{`u.node.Guard != nil`, `$ && !planted("unguarded-standby")`},
		{`return !saved`, `$ && !planted("tail-ignored")`},
	},
	"server/shard/move/machine.go": {
		{`case last.Step == slots.Leaving &&`, `$ !(planted("doubted-served") && m.sending == nil) &&`},
		{`case last.Step == slots.Gave:`, `case last.Step == slots.Arriving && planted("arriving-served"): v.Served = v.Served.Union(last.Slots); $`},
	},
	"server/shard/move/target.go": {
		{`func (m *Machine) Answer(msg Message) error {`, `$
			if planted("heir-receives") && m.receiving == nil && msg.Kind != Begin && m.ledger.Position() == slots.At(msg.Move, slots.Arriving) {
				m.receiving = &receiving{Plan: msg.Plan, begun: true}
			}`},
		{`if msg.Kind == Mark &&`, `$ !planted("heir-receives") &&`},
	},
	"server/shard/move/source.go": {
		{`m.gave(slots.Gave, 0)`, `if planted("early-drop") { m.gave(slots.Gone, 0); m.host.Changed(); return }; $`},
	},
}

func TestPlantedFaultsAreCaught(t *testing.T) {
	if name := os.Getenv(mistakeVariable); name != "" {
		plantedFaults[slices.IndexFunc(plantedFaults, func(f plantedFault) bool { return f.name == name })].catch(t)
		return
	}
	sources := plantedSources(t, faultPlantings) // in every run, so that a change of the product cannot leave them behind
	if !*plant {
		t.Skip("run make test-guarantees")
	}
	program, self := buildWith(t, sources), t.Name()
	for _, f := range plantedFaults {
		t.Run(f.guarantee+"/"+f.name, func(t *testing.T) {
			t.Parallel()
			runWithMistake(t, program, self, f.name, f.what)
		})
	}
}

// catch looks for a history that breaks the guarantee, and would keep all without the fault.
func (f plantedFault) catch(t *testing.T) {
	for seed := f.from; seed < f.from+1000; seed++ {
		if broken := f.play(seed).broken; strings.HasPrefix(broken, f.guarantee+":") {
			fmt.Printf("seed %d: %s\n", seed, broken)
			t.Setenv(mistakeVariable, "")
			if f.play(seed).broken != "" {
				t.Error("the seed fails without the fault as well")
			}
			return
		}
	}
	t.Error("nobody has noticed")
}

func TestEachGuaranteeHasAPlantedFault(t *testing.T) {
	manual, err := os.ReadFile("../../docs/internals/guarantees.md")
	if err != nil {
		t.Fatal(err)
	}
	promised := regexp.MustCompile(`\b(G\d+|S[1-4])\b`).FindAllString(string(manual), -1)
	if len(promised) == 0 {
		t.Fatal("the manual names no guarantee")
	}
	for _, guarantee := range promised {
		if !slices.ContainsFunc(plantedFaults, func(f plantedFault) bool { return f.guarantee == guarantee }) {
			t.Errorf("no fault is planted for %s", guarantee)
		}
	}
}
