package decide

import (
	"cmp"
	"slices"
	"strings"

	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"github.com/lockstep-db/lockstep/api/v1alpha1"
	"github.com/lockstep-db/lockstep/controllers/objects/desired"
)

// Users is what the operator knows of those who may log in.
type Users struct {
	// Version is what instances report that know them; empty while the operator has not
	// read the passwords.
	Version string
	// Wrong says whose password cannot be read, and where it should be.
	Wrong []string
	// Missing: one of them cannot be read at all. The others work, but perhaps not as they were meant.
	Missing bool
}

// Access decides who may connect to the instances from now on. Only the spec opens a cluster.
func Access(c *v1alpha1.LockstepCluster) v1alpha1.AccessMode {
	return cmp.Or(c.Spec.Access, v1alpha1.AccessClosed)
}

func (rp report) accessClosed() metav1.Condition {
	const kind = v1alpha1.ConditionAccessClosed
	secret := desired.AppSecretName(rp.cluster.Name)
	switch {
	case rp.status.Access == "", rp.status.Access == v1alpha1.AccessOpen && Access(rp.cluster) == v1alpha1.AccessClosed:
		c := condition(kind, false, v1alpha1.ReasonAccessUnknown, "the operator has not decided yet whether clients need a password")
		c.Status = metav1.ConditionUnknown
		return c
	case rp.status.Access == v1alpha1.AccessOpen:
		return condition(kind, false, v1alpha1.ReasonOpen, "spec.access is Open: everybody who reaches port %d may read and write everything", desired.ClientPort)
	}
	return condition(kind, true, v1alpha1.ReasonPasswordRequired, "clients need a password; Secret %s has the one for applications", secret)
}

// usersReported returns the mistakes that instances find in the users' rules, and the instances
// that do not know the present users.
func (rp report) usersReported() (mistakes, behind []string) {
	for _, m := range rp.obs.Members {
		known := rp.facts.usersOf(m)
		if known == nil {
			continue
		}
		if known.Version != rp.obs.Users.Version {
			behind = append(behind, m.Name)
		}
		for _, one := range known.Mistakes {
			if text := "user " + one.User + ": " + one.Message; !slices.Contains(mistakes, text) {
				mistakes = append(mistakes, text)
			}
		}
	}
	return mistakes, behind
}

// lockedOut says why some application cannot log in yet. The reason is empty when nothing is awaited.
func (rp report) lockedOut() (reason, message string) {
	if rp.obs.Users.Missing {
		return v1alpha1.ReasonPasswordMissing, strings.Join(rp.obs.Users.Wrong, "; ")
	}
	for _, m := range rp.obs.Members {
		if known := rp.facts.usersOf(m); m.Wanted && known != nil && known.Awaited {
			return v1alpha1.ReasonUsersPending, "nobody can log in at " + m.Name + ", because the users have not reached the instance yet"
		}
	}
	return "", ""
}

func (rp report) usersReady() metav1.Condition {
	const kind = v1alpha1.ConditionUsersReady
	mistakes, behind := rp.usersReported()
	switch {
	case rp.obs.Users.Version == "":
		c := condition(kind, false, v1alpha1.ReasonUsersPending, "the operator has not read the passwords yet")
		c.Status = metav1.ConditionUnknown
		return c
	case len(rp.obs.Users.Wrong) > 0:
		return condition(kind, false, v1alpha1.ReasonPasswordMissing, "%s", strings.Join(rp.obs.Users.Wrong, "; "))
	case len(mistakes) > 0:
		return condition(kind, false, v1alpha1.ReasonUserWrong, "%s; correct spec.users. Until then, running instances keep the user's previous rules, and the user cannot log in at an instance that has none, such as a new pod", strings.Join(mistakes, "; "))
	case len(behind) > 0:
		return condition(kind, false, v1alpha1.ReasonUsersPending, "the current users have not reached %s yet", strings.Join(behind, ", "))
	}
	return condition(kind, true, v1alpha1.ReasonUsersKnown, "every instance knows the users and their passwords")
}
