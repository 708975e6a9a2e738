package instance

import (
	"fmt"
	"net"
	"slices"
	"strconv"
)

// Bounds of what a request may ask for.
const (
	MinLeaseMillis     = 100
	MaxLeaseMillis     = 60_000
	MaxMembers         = 1_000
	MaxHandoverMillis  = 500
	idLength           = 40
	maxUIDLength       = 64 // Kubernetes makes them of 36
	maxHostNameLength  = 253
	maxStatusLineBytes = 1 << 20 // a status with a thousand replicas is about 250 KiB
)

// MaxRequestBytes is the longest body that a server reads, except of a SlotMapRequest. It holds all users of a cluster, or certificates.
const MaxRequestBytes = 256 << 10

// MaxSlotMapBytes is the longest body of a SlotMapRequest. That of the largest set, with the longest names, is about half of it.
const MaxSlotMapBytes = 2 << 20

// Validate returns which field is out of range; nil when none is.
func (r FenceRequest) Validate() error {
	if err := validClusterUID(r.ClusterUID); err != nil {
		return err
	}
	return validEpoch(r.Epoch)
}

func validClusterUID(uid string) error {
	if len(uid) > maxUIDLength {
		return fmt.Errorf("clusterUID: %d bytes, want at most %d", len(uid), maxUIDLength)
	}
	return nil
}

// Validate returns which field is out of range; nil when none is.
func (r PromoteRequest) Validate() error {
	if err := validClusterUID(r.ClusterUID); err != nil {
		return err
	}
	if err := validEpoch(r.Epoch); err != nil {
		return err
	}
	if err := validTerms(r.Members, r.LeaseMillis); err != nil {
		return err
	}
	if err := r.Sync.validate(); err != nil {
		return err
	}
	if err := validPatience(r.PatienceMillis); err != nil {
		return err
	}
	if r.Origin != nil {
		if err := r.Origin.validate("origin"); err != nil {
			return err
		}
	}
	if r.StatusSeq != 0 {
		return validBasis(r.BootID, r.StatusSeq)
	}
	return nil
}

// Validate returns which field is out of range; nil when none is.
func (r FollowRequest) Validate() error {
	if err := validClusterUID(r.ClusterUID); err != nil {
		return err
	}
	if err := validRequest(r.Epoch, r.BootID, r.StatusSeq); err != nil {
		return err
	}
	if err := r.Primary.validate("primary"); err != nil {
		return err
	}
	if r.Source != nil {
		if err := r.Source.validate("source"); err != nil {
			return err
		}
	}
	if r.RoutingDelayMillis < 0 || r.RoutingDelayMillis > LongestRoutingDelay.Milliseconds() {
		return fmt.Errorf("routingDelayMillis %d: want 0 to %d", r.RoutingDelayMillis, LongestRoutingDelay.Milliseconds())
	}
	return validLease(r.LeaseMillis)
}

// Validate returns which field is out of range; nil when none is.
func (r LeaseRequest) Validate() error {
	return validRequest(r.Epoch, r.BootID, r.StatusSeq)
}

// Validate returns which field is out of range; nil when none is.
func (r TermsRequest) Validate() error {
	if err := validRequest(r.Epoch, r.BootID, r.StatusSeq); err != nil {
		return err
	}
	if err := r.Sync.validate(); err != nil {
		return err
	}
	return validTerms(r.Members, r.LeaseMillis)
}

// longestMaxLossMillis is a day, far more than a spec may ask for.
const longestMaxLossMillis = 24 * 60 * 60 * 1000

func (t *SyncTerms) validate() error {
	if t == nil {
		return nil
	}
	if t.Replicas < 0 || t.Replicas > MaxMembers {
		return fmt.Errorf("sync.replicas %d: want 0 to %d", t.Replicas, MaxMembers)
	}
	if t.MaxLossMillis < 0 || t.MaxLossMillis > longestMaxLossMillis {
		return fmt.Errorf("sync.maxLossMillis %d: want 0 to %d", t.MaxLossMillis, longestMaxLossMillis)
	}
	if len(t.Instances) > MaxMembers {
		return fmt.Errorf("sync.instances: %d of them, want at most %d", len(t.Instances), MaxMembers)
	}
	for i, id := range t.Instances {
		if !validID(id) || slices.Contains(t.Instances[:i], id) {
			return fmt.Errorf("sync.instances: %q: want different IDs of %d hex digits", id, idLength)
		}
	}
	return nil
}

// Validate says which field is out of range; nil when none is.
func (r HandoverRequest) Validate() error {
	if err := validRequest(r.Epoch, r.BootID, r.StatusSeq); err != nil {
		return err
	}
	if !validID(r.TargetInstanceID) {
		return fmt.Errorf("targetInstanceID %q: want %d hex digits", r.TargetInstanceID, idLength)
	}
	if r.TimeoutMillis < 1 || r.TimeoutMillis > MaxHandoverMillis {
		return fmt.Errorf("timeoutMillis %d: want 1 to %d", r.TimeoutMillis, MaxHandoverMillis)
	}
	return validPatience(r.PatienceMillis)
}

func validPatience(millis int64) error {
	if millis < 0 || millis > MaxPatienceMillis {
		return fmt.Errorf("patienceMillis %d: want 0 to %d", millis, MaxPatienceMillis)
	}
	return nil
}

// Address is host:port, with brackets around an IPv6 address.
func (e Endpoint) Address() string { return net.JoinHostPort(e.Host, strconv.Itoa(e.Port)) }

func (e Endpoint) validate(field string) error {
	if e.Host == "" || len(e.Host) > maxHostNameLength {
		return fmt.Errorf("%s.host %q: want a host name or an IP address", field, e.Host)
	}
	if e.Port < 1 || e.Port > 65535 {
		return fmt.Errorf("%s.port %d: want 1 to 65535", field, e.Port)
	}
	return nil
}

func validEpoch(epoch uint64) error {
	if epoch == 0 {
		return fmt.Errorf("epoch 0: want 1 or more")
	}
	return nil
}

// validRequest checks an epoch and a status, which must be named.
func validRequest(epoch uint64, bootID string, seq uint64) error {
	if err := validEpoch(epoch); err != nil {
		return err
	}
	return validBasis(bootID, seq)
}

func validBasis(bootID string, seq uint64) error {
	if !validID(bootID) {
		return fmt.Errorf("bootID %q: want %d hex digits", bootID, idLength)
	}
	if seq == 0 {
		return fmt.Errorf("statusSeq 0: want the number of a status of this process, 1 or more")
	}
	return nil
}

func validTerms(members int, leaseMillis int64) error {
	if members < 1 || members > MaxMembers {
		return fmt.Errorf("members %d: want 1 to %d", members, MaxMembers)
	}
	return validLease(leaseMillis)
}

func validLease(millis int64) error {
	if millis < MinLeaseMillis || millis > MaxLeaseMillis {
		return fmt.Errorf("leaseMillis %d: want %d to %d", millis, MinLeaseMillis, MaxLeaseMillis)
	}
	return nil
}

func validID(id string) bool { return len(id) == idLength && isHex(id) }

func isHex(id string) bool {
	for _, c := range []byte(id) {
		if (c < '0' || c > '9') && (c < 'a' || c > 'f') {
			return false
		}
	}
	return true
}
