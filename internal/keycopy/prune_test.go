package keycopy

import (
	"strconv"
	"sync"
	"testing"

	"github.com/lockstep-db/lockstep/server/servertest"
)

func TestAKeyOfTheTargetStaysUnlessTheSourceIsKnownToLackIt(t *testing.T) {
	for name, change := range map[string]func(t *testing.T, from *servertest.Instance, o *Options){
		"nobody has asked to prune": func(_ *testing.T, _ *servertest.Instance, o *Options) { o.Prune = false },
		"the source refuses to tell whether it has the key": func(t *testing.T, from *servertest.Instance, _ *Options) {
			from.Client(t).Must("OK", "ACL", "SETUSER", "default", "resetkeys", "~key*")
		},
		"the source restarts empty during the copy": func(t *testing.T, from *servertest.Instance, o *Options) {
			restart := sync.OnceFunc(func() {
				from.Stop(t)
				servertest.Start(t, "--port", strconv.Itoa(from.Port))
			})
			o.Progress = func(r Result) {
				if r.Copied > 0 {
					restart()
				}
			}
		},
	} {
		t.Run(name, func(t *testing.T) {
			from, to := servertest.Start(t), servertest.Start(t)
			fill(from.Client(t), 1, 1)
			to.Client(t).Must("OK", "SET", "only-here", "value")
			o := Options{From: from.Addr, To: to.Addr, Replace: true, Prune: true}
			change(t, from, &o)
			if done, err := Run(t.Context(), o); done.Copied != 1 || (err != nil) != o.Prune {
				t.Errorf("%+v (%v), want one copied key, and an error if the copy was to prune", done, err)
			}
			to.Client(t).Must("value", "GET", "only-here")
		})
	}
}
