package v1alpha1_test

import (
	"os"
	"reflect"
	"slices"
	"strings"
	"testing"

	"k8s.io/apimachinery/pkg/runtime"

	"github.com/lockstep-db/lockstep/api/v1alpha1"
	"github.com/lockstep-db/lockstep/api/v1alpha1/admissiontest"
	"github.com/lockstep-db/lockstep/controllers/objects/desired"
)

func shardSet(spec string) string {
	return "{apiVersion: lockstep.dev/v1alpha1, kind: LockstepShardSet, metadata: {name: big}, spec: {" + spec + "}}"
}

func newSetAdmission(t *testing.T) rules {
	t.Helper()
	r, err := admissiontest.New("../../config/crd/bases/lockstep.dev_lockstepshardsets.yaml")
	if err != nil {
		t.Fatal(err)
	}
	return rules{r}
}

func TestRulesOfAShardSet(t *testing.T) {
	admission := newSetAdmission(t)
	sample, err := os.ReadFile("../../config/samples/shard_set.yaml")
	if err != nil {
		t.Fatal(err)
	}
	stored, answer := admission.admit(t, string(sample), nil)
	checkAnswer(t, answer, "")
	_, answer = admission.admit(t, shardSet("shards: 3, adopt: demo"), stored)
	checkAnswer(t, answer, "only when the set is created")

	for spec, want := range map[string]string{
		"shards: 1, adopt: demo, crossSlot: Count":                                       "",
		"shards: 2, crossSlot: Count":                                                    "needs crossSlot Refuse",
		"shards: 0":                                                                      "between 1 and 256",
		"shards: 1, adopt: big":                                                          "different name",
		"shards: 1, announce: 'db-{shard}.example.com:6379'":                             "",
		"shards: 1, announce: 'db.example.com:6379'":                                     "with {shard} in it",
		"shards: 1, announce: '{shard}.example.com:70000'":                               "and a port",
		"shards: 1, redirectPeriod: 1d":                                                  "between 1s and 168h",
		"shards: 1, template: {instances: 10}":                                           "between 1 and 9",
		"shards: 1, template: {monitoring: {keys: [{name: a}]}}":                         "",
		"shards: 1, template: {monitoring: {keys: [{name: a, database: 1}]}}":            "only database 0",
		"shards: 1, template: {services: {sentinel: {}}}":                                "use a cluster client",
		"shards: 1, template: {services: {readOnly: {type: NodePort, nodePort: 30000}}}": "cannot share one",
		"shards: 1, template: {bootstrap: {recovery: {archive: {source: 's3://b'}}}}":    "",
		"shards: 1, template: {bootstrap: {recovery: {claimName: c}}}":                   "only recovery.archive",

		"shards: 1, template: {bootstrap: {recovery: {archive: {source: 's3://b'}, beforeFlush: true}}}": "its own flushes",
		"shards: 1, template: {bootstrap: {recovery: {archive: {source: 's3://b', history: newest}}}}":   "its own flushes",
	} {
		t.Run(spec, func(t *testing.T) {
			_, answer := admission.admit(t, shardSet(spec), nil)
			checkAnswer(t, answer, want)
		})
	}
}

// A new field of the spec fails here until somebody has thought about what it means for a shard.
func TestEachFieldOfATemplateReachesTheShardsOrIsRefused(t *testing.T) {
	const inTurn, atOnce = "in turn", "at once"
	fields := map[string]struct{ value, fate string }{
		"instances":          {"5", inTurn},
		"image":              {"lockstep:1", inTurn},
		"imagePullPolicy":    {"Never", inTurn},
		"autoscaling":        {"{maxMemoryLimit: 1Gi}", inTurn},
		"memoryPlan":         {"Dense", inTurn},
		"imagePullSecrets":   {"[{name: a}]", inTurn},
		"resources":          {"{limits: {memory: 1Gi}}", inTurn},
		"backup":             {"{destination: 's3://b'}", inTurn},
		"tls":                {"{dnsNames: [a]}", inTurn},
		"storage":            {"{size: 2Gi}", inTurn},
		"durability":         {"{mode: Quorum}", inTurn},
		"replication":        {"{compression: Never}", inTurn},
		"failover":           {"{automatic: false}", inTurn},
		"config":             {"{timeout: '5'}", inTurn},
		"scheduling":         {"{priorityClassName: a}", inTurn},
		"podSecurityContext": {"{runAsUser: 5}", inTurn},
		"inheritedMetadata":  {"{labels: {a: b}}", inTurn},
		"podTemplate":        {"{metadata: {labels: {a: b}}}", inTurn},
		"consistencyChecks":  {"{interval: 6h}", inTurn},
		"networkPolicy":      {"{}", inTurn},
		"services":           {"{readWrite: {type: LoadBalancer, plaintext: Accepted}}", inTurn},
		"monitoring":         {"{scrapeAnnotations: false}", inTurn},
		"access":             {"Open", atOnce},
		"passwordSecret":     {"{name: a, key: b}", atOnce},
		"users":              {"[{name: default, rules: +get}]", atOnce},
		"passwordOverlap":    {"0s", atOnce},
		"hibernated":         {"true", atOnce},
		"paused":             {"true", atOnce},
		"bootstrap":          {"{replicaOf: {host: a}}", "every shard would get all keys"},
		"standby":            {"{host: a}", "template.standby cannot be used"},
		"fencedInstances":    {"[big-0-1]", "set the field on that LockstepCluster"},
	}
	admission := newSetAdmission(t)
	admit := func(t *testing.T, template, refusal string) *v1alpha1.LockstepShardSet {
		stored, answer := admission.admit(t, shardSet("shards: 2, template: {"+template+"}"), nil)
		checkAnswer(t, answer, refusal)
		set := &v1alpha1.LockstepShardSet{}
		if err := runtime.DefaultUnstructuredConverter.FromUnstructured(stored, set); err != nil {
			t.Fatal(err)
		}
		return set
	}
	plain := admit(t, "", "")
	for _, field := range reflect.VisibleFields(reflect.TypeFor[v1alpha1.LockstepClusterSpec]()) {
		name, _, _ := strings.Cut(field.Tag.Get("json"), ",")
		t.Run(name, func(t *testing.T) {
			f, listed := fields[name]
			if !listed {
				t.Fatal("list the field above, and refuse it in shardset.go if it cannot work in a shard")
			}
			if f.fate != inTurn && f.fate != atOnce {
				admit(t, name+": "+f.value, f.fate)
				return
			}
			set, shard := admit(t, name+": "+f.value, ""), &v1alpha1.LockstepCluster{}
			desired.ApplyTemplate(plain, shard)
			if outdated := desired.TemplateHash(set) != desired.TemplateHash(plain); outdated != (f.fate == inTurn) {
				t.Fatalf("want it to reach the shards %s", f.fate)
			} else if outdated {
				desired.ApplyTemplate(set, shard)
			}
			desired.JoinSet(set, shard)
			if slices.Contains(desired.DiffersFromTemplate(set, shard), name) || !slices.Contains(desired.DiffersFromTemplate(plain, shard), name) {
				t.Errorf("the shard has %+v", reflect.ValueOf(shard.Spec).FieldByIndex(field.Index))
			}
		})
	}
}
