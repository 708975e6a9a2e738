package clients

import (
	"net/url"
	"os"
	"os/exec"
	"strings"
	"testing"

	"github.com/redis/go-redis/v9"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"github.com/lockstep-db/lockstep/api/v1alpha1"
	"github.com/lockstep-db/lockstep/controllers/objects/desired"
	"github.com/lockstep-db/lockstep/server/servertest"
)

// Programs get the URI of a cluster's Secret in a variable, and hand it to their client
// as it is. Whoever has chosen the password may have used any characters.
func TestClientsTakeTheURIOfASecretAsItIs(t *testing.T) {
	const password = "p@ss/w:rd%+é ?#"
	onBoth(t, func(t *testing.T, s *servertest.Instance) {
		cluster := &v1alpha1.LockstepCluster{ObjectMeta: metav1.ObjectMeta{Namespace: "shop", Name: "demo"}}
		secret := desired.AppSecret(cluster, password, nil)
		made, err := url.Parse(string(secret.Data["uri"]))
		if err != nil {
			t.Fatal(err)
		}
		uri := strings.Replace(string(secret.Data["uri"]), made.Host, s.Addr, 1)

		t.Run("go-redis", func(t *testing.T) {
			options, err := redis.ParseURL(uri)
			if err != nil {
				t.Fatal(err)
			}
			c, ctx := dial(t, s, func(o *redis.Options) { *o = *options })
			must[string](t, "PING")(c.Ping(ctx).Result())
		})
		t.Run("redis-cli", func(t *testing.T) {
			if out := cli(t, s, "", "-u", uri, "--no-auth-warning", "PING"); out != "PONG\n" {
				t.Errorf("it says %q", out)
			}
		})
		t.Run("redis-py", func(t *testing.T) {
			ping := exec.Command(pythonWith(t, "redis"), "-c", "import os, redis; assert redis.from_url(os.environ['REDIS_URL']).ping()")
			ping.Env = append(os.Environ(), "REDIS_URL="+uri)
			if out, err := ping.CombinedOutput(); err != nil {
				t.Errorf("%v\n%s", err, out)
			}
		})
		t.Run("node-redis and ioredis", func(t *testing.T) {
			t.Setenv("REDIS_URL", uri)
			runNode(t, "uri.mjs", s)
		})
	}, "--requirepass", password)
}
