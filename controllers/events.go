package controllers

import (
	"context"
	"fmt"
	"slices"
	"strings"
	"time"

	"sigs.k8s.io/controller-runtime/pkg/log"

	"github.com/lockstep-db/lockstep/api/instance"
	"github.com/lockstep-db/lockstep/api/v1alpha1"
	"github.com/lockstep-db/lockstep/controllers/decide"
	"github.com/lockstep-db/lockstep/controllers/decide/consistency"
	"github.com/lockstep-db/lockstep/internal/human"
)

// announceElection reports the one that this pass has begun, unless that is done.
func (p *pass) announceElection() {
	if p.election == "" {
		return
	}
	announce := p.Warn
	if f := p.Cluster.Status.Failover; f != nil && planned(f.Reason) {
		announce = p.Note
	}
	announce("PrimaryReplaced", "Elect", "%s", p.election)
	p.election = ""
}

// planned reports whether a change of primary is one that the spec or an annotation has asked for.
func planned(reason v1alpha1.FailoverReason) bool {
	return slices.Contains([]v1alpha1.FailoverReason{
		v1alpha1.FailoverSwitchover, v1alpha1.FailoverRollingUpdate, v1alpha1.FailoverScaleDown, v1alpha1.FailoverCutover, v1alpha1.FailoverInstanceFenced,
		v1alpha1.FailoverNodeDrain, v1alpha1.FailoverNodeShared,
	}, reason)
}

// announceFailover reports a completed change of primary.
func (p *pass) announceFailover(ctx context.Context, r *v1alpha1.FailoverReport) {
	p.Metrics.failover(p.Key, r)
	took := r.CompletedAt.Sub(r.StartedAt.Time).Round(time.Millisecond)
	log.FromContext(ctx).Info("completed", "epoch", r.Epoch, "from", r.From, "to", r.To, "reason", r.Reason, "took", took.String(), "bytesLost", r.BytesLost)
	if r.From == "" {
		p.Note("PrimaryChosen", "Promote", "%s is the first primary, in epoch %d", r.To, r.Epoch)
		return
	}
	how := "took over from " + r.From
	if r.From == r.To {
		how = "is the primary again"
	}
	announce, disputed := p.Note, consistency.DisputedMove(p.Cluster, r)
	if disputed != "" {
		announce, disputed = p.Warn, "; "+disputed
	}
	announce("PrimaryChanged", "Promote", "%s %s in epoch %d (%s) in %v (%s); lost: %s%s",
		r.To, how, r.Epoch, r.Reason, took, stepsInWords(r.Steps), lossInWords(r), disputed)
}

func stepsInWords(s v1alpha1.FailoverSteps) string {
	var words []string
	for _, step := range []struct {
		name string
		at   *int64
	}{
		{"confirmed", s.ConfirmedMillis}, {"elected", s.ElectedMillis}, {"fenced", s.FencedMillis},
		{"lease expired", s.LeaseEndedMillis}, {"committed", s.CommittedMillis}, {"promoted", s.PromotedMillis}, {"routed", s.RoutedMillis},
	} {
		if step.at != nil {
			words = append(words, fmt.Sprintf("%s after %d ms", step.name, *step.at))
		}
	}
	return strings.Join(words, ", ")
}

func lossInWords(r *v1alpha1.FailoverReport) string {
	if r.AcknowledgedWritesKept {
		return "no acknowledged write"
	}
	if r.BytesLost == nil {
		return "not known, because " + r.BytesLostExplanation
	}
	if r.MillisLost != nil {
		return fmt.Sprintf("%s, written within %s (%s)", human.Bytes(*r.BytesLost), human.Seconds(*r.MillisLost), r.BytesLostExplanation)
	}
	return fmt.Sprintf("%s (%s)", human.Bytes(*r.BytesLost), r.BytesLostExplanation)
}

// announceFullCopy reports that an instance needs a full resync, and by how much it
// has missed the backlog. An empty instance is not worth an event.
func (p *pass) announceFullCopy(order decide.FollowOrder) {
	m, _ := p.Obs.Member(order.Name)
	primary, _ := p.Obs.Member(p.Cluster.Status.Primary)
	st := m.View.Status
	if st == nil || st.Offset != nil && *st.Offset == 0 {
		return
	}
	p.Metrics.fullCopy(p.Key)
	p.WarnOf(order.Name, "FullResync", "Follow", "%s needs a full resync from %s: %s", order.Name, p.Cluster.Status.Primary, decide.WhyFull(m, primary))
	seen := p.memory.seen[order.Name]
	seen.announced = true
	p.memory.seen[order.Name] = seen
}

// announceSlowLoadBalancer warns, once for each spec, of a load balancer that makes every failover take minutes.
func (p *pass) announceSlowLoadBalancer() {
	const aws = "service.beta.kubernetes.io/aws-load-balancer-"
	asked := p.Cluster.Spec.Services.ReadWrite.Annotations
	if p.Cluster.Status.ObservedGeneration != p.Cluster.Generation && (asked[aws+"nlb-target-type"] == "ip" || asked[aws+"type"] == "nlb-ip") {
		p.Warn("SlowLoadBalancer", "Route", "spec.services.readWrite asks AWS for IP targets, "+
			"which take minutes to register after each change of primary: use instance targets")
	}
}

// seenMember is what was last seen of an instance, to find out what has changed.
type seenMember struct {
	boot          string
	fullSyncs     int64
	savedTail     string
	flush         instance.Flush
	repairedAfter string // the check after which the process was last repaired
	synced        bool   // the process has completed a resync, full or partial
	announced     bool   // there was an event about the full copy that it is taking
}

// resyncedUnasked reports whether a replica has taken a full resync that no order explains; its first sync always
// follows one. It goes by the replica's own counters, since another leader may have given that order.
func (s seenMember) resyncedUnasked(before seenMember) bool {
	repaired := s.repairedAfter != before.repairedAfter
	return s.boot == before.boot && s.fullSyncs > before.fullSyncs && before.synced && !before.announced && !repaired
}

// announceMembers reports what has happened to instances since the last reconcile.
func (p *pass) announceMembers() {
	for _, m := range p.Obs.Members {
		st := m.View.Status
		if st == nil {
			continue
		}
		before, now := p.memory.seen[m.Name], seenOf(st)
		now.announced = before.announced && now.boot == before.boot && (st.Upstream == nil || st.Upstream.State != instance.LinkConnected)
		p.memory.seen[m.Name] = now
		if now.flush != before.flush && p.Now().Sub(time.UnixMilli(now.flush.UnixMillis)) < flushIsNews {
			p.WarnOf(m.Name, "Flushed", "Flush", "%s", flushInWords(p.Cluster, m.Name, now.flush))
		}
		// Another operator may have reported it, and then the status names it.
		if now.savedTail != "" && now.savedTail != before.savedTail && now.savedTail != decide.SavedTail(&p.Cluster.Status, m.Name) {
			written, kept := st.SavedTail.Bytes, "they"
			if st.TailBytes > written {
				written, kept = st.TailBytes, fmt.Sprintf("only the last %d bytes", st.SavedTail.Bytes)
			}
			p.WarnOf(m.Name, "TailSaved", "Follow", "%s had written %d bytes that its new primary may lack: "+
				"%s are kept in its data directory. To list the writes: kubectl lockstep lost-writes %s -n %s --file %s",
				m.Name, written, kept, p.Cluster.Name, p.Cluster.Namespace, st.SavedTail.File)
		}
		if m.Name != p.Cluster.Status.Primary && now.resyncedUnasked(before) {
			p.WarnOf(m.Name, "FullResync", "Follow",
				"%s has needed another full resync%s. The primary's log has the reason. "+
					"If the backlog often does not reach back far enough, raise spec.replication.backlog", m.Name, afterLinkError(st))
		}
	}
}

// flushIsNews is for how long a flush is worth an event. A new operator finds the last flush of each server, however old.
const flushIsNews = time.Hour

// flushInWords says who has flushed, and how to get the keys back.
func flushInWords(c *v1alpha1.LockstepCluster, name string, flush instance.Flush) string {
	undo := fmt.Sprintf("To undo the last flush: kubectl lockstep restore-keys %s -n %s --match '*' --before-flush", c.Name, c.Namespace)
	switch {
	case c.Spec.Backup != nil:
	case c.Spec.Storage.Ephemeral:
		undo = "The cluster has neither an archive nor volumes from which to undo that"
	default:
		undo = fmt.Sprintf("There is no archive, but the AOF keeps the keys for a while. To undo the flush, follow "+
			"docs/backup-recovery.md now, which begins with: kubectl exec -n %s %s -- lockstep-server check /data", c.Namespace, name)
	}
	return fmt.Sprintf("%s at %s: %s. %s", name, time.UnixMilli(flush.UnixMillis).UTC().Format(time.RFC3339), flush.What, undo)
}

func seenOf(st *instance.Status) seenMember {
	s := seenMember{boot: st.BootID, flush: st.Flush}
	if u := st.Upstream; u != nil {
		s.fullSyncs, s.synced = u.FullSyncs, u.FullSyncs+u.PartialSyncs > 0
	}
	if st.Check != nil {
		s.repairedAfter = st.Check.RepairedAfter
	}
	if st.SavedTail != nil {
		s.savedTail = st.SavedTail.File
	}
	return s
}

func afterLinkError(st *instance.Status) string {
	if st.Upstream.LastError != "" {
		return " after it was disconnected (" + st.Upstream.LastError + ")"
	}
	return ""
}
