package acl

import (
	"slices"
	"strings"
)

var (
	foreignNames = strings.Fields(`
		vadd vcard vdim vemb vgetattr vinfo vismember vlinks vrandmember vrange vrem vsetattr vsim
		clusterscan sflush trimslots sentinel stralgo
		@array @bloom @cms @cuckoo @json @search @tdigest @timeseries @topk @vectorset`)
	foreignPrefixes = strings.Fields("cluster| sentinel| bf. cf. cms. ft. json. tdigest. topk. ts.")
)

// Foreign reports whether only Redis or Valkey have a command or @category. A rule about it has no effect here. Any
// other unknown name is an error, since a misspelt prohibition must not pass.
func Foreign(name string) bool {
	name = lower(name)
	return slices.Contains(foreignNames, name) ||
		!hasSpaces(name) && !strings.ContainsAny(name, "()") && slices.ContainsFunc(foreignPrefixes, func(p string) bool { return strings.HasPrefix(name, p) })
}
