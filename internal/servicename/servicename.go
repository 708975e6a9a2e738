// Package servicename tells the name of a Service from that of a host which may be outside Kubernetes, as the rules of the
// CRDs do. It judges only the spelling: a Service of the type ExternalName still leads elsewhere.
package servicename

import (
	"regexp"
	"strings"
)

var spelling = regexp.MustCompile(`^([a-z][-a-z0-9]*|[-a-z0-9.]+[.]svc([.]cluster[.]local)?[.]?)$`)

// Is reports whether a host is NAME, NAME.NAMESPACE.svc or NAME.NAMESPACE.svc.cluster.local.
func Is(host string) bool { return spelling.MatchString(host) }

// Parse returns the Service that a host names for a pod in the namespace own. Labels in front of it name one of its pods.
func Parse(host, own string) (namespace, name string, ok bool) {
	if !Is(host) {
		return "", "", false
	}
	end := strings.LastIndex(host, ".svc")
	if end < 0 {
		return own, host, true
	}
	labels := strings.Split(host[:end], ".")
	if len(labels) < 2 {
		return "", "", false
	}
	return labels[len(labels)-1], labels[len(labels)-2], true
}

// mostAliases bounds a chain of Services of the type ExternalName.
const mostAliases = 8

// Follow follows the Service host through its aliases, and returns the name at which they leave Kubernetes, or "" if they
// do not. standsFor returns the name that a Service is an alias of, or "". A chain that does not end counts as leaving.
func Follow(host string, isService func(string) bool, standsFor func(string) (string, error)) (outside string, err error) {
	for range mostAliases {
		if host, err = standsFor(host); host == "" || err != nil {
			return "", err
		}
		if !isService(host) {
			break
		}
	}
	return host, nil
}
