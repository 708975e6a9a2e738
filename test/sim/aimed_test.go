package sim

import (
	"os"
	"os/exec"
	"strings"
	"testing"
)

// The simulation has no commands, keys or files, so it cannot see a fault in those. Others need a history that few
// seeds have. Each of these has a test that aims at it instead, in make test, and that has to fail when the fault is planted.

var aimedFaults = []struct{ guarantee, name, what, pkg, test string }{
	{"G3", "own-grants", "an election does not wait out this operator's grants", "controllers/decide/failover",
		"TestAnElectionWaitsOutTheLeaseThatThisOperatorHasGranted"},
	{"G3", "late-renewal", "a renewal of the lock counts from its answer", "controllers/decide/failover",
		"TestALeaderGrantsNothingThatItsSuccessorDoesNotCount"},
	{"G3", "unclear-election", "leases are granted after an election's write had no answer", "controllers/decide/failover",
		"TestNoLeaseIsGrantedWhileAnElectionMayStillBeStored"},
	{
		"G3", "forgotten-replica", "the last acknowledgement of a deleted replica is not waited out",
		"controllers/decide/failover", "TestAnElectionWaitsOutTheLastAcknowledgementOfAReplicaThatIsGone",
	},
	{"G4", "last-read", "a later read ends the wait of an earlier one", "test/managed", "TestALaterReadDoesNotEndTheWaitOfAnEarlierOne"},
	{"G4", "early-pop", "the reply to a pop waits for no replica", "test/managed", "TestQuorumWritesSurvive"},
	{"G4", "excluded-holder", "an excluded replica's writes are overlooked", "controllers/decide", "TestAnElectionWithAnExcludedReplica"},
	{"G9", "paused-script", "a script writes during the pause of a switchover", "server/client/admit", "TestVerdicts"},
	{"G10", "outsider-as-primary", "foreign data in the primary's place is taken for a part of the primary's", "controllers/decide",
		"TestForeignDataInThePrimarysPlaceLearnsNoEpoch"},
	{"S2", "first-key", "a command reaches the target before the keys that it reads", "server/shard/export",
		"TestAnEffectArrivesAfterEveryKeyThatItReads"},
	{"RPO", "sync-claims-more", "a background sync counts for later writes", "server/disk/aof",
		"TestAWriteDuringABackgroundSyncNeedsTheNextSync"},
}

var aimedPlantings = map[string][][2]string{
	"controllers/decide/weigh.go":           faultPlantings["controllers/decide/weigh.go"],
	"controllers/decide/failover/driver.go": faultPlantings["controllers/decide/failover/driver.go"],
	"controllers/decide/failover/lock.go":   faultPlantings["controllers/decide/failover/lock.go"],
	"controllers/decide/failover/steps.go":  faultPlantings["controllers/decide/failover/steps.go"],
	"controllers/decide/bootstrap.go": {
		{`primary.InstanceID == ds.status.PrimaryInstanceID`, `($ || planted("outsider-as-primary"))`},
	},
	"server/execution.go": {
		{`c.session.Seen = max(`, `if planted("last-read") { c.session.Seen, c.server.executing.saw = 0, 0 }; $`},
		{`s.effects.pushes.endCommand(c)`, `$; if planted("early-pop") && spec.Name == "lpop" { c.session.Wrote, c.session.Seen = 0, 0 }`},
	},
	"server/client/admit/decide.go": {
		{`return s.HoldsWrites() && c.mayWrite()`, `$ && (!planted("paused-script") || c.Flags&command.Write != 0)`},
	},
	"server/shard/export/effect.go": {
		{`e.cut.Advance(e.db, args[ref.Index])`, `$; if planted("first-key") { break }`},
	},
	"server/disk/aof/writer.go": {
		{`w.synced = max(w.synced, r.through)`, `$; if planted("sync-claims-more") { w.synced = w.position.Offset }`},
	},
}

func TestPlantedFaultsFailTheirTests(t *testing.T) {
	sources := plantedSources(t, aimedPlantings) // in every run, so that a change of the product cannot leave them behind
	if !*plant {
		t.Skip("run make test-guarantees")
	}
	// By the environment, the overlay also reaches the servers that a test builds.
	flags := "GOFLAGS=" + os.Getenv("GOFLAGS") + " -overlay=" + overlayOf(t, sources)
	for _, f := range aimedFaults {
		t.Run(f.guarantee+"/"+f.name, func(t *testing.T) {
			cmd := exec.CommandContext(t.Context(), "go", "test", "-vet=off", "-count=1", "-run", "^"+f.test+"$", "../../"+f.pkg)
			cmd.Env = append(os.Environ(), flags, mistakeVariable+"="+f.name)
			out, _ := cmd.CombinedOutput() // it is to fail, and the output says whether a test did
			t.Logf("%s:\n%s", f.what, out)
			if !strings.Contains(string(out), "--- FAIL: "+f.test) {
				t.Error("nobody has noticed")
			}
		})
	}
}
