package decide

import (
	"maps"
	"testing"

	"github.com/lockstep-db/lockstep/api/instance"
	"github.com/lockstep-db/lockstep/api/v1alpha1"
)

type directives = map[string]v1alpha1.DirectiveValue

func TestDatabasesWithKeysCannotBeConfiguredAway(t *testing.T) {
	for _, tt := range []struct {
		databases v1alpha1.DirectiveValue
		highest   int
		refused   bool
	}{{"4", 9, true}, {"9", 9, true}, {"10", 9, false}, {"", 15, false}, {"", 20, true}} {
		c, _ := wellCluster()
		if tt.databases != "" {
			c.Spec.Config = map[string]v1alpha1.DirectiveValue{"databases": tt.databases}
		}
		views := map[string]View{"demo-1": {Status: &instance.Status{HighestDatabase: tt.highest}}, "demo-2": {}}
		if why := TooFewDatabases(c, views); (why != "") != tt.refused {
			t.Errorf("%+v: %q", tt, why)
		}
	}
}

func TestTheKeysOfThePreviousProcessCountUntilAServerHasARole(t *testing.T) {
	c, _ := wellCluster()
	c.Spec.Config = directives{"databases": "4"}
	for role, refused := range map[instance.Role]bool{instance.RoleUnassigned: true, instance.RolePrimary: false} {
		view := View{Status: &instance.Status{Role: role}, LastBoot: &instance.Status{HighestDatabase: 9}}
		if why := TooFewDatabases(c, map[string]View{"demo-1": view}); (why != "") != refused {
			t.Errorf("%s: %q", role, why)
		}
	}
}

func TestFewerDatabasesAreAcceptedOnceThePrimaryRunsWithThem(t *testing.T) {
	four, eight, twenty := directives{"databases": "4"}, directives{"databases": "8"}, directives{"databases": "20"}
	for name, tt := range map[string]struct {
		accepted, spec, want directives
		running              int // the databases of the primary
		primaryLost          bool
	}{
		"fewer than the default":     {spec: four, running: 16},
		"fewer than were stated":     {accepted: eight, spec: four, running: 8, want: eight},
		"back to the default":        {accepted: twenty, running: 20, want: twenty},
		"beside another directive":   {spec: directives{"databases": "4", "hz": "20"}, running: 16, want: directives{"hz": "20"}},
		"the primary runs with them": {accepted: eight, spec: four, running: 4, want: four},
		"the primary is lost":        {accepted: eight, spec: four, running: 4, primaryLost: true, want: eight},
		"a server of an old release": {accepted: eight, spec: four, want: four},
		"more, without a primary":    {accepted: four, spec: eight, primaryLost: true, want: eight},
		"as many, without a primary": {spec: directives{"databases": "16"}, primaryLost: true, want: directives{"databases": "16"}},
	} {
		t.Run(name, func(t *testing.T) {
			c, obs := wellCluster()
			c.Spec.Config, c.Status.Accepted = maps.Clone(tt.spec), &v1alpha1.AcceptedSpec{Config: tt.accepted}
			obs.Members[0].View.Status.Databases = tt.running
			if tt.primaryLost {
				lost(&obs)
			}
			if got := AcceptedConfig(c, obs, testNow); !maps.Equal(got, tt.want) {
				t.Errorf("accepted %v, want %v", got, tt.want)
			}
			if !maps.Equal(c.Spec.Config, tt.spec) {
				t.Errorf("the spec has changed to %v", c.Spec.Config)
			}
		})
	}
}
