package controllers

import (
	"fmt"
	"net/url"
	"slices"
	"strings"
	"testing"

	corev1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/api/meta"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/lockstep-db/lockstep/api/instance"
	"github.com/lockstep-db/lockstep/api/v1alpha1"
	"github.com/lockstep-db/lockstep/controllers/objects/credentials"
	"github.com/lockstep-db/lockstep/controllers/objects/desired"
)

func (s *scene) secret(name string) *corev1.Secret {
	s.t.Helper()
	secret := &corev1.Secret{}
	if err := s.client.Get(s.t.Context(), client.ObjectKey{Namespace: s.namespace, Name: name}, secret); err != nil {
		s.t.Fatalf("get secret %s: %v", name, err)
	}
	return secret
}

// putPassword is what people do by hand or with a tool: they change one key of a secret.
func (s *scene) putPassword(name, password string) {
	s.t.Helper()
	secret := s.secret(name)
	secret.Data["password"] = []byte(password)
	if err := s.client.Update(s.t.Context(), secret); err != nil {
		s.t.Fatal(err)
	}
}

// everybodyKnows waits until every instance was told a user as wanted, and nobody else.
func (s *scene) everybodyKnows(what string, as func(instance.User) bool, name string) {
	s.t.Helper()
	s.eventually(what, func() (bool, string) {
		var seen []string
		ok := true
		for _, i := range []string{"demo-1", "demo-2", "demo-3"} {
			f := s.world.byName(i)
			if f == nil {
				return false, i + " has not started"
			}
			s.world.look(func() {
				at := slices.IndexFunc(f.users.Users, func(u instance.User) bool { return u.Name == name })
				ok = ok && at >= 0 && as(f.users.Users[at])
				seen = append(seen, fmt.Sprintf("%s: %+v", i, f.users.Users))
			})
		}
		return ok, strings.Join(seen, "\n")
	})
}

func accepts(passwords ...string) func(instance.User) bool {
	var hashes []string
	for _, p := range passwords {
		hashes = append(hashes, credentials.Hash(p))
	}
	return func(u instance.User) bool { return !u.NoPassword && slices.Equal(u.Passwords, hashes) }
}

func (s *scene) eventuallyCondition(kind string, status metav1.ConditionStatus, reason string, parts ...string) {
	s.t.Helper()
	s.eventuallyCluster(fmt.Sprintf("%s=%s %s %q", kind, status, reason, parts), func(c *v1alpha1.LockstepCluster) bool {
		condition := meta.FindStatusCondition(c.Status.Conditions, kind)
		return condition != nil && condition.Status == status && condition.Reason == reason &&
			!slices.ContainsFunc(parts, func(part string) bool { return !strings.Contains(condition.Message, part) })
	})
}

func TestANewClusterIsClosedAndItsSecretOpensIt(t *testing.T) {
	t.Parallel()
	s := newScene(t)
	s.create("demo", v1alpha1.LockstepClusterSpec{})
	s.ready()
	secret := s.secret("demo-app")
	password := string(secret.Data["password"])
	s.everybodyKnows("the password of the secret", accepts(password), "default")
	s.eventuallyCondition(v1alpha1.ConditionAccessClosed, metav1.ConditionTrue, v1alpha1.ReasonPasswordRequired, "demo-app")
	s.eventuallyCondition(v1alpha1.ConditionUsersReady, metav1.ConditionTrue, v1alpha1.ReasonUsersKnown)

	uri, err := url.Parse(string(secret.Data["uri"]))
	if err != nil {
		t.Fatal(err)
	}
	inURI, _ := uri.User.Password()
	if uri.Scheme != "redis" || uri.User.Username() != "default" || inURI != password || len(password) < 20 ||
		uri.Host != string(secret.Data["host"])+":"+string(secret.Data["port"]) || uri.Hostname() != "demo-rw."+s.namespace+".svc" {
		t.Errorf("the URI is %s", uri.Redacted())
	}
	if secret.Labels[v1alpha1.LabelCluster] != "demo" || !metav1.IsControlledBy(secret, s.get("demo")) {
		t.Errorf("labels %v, owners %v", secret.Labels, secret.OwnerReferences)
	}
}

func TestAPasswordThatIsChangedInTheSecretWorksBesideTheOldOne(t *testing.T) {
	t.Parallel()
	s := newScene(t)
	s.create("demo", v1alpha1.LockstepClusterSpec{})
	s.ready()
	old := string(s.secret("demo-app").Data["password"])
	s.putPassword("demo-app", "né/w@:")
	s.everybodyKnows("both passwords", accepts("né/w@:", old), "default")
	uri, err := url.Parse(string(s.secret("demo-app").Data["uri"]))
	if err != nil {
		t.Fatal(err)
	}
	if inURI, _ := uri.User.Password(); inURI != "né/w@:" {
		t.Errorf("the URI has the password %q", inURI)
	}
	// Another operator has no memory of the old one, and does not end it.
	s.operator.stop()
	s.operator = s.startOperator(nil)
	s.inTouch(s.operator, 3)
	s.eventuallyCondition(v1alpha1.ConditionUsersReady, metav1.ConditionTrue, v1alpha1.ReasonUsersKnown)
	s.everybodyKnows("both passwords after a change of the operator", accepts("né/w@:", old), "default")

	c := s.get("demo")
	leaked := c.DeepCopy()
	leaked.Spec.PasswordOverlap = &metav1.Duration{}
	if err := s.client.Patch(t.Context(), leaked, client.MergeFrom(c)); err != nil {
		t.Fatal(err)
	}
	s.everybodyKnows("only the new password", accepts("né/w@:"), "default")
}

func TestUsersOfTheSpecReachEveryInstance(t *testing.T) {
	t.Parallel()
	s := newScene(t)
	user := func(name, rules string) v1alpha1.UserSpec {
		return v1alpha1.UserSpec{Name: name, PasswordSecret: &corev1.SecretKeySelector{LocalObjectReference: corev1.LocalObjectReference{Name: name + "-login"}, Key: "password"}, Rules: rules, Databases: []int32{3, 0}}
	}
	s.create("demo", v1alpha1.LockstepClusterSpec{Users: []v1alpha1.UserSpec{user("reader", "~*  +@read")}})
	s.eventuallyCondition(v1alpha1.ConditionUsersReady, metav1.ConditionFalse, v1alpha1.ReasonPasswordMissing, "user reader", "Secret reader-login does not exist")

	login := &corev1.Secret{ObjectMeta: metav1.ObjectMeta{Namespace: s.namespace, Name: "reader-login"}, Data: map[string][]byte{"password": []byte("r")}}
	if err := s.client.Create(t.Context(), login); err != nil {
		t.Fatal(err)
	}
	s.everybodyKnows("the user with its rules", func(u instance.User) bool {
		return accepts("r")(u) && slices.Equal(u.Rules, []string{"~*", "+@read", "db=0,3"})
	}, "reader")
	s.eventuallyCondition(v1alpha1.ConditionUsersReady, metav1.ConditionTrue, v1alpha1.ReasonUsersKnown)

	c := s.get("demo")
	wrong := c.DeepCopy()
	wrong.Spec.Users[0].Rules = "~* +nonsense"
	if err := s.client.Patch(t.Context(), wrong, client.MergeFrom(c)); err != nil {
		t.Fatal(err)
	}
	s.eventuallyCondition(v1alpha1.ConditionUsersReady, metav1.ConditionFalse, v1alpha1.ReasonUserWrong, "user reader: Unknown command")
}

// edit changes the spec of the cluster demo.
func (s *scene) edit(change func(*v1alpha1.LockstepClusterSpec)) {
	s.t.Helper()
	c := s.get("demo")
	next := c.DeepCopy()
	change(&next.Spec)
	next.Generation++ // as an API server does, and the client in memory does not
	if err := s.client.Patch(s.t.Context(), next, client.MergeFrom(c)); err != nil {
		s.t.Fatal(err)
	}
}

// TestAMistakeInAUsersRulesHoldsTheUpdateThatComesWithIt: new pods had no earlier rules to go on with, and
// one edit locked the user out everywhere.
func TestAMistakeInAUsersRulesHoldsTheUpdateThatComesWithIt(t *testing.T) {
	t.Parallel()
	s := newScene(t)
	s.create("demo", v1alpha1.LockstepClusterSpec{Instances: 1})
	s.ready()
	before := s.podUID("demo-1")
	s.edit(func(spec *v1alpha1.LockstepClusterSpec) {
		spec.Image, spec.Users = "lockstep:next", []v1alpha1.UserSpec{{Name: v1alpha1.DefaultUser, Rules: "~* +nonsense"}}
	})
	s.eventuallyCondition(v1alpha1.ConditionRollingUpdate, metav1.ConditionTrue, v1alpha1.ReasonUpdateWaiting, "user default: Unknown command")
	if s.podUID("demo-1") != before {
		t.Fatal("the pod was replaced")
	}
	s.edit(func(spec *v1alpha1.LockstepClusterSpec) { spec.Users[0].Rules = "~* +get" })
	s.eventuallyCluster("the mended spec has its pod", func(c *v1alpha1.LockstepCluster) bool {
		return s.podUID("demo-1") != before && isReady(c)
	})
}

// A secret of that name may come from a vault, whose tool would fight for it.
func TestASecretThatSomebodyElseKeepsIsTakenAsItIs(t *testing.T) {
	t.Parallel()
	s := newScene(t)
	own := &corev1.Secret{ObjectMeta: metav1.ObjectMeta{Namespace: s.namespace, Name: "demo-app"}, Data: map[string][]byte{"password": []byte("from a vault")}}
	if err := s.client.Create(t.Context(), own); err != nil {
		t.Fatal(err)
	}
	s.create("demo", v1alpha1.LockstepClusterSpec{})
	s.ready()
	s.everybodyKnows("its password", accepts("from a vault"), "default")
	if data := s.secret("demo-app").Data; len(data) != 1 {
		t.Errorf("it was changed: it has %d keys", len(data))
	}
}

// becomeOld makes the cluster look as an operator without users has left it.
func (s *scene) becomeOld(forget bool) {
	s.t.Helper()
	s.operator.stop()
	c := s.get("demo")
	c.Status.Access = ""
	if err := s.client.Status().Update(s.t.Context(), c); err != nil {
		s.t.Fatal(err)
	}
	if forget {
		for _, name := range []string{desired.AppSecretName("demo"), desired.CredentialsSecretName("demo")} {
			if err := s.client.Delete(s.t.Context(), s.secret(name)); err != nil {
				s.t.Fatal(err)
			}
		}
		s.world.change(func() {
			for _, i := range s.world.instances {
				i.users = instance.UsersRequest{}
			}
		})
	}
	s.operator = s.startOperator(nil)
	s.inTouch(s.operator, 3)
}

func (s *scene) setAccess(mode v1alpha1.AccessMode) {
	s.t.Helper()
	c := s.get("demo")
	next := c.DeepCopy()
	next.Spec.Access = mode
	if err := s.client.Patch(s.t.Context(), next, client.MergeFrom(c)); err != nil {
		s.t.Fatal(err)
	}
}

func TestAClusterFromBeforePasswordsIsClosedUnlessItsSpecSaysOpen(t *testing.T) {
	s := newScene(t)
	s.create("demo", v1alpha1.LockstepClusterSpec{})
	s.ready()
	s.becomeOld(true)
	s.eventuallyCluster("closed", func(c *v1alpha1.LockstepCluster) bool { return c.Status.Access == v1alpha1.AccessClosed })
	s.setAccess(v1alpha1.AccessOpen)
	s.eventuallyCondition(v1alpha1.ConditionAccessClosed, metav1.ConditionFalse, v1alpha1.ReasonOpen)

	s.setAccess("")
	s.eventuallyCondition(v1alpha1.ConditionAccessClosed, metav1.ConditionTrue, v1alpha1.ReasonPasswordRequired)
	s.everybodyKnows("the password of the secret", accepts(string(s.secret("demo-app").Data["password"])), "default")
}

// ipOf finds an instance. The world's mutex is held.
func (s *scene) ipOf(name string) string {
	for ip, i := range s.world.instances {
		if i.name == name && i.ip == ip {
			return ip
		}
	}
	return ""
}

// An operator of an older version drops the field from the status.
func TestAClosedClusterStaysClosedWhenAnUpgradeIsTakenBackAndRepeated(t *testing.T) {
	t.Parallel()
	s := newScene(t)
	s.create("demo", v1alpha1.LockstepClusterSpec{})
	s.ready()
	password := string(s.secret("demo-app").Data["password"])
	s.becomeOld(false)
	s.eventuallyCluster("closed again", func(c *v1alpha1.LockstepCluster) bool { return c.Status.Access == v1alpha1.AccessClosed })
	s.everybodyKnows("the password as before", accepts(password), "default")
}

func TestAnOpenClusterSaysThatItIs(t *testing.T) {
	t.Parallel()
	s := newScene(t)
	s.create("demo", v1alpha1.LockstepClusterSpec{Access: v1alpha1.AccessOpen})
	s.ready()
	s.eventuallyCondition(v1alpha1.ConditionAccessClosed, metav1.ConditionFalse, v1alpha1.ReasonOpen, "everybody who reaches port 6379")
	s.everybodyKnows("that nobody needs a password", func(u instance.User) bool { return u.NoPassword }, "default")
}
