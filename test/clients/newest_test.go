package clients

import (
	"context"
	"fmt"
	"testing"
	"time"

	"github.com/redis/go-redis/v9"

	"github.com/lockstep-db/lockstep/server/servertest"
	"github.com/lockstep-db/lockstep/test/rig"
)

// onNewest runs a test on this project's server and on those newer real ones that
// hack/get-peer has unpacked: it proves that an application for these runs unchanged.
func onNewest(t *testing.T, test func(t *testing.T, server *servertest.Instance), newest ...string) {
	t.Helper()
	t.Run("lockstep", func(t *testing.T) { test(t, servertest.StartProcess(t)) })
	for _, name := range newest {
		t.Run(name, func(t *testing.T) {
			test(t, servertest.StartBinary(t, rig.Peer(t, name)))
		})
	}
}

// A user's sessions are the fields of one hash, and each ends by itself.
func TestSessionsInOneHashEndByThemselves(t *testing.T) {
	onNewest(t, func(t *testing.T, server *servertest.Instance) {
		c, ctx := dial(t, server)
		const user = "sessions:7"
		same := func(what string, got any, want string) {
			t.Helper()
			if text := fmt.Sprint(got); text != want {
				t.Errorf("%s: %s; want %s", what, text, want)
			}
		}
		minutes := &redis.HSetEXOptions{ExpirationType: redis.HSetEXExpirationEX, ExpirationVal: 600}
		login := must[int64](t, "log in")
		login(c.HSetEXWithArgs(ctx, user, minutes, "phone", "token-1", "laptop", "token-2").Result())
		same("the same device again", login(c.HSetEXWithArgs(ctx, user, &redis.HSetEXOptions{Condition: redis.HSetEXFNX}, "phone", "other").Result()), "0")

		read := must[[]string](t, "use a session")
		same("a token, kept alive by its use",
			read(c.HGetEXWithArgs(ctx, user, &redis.HGetEXOptions{ExpirationType: redis.HGetEXExpirationEX, ExpirationVal: 6000}, "phone").Result()), "[token-1]")
		numbers := must[[]int64](t, "ask for times")
		if left := numbers(c.HTTL(ctx, user, "phone", "laptop", "none").Result()); left[0] < 5000 || left[1] > 600 || left[1] < 500 || left[2] != -2 {
			t.Errorf("sessions have yet to live %v seconds; want about 6000 and 600, and no third one", left)
		}
		same("a longer time only", numbers(c.HExpireWithArgs(ctx, user, time.Hour, redis.HExpireArgs{GT: true}, "phone", "laptop").Result()), "[0 1]")
		same("stay logged in", numbers(c.HPersist(ctx, user, "phone").Result()), "[1]")
		same("log out", read(c.HGetDel(ctx, user, "laptop").Result()), "[token-2]")

		login(c.HSetEXWithArgs(ctx, user, &redis.HSetEXOptions{ExpirationType: redis.HSetEXExpirationPX, ExpirationVal: 30}, "kiosk", "token-3").Result())
		servertest.Until(t, "the shortest session ends", func() error {
			if all := c.HGetAll(ctx, user).Val(); len(all) != 1 || all["phone"] != "token-1" {
				return fmt.Errorf("the sessions are %v", all)
			}
			return nil
		})
	}, "redis86", "valkey91")
}

// Producers repeat what they are not sure of, and workers die: each order is handled all the
// same, and once.
func TestOrdersArriveOnceAndNoneIsLeftBehind(t *testing.T) {
	onNewest(t, func(t *testing.T, server *servertest.Instance) {
		c, ctx := dial(t, server)
		order := func(id string) string {
			return must[string](t, "order")(c.XAdd(ctx, &redis.XAddArgs{Stream: "orders", ProducerID: "shop", IdempotentID: id, Values: []string{"order", id}}).Result())
		}
		first := order("a")
		if again := order("a"); again != first {
			t.Errorf("an order that was sent twice is %s and %s", first, again)
		}
		order("b")
		must[string](t, "make the group")(c.XGroupCreate(ctx, "orders", "workers", "0").Result())
		read := func(worker string, claim time.Duration) []redis.XMessage {
			streams, err := c.XReadGroup(ctx, &redis.XReadGroupArgs{Group: "workers", Consumer: worker, Streams: []string{"orders", ">"}, Claim: claim}).Result()
			if err != nil || len(streams) != 1 || len(streams[0].Messages) != 2 || streams[0].Messages[0].ID != first {
				t.Fatalf("%s got %v, %v; want two orders, the first of them %s", worker, streams, err, first)
			}
			return streams[0].Messages
		}
		read("dies", 0)
		if taken := read("lives", time.Millisecond); taken[0].DeliveredCount != 1 { // waits until they are so old
			t.Errorf("the order of a dead worker is taken over as %+v", taken[0])
		}
		if got := fmt.Sprint(c.XAckDel(ctx, "orders", "workers", "ACKED", first).Val(), c.XLen(ctx, "orders").Val()); got != "[1] 1" {
			t.Errorf("after the first order is done: %s", got)
		}
		changeByDigest(t, ctx, c)
	}, "redis86")
}

// changeByDigest changes a value if nobody else has, without sending it.
func changeByDigest(t *testing.T, ctx context.Context, c *redis.Client) {
	t.Helper()
	must[int64](t, "write two")(c.MSetEX(ctx, redis.MSetEXArgs{Condition: redis.NX, Expiration: &redis.ExpirationOption{Mode: redis.EX, Value: 100}}, "page", "old", "other", "x").Result())
	seen := must[uint64](t, "read a digest")(c.Digest(ctx, "page").Result())
	must[string](t, "change what was seen")(c.SetIFDEQ(ctx, "page", "new", seen, 0).Result())
	if err := c.SetIFDEQ(ctx, "page", "newer", seen, 0).Err(); err != redis.Nil {
		t.Errorf("what somebody else has changed is changed again: %v", err)
	}
	if n := c.DelExArgs(ctx, "page", redis.DelExArgs{Mode: "IFEQ", MatchValue: "new"}).Val(); n != 1 {
		t.Errorf("deleted %d pages; want 1", n)
	}
}
