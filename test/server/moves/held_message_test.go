package moves

import (
	"fmt"
	"testing"

	"github.com/lockstep-db/lockstep/test/internal/shards"
)

func TestAMessageReachesOtherShardsWhenItsSendersWritesAreSafe(t *testing.T) {
	t.Parallel()
	set := shards.StartManaged(t, shards.Options{Replicas: 1, Quorum: true})
	home, other := set.Owner("key"), set.Shards[0]
	if other == home {
		other = set.Shards[1]
	}
	subscriber, writer, bystander := other.Client(), home.Client(), home.Client()
	subscriber.Do("SUBSCRIBE", "news")
	replica := home.Replicas()[0]
	replica.Freeze()
	writer.Write([]byte("SET key value\r\nPUBLISH news written\r\n"))
	bystander.AwaitInfo("everything", "lockstep_clients_awaiting_replicas", "1")
	bystander.Do("PUBLISH", "news", "unrelated")
	for _, want := range []string{"[message news unrelated]", "[message news written]"} {
		if got := fmt.Sprint(subscriber.Receive()); got != want {
			t.Errorf("the subscriber got %s, want %s", got, want)
		}
		replica.Thaw()
	}
}
