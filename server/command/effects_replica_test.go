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
