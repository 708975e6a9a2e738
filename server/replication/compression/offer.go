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
	// A replica sends both capabilities, and a primary compresses only if it has got both.
	formatCapability = "lockstep-frames2:"
)

// Offer is what a replica says about compression. The zero value is that of a server that knows none.
type Offer struct {
	Mode string
	Zone string // its availability-zone
	// KeepLZF asks for a snapshot whose values are compressed as usual. That takes more bytes on the link,
	// since zstd gains little after LZF, and fewer on the replica's disk.
	KeepLZF bool
	// Setting is its lockstep-repl-compression, which may be Auto while Mode is Yes.
	Setting string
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

// FormatCapability spells the rest of the offer in the same way.
func (o Offer) FormatCapability() string {
	if o.Capability() == "" || o.Setting == "" {
		return ""
	}
	return formatCapability + o.Setting
}

// Learn takes in one capability of a replica, and ignores those that are not about compression.
func (o *Offer) Learn(text string) {
	if setting, ok := strings.CutPrefix(text, formatCapability); ok {
		o.Setting = setting
		return
	}
	parts := strings.SplitN(text, ":", 4)
	if len(parts) == 4 && parts[0] == capability && (parts[1] == Yes || parts[1] == Auto) {
		o.Mode, o.KeepLZF, o.Zone = parts[1], parts[2] == keepsLZF, parts[3]
	}
}

// AcceptedBy reports whether a primary with this mode, in this zone, compresses the link. Either side can
// forbid it. Otherwise either can ask for it, and different zones do.
func (o Offer) AcceptedBy(mode, zone string) bool {
	if o.FormatCapability() == "" || mode == No {
		return false
	}
	return o.Mode == Yes || mode == Yes || o.Zone != "" && zone != "" && o.Zone != zone
}
