package v1alpha1_test

import (
	"encoding/json"
	"os"
	"path/filepath"
	"reflect"
	"strings"
	"testing"

	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/runtime"
	"sigs.k8s.io/yaml"

	"github.com/lockstep-db/lockstep/api/v1alpha1"
)

// cluster is a manifest with the given lines below spec.
func cluster(spec string) string {
	return named("demo", spec)
}

func named(name, spec string) string {
	manifest := "apiVersion: lockstep.dev/v1alpha1\nkind: LockstepCluster\nmetadata: {name: " + name + "}\n"
	if spec == "" {
		return manifest
	}
	return manifest + "spec:\n  " + strings.ReplaceAll(strings.TrimSpace(spec), "\n", "\n  ") + "\n"
}

// creations are manifests, and part of what the API server answers to each of
// them. Another test asks a real one.
var creations = []struct {
	name     string
	manifest string
	want     string // empty: accepted
}{
	{"three instances and nothing else are a cluster", cluster("instances: 3"), ""},
	{"no spec at all is a cluster", cluster(""), ""},
	{"an empty spec is a cluster", cluster("{}"), ""},
	{"one instance is allowed", cluster("instances: 1"), ""},
	{"nine instances are allowed", cluster("instances: 9"), ""},
	{"no instance is too few", cluster("instances: 0"), "instances must be between 1 and 9"},
	{"ten instances are too many", cluster("instances: 10"), "spread the data over several clusters"},
	{"a negative number of instances is refused", cluster("instances: -3"), "instances must be between 1 and 9"},
	{"a number of instances in quotes is refused", cluster(`instances: "3"`), "must be of type integer"},

	{"a name that leaves no room for the pods' names is refused", named(strings.Repeat("a", 51), ""), "50 characters or fewer"},
	{"the longest name is allowed", named(strings.Repeat("a", 50), ""), ""},
	{"a name that begins with a digit makes no service", named("7up", ""), "begin with a letter"},
	{"a name with a dot makes no service", named("my.db", ""), "only lower case letters, digits and '-'"},

	{"quorum writes are allowed", cluster("durability: {mode: Quorum, minSyncReplicas: 2}"), ""},
	{"a single instance has no quorum", cluster("instances: 1\ndurability: {mode: Quorum}"), "durability.mode Quorum needs at least 2 instances"},
	{"all instances but the primary are the most replicas", cluster("durability: {mode: Quorum, minSyncReplicas: 3}"), "durability.minSyncReplicas must be less than instances"},
	{"no replica is no quorum", cluster("durability: {mode: Quorum, minSyncReplicas: 0}"), "set durability.mode to Async"},
	{"a loss bound is allowed", cluster("instances: 2\ndurability: {maxLoss: 5s}"), ""},
	{"a single instance has no loss bound", cluster("instances: 1\ndurability: {maxLoss: 5s}"), "maxLoss needs at least 2 instances"},
	{"a bound of zero names Quorum", cluster("durability: {maxLoss: 0s}"), "between 2s and 10m; to lose no acknowledged write"},
	{"a bound is at most ten minutes", cluster("durability: {maxLoss: 11m}"), "maxLoss must be between 2s and 10m"},
	{"a bound is a time, not a size", cluster("durability: {maxLoss: 1Mi}"), "maxLoss must be a duration such as 5s"},
	{"an unknown durability mode names the others", cluster("durability: {mode: Sync}"),
		"durability.mode must be Auto, Async or Quorum"},
	{"asynchronous writes are allowed", cluster("durability: {mode: Async}"), ""},
	{"TLS does not exist yet and is an unknown field", cluster("tls: {enabled: true}"), "unknown field spec.tls"},
	{"a disk that has each write is allowed", cluster("durability: {fsync: Always}"), ""},
	{"a word of redis.conf for fsync is told the words that exist", cluster("durability: {fsync: everysec}"), `supported values: "Always", "EverySecond", "No"`},
	{"a log on storage that is not kept has no meaning", cluster("durability: {fsync: Always}\nstorage: {ephemeral: true}"), "durability.fsync has no meaning with storage.ephemeral"},
	{"fsync has its own field", cluster("config: {appendfsync: always}"), "set spec.durability.fsync instead"},
	{"the log on disk is the operator's", cluster("config: {appendonly: 'no'}"), "set by the operator"},
	{"a backlog on disk is allowed", cluster("storage: {size: 10Gi}\nreplication: {backlog: {disk: 1Gi}}"), ""},
	{"a backlog on disk must fit the disk", cluster("{storage: {size: 1Gi}, replication: {backlog: {disk: 1Gi}}}"), "replication.backlog.disk must be smaller than storage.size"},
	{"a backlog on a disk that is not kept has no meaning", cluster("storage: {ephemeral: true}\nreplication: {backlog: {disk: 64Mi}}"), "replication.backlog.disk has no meaning with storage.ephemeral"},
	{"a backlog on disk that is smaller than the one in memory is refused", cluster("replication: {backlog: {disk: 1Mi}}"), "must be a quantity of at least 64Mi"},

	{"weekly consistency checks are allowed", cluster("consistencyChecks: {interval: 168h}"), ""},
	{"an interval of zero is told how to turn checks off", cluster("consistencyChecks: {interval: 0s}"), "set consistencyChecks.disabled"},
	{"an interval in days is no duration", cluster("consistencyChecks: {interval: 7d}"), "between 1m and 720h"},

	{"an image reference with a space is refused", cluster(`image: "lockstep:1 "`), "without spaces around it"},
	{"an unknown pull policy names the others", cluster("imagePullPolicy: Sometimes"),
		`supported values: "Always", "IfNotPresent", "Never"`},

	{"claims that are neither kept nor deleted do not exist", cluster("storage: {whenDeleted: Archive}"), `supported values: "Retain", "Delete"`},
	{"storage of a size is allowed", cluster("storage: {size: 10Gi}"), ""},
	{"storage of a whole number of bytes is allowed", cluster("storage: {size: 1073741824}"), ""},
	{"storage that cannot hold a snapshot is refused", cluster("storage: {size: 1Mi}"), "storage.size must be a quantity of at least 64Mi"},
	{"storage of a size that is no quantity is refused", cluster("storage: {size: big}"), "storage.size must be a quantity of at least 64Mi, such as 10Gi"},
	{"a class for ephemeral storage has no meaning", cluster("storage: {ephemeral: true, className: fast}"), "storage.className has no meaning with storage.ephemeral"},
	{"ephemeral storage is allowed", cluster("storage: {ephemeral: true}"), ""},

	{"a pod has no resource claims to name", cluster("resources: {claims: [{name: gpu}]}"), "resources.claims cannot be used"},
	{"an exponent is a whole number", cluster("resources: {limits: {memory: '1e8.5'}}"), "spec.resources.limits.memory in body should match"},
	{"an exponent has two digits at most", cluster("resources: {requests: {cpu: '1e-100'}}"), "spec.resources.requests.cpu in body should match"},
	{"no rule works out a size with a longer one", cluster("storage: {size: '1e100'}"), "storage.size must be a quantity"},
	{"nor a backlog", cluster("replication: {backlog: {disk: '1e100'}}"), "replication.backlog.disk must be a quantity"},
	{"a quantity is short", cluster("resources: {limits: {memory: '" + strings.Repeat("0", 64) + "1Gi'}}"), "Too long"},

	{"a cluster can begin as a replica", cluster("bootstrap: {replicaOf: {host: redis.old.svc}}"), ""},
	{"a URL is no host", cluster("bootstrap: {replicaOf: {host: 'redis://old.example'}}"), "must be a host name or an IP address, without a scheme"},
	{"a bootstrap from nowhere is refused", cluster("bootstrap: {}"), "leave bootstrap out for a cluster that begins empty"},

	{"a backlog of 256Mi is allowed", cluster("replication: {backlog: {memory: 256Mi}}"), ""},
	{"a backlog too small for one command is refused", cluster("replication: {backlog: {memory: 16Ki}}"), "replication.backlog.memory must be a quantity between 1Mi and 64Gi"},
	{"a window without a unit is refused", cluster(`replication: {backlog: {minWindow: "60"}}`), "replication.backlog.minWindow must be a duration such as 60s"},
	{"a window in days is refused, since the operator cannot read it", cluster("replication: {backlog: {minWindow: 1d}}"), "must be a duration such as 60s"},
	{"a window of an hour and a half is allowed", cluster("replication: {backlog: {minWindow: 1h30m}}"), ""},
	{"a window of a week is too long", cluster("replication: {backlog: {minWindow: 168h}}"), "must be between 1s and 24h"},
	{"no full resynchronization at all would leave a replica behind for ever", cluster("replication: {maxConcurrentFullResyncs: 0}"), "must be between 1 and 8"},

	{"a detection faster than the heartbeat is refused", cluster("failover: {detectionTimeout: 100ms}"), "failover.detectionTimeout must be between 500ms and 5m"},
	{"a detection in half a second is allowed", cluster("failover: {detectionTimeout: 500ms}"), ""},
	{"a lease of nothing is refused", cluster("failover: {leaseDuration: 0s}"), "failover.leaseDuration must be between 500ms and 60s"},
	{"a lease that is no duration is refused", cluster("failover: {leaseDuration: short}"), "failover.leaseDuration must be a duration such as 2s"},
	{"a negative lease is refused", cluster("failover: {leaseDuration: -2s}"), "failover.leaseDuration must be a duration such as 2s"},
	{"a busy primary must not be given up before a silent one", cluster("failover: {detectionTimeout: 10s, busyTimeout: 5s}"), "failover.busyTimeout must not be shorter than failover.detectionTimeout"},
	{"a detection slower than the default busy timeout is told what to raise", cluster("failover: {detectionTimeout: 45s}"), "failover.busyTimeout must not be shorter"},

	{"a server directive is allowed", cluster("config: {maxmemory-samples: '10'}"), ""},
	{"eviction and keyspace events are the user's to choose", cluster("config: {maxmemory-policy: allkeys-lru, notify-keyspace-events: KEA}"), ""},
	{"threads do not exist and do not stop an instance at its start", cluster("config: {io-threads: '4'}"), "io-threads is not available"},
	{"a replica evicts nothing by itself", cluster("config: {replica-ignore-maxmemory: 'no'}"), "replica-ignore-maxmemory cannot be set"},
	{"nor under the old name", cluster("config: {slave-ignore-maxmemory: 'no'}"), "replica-ignore-maxmemory cannot be set"},
	{"several arguments stand in one value", cluster(`config: {save: "900 1 300 10", client-output-buffer-limit: "replica 256mb 64mb 60"}`), ""},
	{"an empty value is allowed", cluster(`config: {save: ""}`), ""},
	{"a number as a value needs no quotes", cluster("config: {timeout: 300}"), ""},
	{"a bare yes is shown in quotes", cluster("config: {activerehashing: yes}"), `supported values: "yes", "no"`},
	{"a quoted yes is fine", cluster("config: {activerehashing: 'yes'}"), ""},
	{"commands are taken away from users", cluster("config: {rename-command: FLUSHALL x}"), "take commands away in spec.users"},
	{"appendonly is about durability", cluster("config: {appendonly: 'no'}"), "spec.durability"},
	{"512m is no memory limit", cluster("resources: {limits: {memory: 512m}}"), "write 512Mi"},
	{"nor is 512", cluster("resources: {limits: {memory: 512}}"), "write 512Mi"},
	{"a request of memory is within its limit", cluster("resources: {requests: {memory: 2Gi}, limits: {memory: 1Gi}}"), "requests.memory must not be above"},
	{"so is one of CPU", cluster("resources: {requests: {cpu: 2}, limits: {cpu: 500m}}"), "requests.cpu must not be above"},
	{"ephemeral data does not hibernate", cluster("{hibernated: true, storage: " +
		"{ephemeral: true}}"), "the data would be deleted with the pods"},
	{"source ranges need a load balancer", cluster("services: {readWrite: {loadBalancerSourceRanges: [10.0.0.0/8]}}"), "need type LoadBalancer"},
	{"a node port needs its type", cluster("services: {readOnly: {nodePort: 30000}}"), "need type NodePort"},
	{"a password's Secret has a name", cluster("passwordSecret: {key: password}"), "needs the name of a Secret"},
	{"the port is not the user's", cluster(`config: {port: "7000"}`), "clients connect to port 6379 of the services"},
	{"the directory is not the user's", cluster("config: {dir: /tmp}"), "use spec.storage"},
	{"roles are not the user's", cluster(`config: {replicaof: "10.0.0.1 6379"}`), "it assigns the roles"},
	{"the size of the backlog has its own field", cluster("config: {repl-backlog-size: 1gb}"), "set spec.replication.backlog.memory instead"},
	{"the operator's own directives are not the user's", cluster(`config: {lockstep-managed: "no"}`), "lockstep-* directives are set by the operator"},
	{"a password is not silently kept in plain sight", cluster("config: {requirepass: secret}"),
		"the password of your applications is in the Secret NAME-app"},
	{"certificates have a field of their own", cluster("config: {tls-port: '6380'}"), "use spec.tls"},
	{"TLS needs no details", cluster("tls: {}"), ""},
	{"client certificates need an authority", cluster("tls: {clientCertificates: Required}"), "tls.clientCASecret must be set"},
	{"the names are in a certificate of one's own", cluster("tls: {certificateSecret: {name: own}, dnsNames: [a.example]}"), "the names are in that certificate"},
	{"a cluster can begin with a file", cluster("bootstrap: {snapshot: {claimName: backup}}"), ""},
	{"a snapshot outside its volume is refused", cluster("bootstrap: {snapshot: {claimName: backup, path: ../dump.rdb}}"), "is a path on the volume"},
	{"a cluster has one beginning", cluster("bootstrap: {replicaOf: {host: a}, snapshot: {claimName: backup}}"), "needs one of replicaOf, snapshot and recovery"},
	{"of three, too", cluster("bootstrap: {replicaOf: {host: a}, snapshot: {claimName: backup}, recovery: {claimName: old-1-data}}"), "needs one of replicaOf, snapshot and recovery"},
	{"or none", cluster("bootstrap: {}"), "needs one of replicaOf, snapshot and recovery"},
	{"a cluster begins with what another one had", cluster("bootstrap: {recovery: {claimName: old-1-data, until: '2026-11-30T02:59:31.5Z'}}"), ""},
	{"or a copy of what it had itself", cluster("bootstrap: {recovery: {claimName: demo-1-copy}}"), ""},
	{"but not with its own volume, which would have to be overwritten", cluster("bootstrap: {recovery: {claimName: demo-1-data, until: '2026-11-30T02:59:31.5Z'}}"), "recovery.claimName is a volume of this cluster itself"},
	{"nor with a file there", cluster("bootstrap: {snapshot: {claimName: demo-2-data}}"), "snapshot.claimName is a volume of this cluster itself"},
	{"a time has a date", cluster("bootstrap: {recovery: {claimName: old-1-data, until: '02:59'}}"), "date-time"},

	{"a closed cluster is allowed", cluster("access: Closed"), ""},
	{"a half-open cluster does not exist", cluster("access: ReadOnly"), `supported values: "Closed", "Open"`},
	{"a user with a password from a Secret is allowed", cluster("users: [{name: reader, passwordSecret: {name: reader, key: password}, rules: '~cache:* &* +@read -@dangerous', databases: [0, 3]}]"), ""},
	{"rules may have selectors", cluster("users: [{name: a, passwordSecret: {name: a, key: password}, rules: 'allkeys +get (%R~b* +set) ( ~c +del )'}]"), ""},
	{"a user without a password is refused", cluster("users: [{name: reader, rules: +@read}]"), "passwordSecret is missing"},
	{"a password in the rules is refused", cluster("users: [{name: reader, passwordSecret: {name: reader, key: password}, rules: " +
		"'+@read >secret'}]"), "the password belongs in the Secret"},
	{"a user that needs no password is refused", cluster("users: [{name: reader, passwordSecret: {name: reader, key: " +
		"password}, rules: 'NoPass +@read'}]"), "the password belongs in the Secret"},
	{"a rule that begins with nothing known is refused", cluster("users: [{name: reader, passwordSecret: {name: reader, key: password}, rules: 'cache:* +get'}]"), "keys (~cache:*)"},
	{"rules on two lines are refused", cluster("users: [{name: reader, passwordSecret: {name: reader, key: password}, rules: \"+get\\n+set\"}]"), "with spaces between them"},
	{"the rules of the application's user can be changed", cluster("users: [{name: default, rules: '~* &* +@all -@dangerous'}]"), ""},
	{"the application's password is changed elsewhere", cluster("users: [{name: default, passwordSecret: {name: a, key: password}, rules: +@all}]"), "change it there"},
	{"the instances' own user is not the user's", cluster("users: [{name: lockstep-replication, passwordSecret: {name: a, key: password}, rules: +@all}]"), "belong to the instances"},
	{"a user that is listed twice is refused", cluster("users: [{name: default, rules: +get}, {name: default, rules: +set}]"), "Duplicate value"},
	{"old passwords can be ended at once", cluster("passwordOverlap: 0s"), ""},
	{"old passwords do not live for ever", cluster("passwordOverlap: 10000h"), "passwordOverlap must be 720h or less"},
	{"another file cannot be included", cluster("config: {include: /etc/passwd}"), "cannot be used in a container"},
	{"a directive in capitals does not get past the rules", cluster(`config: {PORT: "7000"}`), "written in lower case letters"},
	{"a second line does not smuggle in a directive", cluster(`config: {timeout: "0\nport 7000"}`), "must_be_a_single_line"},
	{"a directive's name with a space does not smuggle in another", cluster(`config: {"timeout 0": "1"}`), "written in lower case letters"},

	{"a service of an unknown type names the others", cluster("services: {readWrite: {type: ExternalName}}"),
		`supported values: "ClusterIP", "NodePort", "LoadBalancer"`},
	{"a load balancer with annotations is allowed",
		cluster("services: {readWrite: {type: LoadBalancer, plaintext: Accepted, annotations: {a.b/c: d}}}"), ""},
	{"the operator's labels are not the user's", cluster("monitoring: {podLabels: {lockstep.dev/role: primary}}"), "the operator sets those"},
	{"one name may be watched in two databases", cluster("monitoring: {keys: [{name: a}, {name: a, database: 1}]}"), ""},
	{"a key that is watched twice is refused", cluster("monitoring: {keys: [{name: a}, {name: a, database: 0}]}"), "Duplicate value"},
	{"a pattern that is listed twice is refused", cluster("monitoring: {keyGroups: ['a*', 'a*']}"), "Duplicate value"},
	{"an empty pattern is refused", cluster("monitoring: {keyGroups: ['']}"), "at least 1"},
	{"a key's name is measured in bytes", cluster("monitoring: {keys: [{name: " + strings.Repeat("队", 86) + "}]}"), "256 bytes or fewer"},
	{"a toleration is allowed", cluster("scheduling: {tolerations: [{key: dedicated, operator: Exists, effect: NoSchedule}]}"), ""},
	{"an unknown field in scheduling is named", cluster("scheduling: {nodeName: a}"), "unknown field spec.scheduling.nodeName"},
}

func TestAManifestThatIsWrongIsToldWhatToChange(t *testing.T) {
	admission := newAdmission(t)
	for _, test := range creations {
		t.Run(test.name, func(t *testing.T) {
			_, answer := admission.admit(t, test.manifest, nil)
			checkAnswer(t, answer, test.want)
		})
	}
}

// changes of a spec, and part of what the API server answers to each of them.
var changes = []struct {
	name     string
	from, to string
	want     string // empty: accepted
}{
	{"storage can grow", "storage: {size: 1Gi}", "storage: {size: 2Gi}", ""},
	{"storage can be written in another unit", "storage: {size: 1Gi}", "storage: {size: 1024Mi}", ""},
	{"a rollback may state a smaller size", "storage: {size: 2Gi}", "storage: {size: 1Gi}", ""},
	{"a ceiling", "{}", "autoscaling: {maxMemoryLimit: 8Gi}", ""},
	{"a ceiling in bytes by mistake", "{}", "autoscaling: {maxMemoryLimit: 8}", "between 128Mi and 64Ti"},
	{"a ceiling is required", "{}", "autoscaling: {}", "maxMemoryLimit"},
	{"a limit above the ceiling", "{}", "{autoscaling: {maxMemoryLimit: 1Gi}, resources: {limits: {memory: 2Gi}}}", "must not be above"},
	{"a request above it", "{}", "{autoscaling: {maxMemoryLimit: 1Gi}, resources: {requests: {memory: 2Gi}}}", "must not be above"},
	{"maxmemory beside a ceiling", "{}", "{autoscaling: {maxMemoryLimit: 1Gi}, config: {maxmemory: 1gb}}", "beside autoscaling"},
	{"leaving the size out leaves the volumes alone", "storage: {size: 2Gi}", "{}", ""},
	{"a growth to something unreadable is one plain message", "storage: {size: 1Gi}", "storage: {size: huge}", "must be a quantity of at least 64Mi"},
	{"the class can change", "storage: {className: slow}", "storage: {className: fast}", ""},
	{"a volume cannot become ephemeral", "{}", "storage: {ephemeral: true}", "storage.ephemeral cannot be changed"},
	{"the limit of ephemeral storage can shrink", "storage: {ephemeral: true, size: 2Gi}", "storage: {ephemeral: true, size: 1Gi}", ""},
	{"a cluster with data cannot begin anew as a replica", "{}", "bootstrap: {replicaOf: {host: redis.old.svc}}",
		"bootstrap can be set only when the cluster is created"},
	{"the old server can move", "bootstrap: {replicaOf: {host: redis.old.svc}}",
		"bootstrap: {replicaOf: {host: 10.0.0.1, plaintext: Accepted}}", ""},
	{"the old server is not left by naming a file", "bootstrap: {replicaOf: {host: redis.old.svc}}",
		"bootstrap: {snapshot: {claimName: backup}}", "bootstrap.replicaOf cannot be exchanged"},
	{"nor by naming a volume", "bootstrap: {replicaOf: {host: redis.old.svc}}",
		"bootstrap: {recovery: {claimName: old-1-data}}", "bootstrap.replicaOf cannot be exchanged"},
	{"a cluster that began with a file follows nobody later", "bootstrap: {snapshot: {claimName: backup}}",
		"bootstrap: {replicaOf: {host: redis.old.svc}}", "bootstrap.replicaOf cannot be exchanged"},
	{"a copy that fails can be corrected", "bootstrap: {snapshot: {claimName: backup}}", "bootstrap: {recovery: {claimName: old-1-data}}", ""},
	{"the old server can be left", "bootstrap: {replicaOf: {host: redis.old.svc}}", "{}", ""},
	{"replicas cannot be made to evict later", "config: {timeout: '0'}", "config: {replica-ignore-maxmemory: 'no'}", "replica-ignore-maxmemory cannot be set"},
	{"instances can be added and removed", "instances: 3", "instances: 5", ""},
}

func TestAChangeThatCanNotBeMadeIsToldWhatToDoInstead(t *testing.T) {
	admission := newAdmission(t)
	for _, test := range changes {
		t.Run(test.name, func(t *testing.T) {
			old, answer := admission.admit(t, cluster(test.from), nil)
			checkAnswer(t, answer, "")
			_, answer = admission.admit(t, cluster(test.to), old)
			checkAnswer(t, answer, test.want)
		})
	}
}

// TestWhatAnEarlierDefinitionAcceptedMayStay: older API servers apply a new rule to an unchanged spec
// when the status is written, and the operator could store no failover.
func TestWhatAnEarlierDefinitionAcceptedMayStay(t *testing.T) {
	admission := newAdmission(t)
	for _, spec := range []string{"config: {replica-ignore-maxmemory: 'no'}", "config: {watchdog-period: '0'}", "resources: {claims: [{name: gpu}]}",
		"resources: {limits: {memory: 512m}}", "resources: {requests: {cpu: 2, memory: 2Gi}, limits: {cpu: 1, memory: 1Gi}}"} {
		old, _ := admission.admit(t, cluster(spec), nil)
		_, answer := admission.admit(t, cluster(spec)+"status: {instances: 3, readyInstances: 3, epoch: 2}\n", old)
		checkAnswer(t, answer, "")
	}
}

func TestAnEpochNeverGoesBack(t *testing.T) {
	admission := newAdmission(t)
	old, answer := admission.admit(t, cluster("")+"status: {instances: 3, readyInstances: 3, epoch: 7}\n", nil)
	checkAnswer(t, answer, "")
	_, answer = admission.admit(t, cluster("")+"status: {instances: 3, readyInstances: 3, epoch: 6}\n", old)
	checkAnswer(t, answer, "status.epoch only grows")
	_, answer = admission.admit(t, cluster("")+"status: {instances: 3, readyInstances: 3}\n", old)
	checkAnswer(t, answer, "status.epoch only grows")
	_, answer = admission.admit(t, cluster("")+"status: {instances: 3, readyInstances: 3, epoch: 8}\n", old)
	checkAnswer(t, answer, "")
}

func checkAnswer(t *testing.T, answer, want string) {
	t.Helper()
	if want == "" && answer != "" {
		t.Errorf("the API server would refuse it:\n%s", answer)
	}
	if want != "" && !strings.Contains(answer, want) {
		t.Errorf("the API server would answer:\n%s\nwant something with: %s", answer, want)
	}
}

func TestDefaultsInGoAreThoseOfTheAPIServer(t *testing.T) {
	stored, answer := newAdmission(t).admit(t, cluster("{}"), nil)
	checkAnswer(t, answer, "")
	fromServer := &v1alpha1.LockstepCluster{}
	if err := runtime.DefaultUnstructuredConverter.FromUnstructured(stored, fromServer); err != nil {
		t.Fatalf("decode what the API server stores: %v", err)
	}
	fromGo := &v1alpha1.LockstepCluster{
		TypeMeta:   metav1.TypeMeta{APIVersion: v1alpha1.GroupVersion.String(), Kind: v1alpha1.Kind},
		ObjectMeta: metav1.ObjectMeta{Name: "demo"},
	}
	v1alpha1.SetDefaults(fromGo)
	server, own := toYAML(t, fromServer), toYAML(t, fromGo)
	if server != own {
		t.Errorf("the API server's defaults:\n%s\nSetDefaults:\n%s", server, own)
	}
}

func TestAnObjectSurvivesTheGoTypesUnchanged(t *testing.T) {
	stored, answer := newAdmission(t).admit(t, cluster(`
instances: 5
storage: {size: 10Gi, className: fast}
passwordOverlap: 1h30m0s
replication: {backlog: {minWindow: 1m30s}}
failover: {automatic: false, detectionTimeout: 750ms}
config: {timeout: '300'}
services: {readWrite: {type: NodePort, plaintext: Accepted}}
`), nil)
	checkAnswer(t, answer, "")
	typed := &v1alpha1.LockstepCluster{}
	if err := runtime.DefaultUnstructuredConverter.FromUnstructured(stored, typed); err != nil {
		t.Fatalf("decode what the API server stores: %v", err)
	}
	data, err := json.Marshal(typed)
	if err != nil {
		t.Fatal(err)
	}
	back := map[string]any{}
	if err := unmarshalJSON(data, &back); err != nil {
		t.Fatal(err)
	}
	if !reflect.DeepEqual(stored["spec"], back["spec"]) {
		t.Errorf("stored:\n%s\nafter decoding and encoding:\n%s", toYAML(t, stored["spec"]), toYAML(t, back["spec"]))
	}
}

func toYAML(t *testing.T, object any) string {
	t.Helper()
	text, err := yaml.Marshal(object)
	if err != nil {
		t.Fatalf("encode: %v", err)
	}
	return string(text)
}

func TestTheSamplesAreAccepted(t *testing.T) {
	admission := newAdmission(t)
	files, err := filepath.Glob("../../config/samples/lockstep_*.yaml")
	if err != nil || len(files) == 0 {
		t.Fatalf("find the samples: %v, %d files", err, len(files))
	}
	for _, file := range files {
		t.Run(filepath.Base(file), func(t *testing.T) {
			manifest, err := os.ReadFile(file)
			if err != nil {
				t.Fatal(err)
			}
			_, answer := admission.admit(t, string(manifest), nil)
			checkAnswer(t, answer, "")
		})
	}
}
