package sentinel

import (
	"context"
	"net"
	"slices"
	"strconv"
	"strings"
	"time"

	"github.com/lockstep-db/lockstep/server/replication/origin"
)

// Only the primary knows all replicas, so replicas repeat its list. Redisson asks any instance, once a second, and
// closes its connections to every replica that the answer leaves out.

// replicasField is the line of INFO with that list: addresses, separated by spaces.
const replicasField = "lockstep_replicas"

// Relay keeps the primary's list of replicas up to date until ctx ends.
func (s *Sentinel) Relay(ctx context.Context) {
	for ctx.Err() == nil {
		changed := s.Instance.Changed()
		if v := s.Instance.View(); v.Upstream != nil {
			s.relayFrom(ctx, v)
			changed = nil // a primary that refuses is not asked in a loop
		}
		await(ctx, changed)
	}
}

// relayFrom asks one primary, until that fails or the epoch ends. A failure leaves the last list in force.
func (s *Sentinel) relayFrom(ctx context.Context, v View) {
	ctx, stop := context.WithCancel(ctx)
	asked := make(chan struct{})
	go func() {
		defer close(asked)
		defer stop()
		s.ask(ctx, v)
	}()
	for ctx.Err() == nil && s.Instance.View().Epoch == v.Epoch {
		await(ctx, nil)
	}
	stop() // a silent primary would hold the question up for seconds
	<-asked
}

func (s *Sentinel) ask(ctx context.Context, v View) {
	peer, err := origin.Dial(ctx, *v.Upstream)
	if err != nil {
		return
	}
	defer peer.Close()
	for ; ctx.Err() == nil; await(ctx, nil) {
		info, err := peer.Replication()
		if err != nil {
			return
		}
		s.relayed.Store(&View{Epoch: v.Epoch, Replicas: parseAddresses(info[replicasField])})
	}
}

// await returns after lookEvery, or sooner if changed is closed or ctx ends.
func await(ctx context.Context, changed <-chan struct{}) {
	select {
	case <-changed:
	case <-time.After(lookEvery):
	case <-ctx.Done():
	}
}

// with adds to a replica's View the other replicas that its primary has named. relayed may be nil.
func (v View) with(relayed *View) View {
	if v.Upstream == nil || relayed == nil || relayed.Epoch != v.Epoch {
		return v
	}
	for _, a := range relayed.Replicas {
		if !slices.Contains(v.Replicas, a) {
			v.Replicas, v.Peers = append(v.Replicas, a), append(v.Peers, a.Host)
		}
	}
	return v
}

func formatAddresses(all []Address) string {
	words := make([]string, len(all))
	for i, a := range all {
		words[i] = a.String()
	}
	return strings.Join(words, " ")
}

func parseAddresses(text string) (all []Address) {
	for word := range strings.FieldsSeq(text) {
		host, digits, _ := net.SplitHostPort(word) // after an error there are no digits
		if port, err := strconv.Atoi(digits); err == nil {
			all = append(all, Address{host, port})
		}
	}
	return all
}
