package decide

import (
	"time"

	"github.com/lockstep-db/lockstep/api/v1alpha1"
)

// stakes are what an election has to keep, by the spec, the stored decisions and a person's word. With the account, they are all
// that the rules of weigh.go know.
type stakes struct {
	now     time.Time
	silence time.Duration

	isStored        bool   // the election has begun
	isSwitchover    bool   // a person has asked for the election
	replacesBlocked bool   // the old primary runs, and can accept no write
	target          string // of a planned move

	keepsPromise, keepsQuorum   bool // as in promise.go
	promised, replicasForWrites int
	// adapts says that mode Auto is in force, which goes on after a bounded loss, and isEphemeral that no loss is worth a question.
	adapts, isEphemeral bool
	// startsEmptyByConsent says that the cluster may go on without any data only if a person says so, and nobody has.
	startsEmptyByConsent bool

	// accepted says that a person has accepted the loss, and chosen that a person wants the best candidate now, whatever others may bring.
	accepted, chosen bool
}

// weighing draws up the account and the stakes for a candidate, of members that are fenced or supposed to be.
func (el election) weighing(b Ballot, best Candidate, members []Member) weighing {
	fs, f := el.facts, el.status.Failover
	accepted, isNamed := fs.lossAccepted(), best.Name == fs.switchoverTarget()
	isChosenByName := isNamed && (accepted || b.OnlyTarget)
	return weighing{account: el.drawUp(b, members), best: best, stakes: stakes{
		now: el.now, silence: el.silence,
		isStored: f.Electing(), isSwitchover: f != nil && f.Reason == v1alpha1.FailoverSwitchover,
		replacesBlocked: b.passedOver != "" || el.replacesBlockedPrimary(), target: b.Target,
		keepsPromise: fs.keepsPromise(), keepsQuorum: fs.keepsQuorum(),
		promised: el.status.PromisedReplicas(), replicasForWrites: fs.replicasForWrites(),
		adapts: fs.adapts() && fs.keepsAuto(), isEphemeral: el.cluster.Spec.Storage.Ephemeral,
		startsEmptyByConsent: el.source.startsEmptyByConsent() && !isChosenByName,
		accepted:             accepted, chosen: accepted || isChosenByName,
	}}
}
