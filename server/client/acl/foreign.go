package acl

import (
	"slices"
	"strings"
)

var (
	foreignNames = strings.Fields(`
		vadd vcard vdim vemb vgetattr vinfo vismember vlinks vrandmember vrange vrem vsetattr vsim
		sflush trimslots sentinel stralgo
		arcount ardel ardelrange arget argetrange argrep arinfo arinsert arlastitems arlen armget armset arnext arop arring
		arscan arseek arset backup bitconvert bitrangeintarray bitroarop bless himport gcra
		saddex sexpire sexpireat sexpiretime spersist spexpire spexpireat spexpiretime spttl sttl
		phdel phget phgetall phmget phmset phpathcount phpathdel phpathexists phpathscan phprefixes phscan phset
		acl|delrole acl|digest acl|getrole acl|roles acl|setrole config|info
		@pathhash @ratelimit @array @bloom @cms @cuckoo @json @search @tdigest @timeseries @topk @vectorset`)
	foreignPrefixes = strings.Fields("backup| bless| himport| cluster| sentinel| bf. cf. cms. ft. json. tdigest. topk. ts.")
)

// Foreign reports whether only Redis or Valkey have a command or @category. A rule about it has no effect here. Any
// other unknown name is an error, since a misspelt prohibition must not pass.
func Foreign(name string) bool {
	name = lower(name)
	return slices.Contains(foreignNames, name) ||
		!hasSpaces(name) && !strings.ContainsAny(name, "()") && slices.ContainsFunc(foreignPrefixes, func(p string) bool { return strings.HasPrefix(name, p) })
}
