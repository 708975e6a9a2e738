package server

import "testing"

func TestQuotingForMonitors(t *testing.T) {
	if got, want := string(appendQuoted(nil, []byte("a\"\\\n\r\t\a\b\x01\xff"))), `"a\"\\\n\r\t\a\b\x01\xff"`; got != want {
		t.Errorf("got %s, want %s", got, want)
	}
}
