package inplace

import (
	"strings"

	"github.com/lockstep-db/lockstep/api/v1alpha1"
	"github.com/lockstep-db/lockstep/internal/keymetrics"
)

// keyMetricsConfig is the lines that spec.monitoring adds to desired.LiveConfig; empty if it asks for no metrics of keys.
//
// They are never in the file that a pod mounts. That file's hash is part of the pod's revision, which has to stay as
// release 0.8.0 computes it.
func keyMetricsConfig(m v1alpha1.MonitoringSpec) string {
	var groups, keys []string
	for _, glob := range m.KeyGroups {
		groups = append(groups, keymetrics.Encode(string(glob)))
	}
	for _, key := range m.Keys {
		keys = append(keys, keymetrics.Key{Database: int(key.Database), Name: string(key.Name)}.Word())
	}
	return listLine(keymetrics.GroupsDirective, groups) + listLine(keymetrics.KeysDirective, keys)
}

func listLine(directive string, words []string) string {
	if len(words) == 0 {
		return ""
	}
	return directive + " " + strings.Join(words, " ") + "\n"
}
