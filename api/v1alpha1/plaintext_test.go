package v1alpha1_test

import (
	"strings"
	"testing"

	"k8s.io/apimachinery/pkg/runtime"

	"github.com/lockstep-db/lockstep/api/v1alpha1"
	"github.com/lockstep-db/lockstep/controllers/objects/desired"
)

const namesTheSetting = "'plaintext: Accepted'"

// inClearText are specs by which data may leave Kubernetes without TLS. CONSENT is where they can say so.
var inClearText = []string{
	"services: {readWrite: {type: LoadBalancer CONSENT}}",
	"services: {readOnly: {type: NodePort CONSENT}}",
	"services: {sentinel: {type: LoadBalancer CONSENT}}",
	"standby: {host: east.example.com CONSENT}",
	"standby: {host: east.svc.example.com CONSENT}",
	"bootstrap: {replicaOf: {host: 10.0.0.1 CONSENT}}",
	"bootstrap: {replicaOf: {host: 'fd00::1' CONSENT}}",
	"backup: {destination: 's3://b?endpoint=http://s3.example.com' CONSENT}",
	"backup: {destination: 's3://b?region=r&endpoint=http%3A%2F%2F10.0.0.1%3A9000' CONSENT}",
	"backup: {destination: 'gs://b?endpoint=http://user:1@example.com' CONSENT}",
	"bootstrap: {recovery: {archive: {source: 'azblob://c?endpoint=http://example.com/a' CONSENT}}}",
}

func withConsent(spec string) string {
	return strings.Replace(spec, " CONSENT", ", plaintext: Accepted", 1)
}

func withoutConsent(spec string) string { return strings.Replace(spec, " CONSENT", "", 1) }

func TestClearTextLeavesKubernetesOnlyIfTheSpecSaysSo(t *testing.T) {
	admission := newAdmission(t)
	for _, spec := range inClearText {
		t.Run(withoutConsent(spec), func(t *testing.T) {
			older, answer := admission.admit(t, cluster(withoutConsent(spec)), nil)
			checkAnswer(t, answer, namesTheSetting)
			consenting, answer := admission.admit(t, cluster(withConsent(spec)), nil)
			checkAnswer(t, answer, "")
			_, answer = admission.admit(t, cluster(withoutConsent(spec)), consenting)
			checkAnswer(t, answer, namesTheSetting)

			// A cluster from before the rule still takes a status and other changes.
			changed := cluster("instances: 5\n"+withoutConsent(spec)) + "status: {instances: 3, readyInstances: 3, epoch: 2}\n"
			_, answer = admission.admit(t, changed, older)
			checkAnswer(t, answer, "")
		})
	}
}

func TestWhatIsEncryptedOrStaysInKubernetesNeedsNoConsent(t *testing.T) {
	admission := newAdmission(t)
	for _, spec := range []string{
		"{tls: {}, services: {readWrite: {type: LoadBalancer}}}",
		"{tls: {plaintext: Accepted}, services: {readOnly: {type: NodePort}}}",
		"services: {sentinel: {}}",
		"standby: {host: east.example.com, tls: {caSecret: {name: east-app, key: ca.crt}}}",
		"standby: {host: east-rw}",
		"bootstrap: {replicaOf: {host: redis.old.svc}}",
		"bootstrap: {replicaOf: {host: redis-0.redis.old.svc.cluster.local.}}",
		"backup: {destination: 's3://b?region=r'}",
		"backup: {destination: 's3://b?endpoint=https://s3.example.com'}",
		"backup: {destination: 's3://b?endpoint=http://minio.store.svc:9000&region=r'}",
		"backup: {destination: 's3://b?endpoint=http%3A%2F%2Fminio%3A9000'}",
	} {
		_, answer := admission.admit(t, cluster(spec), nil)
		checkAnswer(t, answer, "")
	}
}

func TestAClusterFromBeforeTheRulesGetsNoFurtherClearText(t *testing.T) {
	admission := newAdmission(t)
	const balanced, exposed = "services: {readWrite: {type: LoadBalancer}}", "services: {readWrite: {type: NodePort}}"
	for _, change := range [][2]string{
		{"{}", balanced},
		{"{tls: {}, " + balanced + "}", balanced},
		{exposed, balanced},
		{balanced, "services: {readWrite: {type: LoadBalancer}, readOnly: {type: LoadBalancer}}"},
		{"standby: {host: a.example.com}", "standby: {host: b.example.com}"},
		{"standby: {host: a.example.com, tls: {caSecret: {key: k}}}", "standby: {host: a.example.com}"},
		{"backup: {destination: 's3://b'}", "backup: {destination: 's3://b?endpoint=http://example.com'}"},
	} {
		older, _ := admission.admit(t, cluster(change[0]), nil)
		_, answer := admission.admit(t, cluster(change[1]), older)
		checkAnswer(t, answer, namesTheSetting)
	}
}

func TestASetFromBeforeTheRulesStillGetsShards(t *testing.T) {
	const store = "s3://b?endpoint=http://example.com"
	older, answer := newSetAdmission(t).admit(t, shardSet("shards: 2, template: {backup: {destination: '"+store+"'}, "+
		"services: {readWrite: {type: LoadBalancer}, readOnly: {type: NodePort}}}"), nil)
	checkAnswer(t, answer, namesTheSetting)
	set := &v1alpha1.LockstepShardSet{}
	if err := runtime.DefaultUnstructuredConverter.FromUnstructured(older, set); err != nil {
		t.Fatal(err)
	}
	shard := &v1alpha1.LockstepCluster{}
	desired.ApplyTemplate(set, shard)
	desired.RestoreShard(shard, &v1alpha1.ArchiveSource{Source: store}, &v1alpha1.SetRecovery{}, "big-0")
	_, answer = newAdmission(t).admit(t, cluster(toYAML(t, shard.Spec)), nil)
	checkAnswer(t, answer, "")
}

func TestACopiedSpecGetsNoConsentForAService(t *testing.T) {
	for endpoint, want := range map[string]v1alpha1.Plaintext{
		"http://store:9000":                  "",
		"http%3A%2F%2Fstore.shop.svc%3A9000": "",
		"http://store.example.com":           v1alpha1.PlaintextAccepted,
		"http://user@store":                  v1alpha1.PlaintextAccepted,
	} {
		backup := v1alpha1.BackupSpec{Destination: v1alpha1.StoreURL("s3://b?endpoint=" + endpoint + "&region=r")}
		if got := backup.CarriedAccess().Plaintext; got != want {
			t.Errorf("%s: plaintext is %q, want %q", endpoint, got, want)
		}
	}
}
