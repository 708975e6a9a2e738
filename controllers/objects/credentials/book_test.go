package credentials

import (
	"fmt"
	"slices"
	"testing"
	"time"
)

var noon = time.Date(2026, 12, 18, 12, 0, 0, 0, time.UTC)

func TestTheOldPasswordIsValidBesideTheNewOne(t *testing.T) {
	b := Book{}
	b.Set("app", "first", time.Hour, noon)
	b.Set("app", "second", time.Hour, noon.Add(time.Minute))
	valid := func(at time.Duration, want ...string) {
		t.Helper()
		hashes := make([]string, len(want))
		for i, p := range want {
			hashes[i] = Hash(p)
		}
		if got := b.Valid("app", noon.Add(at)); !slices.Equal(got, hashes) {
			t.Errorf("after %v %d passwords are valid: %v, want %v", at, len(got), got, want)
		}
	}
	valid(2*time.Minute, "second", "first")
	if end := b.NextEnd(); !end.Equal(noon.Add(61 * time.Minute)) {
		t.Errorf("the next one ends at %v", end)
	}
	// Looking at the same Secret again changes nothing.
	b.Set("app", "second", time.Hour, noon.Add(30*time.Minute))
	valid(60*time.Minute, "second", "first")
	valid(61*time.Minute, "second")

	b.Set("app", "third", time.Hour, noon.Add(31*time.Minute))
	valid(32*time.Minute, "third", "second", "first")
	// After a leak somebody sets passwordOverlap to 0s.
	b.Set("app", "third", 0, noon.Add(33*time.Minute))
	valid(33*time.Minute, "third")
	if end := b.NextEnd(); !end.IsZero() {
		t.Errorf("something ends at %v", end)
	}
}

func TestAPasswordThatComesBackIsThePresentOne(t *testing.T) {
	b := Book{}
	for i, p := range []string{"first", "second", "first"} {
		b.Set("app", p, time.Hour, noon.Add(time.Duration(i)*time.Minute))
	}
	if got, want := b.Valid("app", noon.Add(3*time.Minute)), []string{Hash("first"), Hash("second")}; !slices.Equal(got, want) {
		t.Errorf("valid are %v, want %v", got, want)
	}
}

func TestABookIsReadAsItWasWritten(t *testing.T) {
	b := Book{}
	for n := range 100 {
		b.Set("app", fmt.Sprint(n), time.Hour, noon)
	}
	b.Set("gone", "x", time.Hour, noon)
	b.Retain([]string{"app"})
	again, err := ReadBook(b.Text())
	if err != nil {
		t.Fatal(err)
	}
	if string(again.Text()) != string(b.Text()) || len(again) != 1 || len(again["app"]) != mostPasswords {
		t.Errorf("read %d users, %d passwords", len(again), len(again["app"]))
	}
	if _, err := ReadBook([]byte("{")); err == nil {
		t.Error("half a book was read")
	}
}
