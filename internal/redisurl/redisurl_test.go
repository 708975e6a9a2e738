package redisurl

import (
	"errors"
	"net/url"
	"testing"
)

func TestAPasswordNeedsNoEncodingButForPercent(t *testing.T) {
	for text, want := range map[string]struct{ scheme, password, host, path string }{
		"redis://:a/b?c#d@e@db:6380":          {"redis", "a/b?c#d@e", "db:6380", ""},
		" valkeys://ann:a%2Fb%25@[::1]/0\r\n": {"rediss", "a/b%", "[::1]", "/0"},
		"unix:///run/redis@cache.sock":        {"unix", "", "", "/run/redis@cache.sock"},
		"unix://:a/b@/run/redis@cache.sock":   {"unix", "a/b", "", "/run/redis@cache.sock"},
		"unix:/run/redis.sock":                {"unix", "", "", "/run/redis.sock"},
	} {
		u, err := Parse(text)
		if err != nil {
			t.Errorf("%q: %v", text, err)
			continue
		}
		password, _ := u.User.Password()
		if u.Scheme != want.scheme || password != want.password || u.Host != want.host || u.Path != want.path {
			t.Errorf("%q is read as %s with the password %q, want %+v", text, u.Redacted(), password, want)
		}
	}
}

func FuzzParse(f *testing.F) {
	for _, password := range []string{"", "a/b?c#d", "p@ss:word", "100%", "Zoë \n"} {
		f.Add(password)
	}
	f.Fuzz(func(t *testing.T, password string) {
		u, err := Parse("redis://" + url.UserPassword("ann", password).String() + "@db")
		if err != nil {
			t.Fatal(err)
		}
		if got, _ := u.User.Password(); got != password || u.Host != "db" {
			t.Errorf("the encoded password %q is read as %q, for host %s", password, got, u.Host)
		}
		u, err = Parse("redis://:" + password + "@db")
		if err != nil && !errors.Is(err, ErrMalformed) {
			t.Errorf("%v may quote the password", err)
		}
		if err == nil && u.Host != "db" {
			t.Errorf("a part of the password %q is taken for the host %s", password, u.Host)
		}
	})
}
