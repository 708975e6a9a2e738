package plugin

import (
	"fmt"
	"regexp"
	"strings"
	"testing"

	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/lockstep-db/lockstep/api/v1alpha1"
	"github.com/lockstep-db/lockstep/server/servertest"
)

// withSet adds the shard set big, which is moving slots to a shard whose cluster is gone.
func withSet(t *testing.T) func(*plugin) {
	set := &v1alpha1.LockstepShardSet{ObjectMeta: metav1.ObjectMeta{Namespace: "prod", Name: "big"}}
	set.Spec.Announce = "{shard}.example.com:6379"
	set.Status.Move = &v1alpha1.SlotMove{ID: 7, Slots: "5461-8191", From: "big-0", To: "big-2", Phase: "Copying", SentKeys: 50, TotalKeys: 200}
	set.Status.Shards = []v1alpha1.ShardStatus{
		{Name: "big-0", Slots: "0-8191", Usage: &v1alpha1.ShardUsage{Keys: 600, UsedBytes: 3 << 20, MaxBytes: 4 << 20}},
		{Name: "big-1", Slots: "8192-16383"}, {Name: "big-2"},
	}
	objects := []client.Object{set}
	for _, name := range []string{"big-0", "big-1"} {
		c := &v1alpha1.LockstepCluster{ObjectMeta: metav1.ObjectMeta{Namespace: "prod", Name: name, Labels: map[string]string{v1alpha1.LabelShardSet: "big"}}}
		c.Status = v1alpha1.LockstepClusterStatus{Epoch: 1, Primary: name + "-1", Members: []v1alpha1.Member{{Name: name + "-1"}}}
		objects = append(objects, c)
	}
	return func(p *plugin) {
		for _, object := range objects {
			if err := p.client.Create(t.Context(), object); err != nil {
				t.Fatal(err)
			}
		}
	}
}

func TestVerbsOnAShardSet(t *testing.T) {
	for _, tt := range []struct {
		line   string
		status int
		want   string
	}{
		{"status big", 0, `(?s)5461-8191 from big-0 to big-2.*50 of 200 keys \(25%\).*600 +3Mi \(75%\) +8192 \(0-8191\).*big-2 +Missing`},
		{"status big -o json", 0, `"kind": "LockstepShardSet"`},
		{"status big-1", 0, "Shard of: +big"},
		{"__complete status b", 0, "^big\nbig-0\nbig-1\n"},
		{"hibernate big --wait=false -o yaml", 0, `template:\s+hibernated: true`},
		{"restart big --wait=false -o yaml", 0, "restarted-at"},
		{"restart big --timeout 1ms", 1, "not done after"},
		{"hibernate big-0", 1, "name big"},
		{"demote big-0 --host h", 1, "cannot be standbys"},
		{"switchover big", 1, "big-0, big-1, big-2"},
		{"cli big --instance 1", 1, "name one of its shards"},
	} {
		if status, out, errOut := invoke(t, "kubectl-lockstep "+tt.line, withSet(t)); status != tt.status || !regexp.MustCompile(tt.want).MatchString(out+errOut) {
			t.Errorf("%+v: status %d, and\n%s%s", tt, status, out, errOut)
		}
	}
}

func TestTheConsoleFollowsRedirects(t *testing.T) {
	// A real set announces only one of the two kinds of address. The key b is in the first shard, and a in the second.
	hosts, pods := []string{"big-0-rw.prod.svc", "big-1.example.com"}, map[string]*servertest.Instance{}
	for i, host := range hosts {
		server := servertest.Start(t, "--replica-announce-ip", host, "--replica-announce-port", "6379",
			"--lockstep-slots", "0-8191 "+hosts[0]+":6379 8192-16383 "+hosts[1]+":6379")
		server.Client(t).Must("OK", "ACL", "SETUSER", "reader", "on", ">secret", "~*", "+@read")
		pods[fmt.Sprintf("big-%d-1", i)] = server
	}
	for _, tt := range []struct{ lines, out, refusal string }{
		{"SET a 1;SET b 2;GET a;GET b", "OK;OK;1;2;", ""},
		{"MULTI;INCR a;INCR a;EXEC;GET b", "OK;QUEUED;QUEUED;2;3;2;", ""},
		{"MULTI;INCR b;INCR a;EXEC;GET a;GET b", "OK;QUEUED;3;2;", "EXECABORT"},
		{"WATCH b;GET a;UNWATCH;GET a", "OK;OK;3;", "MOVED"},
		{"AUTH reader secret;GET a;DEL a", "OK;3;", "NOPERM"},
	} {
		status, out, errOut := invoke(t, "kubectl-lockstep cli big", withSet(t), withServers(t, pods), func(p *plugin) {
			p.In = strings.NewReader(strings.ReplaceAll(tt.lines, ";", "\n"))
		})
		if (status == 0) != (tt.refusal == "") || strings.ReplaceAll(out, "\n", ";") != tt.out || !strings.Contains(errOut, tt.refusal) {
			t.Errorf("%+v: status %d, and\n%s%s", tt, status, out, errOut)
		}
	}
}
