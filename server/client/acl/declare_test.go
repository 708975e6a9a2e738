package acl_test

import (
	"strings"
	"testing"

	"github.com/lockstep-db/lockstep/server/client/acl"
)

const (
	hashOfA = "ca978112ca1bbdcafac231b39a23dc4da786eff8147c4e72b9807785afee48bb"
	hashOfB = "3e23e8160039594a33894f6564e1b1348bbd7a0088d42c4acb73eeaed59c009d"
)

func TestDeclaredUsersAreTheOnlyOnes(t *testing.T) {
	users := newUsers()
	if err := users.Set("old", "on", ">a", "+get"); err != nil {
		t.Fatal(err)
	}
	next, mistakes := users.Declare([]acl.Declaration{{Name: "reader", Passwords: []string{hashOfA, hashOfB}, Rules: []string{"~*", "(+set", "~a)"}}})
	if len(mistakes) > 0 {
		t.Fatal(mistakes)
	}
	const want = "user default off sanitize-payload resetchannels -@all\n" +
		"user reader on sanitize-payload #" + hashOfA + " #" + hashOfB + " ~* resetchannels -@all (~a resetchannels -@all +set)\n"
	if got := next.Save(); got != want {
		t.Errorf("they are\n%s\nwant\n%s", got, want)
	}
	if users.Find("old") == nil || !users.Default().NoPass() {
		t.Error("the users in force have changed")
	}
}

func TestADeclaredUserWithAMistakeKeepsItsRulesAndGetsItsPasswords(t *testing.T) {
	users, _ := newUsers().Declare([]acl.Declaration{{Name: "reader", Passwords: []string{hashOfA}, Rules: []string{"~*", "+get"}}})
	next, mistakes := users.Declare([]acl.Declaration{
		{Name: "reader", Passwords: []string{hashOfB}, Rules: []string{"~*", "+gett"}},
		{Name: "new", Passwords: []string{hashOfB}, Rules: []string{"+gett"}},
	})
	if len(mistakes) != 2 || mistakes[0].User != "reader" || !strings.Contains(mistakes[0].Err.Error(), "'+gett': Unknown command") {
		t.Errorf("mistakes %v", mistakes)
	}
	const want = "user reader on sanitize-payload #" + hashOfB + " ~* resetchannels -@all +get"
	if got := next.Find("reader").Line(); got != want {
		t.Errorf("got  %s\nwant %s", got, want)
	}
	if next.Find("new") != nil {
		t.Error("there is a user of whom nobody knows what it may do")
	}
}

// A file of a newer version may name a command that this one does not have. The others can
// log in all the same.
func TestALineThatCannotBeUsedCostsOnlyItsUser(t *testing.T) {
	restored, wrong := newUsers().Restore([]string{
		"user default on sanitize-payload #" + hashOfA + " ~* &* +@all",
		"user future on sanitize-payload #" + hashOfA + " ~* +from.tomorrow",
		"user reader on sanitize-payload #" + hashOfB + " ~* resetchannels -@all +get",
	})
	if wrong != 1 || restored.Find("future") != nil {
		t.Errorf("%d lines were wrong, and the user is %v", wrong, restored.Find("future"))
	}
	if !restored.Default().Accepts([]byte("a")) || restored.Default().NoPass() || !restored.Find("reader").Accepts([]byte("b")) {
		t.Errorf("restored as\n%s", restored.Save())
	}
	if nobody, _ := newUsers().Restore(nil); nobody.Default().Enabled() {
		t.Error("without a line everybody gets in")
	}
}
