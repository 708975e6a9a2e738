package v1alpha1_test

import "testing"

func TestRulesOfBackupRecoveryAndStandby(t *testing.T) {
	admission := newAdmission(t)
	for spec, want := range map[string]string{
		"backup: {destination: 's3://b/p?endpoint=http://s3:9000', interval: 1s, schedule: '0 3 * * *', drillSchedule: Never}": "",

		"backup: {destination: 's3://key:secret@b'}":                                         "keys belong in credentialsSecret",
		"backup: {destination: 'file:///data'}":                                              "must be a URL",
		"backup: {destination: 's3://b', retention: 2w}":                                     "days or hours",
		"backup: {destination: 's3://b', interval: soon}":                                    "between 1s and 5m",
		"backup: {destination: 's3://b', schedule: '0 0 3 * * *'}":                           "five cron fields",
		"bootstrap: {upload: {}}":                                                            "",
		"bootstrap: {recovery: {claimName: c, archive: {source: 's3://b'}}}":                 "one of claimName and archive",
		"bootstrap: {recovery: {claimName: c, beforeFlush: true}}":                           "need an archive",
		"bootstrap: {recovery: {archive: {source: 's3://b'}, backup: b, beforeFlush: true}}": "only one of",
		"{standby: {host: a}, bootstrap: {replicaOf: {host: b}}}":                            "remove one of them",
	} {
		t.Run(spec, func(t *testing.T) {
			_, answer := admission.admit(t, cluster(spec), nil)
			checkAnswer(t, answer, want)
		})
	}
}

func TestMemoryWithoutAUnitIsRefusedUnlessItIsStoredAlready(t *testing.T) {
	admission := newAdmission(t)
	for _, spec := range []string{
		"resources: {requests: {memory: 512m}}",
		"backup: {destination: 's3://b', resources: {limits: {memory: 256m}}}",
		"backup: {destination: 's3://b', resources: {requests: {memory: 128}}}",
	} {
		stored, answer := admission.admit(t, cluster(spec), nil)
		checkAnswer(t, answer, "write 512Mi")
		_, answer = admission.admit(t, cluster("{instances: 5, "+spec+"}"), stored)
		checkAnswer(t, answer, "")
	}
}
