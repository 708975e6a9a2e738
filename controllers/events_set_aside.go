package controllers

import (
	"slices"

	"github.com/lockstep-db/lockstep/api/v1alpha1"
	"github.com/lockstep-db/lockstep/controllers/objects/scope"
)

// announceSetAside reports what the stored status says for the first time of data that a full resync has replaced.
func announceSetAside(s *scope.Scope, was, next *v1alpha1.LockstepCluster) {
	for _, m := range next.Status.Members {
		var before v1alpha1.SetAsideData
		i := slices.IndexFunc(was.Status.Members, func(earlier v1alpha1.Member) bool { return earlier.Name == m.Name })
		if i >= 0 && was.Status.Members[i].SetAside != nil {
			before = *was.Status.Members[i].SetAside
		}
		switch now := m.SetAside; {
		case now == nil || (now.File == before.File && now.GaveWay == before.GaveWay):
		case now.GaveWay:
			s.WarnOf(m.Name, "SetAsideRemoved", "Follow",
				"%s has removed %s, its copy of the data from before a full resync, sooner than the usual week: "+
					"the volume needed the space; raise spec.storage.size to keep such data next time", m.Name, now.File)
		default:
			replaces := ""
			if before.File != "" && !before.GaveWay {
				replaces = ", in place of " + before.File
			}
			s.WarnOf(m.Name, "DataSetAside", "Follow",
				"%s has saved its data before a full resync, and keeps that copy for a week in %s on its volume%s. "+
					"To bring keys back: kubectl lockstep restore-keys -n %s %s --set-aside %[1]s --match 'PATTERN' --replace",
				m.Name, now.File, replaces, next.Namespace, next.Name)
		}
	}
}
