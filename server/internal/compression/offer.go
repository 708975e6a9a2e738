package compression

import "strings"

// The values of lockstep-repl-compression.
const (
	No   = "no"
	Yes  = "yes"
	Auto = "auto"
)

const (
	capability = "lockstep-zstd"
	keepsLZF   = "lzf"
)

// Offer is what a replica says about compression. The zero value is that of a server that knows none.
type Offer struct {
	Mode string
	Zone string // its availability-zone
	// KeepLZF asks for a snapshot whose values are compressed as usual. That takes more bytes on the link,
	// since zstd gains little after LZF, and fewer on the replica's disk.
	KeepLZF bool
}

// Capability spells the offer for REPLCONF capa, which other servers ignore; "" if there is none.
func (o Offer) Capability() string {
	if o.Mode != Yes && o.Mode != Auto {
		return ""
	}
	values := ""
	if o.KeepLZF {
		values = keepsLZF
	}
	return strings.Join([]string{capability, o.Mode, values, o.Zone}, ":")
}

// ParseOffer reads a capability; ok is false if it is another one.
func ParseOffer(text string) (o Offer, ok bool) {
	parts := strings.SplitN(text, ":", 4)
	if len(parts) < 4 || parts[0] != capability || parts[1] != Yes && parts[1] != Auto {
		return Offer{}, false
	}
	return Offer{Mode: parts[1], KeepLZF: parts[2] == keepsLZF, Zone: parts[3]}, true
}

// AcceptedBy reports whether a primary with this mode, in this zone, compresses the link. Either side can
// forbid it. Otherwise either can ask for it, and different zones do.
func (o Offer) AcceptedBy(mode, zone string) bool {
	if o.Capability() == "" || mode == No {
		return false
	}
	return o.Mode == Yes || mode == Yes || o.Zone != "" && zone != "" && o.Zone != zone
}
