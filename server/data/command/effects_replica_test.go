package command

import "testing"

// newPair returns a primary at scriptTime, and a replica that applies its effects.
func newPair(t *testing.T) (primary, replica *subject) {
	primary, replica = newSubject(t), newSubject(t)
	primary.now = func() int64 { return scriptTime }
	replica.call.FromPrimary, replica.call.Expiry = true, ExpireIgnore
	primary.env.Effects = applier{t, replica}
	return primary, replica
}

// play runs lines of a script, and checks only the replies.
func (s *subject) play(t *testing.T, lines ...string) {
	t.Helper()
	script{lines: lines}.run(t, scriptTime, s.do, func() []string { return nil })
}

func TestMSETEXKeepsNoTimeThatHasPassed(t *testing.T) {
	primary, replica := newPair(t)
	primary.env.Notify = nil // for a listener, every write looks its key up
	primary.play(t, "SET k old PXAT 1 = OK", "MSETEX 1 k new KEEPTTL = 1", `GET k = "new"`)
	replica.play(t, "TTL k = -1")
}

func TestALexicalRangeOverMixedScoresIsTheSameInAnotherEncoding(t *testing.T) {
	for _, write := range []string{
		"ZREMRANGEBYLEX z - [c", "ZREMRANGEBYLEX z [c +",
		"ZRANGESTORE z z - [c BYLEX", "ZRANGESTORE z z + [c BYLEX REV LIMIT 1 9", "ZRANGESTORE z z [b [c BYLEX",
	} {
		primary, replica := newPair(t)
		replica.env.Keyspace.Limits.SortedSetEntries = 0
		primary.play(t, "ZADD z 1 a 2 x 3 b 4 c 5 aa 6 y 7 z = 7")
		primary.do(words(t, write)...)
		read := words(t, "ZRANGE z 0 -1")
		if want, got := spellReply(t, primary.do(read...)), spellReply(t, replica.do(read...)); got != want {
			t.Errorf("%s: the replica has %s, the primary %s", write, got, want)
		}
	}
}

func TestReplicasRememberProducersWithThePrimarysSettings(t *testing.T) {
	for _, write := range []string{"xcfgset s IDMP-MAXSIZE 5", "xcfgset s IDMP-DURATION 5", "xidmprecord s p one 1-1"} {
		primary, replica := newPair(t)
		primary.env.Keyspace.Limits.ProducedSeconds, primary.env.Keyspace.Limits.ProducedEntries = 700, 800
		primary.play(t, `XADD s 1-1 f v = "1-1"`, write+" = OK")
		replica.play(t, "XINFO STREAM s = "+spellReply(t, primary.do(words(t, "XINFO STREAM s")...)))
	}
}

func TestANameThatAProducerUsesAgainIsForgottenLast(t *testing.T) {
	primary, _ := newPair(t)
	primary.play(t, `XADD s 1-1 f v = "1-1"`, "XCFGSET s IDMP-MAXSIZE 2 = OK",
		"XIDMPRECORD s p a 1-1 = OK", "XIDMPRECORD s p b 1-1 = OK", // long over, but not swept
		`XADD s IDMP p a * f v = "1700000000000-0"`, `XADD s IDMP p c * f v = "1700000000000-1"`,
		`XADD s IDMP p a * f v = "1700000000000-0"`)
}

func TestAReplicaTakesBothKindsOfConditionFromAnOlderRedis(t *testing.T) {
	_, replica := newPair(t)
	replica.play(t, "SET k a = OK", "SET k b IFEQ a XX = OK", `GET k = "b"`)
}

// Valkey's AOF without a preamble has such a claim for each pending entry.
func TestAPrimaryCanMakeADeletedEntryPending(t *testing.T) {
	const claim = "XCLAIM jobs g ann 0 1-0 TIME 5 RETRYCOUNT 1 JUSTID FORCE"
	primary, replica := newPair(t)
	primary.play(t, `XADD jobs 2-0 a c = "2-0"`, "XGROUP CREATE jobs g 2-0 = OK", claim+" = []")
	replica.play(t, claim+` = ["1-0"]`, `XPENDING jobs g = [1 "1-0" "1-0" [["ann" "1"]]]`)
	replica.play(t, claim+" = []", "XPENDING jobs g - + 9 = []") // the same words tell that a claim has dropped the entry
}

// Redis sends ACKED as it is, and does not count what it trims as deleted.
func TestAReplicaAcceptsXSETIDAfterItsPrimaryHasTrimmedWithACKED(t *testing.T) {
	for _, trim := range []string{"XTRIM s MAXLEN 0 ACKED = 2", `XADD s ACKED MAXLEN 0 7-1 f v = "7-1"`} {
		_, replica := newPair(t)
		replica.play(t, `XADD s 5-1 f v = "5-1"`, `XADD s 6-1 f v = "6-1"`, trim, "XSETID s 1-0 = OK")
	}
}
