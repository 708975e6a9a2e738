// Package redisurl reads the URL of a server as people paste it, so that all tools accept the same passwords.
package redisurl

import (
	"errors"
	"net/url"
	"strings"
)

// ErrMalformed stands for every error of package url, because those quote their input, and with it the password.
var ErrMalformed = errors.New("malformed URL")

// delimiters would end a URL's host early if they stood in its password as they are.
var delimiters = strings.NewReplacer("/", "%2F", "?", "%3F", "#", "%23")

// Parse reads a URL, and spells Valkey's schemes as Redis'. A server's URL has no @ behind its host, so the last @ ends the
// password, in which therefore only a % has to be encoded. The caller judges scheme, path and query.
func Parse(text string) (*url.URL, error) {
	text = strings.TrimSpace(text)
	scheme, rest, hasHost := strings.Cut(text, "://")
	passwordEnd := strings.LastIndexByte(rest, '@')
	if scheme == "unix" { // a socket's path may contain @, as in /run/redis@cache.sock
		passwordEnd = strings.Index(rest, "@/")
	}
	if hasHost && passwordEnd > 0 && rest[0] != '/' {
		text = scheme + "://" + delimiters.Replace(rest[:passwordEnd]) + rest[passwordEnd:]
	}
	u, err := url.Parse(text)
	if err != nil {
		return nil, ErrMalformed
	}
	u.Scheme = strings.Replace(u.Scheme, "valkey", "redis", 1)
	return u, nil
}
